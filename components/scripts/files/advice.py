"""Says what a scan has found, and how to keep it. Deployments, `status` and `restart` use the same words."""

import posixpath
import shlex
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence

from files.findings import FileFinding
from files.kinds import Kind
from files.scan import Scan
from files.scan_targets import ScanTarget
from model.mounts import contains_path
from shared.service_labels import IGNORE_FILES_LABEL, MOVE_FILES_LABEL
from shared.words import file_name, on_node, printable, slug, to_file


def warnings_of(scans: Sequence[Scan]) -> Iterator[tuple[ScanTarget, str, str]]:
    """Yields a problem and its fix for each place of a service: for its running and its stopped tasks."""
    places: dict[tuple[str, bool, Kind, str], list[tuple[ScanTarget, FileFinding]]] = defaultdict(list)
    for scan in scans:
        subject = scan.subject
        for finding in scan.findings:
            places[subject.service, subject.is_live, finding.kind, finding.place].append((subject, finding))

    for (service, is_live, kind, place), found in places.items():
        # The message about the stopped container names the volume too.
        if is_live and (service, False, kind, place) in places:
            continue
        subject, finding = found[0]
        subjects = list({subject.container: subject for subject, _ in found}.values())
        what, fix = at_risk(subject, finding) if subject.is_live else left_behind(subjects, finding)
        yield subject, printable(what), printable(fix)


def describe(finding: FileFinding) -> str:
    if not finding.is_merged:
        return f"{finding.kind.value} ({finding.path})"

    what = "databases" if finding.kind is Kind.DATABASE else finding.kind.value
    return f"{what} at {finding.count} paths in {finding.folder} (such as {', '.join(finding.examples)})"


def at_risk(subject: ScanTarget, finding: FileFinding) -> tuple[str, str]:
    return (
        f"{subject.service} has {describe(finding)} that no named volume protects. Each"
        " release, restart or crash starts without these files",
        f"{how_to_keep(subject, finding)}. {how_to_ignore(finding)}",
    )


def how_to_ignore(finding: FileFinding) -> str:
    condition = (
        f"no file that is written in {finding.folder} matters" if finding.is_merged else "they do not matter"
    )
    return f"If {condition}, add `{IGNORE_FILES_LABEL}: {finding.place}` to the service's `deploy.labels`"


def how_to_keep(subject: ScanTarget, finding: FileFinding) -> str:
    copies = "`pulumi up` then copies the files into the volume, or stops and says how to copy them"
    if not finding.must_move:
        frozen = ". Releases then no longer update the image's own files there" * finding.has_image_files
        mount = add_mount(subject.key, finding.folder, finding.kind is Kind.ANONYMOUS)
        return f"To keep them, {mount}. {copies}{frozen}"

    if finding.is_merged:
        return (
            f"A volume at {finding.folder} could hide code. To keep them, mount a volume at each folder that"
            " has only data, or make the program write to a new folder with a volume (see docs/files.md)."
            f" This saves today's files: {download(subject, finding.folder)}"
        )

    reason = f"A volume at {finding.folder} would keep releases from updating the image's files there"
    if finding.kind is not Kind.DATABASE:
        return (
            f"{reason}. So make the program write to /uploads, and {add_mount(subject.key, '/uploads')}."
            f" This saves today's files: {download(subject, finding.folder)}"
        )
    return (
        f"{reason}. So in one release, make the program use /database/{posixpath.basename(finding.path)},"
        f" {add_mount(subject.key, '/database')}, and add `{MOVE_FILES_LABEL}: {finding.path}:/database` to"
        f" the service's `deploy.labels`, with commas between several databases. {copies}"
    )


def volume_key(key: str, folder: str, is_anonymous: bool = False) -> str:
    """An anonymous volume gets the name that the other warnings about it propose."""
    return slug(f"{key}-{posixpath.basename(folder)}" if is_anonymous else key + folder)


def add_mount(key: str, folder: str, is_anonymous: bool = False) -> str:
    volume = volume_key(key, folder, is_anonymous)
    return f"add `- {volume}:{folder}` to the `volumes` of {key} and `{volume}:` to the top-level `volumes`"


def left_behind(subjects: Sequence[ScanTarget], finding: FileFinding) -> tuple[str, str]:
    newest = subjects[0]
    limits = [subject.tasks_left for subject in subjects if subject.tasks_left is not None]
    until = "until Docker restarts, as in a reboot, containers are pruned or the service is removed"
    if limits:
        times = "once more" if min(limits) == 1 else f"{min(limits)} more times"
        until = f"until a release, restart or crash has replaced the task {times}, or {until}"
    downloads = " and ".join(download(subject, finding.folder) for subject in subjects)
    return (
        f"a stopped container of {newest.service} has {describe(finding)} that its"
        f" successor did not get. The files stay {until}",
        f"This saves them: {downloads}. {how_to_put_back(newest, finding, len(subjects) > 1)}",
    )


def how_to_put_back(subject: ScanTarget, finding: FileFinding, has_others: bool) -> str:
    folder = finding.folder
    is_mounted = any(contains_path(path, folder) for path in subject.mounted)
    ignore = how_to_ignore(finding)
    if finding.must_move:
        return f"{how_to_keep(subject, finding)}. docs/files.md shows how to put saved files back. {ignore}"
    if finding.kind is Kind.DATABASE and is_mounted:
        return f"docs/files.md shows how to put them back. {ignore}"

    mount = add_mount(subject.key, folder)
    if finding.kind is Kind.DATABASE:
        # A database must not be replaced while it is open.
        volume = subject.service.removesuffix(subject.key) + volume_key(subject.key, folder)
        send = on_node(
            subject.node, shlex.join(["docker", "cp", f"{subject.container[:12]}:{folder}/.", "-"])
        )
        return (
            f"To keep the database, {mount}. To get this one back in place of the running one, run `{send} |"
            f" digitalocean-swarm volumes import {volume} {subject.node}` before you deploy that. {ignore}"
        )

    unpack = shlex.join(["exec", subject.service, "tar", "-xf", "-", "-C", posixpath.dirname(folder)])
    first = "" if is_mounted else f"{mount}, deploy that, and "
    return (
        f"To put them back, over files of the same name, {first}run `digitalocean-swarm {unpack}"
        f" <{archive_name(subject, folder)}`{' for each archive' * has_others}. {ignore}"
    )


def download(subject: ScanTarget, folder: str) -> str:
    command = shlex.join(["docker", "cp", f"{subject.container[:12]}:{folder}", "-"])
    return f"`{on_node(subject.node, command)} {to_file(archive_name(subject, folder))}`"


def removal(subject: ScanTarget) -> str:
    return f"`{on_node(subject.node, f'docker rm --force {subject.container[:12]}')}`"


def archive_name(subject: ScanTarget, folder: str) -> str:
    return f"{file_name(subject.service + folder)}-{subject.container[:12]}.tar"


def unchecked(scans: Iterable[Scan]) -> Iterator[str]:
    services: dict[str, set[str]] = defaultdict(set)
    for scan in scans:
        if scan.error:
            services[scan.error].add(scan.subject.service)
    for error, names in services.items():
        yield printable(f"not all files outside volumes were checked in {', '.join(sorted(names))}: {error}")
