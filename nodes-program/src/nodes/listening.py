"""Remembers which services listen on a port, so that one that no longer does is noticed.

Deployments and the leader's timer write the list. It is a config of the swarm, because a label would need
a second update of the service, which overwrites the spec that Docker's own rollback restores.
"""

import time
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace

from client.inspect import list_objects
from client.parse import parse_services
from client.state import State, create_or_update, find_config
from model.health import STARTING_SECONDS
from model.service import Lifecycle, Service, Task
from nodes.observed import ports_of
from shared.service_labels import OWNER_LABEL

CONFIG = "digitalocean-swarm-listening"

# For the ID of each service that has listened: the IDs of its tasks that were seen listening.
ListeningServices = Mapping[str, Sequence[str]]


def read_listening_services() -> ListeningServices:
    return State(CONFIG, find_config(CONFIG)).value


def may_listen(service: Service) -> bool:
    spec = service.spec
    return bool(spec.label(OWNER_LABEL)) and spec.may_listen and service.lifecycle is not Lifecycle.ONE_OFF


def save_listening_of_all_stacks(who: str) -> None:
    """Saves which services of all stacks listen on a port. This catches the servers that start listening only
    after their first deployment.

    For a service that has never listened, only recently started tasks are examined.

    who: the prefix of log messages."""
    tasks = list_objects(who, "tasks", **{"desired-state": ["running"]})
    listeners = read_listening_services()
    # A port that an older task opens for the first time may belong to one of its jobs.
    services = [
        service
        if service.id in listeners
        else replace(service, tasks=[task for task in service.tasks if has_started_recently(task)])
        for service in parse_services(list_objects(who, "services"), tasks).values()
    ]
    observe_and_save_listening(who, services, is_complete=True)


def has_started_recently(task: Task) -> bool:
    return time.time() - task.state_since < STARTING_SECONDS


def observe_and_save_listening(
    who: str, services: Collection[Service], is_complete: bool = False
) -> dict[str, bool]:
    """Saves which services listen on a port, and returns by name whether each service listens or has
    listened. Omits a service if that is unknown.
    is_complete: whether the swarm has no other services."""
    observed = {service.id: listening_by_task(service) for service in services}

    def merge_and_save() -> ListeningServices:
        """Merges the observations into the stored config, and returns its new value."""
        state = State(CONFIG, find_config(CONFIG))
        # If all of the swarm's services were observed, any other entry belongs to a removed service.
        listeners = {key: tasks for key, tasks in state.value.items() if key in observed or not is_complete}
        for service in services:
            update_listeners(listeners, service, observed[service.id])
        state.write(listeners)
        return listeners

    listeners = create_or_update(who, merge_and_save)
    checked_services = (service for service in services if service.id in listeners or observed[service.id])
    return {service.name: service.id in listeners for service in checked_services}


def listening_by_task(service: Service) -> Mapping[str, bool]:
    """Returns whether each observed task listens, by its ID."""
    ports = {task.id: ports_of(task) for task in service.tasks if task.is_running and may_listen(service)}
    return {key: bool(task_ports) for key, task_ports in ports.items() if task_ports is not None}


def open_ports_of(services: Iterable[Service]) -> dict[str, list[int]]:
    """Returns the ports on which each service's tasks are seen listening, by the service's name."""
    return {
        service.name: sorted(
            {port for task in service.tasks if task.is_running for port in ports_of(task) or ()}
        )
        for service in services
        if may_listen(service)
    }


def update_listeners(
    listeners: dict[str, Sequence[str]], service: Service, observed: Mapping[str, bool]
) -> None:
    """Adds a service's listening tasks to `listeners`, or removes a service that need not listen any more.

    observed: by task ID, whether the task listens on a port.
    listeners: by service ID, the IDs of the tasks that were seen listening. A service that does not listen is
    removed if it is exempt from the port check, or if its own health check vouches for it."""
    listening = {key for key, listens in observed.items() if listens}
    if listening:
        earlier = {task.id for task in service.live_tasks}.intersection(listeners.get(service.id, ()))
        listeners[service.id] = sorted(listening | earlier)
        return

    is_exempt = not may_listen(service)
    is_healthy_without_port = bool(observed) and service.spec.has_health_check
    if is_exempt or is_healthy_without_port:
        listeners.pop(service.id, None)
