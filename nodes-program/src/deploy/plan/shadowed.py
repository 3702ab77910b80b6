"""Keeps the files that a running service has written where it now gets an empty volume.

They are copied if exactly one container has them. Otherwise the deployment is refused, with
the commands that copy them.
"""

import posixpath
import shlex
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence

from deploy.plan.drafts import Draft
from deploy.plan.placement import Placement
from model.mounts import contains_path, has_disposable_label, is_path
from model.service import Lifecycle
from model.shadowed import ShadowedFiles, Source
from model.spec import Mount, ServiceSpec, TaskTemplate
from model.swarm import Node, Swarm
from shared.service_labels import IGNORE_FILES_LABEL, MOVE_FILES_LABEL
from shared.words import on_node

WITHOUT_PAUSE = (
    "For uploads, leave out `docker pause`, so that the site stays up. The deployment then prints the"
    " commands that add the files of all containers."
)
LABEL_AFTER_IMPORT = "After the import, add the label below, because the container still has the files."


def sources_to_read(swarm: Swarm, drafts: Sequence[Draft]) -> Iterator[Source]:
    """Yields the paths in existing containers whose files may have to be copied into a new volume: the paths
    that the volume would hide, and the paths in the `move-files` label."""
    for draft in drafts:
        running = draft.running
        spec = draft.spec
        if not running or Lifecycle.ONE_OFF in (draft.lifecycle, running.lifecycle):
            continue
        tasks = [*swarm.latest_containers(running), *swarm.stranded_tasks(running)]
        for task in () if has_disposable_label(spec.body) else tasks:
            for mount, path in paths_to_keep(task.template, spec):
                if not any(contains_path(ignored, path) for ignored in spec.ignored_paths):
                    place = (task.node_id, task.container_id, path, mount.path)
                    is_moved = path != mount.path
                    image = "" if is_moved else spec.template.image
                    yield Source(mount.source, draft.name, *place, is_moved=is_moved, image=image)


def is_volume_of_others(swarm: Swarm, source: Source) -> bool:
    """Returns whether only other services mount a source's volume. Nothing is copied into such a volume."""
    users = {user.name for user in swarm.users(source.volume)}
    return bool(users) and source.service not in users


def paths_to_keep(old: TaskTemplate, spec: ServiceSpec) -> Iterator[tuple[Mount, str]]:
    """Yields each volume mount of `spec` that should get files from the old container, with the files'
    path."""
    # A mount further up does not count, because the image may have an anonymous volume below it.
    mounted = {mount.path for mount in old.mounts if mount.source or mount.kind != "volume"}
    for mount in local_volumes(spec):
        yield from ((mount, path) for path, target in moves_of(spec) if target == mount.path)
        if mount.path not in mounted and mount.source not in old.written:
            yield mount, mount.path


def local_volumes(spec: ServiceSpec) -> list[Mount]:
    mounts = (mount for mount in spec.template.mounts if not mount.is_disposable)
    return [mount for mount in mounts if mount.name and not is_path(mount.name)]


def writable_volumes(spec: ServiceSpec) -> list[Mount]:
    return [mount for mount in local_volumes(spec) if not mount.is_read_only]


def moves_of(spec: ServiceSpec) -> list[tuple[str, str]]:
    """Returns the (old path, mount target) pairs in a service's `move-files` label."""
    pairs = (entry.partition(":") for entry in spec.listed(MOVE_FILES_LABEL))
    return [(posixpath.normpath(old.strip()), posixpath.normpath(new.strip())) for old, _, new in pairs]


def label_refusals(drafts: Sequence[Draft]) -> Iterator[str]:
    """Yields an error for each malformed `move-files` or `ignore-files` label."""
    for draft in drafts:
        targets = {mount.path for mount in writable_volumes(draft.spec)}
        if not all(is_path(path) and target in targets for path, target in moves_of(draft.spec)):
            yield (
                f"services.{draft.key}: `{MOVE_FILES_LABEL}` needs an absolute path, a colon, and the target"
                " of one of the service's writable volumes, as in /app/db.sqlite3:/database"
            )
        if not all(map(is_path, draft.spec.listed(IGNORE_FILES_LABEL))):
            yield f"services.{draft.key}: `{IGNORE_FILES_LABEL}` needs absolute paths, separated by commas"


def plan_copies(
    swarm: Swarm, shadowed: Sequence[ShadowedFiles], placement: Placement
) -> tuple[list[Source], list[str]]:
    """Returns the container paths to copy into new volumes, and an error for each volume that cannot get its
    files.

    shadowed: the files in containers that the new volumes would hide.

    Files that are marked as expendable are copied if possible, and never cause an error."""
    specs = {spec.name: spec for spec in placement.specs.values()}
    by_volume: dict[str, list[ShadowedFiles]] = defaultdict(list)
    for files in shadowed:
        by_volume[files.source.volume].append(files)

    copies: list[Source] = []
    refusals = []
    contents = [files.content for files in shadowed if files.content]
    for volume, candidates in by_volume.items():
        needed = [files for files in candidates if not (files.content and files.content.is_expendable)]
        chosen = needed or candidates
        # An expendable copy is made only if all copies fit, so it never takes the room of a needed copy.
        size = sum(content.size for content in contents if not (needed and content.is_expendable))
        problem = next((files.fix for files in chosen if files.fix), "")
        if not problem and (reason := next(reasons_not_to_copy(swarm, chosen, specs, placement), "")):
            problem = manual_copy_instructions(swarm, chosen, reason, placement.locations.get(volume, []))
        if not problem and size > chosen[0].room:
            problem = f"The node has no room for a copy of {size // 2**20 + 1} MiB. Free some disk space."

        if not problem:
            copies += [files.source for files in chosen]
        elif needed:
            refusals.append(hidden_files_error([files.source for files in needed], problem))
    return copies, refusals


def reasons_not_to_copy(
    swarm: Swarm,
    shadowed: Sequence[ShadowedFiles],
    specs: Mapping[str, ServiceSpec],
    placement: Placement,
) -> Iterator[str]:
    """Yields each reason why containers' files cannot be copied automatically into their new volume."""
    sources = [files.source for files in shadowed]
    first = sources[0]
    spec = specs[first.service]
    mount = next(mount for mount in spec.template.mounts if mount.path == first.target)

    yield from (files.error for files in shadowed if not files.content)
    if len({source.container for source in sources}) > 1:
        yield "several containers have files of their own"

    names = {posixpath.basename(source.path) for source in sources if source.is_file}
    if len(sources) > max(1, len(names)):
        yield "the files of several paths would be mixed"
    if users := swarm.users(first.volume):
        yield f"{users[0].name} already mounts the volume"
    if mount.subpath or "{{" in first.volume or (mount.declaration and mount.declaration.options):
        yield "the volume has a subpath, a template or driver options"

    nodes = [node.id for node in placement.locations.get(first.volume, [])]
    if first.volume not in spec.pins or nodes != [first.node_id]:
        yield f"{first.service} is not pinned to the container's node"
    if swarm.task_history in (0, 1):
        yield "the swarm keeps no stopped containers (`docker swarm update --task-history-limit 5`)"


def hidden_files_error(sources: Sequence[Source], problem: str) -> str:
    """Returns the error for a new volume that would hide the containers' files at `sources`."""
    places = " and ".join(sorted({f"{source.path} of {source.service}" for source in sources}))
    paths = ",".join(sorted({source.path for source in sources}))
    return (
        f"{sources[0].volume} would not get the files at {places}. {problem}\n    To continue without these"
        f" files, add `{IGNORE_FILES_LABEL}: {paths}` to the service's `deploy.labels`"
    )


def manual_copy_instructions(
    swarm: Swarm, shadowed: Sequence[ShadowedFiles], reason: str, targets: Sequence[Node]
) -> str:
    """Returns instructions for copying containers' files into their new volume by hand.

    reason: why the files cannot be copied automatically.
    targets: the nodes that will have the volume."""
    lines = [
        f"The files cannot be copied automatically, because {reason}.",
        f"To keep them, run {'one of these commands' if shadowed[1:] else 'this command'}, and then `pulumi"
        " up`. So that no write is lost, the container stays paused until then, or until `docker unpause`:",
        *(f"  {import_command(swarm, files.source, targets)}" for files in shadowed),
        *([WITHOUT_PAUSE] if shadowed[1:] else []),
        *([LABEL_AFTER_IMPORT] if is_volume_of_others(swarm, shadowed[0].source) else []),
    ]
    return "\n    ".join(lines)


def import_command(swarm: Swarm, source: Source, targets: Sequence[Node]) -> str:
    """Returns a shell command that pauses a container, and imports its files into a volume on the first node
    of `targets`, or else on the container's node."""
    node = next(node.name or node.hostname for node in swarm.nodes if node.id == source.node_id)
    target = next((target.name or target.hostname for target in targets), node)
    container = source.container[:12]

    send = shlex.join(["docker", "cp", f"{container}:{source.path}/.", "-"])
    if source.is_file:
        # `docker cp` cannot take a database together with its journal.
        folder, name = map(shlex.quote, posixpath.split(source.path))
        root = f"/proc/$(docker inspect -f {{{{.State.Pid}}}} {container})/root"
        send = "sudo sh -c " + shlex.quote(f"cd {root}{folder} && tar -c --no-recursion . {name}*")

    receive = f"digitalocean-swarm volumes import {shlex.quote(source.volume)} {target}"
    return f"{on_node(node, f'docker pause {container} >&2; {send}')} | {receive}"
