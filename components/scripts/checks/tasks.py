"""Finds tasks on this manager that run, but do not work."""

from collections.abc import Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial

from checks.services import title_of
from checks.urls import task_status
from checks.violation import Rule, Violation, logs_or_restart
from client.containers import container_of, gateway_addresses, local_node_id
from client.listening import may_listen, read_record
from model.service import Service, Task
from model.sockets import open_ports
from model.swarm import Swarm
from model.traefik import Route, port_of, routes_of
from shared.service_labels import LISTENS_LABEL

# How long a new task may take to listen before it is reported.
WARM_UP_SECONDS = 60
AT_A_TIME = 8
IF_ON_PURPOSE = (
    f'If it is no longer meant to listen, add `{LISTENS_LABEL}: "false"` to its `deploy.labels`, or give it'
    " a `healthcheck`"
)


def task_problems(swarm: Swarm) -> list[Violation]:
    return [*silent_servers(swarm, swarm.services.values()), *broken_replicas(swarm)]


def silent_servers(swarm: Swarm, services: Iterable[Service]) -> Iterator[Violation]:
    """Reports the servers without a health check that have listened on a port, and no longer do."""
    record = read_record()
    for service in services:
        if service.id not in record or not may_listen(service):
            continue
        due = (
            task
            for task in service.tasks
            if task.id in record[service.id] or swarm.now - task.state_since > WARM_UP_SECONDS
        )
        if task := next((task for task in due if task.is_running and is_silent(task)), None):
            what = f"{title_of(service)} no longer listens on any port, in {name_of(service, task)}"
            todo = f"{logs_or_restart(service.name)}. {IF_ON_PURPOSE}"
            yield Violation(Rule.LISTENING, service.name, what, todo)


def is_silent(task: Task) -> bool:
    container = container_of(task)
    sockets = container.sockets() if container and not container.has_health_check else None
    return sockets is not None and not open_ports(sockets)


def broken_replicas(swarm: Swarm) -> list[Violation]:
    """Requests the URL of each service with several tasks from each task, which the proxy cannot do."""
    replicated = [
        service
        for service in swarm.services.values()
        if len(service.live_tasks) > 1 and routes_of(service.spec) and service.runs_on(local_node_id())
    ]
    with ThreadPoolExecutor(AT_A_TIME) as pool:
        return [problem for found in pool.map(broken_tasks, replicated) for problem in found]


def broken_tasks(service: Service) -> list[Violation]:
    addresses = gateway_addresses()
    running = [task for task in service.tasks if task.is_running]
    local = [task for task in running if task.container_id in addresses]

    def fails(route: Route, task: Task) -> bool:
        address, port = addresses[task.container_id], port_of(service.spec, route.url)
        return port > 0 and all(task_status(address, port, route) >= 500 for _ in range(2))

    for route in (route for route in routes_of(service.spec) if not route.allows_5xx):
        with ThreadPoolExecutor(AT_A_TIME) as pool:
            broken = [task for task, failed in zip(local, pool.map(partial(fails, route), local)) if failed]
        # If all fail, the check of the URL says enough, or they need a middleware of the proxy.
        if 0 < len(broken) < len(local):
            tasks = " and ".join(name_of(service, task) for task in broken)
            what = f"https://{route.url} gets a server error from {tasks}, of {len(running)} tasks"
            return [Violation(Rule.REPLICA, service.name, what, logs_or_restart(service.name))]
    return []


def name_of(service: Service, task: Task) -> str:
    """Returns the name that `docker service ps` and `logs` show."""
    return f"the task {service.name}.{task.replica}"
