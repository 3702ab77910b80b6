"""Checks the files of this node's containers, for `status` and `restart`."""

from collections.abc import Sequence

from cli.dialog import reply
from files.advice import unchecked, warnings_of
from files.scan import scan
from files.subjects import Subject
from shared.engine import Json


def files(subjects: Sequence[Json], with_anonymous: bool) -> None:
    reply(describe_files([Subject(**fields) for fields in subjects], with_anonymous))


def describe_files(subjects: Sequence[Subject], with_anonymous: bool = False) -> Json:
    scans = scan(subjects, with_anonymous)
    return {
        "warnings": [
            {"about": subject.service, "what": what, "todo": todo}
            for subject, what, todo in warnings_of(scans)
        ],
        "unchecked": list(unchecked(scans)),
    }
