"""Tests from a manager whether nodes can start tasks.

The services' own tasks cannot show that. They may have moved to other nodes, and they also fail for a missing
image or a fault of the application. So each node runs a test task that needs no registry. A node can lose a
single overlay network, so that task joins the networks of all services that may run on the node.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass

from client.inspect import inspect_networks, inspect_swarm, tasks_of_services
from client.parse import parse_task
from model.health import MOST_REJECTIONS
from model.service import State, Task
from model.swarm import Node, Swarm
from nodes.task import HOST_IMAGE
from nodes.temporary import caller_label, create, remove
from shared.engine import Json
from shared.progress import WAIT_SECONDS, wait_until
from shared.words import printable

# A test task and its node each take an address in a network, which the services need too.
NODES_AT_ONCE = 10
RESTART_NANOSECONDS = 5 * 10**9


@dataclass
class Probe:
    """A node's temporary service, with its tasks from the oldest to the newest."""

    node: Node
    service_id: str
    tasks: Sequence[Task] = ()

    @property
    def has_started(self) -> bool:
        # An exit status shows that the container has run, whatever the host's /bin/true has done in it.
        return any(
            task.state in (State.RUNNING, State.COMPLETE) or "non-zero exit" in task.error
            for task in self.tasks
        )

    @property
    def is_decided(self) -> bool:
        return self.has_started or sum(task.has_failed for task in self.tasks) >= MOST_REJECTIONS

    @property
    def error(self) -> str:
        return next((printable(task.error[:500]) for task in reversed(self.tasks) if task.error), "")

    @property
    def obstacle(self) -> str:
        """Why the test says nothing about the node, or an empty string."""
        if HOST_IMAGE.partition("/")[0] in self.error:
            return f"the node lacks the image {HOST_IMAGE}"
        was_assigned = any(task.state not in (State.NEW, State.PENDING) for task in self.tasks)
        if not was_assigned or "ip addresses may be exhausted" in self.error:
            return f"the swarm could not place a test task ({self.error or 'a network may be full'})"
        return ""


def run_probes(who: str, node_ids: Collection[str]) -> list[Probe]:
    """Runs a test task on each of these nodes, unless the node is drained or paused."""
    swarm = inspect_swarm(who)
    overlays = {network.id for network in inspect_networks(who).values() if network.driver == "overlay"}
    nodes = [node for node in swarm.nodes if node.id in node_ids and node.takes_tasks]

    probes: list[Probe] = []
    for first in range(0, len(nodes), NODES_AT_ONCE):
        batch = [
            Probe(node, create("services", probe_spec(node, networks_for(swarm, node) & overlays))[0])
            for node in nodes[first : first + NODES_AT_ONCE]
        ]
        await_results(who, batch)
        for probe in batch:
            remove("services", probe.service_id)
        probes += batch
    return probes


def await_results(who: str, probes: Sequence[Probe]) -> None:
    def are_decided() -> bool:
        for probe in probes:
            if not probe.is_decided:
                tasks = map(parse_task, tasks_of_services(who, [probe.service_id]))
                probe.tasks = sorted(tasks, key=lambda task: task.created_at)
        return all(probe.is_decided for probe in probes)

    wait_until(who, 2 * WAIT_SECONDS, "a test task to start on each node", are_decided)


def networks_for(swarm: Swarm, node: Node) -> set[str]:
    """Returns the networks of the services that may run on a node. The locations of volumes do not count,
    because a node that has joined again gets its volume labels only later."""
    specs = (service.spec for service in swarm.services.values())
    return {
        network for spec in specs if node.meets(spec.user_constraints) for network in spec.template.networks
    }


def probe_spec(node: Node, networks: Collection[str]) -> Json:
    container = {
        "Image": HOST_IMAGE,
        "Labels": caller_label(),
        "Command": ["/bin/true"],
        "Init": False,
        # The image has only links to the host's programs.
        "Mounts": [{"Type": "bind", "Source": "/", "Target": "/host", "ReadOnly": True}],
    }
    template = {
        "ContainerSpec": container,
        "Networks": [{"Target": network} for network in sorted(networks) or ["host"]],
        "Placement": {"Constraints": [f"node.id=={node.id}"]},
        # An engine that has just started may reject its first tasks.
        "RestartPolicy": {"Condition": "on-failure", "Delay": RESTART_NANOSECONDS},
    }
    return {"Mode": {"Global": {}}, "TaskTemplate": template, "EndpointSpec": {"Mode": "dnsrr"}}
