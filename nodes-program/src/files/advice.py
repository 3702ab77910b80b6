"""Says what a scan has found, and how to keep it. All commands use the same words."""

import posixpath
import shlex
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from files.findings import FileFinding
from files.kinds import Kind
from files.scan import Scan
from files.scan_targets import ScanTarget
from model.copy import ORIGINAL_ID
from model.labels import pin_to_copy
from model.mounts import contains_path
from shared.service_labels import IGNORE_FILES_LABEL, MOVE_FILES_LABEL
from shared.words import file_name, on_node, printable, slug, to_file


class FileWarning(NamedTuple):
    target: ScanTarget
    kind: Kind
    what: str
    fix: str


def warnings_of(scans: Sequence[Scan]) -> Iterator[FileWarning]:
    """Yields a warning for each path at which a service has unprotected files.

    Files are unprotected if they are outside named volumes. The containers of a service that have the same
    kind of files at the same path share one warning."""
    places: dict[tuple[str, bool, Kind, str], list[tuple[ScanTarget, FileFinding]]] = defaultdict(list)
    for scan in scans:
        target = scan.subject
        for finding in scan.findings:
            places[target.service, target.is_live, finding.kind, finding.place].append((target, finding))

    for (service, is_live, kind, place), occurrences in places.items():
        target, finding = occurrences[0]
        # In a stack, the message about the stopped container names the volume too.
        is_also_in_stopped_container = (service, False, kind, place) in places
        if is_live and is_also_in_stopped_container and target.is_in_stack:
            continue
        targets = list({target.container: target for target, _ in occurrences}.values())
        description, fix = (
            running_container_warning(target, finding)
            if target.is_live
            else stopped_container_warning(occurrences)
        )
        if not target.is_in_stack:
            fix = how_to_keep_without_stack(targets, finding)
        yield FileWarning(target, kind, printable(description), printable(fix))


def describe(finding: FileFinding) -> str:
    """Describes files that a scan has found, such as `a database (/app/db.sqlite)`. A merged finding covers
    many paths, and is described by their number and some examples."""
    if not finding.is_merged:
        return f"{finding.kind.value} ({finding.path})"

    description = "databases" if finding.kind is Kind.DATABASE else finding.kind.value
    # The search stops counting the files of other formats in a folder.
    count = "many" if finding.kind is Kind.OTHER else finding.count
    return f"{description} at {count} paths in {finding.folder} (such as {', '.join(finding.examples)})"


def running_container_warning(target: ScanTarget, finding: FileFinding) -> tuple[str, str]:
    """Returns the problem and the fix for files of a running container that no named volume protects."""
    save = "" if finding.can_be_copied else f". {how_to_save([target], finding.folder)}"
    return (
        f"{target.service} has {describe(finding)} that no named volume protects. Each"
        " release, restart or crash starts without these files",
        f"{how_to_keep(target, finding)}{save}. {how_to_ignore(finding)}",
    )


def how_to_save(targets: Iterable[ScanTarget], folder: str) -> str:
    return f"To save the current files, run {' and '.join(download(target, folder) for target in targets)}"


def how_to_ignore(finding: FileFinding) -> str:
    """Returns advice on how to give up these files with a label."""
    if finding.is_merged:
        return how_to_ignore_path(finding.place, f"no file that is written in {finding.folder} matters")
    return how_to_ignore_path(finding.place)


def how_to_ignore_path(path: str, condition: str = "the files do not matter") -> str:
    return f"If {condition}, add `{IGNORE_FILES_LABEL}: {path}` to the service's `deploy.labels`"


def how_to_keep(target: ScanTarget, finding: FileFinding) -> str:
    """Returns advice on how to get a container's unprotected files into a named volume.

    Usually a volume can be mounted at the files' folder. If that would hide the image's files (`must_move`),
    the advice differs for a finding that covers many paths (`is_merged`), for uploads and for one file."""
    copies = "`pulumi up` then copies the files into the volume, or stops and says how to copy them"
    if not finding.must_move:
        image_note = (
            ". Releases then no longer update the image's own files in that folder" * finding.has_image_files
        )
        mount = add_mount(target.key, finding.folder, finding.kind is Kind.ANONYMOUS)
        return f"To keep the files, {mount}. {copies}{image_note}"

    if finding.is_merged:
        return (
            f"A volume at {finding.folder} could hide code. To keep the files, mount a volume at each"
            " folder that has only data, or make the program write to a new folder with a volume"
            " (see docs/files.md)"
        )

    reason = f"A volume at {finding.folder} would keep releases from updating the image's files there"
    if finding.kind is Kind.UPLOAD:
        return f"{reason}. So make the program write to /uploads, and {add_mount(target.key, '/uploads')}"

    folder, plural = ("/database", "databases") if finding.kind is Kind.DATABASE else ("/storage", "files")
    return (
        f"{reason}. So in one release, make the program use {folder}/{posixpath.basename(finding.path)},"
        f" {add_mount(target.key, folder)}, and add `{MOVE_FILES_LABEL}: {finding.path}:{folder}` to"
        f" the service's `deploy.labels`, with commas between several {plural}. {copies}"
    )


def how_to_keep_without_stack(targets: Sequence[ScanTarget], finding: FileFinding) -> str:
    """Returns advice for an anonymous volume of a service that has no compose file."""
    target = targets[0]
    anonymous = slug(finding.volume[:12])
    export = f"`digitalocean-swarm volumes export {anonymous} {to_file(f'{anonymous}.tar')}`"
    if not target.is_live:
        return f"To save the files, run {export}. {how_to_remove(targets)}"

    volume = volume_key(target.service, finding.folder, is_anonymous=True)
    mount = f"source={volume},target={finding.folder}"
    keep = ["--constraint-add", pin_to_copy(volume, ORIGINAL_ID), "--mount-add", mount, target.service]
    ignore = ["--label-add", f"{IGNORE_FILES_LABEL}={finding.folder}", target.service]
    return (
        f"To keep the files, run {export} and `digitalocean-swarm volumes import {volume} {target.node}"
        f" <{anonymous}.tar`. Then run `docker service update {shlex.join(keep)}` on a manager. If the files"
        f" do not matter, run `docker service update {shlex.join(ignore)}` on a manager"
    )


def how_to_remove(stopped: Sequence[ScanTarget]) -> str:
    commands = (on_node(target.node, f"docker rm --volumes {target.container[:12]}") for target in stopped)
    return f"To delete the files, run {' and '.join(f'`{command}`' for command in commands)}"


def volume_key(key: str, folder: str, is_anonymous: bool = False) -> str:
    """Proposes a volume name for a folder of the service `key`."""
    return slug(f"{key}-{posixpath.basename(folder)}" if is_anonymous else key + folder)


def add_mount(key: str, folder: str, is_anonymous: bool = False) -> str:
    volume = volume_key(key, folder, is_anonymous)
    return f"add `- {volume}:{folder}` to the `volumes` of {key} and `{volume}:` to the top-level `volumes`"


def stopped_container_warning(occurrences: Sequence[tuple[ScanTarget, FileFinding]]) -> tuple[str, str]:
    """Returns the problem and the fix for files that remain only in stopped containers, given newest
    first."""
    newest, finding = occurrences[0]
    targets = list({target.container: target for target, _ in occurrences}.values())
    what = (
        f"a stopped container of {newest.service} has {describe(finding)} that the next container did not get"
    )
    if all(found.archive for _, found in occurrences):
        archives = dict.fromkeys(download_archive(target, found.archive) for target, found in occurrences)
        return (
            f"{what}. A copy stays on the node until you delete that copy",
            f"To download the copy, run {' and '.join(archives)}. {how_to_put_back(targets, finding)}",
        )

    limits = [target.tasks_left for target in targets if target.tasks_left is not None]
    when = "when Docker restarts, the node reboots, you prune containers, or you remove the service"
    if limits:
        times = "once more" if min(limits) == 1 else f"{min(limits)} more times"
        when += f". They are also deleted when a release, restart or crash has replaced the task {times}"

    downloads = " and ".join(download(target, finding.folder) for target in targets)
    return (
        f"{what}. The files are deleted {when}",
        f"To save the files, run {downloads}. {how_to_put_back(targets, finding)}",
    )


def how_to_put_back(targets: Sequence[ScanTarget], finding: FileFinding) -> str:
    """Returns advice on how to restore the files of stopped containers, given newest first.

    Uploads are unpacked in the running container. A database must not be replaced while it is open, so it is
    imported into a new volume, and so are all other files, which may be a database. The advice refers
    to the manual if the files need another folder, or if such files already have a volume."""
    target = targets[0]
    folder = finding.folder
    is_anonymous = finding.kind is Kind.ANONYMOUS
    is_mounted = has_mount_for(target, finding)
    ignore = how_to_ignore(finding)
    if finding.must_move:
        return f"{how_to_keep(target, finding)}. docs/files.md shows how to put saved files back. {ignore}"
    if finding.kind is not Kind.UPLOAD and is_mounted:
        last_step = how_to_remove(targets) if is_anonymous else ignore
        return f"docs/files.md shows how to put saved files back. {last_step}"

    mount = add_mount(target.key, folder, is_anonymous)
    if finding.kind is not Kind.UPLOAD:
        data = "database" if finding.kind is Kind.DATABASE else "files"
        volume = target.service.removesuffix(target.key) + volume_key(target.key, folder, is_anonymous)
        send = on_node(target.node, shlex.join(["docker", "cp", f"{target.container[:12]}:{folder}/.", "-"]))
        return (
            f"To keep the {data}, {mount}. To restore the stopped container's {data} instead of keeping"
            f" the running container's {data}, run `{send} | digitalocean-swarm volumes import {volume}"
            f" {target.node}` before you deploy the new mount. {ignore}"
        )

    has_others = len(targets) > 1
    unpack = shlex.join(["exec", target.service, "tar", "-xf", "-", "-C", posixpath.dirname(folder)])
    first = "" if is_mounted else f"{mount}, deploy the new mount, and "
    return (
        f"To restore the files, overwriting files of the same name, {first}run `digitalocean-swarm"
        f" {unpack} <{archive_name(target, folder)}`{' for each archive' * has_others}. {ignore}"
    )


def has_mount_for(target: ScanTarget, finding: FileFinding) -> bool:
    """Returns whether a container's service has got a mount at the place of these files. A mount further up
    does not replace an anonymous volume."""
    if finding.kind is Kind.ANONYMOUS:
        return finding.folder in target.mounted
    return any(contains_path(path, finding.folder) for path in target.mounted)


def download_archive(target: ScanTarget, archive: str) -> str:
    command = on_node(target.node, shlex.join(["sudo", "cat", archive]))
    return f"`{command} {to_file(slug(posixpath.basename(archive)))}`"


def download(target: ScanTarget, folder: str) -> str:
    """Returns the command with which a user downloads a container's folder."""
    command = shlex.join(["docker", "cp", f"{target.container[:12]}:{folder}", "-"])
    return f"`{on_node(target.node, command)} {to_file(archive_name(target, folder))}`"


def removal(target: ScanTarget) -> str:
    return f"`{on_node(target.node, f'docker rm --force {target.container[:12]}')}`"


def archive_name(target: ScanTarget, folder: str) -> str:
    return f"{file_name(target.service + folder)}-{target.container[:12]}.tar"


def unchecked(scans: Iterable[Scan]) -> Iterator[str]:
    """Yields one message for each error that cut a scan short, with the names of the affected services."""
    services: dict[str, set[str]] = defaultdict(set)
    for scan in scans:
        if scan.error:
            services[scan.error].add(scan.subject.service)
    for error, names in services.items():
        yield printable(f"not all files outside volumes were checked in {', '.join(sorted(names))}: {error}")
