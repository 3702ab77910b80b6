"""Saves the databases and uploads of containers that are about to be deleted."""

import posixpath
import shlex
import shutil
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from files import FilesError
from files.advice import archive_name, describe, download, removal
from files.findings import FileFinding
from files.layers import ContainerFiles
from files.scan import Scan, scan_thoroughly
from files.scan_targets import ScanTarget
from files.transfer import run_script
from shared.engine import EngineError
from shared.words import on_node, printable, to_file

ARCHIVES = Path("/var/backups/digitalocean-swarm")
ARCHIVE_SECONDS = 600

COPY_FOLDER = 'docker cp "$2" - >"$1"'
# overlayfs marks a deleted file with a character device. tar exits with 1 if a file changes meanwhile.
PACK_WRITTEN_FILES = """cd "$2" && find "./$3" -ignore_readdir_race ! -type c ! -type s -print0 |
  { tar -cf "$1" --numeric-owner --ignore-failed-read --no-recursion --null -T - || [ $? = 1 ]; }"""


def scan_and_save(targets: Sequence[ScanTarget]) -> list[Scan]:
    """Scans containers, saves each folder with unprotected files as an archive, and returns the scans."""
    scans = scan_thoroughly(targets)
    for scan in scans:
        # A folder has one archive. Its first finding names a database, if the folder has any.
        by_folder: dict[str, FileFinding] = {}
        for finding in scan.findings:
            by_folder.setdefault(finding.folder, finding)
        scan.findings = [archive_finding(scan.subject, finding) for finding in by_folder.values()]
    return scans


def archive_finding(target: ScanTarget, finding: FileFinding) -> FileFinding:
    """Saves a finding's folder as an archive, and returns the finding, with `save_error` if that failed.

    A finding describes files outside named volumes. If it covers many paths (`is_merged`), only the
    container's writable layer, `layers[0]`, is archived."""
    archive = ARCHIVES / archive_name(target, finding.folder)
    try:
        if finding.is_merged:
            # `docker cp` would add the image's files and all volumes below the common parent.
            parent, name = posixpath.split(finding.folder)
            save_archive(
                archive, PACK_WRITTEN_FILES, ContainerFiles(target.container).layers[0] + parent, name
            )
        else:
            save_archive(archive, COPY_FOLDER, f"{target.container}:{finding.folder}")
    except (EngineError, FilesError, OSError) as error:
        return replace(finding, save_error=str(error))
    return finding


def save_archive(archive: Path, script: str, *arguments: str) -> None:
    """Writes a tar file that only root can read. The script gets the file to write as its first argument."""
    archive.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    # The archive may take half of the free space. An earlier version counts as free, because it is replaced.
    free = shutil.disk_usage(archive.parent).free
    earlier = archive.stat().st_size if archive.exists() else 0
    limit = min((free + earlier) // 2, free)

    partial = archive.with_suffix(".partial")
    try:
        run_script(f"ulimit -c 0 -f {limit // 1024}; {script}", ARCHIVE_SECONDS, str(partial), *arguments)
        partial.rename(archive)
    finally:
        partial.unlink(missing_ok=True)


def describe_archives(scans: Sequence[Scan]) -> tuple[list[str], list[str]]:
    """Returns a warning for each saved archive, and an error for each archive that could not be saved."""
    warnings = []
    errors = []
    for scan in scans:
        for finding in scan.findings:
            if finding.save_error:
                errors.append(describe_archive(scan.subject, finding))
            else:
                warnings.append(describe_archive(scan.subject, finding))
    return warnings, errors


def describe_archive(target: ScanTarget, finding: FileFinding) -> str:
    """Returns a message that says how to download an archive, or why the archive could not be saved."""
    what = f"a container of {target.service} may be deleted, and contains {describe(finding)}"
    if finding.save_error:
        return printable(
            f"{what}. The files could not be saved: {finding.save_error}. If you need the files, run"
            f" {download(target, finding.folder)}. Then delete the container with {removal(target)}, and try"
            " again."
        )

    name = archive_name(target, finding.folder)
    command = on_node(target.node, shlex.join(["sudo", "cat", str(ARCHIVES / name)]))
    return printable(
        f"{what}. A copy stays on the node until you delete that copy. To download the copy, run"
        f" `{command} {to_file(name)}`"
    )
