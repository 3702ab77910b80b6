"""Checks the services for problems, such as missing tasks or a task on a node without its volume. The
checks run after each deployment, and for the `status` command."""

import math
import shlex
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import replace
from functools import partial

from checks.violation import Rule, Violation, redeploy_setting
from model.copy import Copy, CopyState
from model.health import crash_loop_failures, lacks_address, lacks_tasks, last_error, task_counts
from model.isolation import NameIndex, how_to_close
from model.lease import how_to_unlock
from model.mounts import DISPOSABLE_LABEL, is_path
from model.service import Lifecycle, Service, State, Task
from model.spec import Scale
from model.swarm import Node, Swarm, titles
from model.visible_names import running_visible_names
from shared.service_labels import (
    EXPLICIT_RESTART_LABEL,
    LIFECYCLE_LABEL,
    OWNER_LABEL,
    PRE_START_PENDING_LABEL,
    SCALE_LABEL,
    SERVICES_LABEL,
)

IF_A_CACHE = (
    f"If the data is a cache or a network file system, give the service the label {DISPOSABLE_LABEL}=true"
)


# Returns the one-offs of a stack's failed deployments, given the stack's name.
FailedOneOffs = Callable[[str], Collection[str]]


def no_failed_one_offs(_stack: str) -> Collection[str]:
    return ()


def violations(
    swarm: Swarm, services: Sequence[Service], failed_one_offs_of: FailedOneOffs = no_failed_one_offs
) -> list[Violation]:
    """Runs the checks of single services on each of `services`, and returns the problems."""
    checks: Sequence[Callable[[Swarm, Service], Iterator[Violation]]] = (
        scaled_to_zero,
        partial(missing_tasks, failed_one_offs_of=failed_one_offs_of),
        unsafe_restart_policy,
        skipped_pre_start,
        misplaced_tasks,
        several_owners,
    )
    return [violation for service in services for check in checks for violation in check(swarm, service)]


def isolation_violations(swarm: Swarm) -> Iterator[Violation]:
    """Finds the aliases that unintentionally leak between stacks, for the `status` command. A deployment
    detects the same leaks while planning."""
    index = NameIndex(running_visible_names(swarm))
    for names, leak in index.leaks():
        if index.is_unintended(names, leak):
            yield Violation(Rule.ISOLATION, leak.service, str(leak), how_to_close(names, leak))


def scaled_to_zero(swarm: Swarm, service: Service) -> Iterator[Violation]:
    """Reports a service that has 0 replicas although its compose file does not set `replicas: 0`."""
    spec = service.spec
    scale = service.spec.label(SCALE_LABEL)
    if spec.replicas:
        return
    # STOPPED means that a deployment has scaled the service to 0 in order to release its volumes.
    if scale == Scale.STOPPED.value and swarm.active_tasks(service):
        yield Violation(
            Rule.HANDED_OVER,
            spec.name,
            f"{title_of(service)} is down, while a deployment waits for its old task to stop",
            "The wait lasts at most the service's `stop_grace_period`. If the program ignores its stop"
            " signal, give the service `init: true`",
        )
    elif scale == Scale.STOPPED.value:
        yield Violation(
            Rule.HANDED_OVER,
            spec.name,
            f"{title_of(service)} has no task, as a deployment has passed its data to another service",
            f"If {spec.name} is still needed, {how_to_redeploy(spec.stack)}. Otherwise remove it:"
            f" `docker service rm {spec.name}`",
        )
    elif not scale and spec.label(OWNER_LABEL) and service.lifecycle is Lifecycle.SERVER:
        yield Violation(
            Rule.SCALED_TO_ZERO,
            spec.name,
            f"{title_of(service)} is a server, and is scaled to 0",
            f"Run `docker service scale {spec.name}=1` on a manager. If it is meant to stay stopped, give it"
            " `replicas: 0` in the compose file",
        )


def missing_tasks(swarm: Swarm, service: Service, failed_one_offs_of: FailedOneOffs) -> Iterator[Violation]:
    """Reports a service that runs fewer tasks than desired, keeps crashing, or has exited although it may be
    a server."""
    spec = service.spec
    lifecycle = service.lifecycle
    if spec.mode.is_job or spec.is_hook_or_helper:
        return

    completed = [task for task in service.stopped_replicas if task.state is State.COMPLETE]
    if completed and lifecycle is Lifecycle.UNDECIDED:
        yield Violation(
            Rule.UNKNOWN_LIFECYCLE,
            spec.name,
            f"{title_of(service)} has exited with status 0, and is not started again",
            f"If it is a server, give it `restart: always`. If it is a one-off, add `{LIFECYCLE_LABEL}:"
            " one-off` to its `deploy.labels`",
        )

    failures = crash_loop_failures(swarm, service)
    if not lacks_tasks(swarm, service):
        if failures:
            yield crash_loop_violation(swarm, service, failures)
        return

    running, desired = task_counts(swarm, service)
    why = last_error(service)
    if completed and lifecycle is Lifecycle.SERVER:
        why = "it is a server, and has exited with status 0"

    fix = f"`docker service ps --no-trunc {spec.name}` on a manager shows the details"
    if service.stopped_replicas and spec.label(OWNER_LABEL):
        fix = f"The swarm does not start it again. To start it, {how_to_redeploy(spec.stack)}"
        if lifecycle is Lifecycle.ONE_OFF and spec.name in failed_one_offs_of(spec.stack):
            fix = how_to_retry(spec.name)
    for name, node in locked_data(swarm, service):
        why = f"a `volumes` command has stopped the service, and locked {name}"
        fix = how_to_unlock(name, node.hostname, name in swarm.half_replaced)

    what = f"{title_of(service)} runs {running} of {desired} tasks"
    if any(lacks_address(swarm, task) for task in service.tasks):
        yield full_network_violation(swarm, service, what)
    elif failures and failures[-1].has_container:
        yield replace(crash_loop_violation(swarm, service, failures), rule=Rule.RUNNING)
    else:
        failed = [task.container_id for task in service.tasks if task.error][-1:]
        yield Violation(
            Rule.RUNNING,
            spec.name,
            f"{what}: {why}" if why else what,
            fix,
            containers=failed,
            awaited_nodes=awaited_nodes(swarm, service),
        )


def locked_data(swarm: Swarm, service: Service) -> list[tuple[str, Node]]:
    """Returns the locked volumes and paths that a service is pinned to, each with its node."""
    return [
        (name, node)
        for name, copy_id in service.spec.pins.items()
        for node in swarm.nodes
        if node.copies.get(name) == Copy(copy_id, CopyState.LOCKED)
    ]


def awaited_nodes(swarm: Swarm, service: Service) -> list[str]:
    """Returns the IDs of the nodes that meet a service's constraints, if all of those nodes are down."""
    nodes = swarm.fitting(service.spec.template.constraints)
    return [] if any(node.is_ready for node in nodes) else [node.id for node in nodes]


def full_network_violation(swarm: Swarm, service: Service, what: str) -> Violation:
    """Describes a service whose tasks get no address. `what` says how many of its tasks run."""
    uses_mesh = any(not port.is_on_host for port in service.ports)
    networks = [
        f"{network.name} ({', '.join(network.subnets) or 'no subnet'})"
        for network in swarm.networks.values()
        if network.id in service.spec.template.networks or (network.is_ingress and uses_mesh)
    ]
    suspect = f"the network {' or '.join(networks)}" if networks else "one of its networks"
    return Violation(
        Rule.RUNNING,
        service.name,
        f"{what}: a task has no address yet, so {suspect} may be full",
        "Run fewer tasks on that network, or move the services to a larger network: see 'A network is full'"
        " in docs/troubleshooting.md",
    )


def crash_loop_violation(swarm: Swarm, service: Service, failures: Sequence[Task]) -> Violation:
    """Describes a service's crash loop. `failures` are the failed tasks, oldest first."""
    running, desired = task_counts(swarm, service)
    clean_exit = "it is a server, and exits with status 0"
    if service.spec.has_health_check:
        clean_exit = "its health check fails, or it exits with status 0"

    minutes = math.ceil((swarm.now - failures[0].state_since) / 60)
    return Violation(
        Rule.CRASH_LOOP,
        service.name,
        f"{title_of(service)} runs {running} of {desired} tasks, and keeps failing ({len(failures)} times in"
        f" the last {minutes} min): {failures[-1].error or clean_exit}",
        f"`digitalocean-swarm logs {service.name}` shows its output",
        containers=[task.container_id for task in failures],
    )


def removed_services(swarm: Swarm, failed_one_offs_of: FailedOneOffs) -> Iterator[Violation]:
    """Finds services that a SwarmStack deployed and that no longer exist. Each service has a label that lists
    all services of its stack. The lists can differ after a rollback or without `prune`, so a service counts
    only if it is in every list."""
    expected: dict[str, set[str]] = {}
    for spec in (service.spec for service in swarm.services.values() if service.spec.label(SERVICES_LABEL)):
        names = {f"{spec.stack}_{key}" for key in spec.label(SERVICES_LABEL).split()}
        expected[spec.stack] = expected.get(spec.stack, names) & names

    for stack, names in sorted(expected.items()):
        for name in sorted(names - swarm.services.keys()):
            what = f"the service {name} of the stack {stack} is gone"
            if name in failed_one_offs_of(stack):
                yield Violation(Rule.REMOVED, name, f"{what} after a failed deployment", how_to_retry(name))
            else:
                yield Violation(Rule.REMOVED, name, what, f"To create it again, {how_to_redeploy(stack)}")


def unsafe_restart_policy(_: Swarm, service: Service) -> Iterator[Violation]:
    """Reports a server whose restart policy can leave it stopped, unless the user chose that policy."""
    spec = service.spec
    is_chosen_by_user = spec.label(EXPLICIT_RESTART_LABEL) or not spec.label(OWNER_LABEL)
    if service.lifecycle is not Lifecycle.SERVER or spec.template.always_restarts or is_chosen_by_user:
        return
    if spec.replicas and not service.stopped_replicas:
        yield Violation(
            Rule.RESTART_POLICY,
            spec.name,
            f"{title_of(service)} is a server that a drain or a restart of its node can stop permanently",
            "The service gets the restart policy `any` with its next change. To apply that policy now, set"
            " `restart: always`, which restarts the service",
        )


def skipped_pre_start(swarm: Swarm, service: Service) -> Iterator[Violation]:
    """Reports a service that runs although its `pre_start` hooks have not run for this version."""
    if service.spec.label(PRE_START_PENDING_LABEL) == "true" and swarm.active_tasks(service):
        what = f"{title_of(service)} was scaled up by hand, and its `pre_start` has not run for this version"
        yield Violation(
            Rule.PRE_START, service.name, what, "Raise its `replicas` in the compose file instead"
        )


def misplaced_tasks(swarm: Swarm, service: Service) -> Iterator[Violation]:
    """Reports a service that writes to several copies of a volume, or runs on a node without its volume."""
    spec = service.spec
    tasks = [task for task in swarm.active_tasks(service) if task.is_wanted]
    task_nodes = [node for node in swarm.nodes if any(task.node_id == node.id for task in tasks)]
    if spec.mode.is_global or not task_nodes:
        return

    # If the service is labelled as disposable, only its tmpfs volumes are checked.
    persistent_volumes = spec.mounted if spec.may_be_pinned else frozenset()
    for name in sorted(persistent_volumes | spec.in_memory):
        # A name with a template, such as `{{.Task.Slot}}`, stands for several volumes.
        if "{{" in name:
            continue
        volume_nodes = nodes_with_volume(swarm, service, name)
        wrong_nodes = [node for node in task_nodes if node not in volume_nodes]
        is_written_by_service = name in spec.data
        # The same host path may exist on several nodes without being a copy.
        has_several_copies = len(task_nodes) > 1 or (len(volume_nodes) > 1 and not is_path(name))
        if is_written_by_service and has_several_copies:
            yield several_copies_violation(service, name, list(dict.fromkeys([*task_nodes, *volume_nodes])))
        elif volume_nodes and wrong_nodes:
            yield Violation(
                Rule.CO_LOCATION,
                spec.name,
                f"{title_of(service)} runs on {titles(wrong_nodes)}, but {name} is on {titles(volume_nodes)}."
                " The service sees another copy, which may be empty",
                how_to_co_locate(swarm, service, name, volume_nodes[0]),
                name,
            )


def nodes_with_volume(swarm: Swarm, service: Service, name: str) -> Sequence[Node]:
    """Returns the nodes on which the service should find the volume `name`. For a volume on disk, those are
    the nodes where it was written. For a volume in memory, they are the nodes that are labelled with it, or
    else the node of the first of several services that share it."""
    if name in service.spec.in_memory:
        users = [user for user in swarm.users(name) if not user.spec.mode.is_global and user.node_ids]
        return swarm.nodes_with(name) or (swarm.nodes_used(users[0], name)[:1] if len(users) > 1 else [])
    return swarm.nodes_written(name)


def several_copies_violation(service: Service, name: str, nodes: Sequence[Node]) -> Violation:
    """Describes the problem that each of `nodes` has a separate copy of the volume `name`."""
    return Violation(
        Rule.ONE_COPY,
        service.name,
        f"{title_of(service)} writes to {name}, but {titles(nodes)} each have their own copy",
        f"Save each copy with `digitalocean-swarm volumes export {shlex.quote(name)} --from NODE`. Then run"
        f" one replica, give each service its own volume, or use NFS. {IF_A_CACHE}",
    )


def how_to_co_locate(swarm: Swarm, service: Service, name: str, node: Node) -> str:
    """Returns advice on moving a service to `node`, which has the service's volume `name`."""
    spec = service.spec
    # These volumes of the service have been written on a node other than `node`.
    others = [other for other in sorted(spec.mounted) if swarm.nodes_written(other) not in ([], [node])]
    if others and others != [name]:
        return (
            f"Move the service's volumes to one node:"
            f" `digitalocean-swarm volumes move {shlex.quote(others[0])}"
            f" {node.hostname}`, then {how_to_redeploy(spec.stack)}"
        )
    if not node.meets(spec.user_constraints) or spec.should_be_spread:
        return (
            f"Change the service's `deploy.placement` so that all its tasks may run on {node.title}."
            f" {IF_A_CACHE}"
        )
    if spec.label(OWNER_LABEL) and not is_path(name):
        return f"A deployment moves the service to that node: {how_to_redeploy(spec.stack)}"
    return f"Give the service the constraint `node.hostname=={node.hostname}`. {IF_A_CACHE}"


def several_owners(swarm: Swarm, service: Service) -> Iterator[Violation]:
    """Reports each volume of a service that another stack also defines and writes to."""
    for name in sorted(service.spec.owned):
        stacks = {other.spec.stack for other in swarm.writers(name) if name in other.spec.owned}
        if len(stacks) > 1:
            yield Violation(
                Rule.ONE_OWNER,
                service.name,
                f"{title_of(service)} writes to {name}, as the stack {min(stacks - {service.spec.stack})}"
                " does",
                "Give one of the stacks a volume of its own. If the stacks should share the files, mark the"
                " volume `external: true` in all stacks but one",
            )


def title_of(service: Service) -> str:
    stack = service.spec.stack
    return f"the service {service.name}{f' of the stack {stack}' if stack else ''}"


def how_to_retry(one_off: str) -> str:
    """Returns the advice for a one-off of a failed deployment. After a failure, even an unchanged stack is
    deployed again, so the advice needs no setting that would also update the stack's images."""
    return (
        "Fix or revert the change that has failed, and run `pulumi up`, which runs the one-off again."
        f" `digitalocean-swarm logs {one_off}` may show why it failed"
    )


def how_to_redeploy(stack: str) -> str:
    return f"give `{redeploy_setting(stack)}` another value, and run `pulumi up`"
