"""Saves the databases and uploads of containers that are about to be deleted."""

import shlex
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from files import FilesError
from files.advice import archive_name, download, removal
from files.scan import Finding, Scan, scan_thoroughly
from files.subjects import Subject
from files.transfer import save_archive
from shared.words import on_node, printable

ARCHIVES = Path("/var/backups/digitalocean-swarm")
ARCHIVE_SECONDS = 600


def scan_and_save(subjects: Sequence[Subject]) -> list[Scan]:
    scans = scan_thoroughly(subjects)
    for found in scans:
        by_folder = {finding.folder: finding for finding in found.findings}
        found.findings = [saved(found.subject, finding) for finding in by_folder.values()]
    return scans


def saved(subject: Subject, finding: Finding) -> Finding:
    try:
        archive = ARCHIVES / archive_name(subject, finding.folder)
        save_archive(subject.container, finding.folder, archive, ARCHIVE_SECONDS)
    except (FilesError, OSError) as error:
        return replace(finding, save_error=str(error))
    return finding


def describe_archives(scans: Sequence[Scan]) -> tuple[list[str], list[str]]:
    """Returns a warning for each archive, and an error for each one that has failed."""
    warnings, errors = [], []
    for found in scans:
        for finding in found.findings:
            if finding.save_error:
                errors.append(describe_archive(found.subject, finding))
            else:
                warnings.append(describe_archive(found.subject, finding))
    return warnings, errors


def describe_archive(subject: Subject, finding: Finding) -> str:
    what = f"a container of {subject.service} may be deleted with {finding.kind.value} ({finding.path})"
    if finding.save_error:
        return printable(
            f"{what}, which could not be saved: {finding.save_error}. Run {download(subject, finding.folder)}"
            f" if you need the files. Then delete them with {removal(subject)}, and try again."
        )

    name = archive_name(subject, finding.folder)
    command = on_node(subject.node, shlex.join(["sudo", "cat", str(ARCHIVES / name)]))
    return printable(f"{what}. A copy stays until you delete it: `{command} >{name}`")
