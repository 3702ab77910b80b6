"""Follows whether the new tasks of a deployment listen, and on the right address."""

import time
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Optional

from deploy.plan.operations import ServicePlan
from model.service import Service, Task
from model.sockets import Socket, open_ports, wrongly_bound
from model.traefik import INGRESS_NETWORK, routed_ports, urls_of
from nodes.observed import container_of, runs_init_scripts

# Some programs run a temporary server on another address while they set themselves up.
WRONG_ADDRESS_SECONDS = 15
LOOPBACK_SECONDS = 60


@dataclass(frozen=True)
class PortProblem:
    task: Task
    # The socket of a routed port that the proxy cannot reach. None if the task listens on no port.
    socket: Optional[Socket]
    since: float

    @property
    def is_permanent(self) -> bool:
        """Whether the task has listened on the wrong address for too long to be still starting."""
        if self.socket is None:
            return False
        seconds = time.monotonic() - self.since
        if self.socket.address.is_loopback:
            return seconds >= LOOPBACK_SECONDS and not runs_init_scripts(self.task)
        return seconds >= WRONG_ADDRESS_SECONDS


class PortMonitor:
    def __init__(self) -> None:
        # The IDs of the tasks that need no further observation.
        self.ready_task_ids: set[str] = set()
        # By service name: a routed port that is bound only to the task's address in the proxy's network.
        self.single_addresses: dict[str, Socket] = {}
        # By service name: says that a task listens, but not on the port of its route.
        self.other_ports: dict[str, str] = {}
        # By service name and task ID.
        self.problems: dict[str, dict[str, PortProblem]] = {}

    def problem_of(self, name: str) -> Optional[PortProblem]:
        return min(self.problems.get(name, {}).values(), key=lambda problem: problem.since, default=None)

    def port_warnings(self) -> Iterator[str]:
        """Warns of servers that work by chance, as `$HOSTNAME` may resolve to any address of a task."""
        for name, socket in sorted(self.single_addresses.items()):
            yield (
                f"{name} listens only on {socket}, and its next task may get an address that the proxy cannot"
                f" reach. {how_to_bind(socket)}"
            )

    def observe(self, service: Service, plan: ServicePlan) -> None:
        """Updates the port problems of a service's new tasks. An unchanged problem keeps its start time."""
        earlier = self.problems.pop(service.name, {})
        if not plan.must_listen and not urls_of(plan.spec):
            return

        problems = self.problems[service.name] = {}
        for task in service.live_tasks:
            if task.has_process and task.id not in self.ready_task_ids and service.is_current(task):
                problem = self.observe_task(task, plan, earlier.get(task.id))
                if problem:
                    previous = earlier.get(task.id, problem)
                    problems[task.id] = (
                        replace(problem, since=previous.since)
                        if previous.socket == problem.socket
                        else problem
                    )

    def observe_task(
        self, task: Task, plan: ServicePlan, last: Optional[PortProblem]
    ) -> Optional[PortProblem]:
        """Returns a problem if a task listens on no port, or on an address that the proxy cannot reach. Also
        records whether the task is ready. `last` is the task's problem from the previous poll."""
        container = container_of(task)
        sockets = container.sockets if container else None
        if container is None or sockets is None:
            # It may have just crashed, which the swarm reports a moment later.
            return last and replace(last, task=task)

        routed = set(routed_ports(plan.spec))
        address = container.addresses.get(INGRESS_NETWORK)
        socket = wrongly_bound(sockets, sorted(routed), address) if address else None
        # Until its health check has passed, a server on the loopback address may be a temporary one.
        if socket and (task.is_running or not container.has_health_check or not socket.address.is_loopback):
            return PortProblem(task, socket, time.monotonic())

        # Remember a port that the proxy reaches, but that is bound to one address instead of 0.0.0.0.
        if address and not socket and (single := wrongly_bound(sockets, sorted(routed), "")):
            self.single_addresses[plan.name] = single

        # The task is ready once it listens on every port that the proxy routes to.
        ports = open_ports(sockets)
        if ports and routed <= set(ports):
            self.ready_task_ids.add(task.id)
            self.other_ports.pop(plan.name, None)
        elif ports:
            port_list = ", ".join(map(str, ports))
            self.other_ports[plan.name] = (
                f"it listens on {port_list}, not on the {min(routed - set(ports))} of its `x-ports`"
            )
        is_silent = plan.must_listen and not ports and not container.has_health_check
        return PortProblem(task, None, time.monotonic()) if is_silent else None


def describe(problem: PortProblem) -> str:
    if problem.socket:
        return f"it listens only on {problem.socket}, which the proxy cannot reach"
    return "it runs, but does not listen on any port, although its earlier version did"


def how_to_bind(socket: Socket) -> str:
    """Returns advice for a program that listens on a single address."""
    if socket.address.is_loopback:
        return "Let the program listen on 0.0.0.0. Many programs take the address from `HOST` or `HOSTNAME`."
    return (
        "Let the program listen on 0.0.0.0. If it takes the address from `HOSTNAME`, as Next.js does, add"
        " `HOSTNAME: 0.0.0.0` to its `environment`."
    )
