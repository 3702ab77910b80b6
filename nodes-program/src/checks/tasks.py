"""Finds tasks that run, but do not work."""

from collections.abc import Iterable, Iterator, Mapping
from typing import Optional

from checks.replicas import Probe, statuses_of
from checks.services import title_of
from checks.violation import Rule, Violation, logs_or_restart
from client.inspect import local_node_id
from model.service import Service, Task
from model.sockets import open_ports
from model.swarm import Swarm
from model.traefik import Route, port_of, routes_of
from nodes.listening import may_listen, read_listening_services
from nodes.observed import container_of
from shared.service_labels import LISTENS_LABEL

# How long a new task may take to listen before it is reported.
WARM_UP_SECONDS = 60
IF_ON_PURPOSE = (
    f'If it is no longer meant to listen, add `{LISTENS_LABEL}: "false"` to its `deploy.labels`, or give it'
    " a `healthcheck`"
)


# The results of `statuses_of`, by node ID.
Statuses = Mapping[str, Mapping[str, int]]


def task_problems(swarm: Swarm, of_others: Optional[Statuses] = None) -> list[Violation]:
    """Reports the tasks that no longer listen, or that respond with a server error. `of_others` has the HTTP
    statuses that other nodes have got from their containers."""
    statuses = {**(of_others or {}), local_node_id(): statuses_of(probes_on(swarm, local_node_id()))}
    broken = (problem for service in swarm.services.values() for problem in broken_tasks(service, statuses))
    return [*silent_servers(swarm, swarm.services.values()), *broken]


def silent_servers(swarm: Swarm, services: Iterable[Service]) -> Iterator[Violation]:
    """Reports the servers without a health check that have listened on a port, and no longer do."""
    listening = read_listening_services()
    for service in services:
        if service.id not in listening or not may_listen(service):
            continue
        warmed_up = (
            task
            for task in service.tasks
            if task.id in listening[service.id] or swarm.now - task.state_since > WARM_UP_SECONDS
        )
        if task := next((task for task in warmed_up if task.is_running and is_silent(task)), None):
            what = f"{title_of(service)} no longer listens on any port, in {task_title(service, task)}"
            fix = f"{logs_or_restart(service.name)}. {IF_ON_PURPOSE}"
            yield Violation(Rule.LISTENING, service.name, what, fix)


def is_silent(task: Task) -> bool:
    """Returns whether a task without a health check is known to listen on no port."""
    container = container_of(task)
    sockets = container.sockets if container and not container.has_health_check else None
    return sockets is not None and not open_ports(sockets)


def probes_on(swarm: Swarm, node_id: str) -> list[Probe]:
    """Returns the HTTP test requests for a node's running tasks: one for each task and URL of a service with
    several replicas."""
    return [
        probe_for(service, route, task)
        for service in swarm.services.values()
        for route in comparable_routes(service)
        for task in service.tasks
        if task.is_running and task.node_id == node_id
    ]


def comparable_routes(service: Service) -> list[Route]:
    """Returns the routes on which the responses of a service's replicas can be compared."""
    routes = routes_of(service.spec) if len(service.live_tasks) > 1 else []
    return [route for route in routes if not route.allows_5xx and port_of(service.spec, route.url) > 0]


def probe_for(service: Service, route: Route, task: Task) -> Probe:
    return Probe(task.container_id, port_of(service.spec, route.url), route.url)


def broken_tasks(service: Service, statuses: Statuses) -> list[Violation]:
    """Reports a service if some of its tasks, but not all, respond to a route with a server error. `statuses`
    has the HTTP status of each test request, by node ID and request key."""
    running = [task for task in service.tasks if task.is_running]
    for route in comparable_routes(service):
        codes = [statuses.get(task.node_id, {}).get(probe_for(service, route, task).key) for task in running]
        broken = [task for task, status in zip(running, codes) if status and status >= 500]
        # If all fail, the check of the URL says enough, or they need a middleware of the proxy.
        tested_count = len(codes) - codes.count(None)
        if 0 < len(broken) < tested_count:
            tasks = " and ".join(task_title(service, task) for task in broken)
            what = f"https://{route.url} gets a server error from {tasks}, out of {len(running)} tasks"
            return [Violation(Rule.REPLICA, service.name, what, logs_or_restart(service.name))]
    return []


def task_title(service: Service, task: Task) -> str:
    """Returns the name that `docker service ps` and `logs` show."""
    return f"the task {service.name}.{task.replica}"
