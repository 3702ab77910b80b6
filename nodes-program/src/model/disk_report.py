"""Interprets what a host has reported about its disk when it joined. shared/disk.sh prints the report."""

from collections.abc import Iterable
from dataclasses import dataclass

from model.mounts import name_in_report
from shared.engine import Json

# Precedes the name of an abandoned copy among the lines of `found`.
ABANDONED_PREFIX = "abandoned:"


@dataclass(frozen=True)
class DiskReport:
    """The names of a host's volumes and paths. The default report says nothing."""

    # Those that have files, or that are empty and may still be a service's data.
    found: frozenset[str] = frozenset()
    # Those that a file on the host lists as abandoned.
    abandoned: frozenset[str] = frozenset()
    # Whether the report lists every volume, and has the fields below.
    is_complete: bool = False
    # Those that exist without files.
    empty: frozenset[str] = frozenset()
    # The volumes that were created after the host got its node ID.
    new: frozenset[str] = frozenset()
    # Those that the host remembers as data from before it last left a swarm.
    written: frozenset[str] = frozenset()
    # The paths that were searched for, and do not exist.
    missing: frozenset[str] = frozenset()

    @property
    def existing(self) -> frozenset[str]:
        return self.found | self.empty


def parse_report(disk: Json) -> DiskReport:
    """Parses a `DiskReport` of components/swarm/commands/script.ts."""
    marks = {line for line in disk["found"] if line.startswith(ABANDONED_PREFIX)}
    details = disk.get("details", {})
    return DiskReport(
        found=names_in(set(disk["found"]) - marks),
        abandoned=frozenset(line.removeprefix(ABANDONED_PREFIX) for line in marks),
        is_complete="details" in disk,
        empty=names_in(details.get("empty", ())),
        new=names_in(details.get("new", ())),
        written=names_in(details.get("written", ())),
        missing=names_in(details.get("missing", ())),
    )


def names_in(lines: Iterable[str]) -> frozenset[str]:
    return frozenset(filter(None, map(name_in_report, lines)))
