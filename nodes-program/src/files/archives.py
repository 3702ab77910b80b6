"""Saves the data files of containers that are replaced or deleted."""

import posixpath
import shutil
import time
from collections.abc import Iterable, Sequence
from dataclasses import replace
from pathlib import Path

from files import FilesError
from files.advice import archive_name, describe, download, download_archive, removal
from files.findings import FileFinding
from files.kinds import Kind
from files.layers import ContainerFiles
from files.scan import SECONDS, THOROUGH_SECONDS, Scan, scan, scan_thoroughly
from files.scan_targets import ScanTarget
from files.transfer import run_script
from shared.engine import EngineError
from shared.words import printable

ARCHIVES = Path("/var/backups/digitalocean-swarm")
# The time limits for all archives of a node. A rollback gets the short limit.
ARCHIVE_SECONDS = 3600
QUICK_SECONDS = 5
# The time limits for a call on another node, which includes the scan.
SAVE_SECONDS = ARCHIVE_SECONDS + 2 * THOROUGH_SECONDS
QUICK_SAVE_SECONDS = QUICK_SECONDS + SECONDS
# Uploads come last, so that they do not use up the time of a database.
SAVING_ORDER = (Kind.DATABASE, Kind.ANONYMOUS, Kind.OTHER, Kind.UPLOAD)

COPY_FOLDER = 'docker cp "$2" - >"$1"'
# overlayfs marks a deleted file with a character device. tar exits with 1 if a file changes meanwhile.
PACK_WRITTEN_FILES = """cd "$2" && find "./$3" -ignore_readdir_race \\
  \\( -name node_modules -o -name .next -o -name .cache -o -name __pycache__ \\) -prune -o \\
  ! -type c ! -type s -print0 |
  { tar -cf "$1" --numeric-owner --ignore-failed-read --no-recursion --null -T - || [ $? = 1 ]; }"""


def scan_and_save(targets: Sequence[ScanTarget]) -> list[Scan]:
    """Scans containers, saves each folder with unprotected files as an archive, and returns the scans."""
    scans = scan_thoroughly(targets)
    save_findings(scans, ARCHIVE_SECONDS)
    return scans


def scan_and_save_quickly(targets: Sequence[ScanTarget]) -> list[Scan]:
    """Like `scan_and_save`, but gives up after a few seconds."""
    scans = scan(targets)
    save_findings(scans, QUICK_SECONDS)
    return scans


def scan_and_save_replaced(targets: Sequence[ScanTarget]) -> list[Scan]:
    """Like `scan_and_save_quickly`, but saves nothing of the containers that keep running."""
    scans = scan(targets)
    save_findings([result for result in scans if not result.subject.is_live], QUICK_SECONDS)
    return scans


def one_for_each_folder(findings: Iterable[FileFinding]) -> list[FileFinding]:
    """A folder has one archive. Its first finding names a database, if the folder has any."""
    by_folder: dict[str, FileFinding] = {}
    for finding in findings:
        by_folder.setdefault(finding.folder, finding)
    return list(by_folder.values())


def archive_path(target: ScanTarget, finding: FileFinding) -> Path:
    return ARCHIVES / archive_name(target, finding.folder)


def save_findings(scans: Sequence[Scan], seconds: float) -> None:
    """Saves the folders of these scans' findings, and gives each finding its `archive` or `save_error`."""
    deadline = time.monotonic() + seconds
    pending = [(result, finding) for result in scans for finding in one_for_each_folder(result.findings)]

    for result, finding in sorted(pending, key=lambda entry: SAVING_ORDER.index(entry[1].kind)):
        archive = save_error = ""
        try:
            archive = str(save_folder(result.subject, finding, deadline - time.monotonic()))
        except (EngineError, FilesError, OSError) as error:
            is_late = time.monotonic() >= deadline
            save_error = f"the node's archives took more than {seconds:g} s" if is_late else str(error)
        result.findings = [
            replace(other, archive=archive, save_error=save_error)
            if other.folder == finding.folder
            else other
            for other in result.findings
        ]


def save_folder(target: ScanTarget, finding: FileFinding, seconds: float) -> Path:
    """Saves a finding's folder as an archive, and returns the archive's path. If the finding covers many
    paths (`is_merged`), or files of other formats beside the code, only the container's
    writable layer, `layers[0]`, is archived."""
    if seconds <= 0:
        raise FilesError("no time is left")

    archive = archive_path(target, finding)
    if finding.is_merged or (finding.kind is Kind.OTHER and finding.has_program):
        # `docker cp` would add the image's files and all volumes below the common parent.
        parent, name = posixpath.split(finding.folder)
        layer = ContainerFiles(target.container).layers[0]
        save_archive(archive, seconds, PACK_WRITTEN_FILES, layer + parent, name)
    else:
        save_archive(archive, seconds, COPY_FOLDER, f"{target.container}:{finding.folder}")
    return archive


def save_archive(archive: Path, seconds: float, script: str, *arguments: str) -> None:
    """Writes a tar file that only root can read. The script gets the file to write as its first argument."""
    archive.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    # The archive may take half of the free space. An earlier version counts as free, because it is replaced.
    free = shutil.disk_usage(archive.parent).free
    earlier = archive.stat().st_size if archive.exists() else 0
    limit = min((free + earlier) // 2, free)

    partial = archive.with_suffix(".partial")
    try:
        run_script(f"ulimit -c 0 -f {limit // 1024}; {script}", seconds, str(partial), *arguments)
        partial.rename(archive)
    finally:
        partial.unlink(missing_ok=True)


def describe_archives(scans: Sequence[Scan], may_refuse: bool = True) -> tuple[list[str], list[str]]:
    """Returns the warnings and the errors about the archives of containers that are about to be deleted.

    may_refuse: whether an archive that could not be saved is an error."""
    warnings = []
    errors = []
    for result in scans:
        target = result.subject
        for finding in one_for_each_folder(result.findings):
            what = f"a container of {target.service} may be deleted, and contains {describe(finding)}"
            failure = f"{what}. The files could not be saved: {finding.save_error}"
            if not finding.save_error:
                archive = str(archive_path(target, finding))
                warnings.append(
                    f"{what}. A copy stays on the node until you delete that copy. To download the copy, run"
                    f" {download_archive(target, archive)}"
                )
            elif may_refuse:
                errors.append(
                    f"{failure}. If you need the files, run {download(target, finding.folder)}. Then delete"
                    f" the container with {removal(target)}, and try again."
                )
            else:
                warnings.append(failure)
    return list(map(printable, warnings)), list(map(printable, errors))
