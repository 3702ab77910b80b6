"""Prepares nodes for a drain. Docker's drain stops all tasks at once, whatever their update order, so it
would kill a migration, and take down a site whose replicas are all on those nodes."""

from collections.abc import Collection, Iterator
from contextlib import contextmanager

from client.inspect import inspect_swarm
from drain.relocate import relocate, services_to_relocate
from model.health import RECENT_SECONDS
from model.one_offs import one_offs_running_on
from model.service import Lifecycle
from model.spec import Restart
from model.swarm import Swarm
from shared.engine import Json
from shared.progress import wait_until
from shared.swarm import change_node, labels_of, with_labels

# Node label: the node was active until this module paused it. After an interruption, the next run resumes it.
PAUSED_LABEL = "digitalocean-swarm.paused"


def prepare_drain(who: str, node_ids: Collection[str], seconds: int) -> list[str]:
    """Prepares nodes for a drain in two steps: waits for their one-offs to finish, and moves the services
    that can start on another node before they stop. Returns the reasons why the nodes must not be drained.

    seconds: the time limit for each step.
    """
    # Undo a pause that an interrupted run left behind.
    for node in inspect_swarm(who).nodes:
        if PAUSED_LABEL in node.labels and node.id in node_ids:
            change_node(who, node.id, without_drain_pause)

    return await_one_offs(who, node_ids, seconds) or relocate_services(who, node_ids, seconds)


def await_one_offs(who: str, node_ids: Collection[str], seconds: int) -> list[str]:
    """Waits for the one-offs on these nodes to finish, and changes nothing. Returns a message for each
    one-off that is still running after `seconds`."""
    swarm = inspect_swarm(who)
    if names := services_to_wait_for(swarm, node_ids):
        what = f"{', '.join(names)} to finish"
        wait_until(who, seconds, what, lambda: not services_to_wait_for(inspect_swarm(who), node_ids))
        swarm = inspect_swarm(who)

    return [
        f"{name} is a one-off that is still running, and a drain would kill it (wait until it has"
        f" finished, or stop it with 'docker service rm {name}' on a manager)"
        for name in one_offs_running_on(swarm, node_ids)
    ]


def relocate_services(who: str, node_ids: Collection[str], seconds: int) -> list[str]:
    """Moves the services that can start on another node before they stop. Returns a message for each service
    that has not started within `seconds`, and stays on its node."""
    services = services_to_relocate(inspect_swarm(who), node_ids)
    if not services:
        return []
    with nodes_paused(who, node_ids):
        return relocate(who, services, node_ids, seconds)


def services_to_wait_for(swarm: Swarm, node_ids: Collection[str]) -> list[str]:
    """Returns the names of the services that should finish before these nodes are drained. These are the
    running one-offs, and the services that look like one-offs, because they started recently and are set not
    to restart."""
    probable_one_offs = {
        name
        for name, service in swarm.services.items()
        if service.lifecycle is Lifecycle.UNDECIDED and service.spec.template.restart is Restart.NONE
        for task in swarm.active_tasks(service)
        if task.node_id in node_ids and swarm.now - task.created_at < RECENT_SECONDS
    }
    return sorted({*one_offs_running_on(swarm, node_ids), *probable_one_offs})


@contextmanager
def nodes_paused(who: str, node_ids: Collection[str]) -> Iterator[None]:
    """Pauses the active nodes among `node_ids` during the `with` block, so that they get no new tasks."""

    def pause(spec: Json) -> Json:
        if spec["Availability"] != "active":
            return spec
        return {**with_labels(spec, {PAUSED_LABEL: "true"}), "Availability": "pause"}

    try:
        for node_id in node_ids:
            change_node(who, node_id, pause)
        yield
    finally:
        for node_id in node_ids:
            change_node(who, node_id, without_drain_pause)


def without_drain_pause(spec: Json) -> Json:
    """Returns a node's spec with the pause before a drain undone. A pause that the user has set stays."""
    if PAUSED_LABEL not in labels_of(spec):
        return spec
    availability = "active" if spec["Availability"] == "pause" else spec["Availability"]
    return {**with_labels(spec, {PAUSED_LABEL: None}), "Availability": availability}
