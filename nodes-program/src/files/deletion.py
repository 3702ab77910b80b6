"""Has the nodes save the files of containers that are about to be deleted."""

from collections.abc import Callable, Sequence
from dataclasses import replace

from files.across_nodes import QUICK_START_SECONDS, scan_nodes
from files.advice import unchecked
from files.archives import (
    QUICK_SAVE_SECONDS,
    SAVE_SECONDS,
    describe_archives,
    scan_and_save,
    scan_and_save_quickly,
)
from files.scan import Scan
from files.scan_targets import ScanTarget


def save_on_nodes(targets: Sequence[ScanTarget], is_quick: bool) -> list[Scan]:
    """Archives these containers' files outside volumes, and returns their scans.

    is_quick: whether to give up after a few seconds."""
    if is_quick:
        return scan_nodes(targets, scan_and_save_quickly, QUICK_SAVE_SECONDS, QUICK_START_SECONDS)
    return scan_nodes(targets, scan_and_save, SAVE_SECONDS)


def save_before_deletion(
    targets: Sequence[ScanTarget],
    warn: Callable[[str], None],
    may_refuse: bool,
    is_quick: bool = False,
    earlier: Sequence[Scan] = (),
) -> list[str]:
    """Calls `save_on_nodes`, and says where the archives are. An incomplete search is only a warning.

    may_refuse: whether to return an error for each archive that fails, instead of a warning.
    earlier: the scans of an earlier search. If an incomplete search misses their files, the archives of those
    files have failed."""
    scans = [with_missed_files(result, earlier) for result in save_on_nodes(targets, is_quick)]
    warnings, errors = describe_archives(scans, may_refuse)
    for warning in (*(f"containers may be deleted, but {line}" for line in unchecked(scans)), *warnings):
        warn(warning)
    return errors


def with_missed_files(result: Scan, earlier: Sequence[Scan]) -> Scan:
    """Adds to an incomplete scan the files that an earlier scan of its container has found, as unsaved."""
    found = {finding.folder for finding in result.findings}
    missed = [
        replace(finding, save_error=result.error)
        for other in earlier
        if result.error and other.subject.container == result.subject.container
        for finding in other.findings
        if finding.folder not in found
    ]
    return replace(result, findings=[*result.findings, *missed])
