"""Copies a container's files into the volume that is about to hide them, before any other change.

One update gives the service's old version the mount, and pins it to the volume, whose data label says that
the volume is incomplete. So the old task stops, and no new task can start until that label changes. Scaling
to 0 would delete the container. The same update lists the copies in a service label, from which the next
deployment resumes.
"""

import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict
from functools import partial
from typing import Optional

from client.update import update_service
from deploy.apply.client import StackClient
from deploy.plan.operations import Plan
from files.transfer import fill_volume
from model.copy import Copy, CopyState, data_labels_for
from model.labels import IMPORTED_LABEL, pin_to_copy
from model.service import Service
from model.shadowed import Source
from model.spec import NO_NODE, ServiceSpec, parse_mount
from model.swarm import Swarm
from nodes import NodeError
from nodes.call import call_on_node
from shared.engine import EngineError, Json
from shared.service_labels import COPYING_LABEL
from shared.swarm import change_node, with_labels
from shared.words import printable

COPY_SECONDS = 3600


def with_volumes(old: ServiceSpec, new: ServiceSpec, sources: Sequence[Source]) -> ServiceSpec:
    """Returns the spec `old` with the mounts from `new` into which the container paths in `sources` are
    copied. The result is constrained to the node with those volumes, and has the update settings of `new`. If
    files move to another path, a constraint that no node meets keeps the old version stopped."""
    targets = {source.target for source in sources}
    mounts: list[Json] = [
        *(
            mount
            for mount in old.template.container.get("Mounts") or []
            if parse_mount(mount).path not in targets
        ),
        *(mount for mount in new.template.container["Mounts"] if parse_mount(mount).path in targets),
    ]
    constraints = [
        *old.template.constraints,
        *(pin_to_copy(source.volume, new.pins[source.volume]) for source in sources),
        *(NO_NODE for source in sources if source.is_moved),
    ]
    spec = old.with_template(old.template.with_container(Mounts=mounts))
    # The old version may start first, because it had no volume.
    spec = spec.changed(**{key: new.body.get(key) for key in ("UpdateConfig", "RollbackConfig")})
    return spec.with_constraints(list(dict.fromkeys(constraints)))


def kept_sources(swarm: Swarm, plan: Plan, service: str) -> list[Source]:
    """Returns the container paths of a service whose files were copied or imported into a new volume. A
    rollback keeps the mounts of those volumes."""
    imported = [
        source
        for source in plan.sources_to_read
        if any(
            node.id == source.node_id and IMPORTED_LABEL + source.volume in node.labels
            for node in swarm.nodes
        )
        if source.volume in plan.services[source.service].spec.pins
    ]
    return [source for source in (*plan.copies, *imported) if source.service == service]


def current_copies(swarm: Swarm, copies: Sequence[Source]) -> Iterator[Source]:
    """Yields the planned copies from a container into a volume whose container is still the service's latest.
    Raises EngineError if a container with files to copy has been replaced."""
    for source in copies:
        tasks = (
            swarm.latest_containers(swarm.services[source.service])
            if source.service in swarm.services
            else []
        )
        if any(task.container_id == source.container for task in tasks):
            yield source
        elif not source.is_unwritten:
            raise EngineError(0, f"{source.service} has restarted before its files were copied. Try again.")


def has_moved_files(old: ServiceSpec) -> bool:
    return NO_NODE in old.template.constraints and not old.mode.is_global


def kept_copy_notes(
    copies: Sequence[Source], services: Mapping[str, Service], moved: set[str]
) -> Iterator[str]:
    """Yields notes about the copies into volumes, which a failed deployment does not undo. `moved` are the
    services whose files now have another path."""
    for source in copies:
        if source.service in services and source.volume in services[source.service].spec.mounted:
            yield f"{source.service} keeps {source.volume}, which has its files now. Keep that mount."

    for name in sorted(moved):
        yield (
            f"The old version of {name} stays stopped, because it would not find its moved files. Deploy a"
            " version that uses their new path."
        )


def copy_into_volumes(client: StackClient, new: ServiceSpec, sources: Sequence[Source]) -> None:
    """Stops a service, and copies the paths in `sources` from its container into its new volumes."""

    def stop(old: ServiceSpec) -> ServiceSpec:
        stop_all_first = {
            **old.update_config,
            "Order": "stop-first",
            "Parallelism": 0,
            "FailureAction": "pause",
        }
        label = {COPYING_LABEL: json.dumps([asdict(source) for source in sources])}
        return with_volumes(old, new, sources).changed(UpdateConfig=stop_all_first).with_labels(label)

    incomplete = {source.volume: Copy(state=CopyState.INCOMPLETE) for source in sources}
    set_node_labels(client.who, sources[0].node_id, incomplete)
    try:
        fill_volumes_and_unblock(client, update_service(client.who, new.name, stop), sources)
    except EngineError as error:
        # A rollback would start the old version without its files.
        client.console.fail(f"copying the files of {new.name} has failed: {error}. Run `pulumi up` again")


def resume_copies(client: StackClient, swarm: Swarm) -> None:
    """Finishes copying container files into volumes after a deployment was killed, or ran out of disk space.
    A service label lists the copies, and a node label marks each volume that is incomplete."""
    for service in swarm.services.values():
        listed = [Source(**fields) for fields in json.loads(service.spec.label(COPYING_LABEL) or "[]")]
        node = swarm.node(listed[0].node_id) if listed else None
        if sources := [source for source in listed if node and node.has(source.volume, CopyState.INCOMPLETE)]:
            fill_volumes_and_unblock(client, service.spec, sources)


def fill_volumes_and_unblock(client: StackClient, spec: ServiceSpec, sources: Sequence[Source]) -> None:
    """Copies a stopped container's files into each volume, and then sets the node label that lets the service
    start. Exits the script if a copy fails."""
    for volume in sorted({source.volume for source in sources}):
        volume_sources = [source for source in sources if source.volume == volume]
        container = volume_sources[0].container
        paths = printable(", ".join(source.path for source in volume_sources))
        labels = next(mount.labels for mount in spec.template.mounts if mount.source == volume)
        node_id = volume_sources[0].node_id
        stop_seconds = client.request.seconds + spec.template.stop_seconds

        client.console.say(f"copies {paths} of {spec.name} into {volume}")
        try:
            call = partial(fill_volume, volume, labels, volume_sources, stop_seconds, COPY_SECONDS)
            is_filled = call_on_node(node_id, call, stop_seconds + COPY_SECONDS)
        except NodeError as error:
            client.console.fail(
                f"{paths} could not be copied into {volume}: {printable(str(error))}.\n"
                f"{spec.name} stays stopped, and its files are in the container {container[:12]}, so do not"
                " prune containers or restart Docker. Fix the error above, and run `pulumi up` again, which"
                " repeats the copy. To cancel the copy instead, first save the files with `docker cp`, and"
                f" run `docker rm {container[:12]}`"
            )

        set_node_labels(client.who, node_id, {volume: Copy(spec.pins[volume]) if is_filled else None})
        if not is_filled:
            client.console.fail(
                f"the container {container[:12]} was deleted before its files at {paths} were copied into"
                f" {volume}. Run `pulumi up` again for instructions on importing the files or starting with"
                " an empty volume"
            )


def set_node_labels(who: str, node_id: str, copies: Mapping[str, Optional[Copy]]) -> None:
    labels = data_labels_for(copies)
    change_node(who, node_id, lambda spec: with_labels(spec, labels))
