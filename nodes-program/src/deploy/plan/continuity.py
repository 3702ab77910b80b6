"""Refuses a deployment after which a service would no longer mount a volume or host path with its data.

Each service is compared with its own previous version. Removing a service is allowed, because its volume
stays on the node. It is refused if the same edit adds an empty volume: the service and its volume were then
probably renamed, and the renamed service would start without its data.
"""

import shlex
from collections.abc import Iterator, Sequence
from typing import Optional

from deploy.model.request import Request
from deploy.plan.drafts import Draft
from model.mounts import is_path
from model.service import Service
from model.spec import Mount, ServiceSpec
from model.swarm import Node, Swarm
from model.volume import Volume
from shared.service_labels import UNMOUNT_LABEL
from shared.words import to_file


def continuity_refusals(request: Request, swarm: Swarm, drafts: Sequence[Draft]) -> Iterator[str]:
    """Yields an error for each edit that would separate a service from its data: a removed mount, a renamed
    service or a renamed stack."""
    written = {name for draft in drafts for name in draft.spec.data}
    empty = sorted(name for name in written if not swarm.nodes_with(name) and not swarm.users(name))
    for draft in drafts:
        if draft.running:
            yield from dropped_mount_errors(request, swarm, draft, draft.running)

    yield from renamed_service_errors(request, swarm, drafts, empty)
    if not swarm.services_of(request.name):
        for stack in request.removed_stacks:
            yield from renamed_stack_errors(request, swarm, drafts, stack)


def has_protected_data(swarm: Swarm, name: str) -> bool:
    """Returns whether a volume or path contains data that `deleteData` does not cover. Data on a lost node
    counts too, while a service is pinned to it."""
    is_awaited = any(name in service.spec.pins for service in swarm.writers(name))
    return (swarm.has_data(name) or is_awaited) and not Volume(swarm, name).is_given_up


def names_allowed_to_unmount(request: Request, spec: ServiceSpec) -> frozenset[str]:
    """Returns the volumes and paths that UNMOUNT_LABEL allows the service to stop mounting. The label may
    name a volume by its compose key."""
    names = set(spec.listed(UNMOUNT_LABEL))
    return frozenset(names | {request.scoped(name) for name in names})


def dropped_mount_errors(request: Request, swarm: Swarm, draft: Draft, running: Service) -> Iterator[str]:
    """Yields an error for each volume or host path with data that a running service would stop mounting.

    A mount is exempt if a label permits its removal, or if only its block volume's path has changed."""
    before = running.spec
    successors = {mount.target: mount for mount in draft.spec.template.mounts}
    dropped = before.mounted - draft.spec.mounted - names_allowed_to_unmount(request, draft.spec)

    for name, mount in {mount.name or "": mount for mount in before.template.mounts}.items():
        successor = successors.get(mount.target)
        # Detect a volume that is being replaced by an uploaded local folder. Such a folder is mounted as a
        # tmpfs with configs in it.
        is_uploaded = successor is not None and successor.kind == "tmpfs" and not is_path(name)
        is_at_risk = (
            name in dropped and (name in before.data or is_uploaded) and has_protected_data(swarm, name)
        )
        if is_at_risk and not (successor and is_on_renamed_block_volume(swarm, running, name, successor)):
            yield (
                f"services.{draft.key}: has data in {name} at {mount.target}, and would no longer mount it."
                f" To keep the data, {how_to_keep(name, successor)}. To continue without the data, add the"
                f" label `{UNMOUNT_LABEL}: {name}` to the service's `deploy.labels`; the data stays on its"
                " node"
            )


def is_on_renamed_block_volume(swarm: Swarm, service: Service, path: str, successor: Mount) -> bool:
    """Returns whether `path` appears to be the old mount point of a renamed block volume. That is so if the
    service's last task failed because its node lacks `path`, and `successor` is on a block volume there."""

    def has_moved_on(node: Node) -> bool:
        """Returns whether the service's last task on a node failed because the old host path is missing,
        while the new mount is on one of that node's block volumes."""
        tried = [
            task for task in service.tasks if task.node_id == node.id and (task.error or task.has_container)
        ]
        is_missing = bool(tried) and tried[-1].lacks_a_path and tried[-1].error.endswith(f": {path}")
        return is_missing and is_path(successor.source) and node.is_persistent(successor.source)

    nodes = swarm.nodes_with(path)
    return bool(nodes) and all(map(has_moved_on, nodes))


def how_to_keep(name: str, successor: Optional[Mount]) -> str:
    """Returns advice on keeping the data of the volume or path `name`, whose mount `successor` replaces."""
    if successor and successor.kind == "tmpfs" and not is_path(name):
        return f"mount a volume with `name: {name}` there"
    if successor is None or not successor.name:
        return "mount it again"
    return rename_or_copy_advice(name, successor.name)


def rename_or_copy_advice(name: str, new: str) -> str:
    """Returns advice on making the data of the volume or path `name` available as `new`."""
    if not is_path(name) and not is_path(new):
        return f"give the new volume `name: {name}`"
    return (
        f"copy it first: digitalocean-swarm volumes export --stop {shlex.quote(name)} {to_file('data.tar')}"
        f" && digitalocean-swarm volumes import {shlex.quote(new)} <data.tar, and then add the label below"
    )


def renamed_service_errors(
    request: Request, swarm: Swarm, drafts: Sequence[Draft], empty: Sequence[str]
) -> Iterator[str]:
    """Refuses an edit that removes a service with data and also adds an empty volume, which looks like a
    rename. empty: the volumes and paths that no node has yet."""
    wanted = {draft.name for draft in drafts}
    running = swarm.services_of(request.name)
    removed = [service.spec for name, service in running.items() if request.prune and name not in wanted]

    kept = {name for draft in drafts for name in draft.spec.data}
    kept |= {name for draft in drafts if draft.running is None for name in draft.spec.mounted}
    permitted = {name for draft in drafts for name in names_allowed_to_unmount(request, draft.spec)}
    dropped = (
        {name for spec in removed if not spec.is_hook_or_helper for name in spec.data} - kept - permitted
    )

    for name in sorted(dropped) if empty else []:
        if swarm.has_data(name) and not Volume(swarm, name).is_given_up:
            yield (
                f"volumes: {name} has data and loses its service, while {', '.join(empty)} would begin"
                f" empty. To keep the data, {rename_or_copy_advice(name, empty[0])}. If these volumes are"
                f" unrelated, add the label `{UNMOUNT_LABEL}: {name}` to the `deploy.labels` of any service;"
                " the data stays on its node"
            )


def renamed_stack_errors(
    request: Request, swarm: Swarm, drafts: Sequence[Draft], former: str
) -> Iterator[str]:
    """Refuses a new stack that appears to be `former` under a new name, if `former` has data. former: a stack
    that this `pulumi up` removes after deploying the new stack."""
    advice = (
        f"If this is {former} under a new name, set `{request.setting('name')}` to {former} on the new"
        f" stack. Otherwise remove {former} in a separate `pulumi up`"
    )
    written = {name for draft in drafts for name in draft.spec.data}
    for key in request.compose["volumes"]:
        old = f"{former}_{key}"
        new = request.scoped(key)
        if new in written and not swarm.nodes_with(new) and has_protected_data(swarm, old):
            yield (
                f"volumes.{key}: would begin empty, while the stack {former} is being removed and {old} has"
                f" data. {advice}"
            )

    # The former stack is removed last, so its data and ports are still in use during this deployment.
    needed = written | {port.name for draft in drafts for port in draft.spec.ports}
    for name, service in swarm.services_of(former).items():
        shared = sorted(needed & {*service.spec.data, *(port.name for port in service.ports)})
        if shared:
            yield (
                f"{name} has {', '.join(shared)} until this stack is deployed, so this stack cannot use the"
                f" same data or ports. {advice}"
            )
