"""Checks the files of this node's containers, for `status` and `restart`."""

from collections.abc import Sequence

from cli.dialog import reply
from files.advice import unchecked, warnings_of
from files.scan import scan
from files.subjects import Subject
from shared.engine import Json


def files(subjects: Sequence[Json], is_thorough: bool) -> None:
    reply(describe_files([Subject(**fields) for fields in subjects], is_thorough))


def describe_files(subjects: Sequence[Subject], is_thorough: bool = False) -> Json:
    scans = scan(subjects, is_thorough)
    return {
        "warnings": [
            {"about": subject.service, "what": what, "todo": todo}
            for subject, what, todo in warnings_of(scans)
        ],
        "unchecked": list(unchecked(scans)),
    }
