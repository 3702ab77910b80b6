"""The common parts of the two checks of a node's files in an update: before its drain, and after it."""

import time
from collections.abc import Sequence
from contextlib import suppress

from files.advice import download, removal
from files.archives import describe_archives, scan_and_save
from files.layers import ContainerFiles
from files.scan import Scan
from files.scan_targets import ScanTarget
from shared.engine import EngineError
from shared.words import printable

# A worker cannot read the labels of services, so the first check lists a container's ignored paths here.
IGNORED = "digitalocean-swarm-ignored-in-update"
# An older list is from an update that has stopped, and the labels may have changed since.
IGNORED_SECONDS = 3600


def save_before_drain(targets: Sequence[ScanTarget]) -> list[Scan]:
    """Archives the containers' unprotected files, and saves their ignored paths for the check after the
    drain."""
    for target in targets:
        # The container may be gone, or the disk full. Without a list, the second check ignores nothing.
        with suppress(OSError, EngineError):
            ContainerFiles(target.container).metadata_file(IGNORED).write_text("\n".join(target.skipped))
    return scan_and_save(targets)


def ignored_before_drain(container: str) -> list[str]:
    """Returns the ignored paths that `save_before_drain` has recently saved for a container."""
    with suppress(FileNotFoundError, EngineError):
        file = ContainerFiles(container).metadata_file(IGNORED)
        if time.time() - file.stat().st_mtime < IGNORED_SECONDS:
            return file.read_text().splitlines()
    return []


def refusals(scans: Sequence[Scan]) -> list[str]:
    """Returns an error for each archive that has failed, and for each container with an incomplete check."""
    _, errors = describe_archives(scans)
    return errors + [
        printable(
            f"a container of {scan.subject.service} would be deleted, but {scan.error}. Run `pulumi up`"
            f" again. If this repeats, save all the container's files with {download(scan.subject, '/')},"
            f" and then delete the container with {removal(scan.subject)}."
        )
        for scan in scans
        if scan.is_incomplete
    ]
