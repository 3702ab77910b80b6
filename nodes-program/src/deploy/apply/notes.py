"""Says what a deployment could not find out about its services."""

import shlex
from collections.abc import Collection, Iterator
from typing import Optional

from deploy.apply.monitor import Monitor
from deploy.plan.operations import Action, Plan, Role
from model.labels import PERSISTENT_LABEL
from model.mounts import is_on_device, is_path, mounts_of, names_of
from model.service import Lifecycle
from model.spec import Restart, ServiceSpec
from model.swarm import Node
from nodes.observed import ports_of, why_unobserved
from shared.service_labels import INGRESS_LABEL, LIFECYCLE_LABEL
from shared.words import on_node

OUTCOME_BY_RESTART_POLICY = {
    Restart.ANY: "it runs again, even after status 0",
    Restart.ON_FAILURE: "it runs again only after a failure, which does not fail this deployment",
    Restart.NONE: "it stays stopped, and a failure does not fail this deployment",
}


def half_initialized_warnings(monitor: Monitor, plan: Plan) -> Iterator[str]:
    """Warns of each database that has exited on a new volume or path. Its next task skips the initialization.
    A new database on the mount point of a block volume gets its warning at each attempt."""
    new_data = {label.name for label in plan.data_labels if label.is_new}
    new_data -= {source.volume for source in plan.copies}
    for name, watched in sorted(monitor.watched.items()):
        task = next((task for task in watched.exits.values() if task.has_container), None)
        if not task or watched.plan.role is not Role.DATABASE:
            continue

        why = "its health check failed" if monitor.is_unhealthy(task) else task.error or "status 0"
        exited = f"{name} has exited during its first start ({why})"
        node = monitor.swarm.node(task.node_id)
        for data in sorted(watched.spec.data):
            if node and is_mount_point(data, node):
                if data in new_data or watched.plan.action is Action.CREATE:
                    yield f"{exited}. {mount_point_advice(name, data, node)}"
            elif data in new_data:
                yield (
                    f"{exited}, so {data} may be half initialized. If you need none of its data, start again:"
                    f" fix the cause, deploy without {name}, and {how_to_empty(watched.spec, data, node)}"
                )


def is_mount_point(data: str, node: Node) -> bool:
    """Returns whether a volume or path is the top folder of one of a node's block volumes."""
    return data.startswith("/mnt/") and data in node.labels.get(PERSISTENT_LABEL, "").split()


def mount_point_advice(service: str, path: str, node: Node) -> str:
    """Returns advice for a database whose folder is a mount point. PostgreSQL's log says to empty it."""
    command = on_node(node.name or node.hostname, shlex.join(["sudo", "mkdir", "-p", f"{path}/{service}"]))
    return (
        f"{path} is the mount point of a block volume, and some databases refuse that folder because it is"
        " not empty. Do not empty it: it can hold other data, such as all Docker volumes of the node."
        f" If {service} has no data there yet, run `{command}`, and mount that subfolder instead"
    )


def how_to_empty(spec: ServiceSpec, data: str, node: Optional[Node]) -> str:
    """Returns the step that deletes a service's files in a volume or path. `volumes remove` keeps the files
    of a host path or a device, where other programs may have files too."""
    on_devices = names_of([mount for mount in mounts_of(spec.body) if is_on_device(mount)])
    if is_path(data) or data in on_devices:
        return (
            f"delete the files that {spec.name} has created in {data} on {node.title if node else 'its node'}"
        )
    return f"run `digitalocean-swarm volumes remove {shlex.quote(data)}`"


def restarting_worker_warnings(monitor: Monitor) -> Iterator[str]:
    """Yields a warning for each changed worker that has exited with status 0 and was restarted."""
    for name, watched in sorted(monitor.watched.items()):
        if watched.restarts_itself and watched.plan.has_changed:
            yield (
                f"{name} has exited with status 0, and is restarted. That is normal for a worker that exits"
                f" after a number of jobs. Otherwise `digitalocean-swarm logs {name}` may show why"
            )


def unknown_lifecycle_notes(monitor: Monitor) -> Iterator[str]:
    """Yields notes about the new services that may be either servers or one-offs. There is one note for each
    restart policy, which says what happens if a service exits."""
    specs = [
        watched.spec
        for name, watched in sorted(monitor.watched.items())
        if watched.plan.action is Action.CREATE and watched.lifecycle is Lifecycle.UNDECIDED
        # The note is only for replicated services that have not exited yet.
        if monitor.is_active(name) and not watched.spec.mode.is_global
        # A service that listens on a port is evidently a server.
        if not any(map(ports_of, monitor.services[name].live_tasks))
    ]

    for restart, outcome in OUTCOME_BY_RESTART_POLICY.items():
        if names := " or ".join(spec.name for spec in specs if spec.template.restart is restart):
            yield (
                f"if {names} exits, {outcome}. Give a server `restart: always`, and a one-off"
                f" `{LIFECYCLE_LABEL}: one-off` in its `deploy.labels`"
            )


def no_health_check_notes(monitor: Monitor, with_urls: Collection[str]) -> Iterator[str]:
    """Yields a note that lists the changed servers for which no health check, URL or open port shows that
    they work. `with_urls` are the services whose URLs have responded."""
    # The proxy's stack gets no note, because users do not write its compose file.
    if any(watched.spec.label(INGRESS_LABEL) for watched in monitor.watched.values()):
        return

    names = []
    for name, watched in sorted(monitor.watched.items()):
        tasks = monitor.services[name].live_tasks if name in monitor.services else []
        is_server = bool(tasks) and watched.lifecycle is not Lifecycle.ONE_OFF
        if not (is_server and watched.plan.has_changed) or watched.spec.has_health_check or name in with_urls:
            continue

        observed = [ports for ports in map(ports_of, tasks) if ports is not None]
        if unobserved_nodes := [task.node_id for task in tasks if why_unobserved(task.node_id)]:
            node = monitor.swarm.node(unobserved_nodes[0])
            where = (node.name or node.hostname) if node else "its node"
            names.append(f"{name} ({where} is unchecked: {why_unobserved(unobserved_nodes[0])})")
        # A worker that has never listened is named only when it is new.
        elif not (observed and all(observed)) and watched.plan.has_listened is not False:
            names.append(name)
    if names:
        yield f'only "running" could be checked for {", ".join(names)}. A `healthcheck` would check more'
