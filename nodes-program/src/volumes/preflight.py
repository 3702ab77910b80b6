"""Preflight checks that find the reasons why data could not be copied. These functions change nothing."""

import shlex
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping

from cli.dialog import Refusal
from data.leaving import how_to_save
from model.capacity import Capacity
from model.mounts import is_path
from model.one_offs import unfinished_tasks
from model.records import global_writers_on
from model.service import Lifecycle, Service, State
from model.swarm import Availability, Node, Swarm, titles
from model.volume_templates import is_template
from volumes.disks import Content, OnDisk
from volumes.group import Group, would_run_again

MIB = 2**20
# The disk space that must stay free on the target node, because the services need room to start.
SPARE_BYTES = 16 * MIB


def refuse_if_any(*checks: Iterable[str]) -> None:
    """Raises a Refusal with all reasons, if there are any."""
    reasons = list(dict.fromkeys(reason for reasons in checks for reason in reasons))
    if reasons:
        raise Refusal("nothing was stopped or copied:" + "".join(f"\n  - {reason}" for reason in reasons))


def reasons_not_to_stop(swarm: Swarm, group: Group) -> Iterator[str]:
    """Yields the reasons why a group's services cannot be stopped safely while their data is copied: the node
    is paused, a one-off would be killed, a finished service would run again, or a service cannot be
    constrained to the node."""
    node = group.node
    if group.running_servers and node.availability is Availability.PAUSE:
        yield f"{node.title} is paused, so the swarm would not stop its tasks: make the node active first"
    for service in group.services:
        name, tasks = service.name, service.live_tasks
        is_half_done = bool(tasks) and any(task.state is State.COMPLETE for task in service.replicas)
        is_one_off = service.lifecycle is Lifecycle.ONE_OFF
        if service.spec.is_command:
            yield (
                f"a command of `run` uses the data in {name}, and would be killed. Wait until the command has"
                f" ended, or end it with `docker service rm {name}` on a manager"
            )
        elif unfinished_tasks(swarm, service) or (is_one_off and is_half_done):
            yield (
                f"{name} is a one-off that is still running, and it would be killed. Wait until"
                f" `docker service ps {name}` on a manager shows that it has completed"
            )
        elif would_run_again(group, service) and not (is_one_off and may_be_scaled_down(service)):
            yield f"{name} has exited, and the swarm would run it again. {scale_down_advice(name)}"
        elif tasks and group.lacks_pin(service):
            yield from reasons_not_to_pin(swarm, group, service)


def may_be_scaled_down(service: Service) -> bool:
    """Returns whether a one-off or a swarm job may be scaled to 0.

    A swarm job always may, because a deployment runs it regardless of its scale.
    Any other service must have completed, because the next deployment takes 0 replicas to mean that.
    """
    return service.spec.mode.is_job or service.has_completed


def reasons_not_to_pin(swarm: Swarm, group: Group, service: Service) -> Iterator[str]:
    """Yields an error message if a service may run on several nodes, and so cannot be constrained (pinned) to
    the node that has the group's data."""
    spec = service.spec
    node_ids = {task.node_id for task in service.live_tasks}
    other_nodes = [node for node in swarm.nodes if node.id in node_ids and node is not group.node]
    has_template = spec.replicas > 1 and any(map(is_template, spec.mounted))
    if other_nodes or spec.should_be_spread or has_template:
        name = min(spec.mounted & group.copy_ids.keys())
        why = (
            f"the service also runs on {titles(other_nodes)}"
            if other_nodes
            else "the service's replicas may run on several nodes"
        )
        yield (
            f"{spec.name} mounts {name}, and is not pinned to that data's node: {why}."
            f" {scale_down_advice(spec.name)}"
        )


def scale_down_advice(service: str) -> str:
    return f"Run `docker service scale {service}=0` on a manager first"


def single_file_errors(node: Node, disk: Mapping[str, OnDisk]) -> Iterator[str]:
    """Yields a reason for each path that cannot be copied because it is a single file."""
    for name, on_disk in disk.items():
        if on_disk.content is Content.SINGLE_FILE:
            yield (
                f"{name} on {node.title} is a single file, and only folders are copied: copy the file by hand"
            )


def stopped_copy_errors(group: Group, disk: Mapping[str, OnDisk]) -> Iterator[str]:
    """Yields the reasons why data cannot be copied with its services stopped. disk: the state of the data on
    the group's node."""
    stopped, node = {service.name for service in group.services}, group.node.title
    for name, on_disk in disk.items():
        if on_disk.content is Content.DEVICE:
            yield (
                f"{name} on {node} has a driver or a device, so its files cannot be read while its services"
                " are stopped. Export the volume without --stop, or make a dump"
            )
        for writer in on_disk.writers:
            if writer.service not in stopped:
                fix = f"Stop {writer.title}, or mount the data read-only"
                yield (
                    f"{writer.title} writes to {name} on {node}, and this command cannot stop that writer."
                    f" {fix}"
                )


def reasons_not_to_move(swarm: Swarm, group: Group) -> Iterator[str]:
    """Yields the reasons why a group's data cannot leave its node."""
    # The user asked for the first volume or path. The others would have to move with it.
    requested = next(iter(group.copy_ids))
    for name in group.data:
        subject = name if name == requested else f"{requested} is used with {name}, which"
        if is_template(name):
            yield template_refusal(subject)
        elif services := global_writers_on(swarm, group.node, name):
            yield (
                f"{subject} belongs to the global service {services[0].name}, which has a separate copy on"
                f" each node. {how_to_save(swarm, group.node, name)}"
            )
        elif is_path(name) and group.node.is_persistent(name):
            yield (
                f"{subject} is on a block volume and stays with its node. Copy the files with"
                " `volumes export` and `volumes import`. Then, in the compose file, point the service's"
                " mount and placement constraints at the new path and node"
            )


def template_refusal(title: str) -> str:
    """Returns the message that refuses to move a volume whose name is a template."""
    return (
        f"{title} is named by a template, so each task may have its own volume. Use `volumes export` and"
        " `volumes import`, and give the volume a fixed `name` in the compose file"
    )


def target_node_errors(swarm: Swarm, group: Group, target: Node) -> Iterator[str]:
    """Yields the reasons why the target node cannot run a group's services."""
    if group.running_servers and not target.takes_tasks:
        yield (
            f"{target.title} accepts no tasks, as its availability is {target.availability.value}. Make that"
            " node active, or choose another node"
        )

    for name in group.copy_ids:
        copy_id = target.copy_id(name)
        users = [user.name for user in swarm.users(name) if copy_id and user.spec.pins.get(name) == copy_id]
        if users:
            yield (
                f"{target.title} has a separate copy of {name}, which the service {users[0]} uses."
                " Choose another node"
            )

    specs = [service.spec for service in group.running_servers if may_run_on(target, group, service)]
    other_services = (service for service in swarm.services.values() if service not in group.services)
    if reason := Capacity(other_services).shortage_message(specs, target):
        yield (
            f"the tasks do not fit on {target.title}: {reason}. Choose another node, or free resources on"
            f" {target.title}"
        )


def may_run_on(node: Node, group: Group, service: Service) -> bool:
    """Returns whether a node would meet a service's constraints after receiving the group's data labels."""
    # `pins` maps each volume or path to the node label value that the service requires. That data must either
    # move with the group, or be on the node already.
    has_other_data = all(
        name in group.copy_ids or node.copy_id(name) == copy_id for name, copy_id in service.spec.pins.items()
    )
    return has_other_data and node.meets(service.spec.unpinned_constraints)


def destination_errors(
    target: Node, on_source: Mapping[str, OnDisk], on_target: Mapping[str, OnDisk]
) -> Iterator[str]:
    """Yields the reasons why the target node cannot receive the data: a container writes to the destination,
    the destination has files, or the disk lacks space.

    on_source: the state of each volume or path on the source node.
    on_target: the state of each volume or path on the target node.
    """
    needed_bytes: Counter[str] = Counter()
    for name, on_disk in on_target.items():
        # An old or incomplete copy on the target may be overwritten, but only if the data exists on the
        # source node.
        is_leftover = target.has_leftover(name) and on_disk.content is Content.FILES
        if on_disk.writers:
            yield (
                f"{on_disk.writers[0].title} writes to another copy of {name} on {target.title}. Stop"
                f" {on_disk.writers[0].title} first"
            )
        elif not on_disk.is_vacant and not (is_leftover and on_source[name].content is not Content.MISSING):
            yield existing_files_message(target, name)
        needed_bytes[on_disk.file_system] += (on_source[name].size or 0) - (on_disk.size or 0)

    for on_disk in on_target.values():
        if 0 < needed_bytes[on_disk.file_system] > on_disk.free - SPARE_BYTES:
            yield (
                f"the copy needs {(needed_bytes[on_disk.file_system] + SPARE_BYTES) // MIB} MiB, and"
                f" {target.title} has {on_disk.free // MIB} MiB free at {on_disk.file_system}. Free some"
                " space on that disk, or choose another node"
            )


def existing_files_message(node: Node, name: str) -> str:
    """Returns the message that refuses to overwrite a volume or path that contains files."""
    quoted_name = shlex.quote(name)
    return (
        f"{name} already exists on {node.title} and contains files, so nothing was copied. To save those"
        f" files, run `digitalocean-swarm volumes export {quoted_name} --from {node.hostname}`. If nobody"
        " needs them, remove them from that node"
    )
