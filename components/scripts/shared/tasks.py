"""The tasks of services: which run, and which have no place to run."""

import json
import re
import time
from collections import Counter
from collections.abc import Callable
from typing import Optional

from shared.engine import Json, ask
from shared.progress import wait_until
from shared.swarm import look_at_node

# States of tasks that run, or are about to.
ALIVE = ("new", "pending", "assigned", "accepted", "preparing", "ready", "starting", "running")
FAILED = ("failed", "rejected")
# How long a new task has to keep running, as for Docker's own command.
STEADY_SECONDS = 5
# A failure is certain if nodes have refused so many tasks of a replica, or if it has had no node for so long.
MOST_REJECTIONS, NO_NODE_SECONDS = 3, 10


def services(whole: bool) -> set[str]:
    """Returns the names of the services that have all their replicas, or (`whole` is False) that lack some.
    The swarm counts the tasks of a dead node for a while."""
    return {
        name
        for name, status in statuses().items()
        if (status["RunningTasks"] >= status["DesiredTasks"]) == whole
    }


def statuses(ids: Optional[set[str]] = None) -> dict[str, Json]:
    """Returns how many tasks each service runs, and is to run: of all services, or of those with these IDs.
    Jobs are left out, as they end."""
    return {
        one["Spec"]["Name"]: one["ServiceStatus"]
        for one in ask("GET", "/services", status="true")
        if not {"ReplicatedJob", "GlobalJob"} & one["Spec"]["Mode"].keys()
        and (ids is None or one["ID"] in ids)
    }


def engine_clients() -> list[str]:
    """Returns the services that mount the engine's socket, with their images."""
    specs = [one["Spec"] for one in ask("GET", "/services")]
    containers = [(spec["Name"], spec["TaskTemplate"].get("ContainerSpec") or {}) for spec in specs]
    return sorted(
        f"{name} ({container['Image'].partition('@')[0]})"
        for name, container in containers
        if any(str(mount.get("Source")).endswith("/docker.sock") for mount in container.get("Mounts") or [])
    )


def run_with(node_id: str) -> dict[str, int]:
    """Returns the services that run a task on a node, and how many tasks each of them runs in all."""
    return {name: status["RunningTasks"] for name, status in statuses(services_on(node_id)).items()}


def services_on(node_id: str) -> set[str]:
    """Returns the IDs of the services that run a task on a node."""
    return {task["ServiceID"] for task in tasks_of(node=node_id) if task["Status"]["State"] == "running"}


def left_worse_off(who: str, seconds: int, look: Callable[[], dict[str, str]]) -> list[str]:
    """Waits for a node's tasks to run elsewhere. Returns what `look` still finds when the time is over, or as
    soon as it is certain that one of these services will not run."""
    found: dict[str, str] = {}
    # When each service was first seen to lack tasks, and the tasks that it had then.
    first: dict[str, tuple[float, list[str]]] = {}

    def is_hopeless(name: str) -> bool:
        tasks = tasks_of(service=name)
        since, old = first.setdefault(name, (time.monotonic(), [task.get("ID") for task in tasks]))
        new = [task for task in tasks if task.get("ID") not in old and task["Status"]["State"] == "rejected"]
        if max(Counter(task.get("Slot") for task in new).values(), default=0) >= MOST_REJECTIONS:
            return True
        lacking = [task for task in tasks if is_waiting(task)]
        is_stuck = bool(lacking) and all(map(has_no_node, lacking))
        return is_stuck and time.monotonic() - since >= NO_NODE_SECONDS

    def is_decided() -> bool:
        now = look()
        found.clear()
        found.update(now)
        return not found or any(map(is_hopeless, found))

    wait_until(who, seconds, "its tasks to run elsewhere", is_decided)
    return list(found.values())


def worse_off(before: dict[str, int], comes_back: bool = False) -> dict[str, str]:
    """Returns the services that run fewer tasks than before though they are to run more, each with the
    swarm's reason. comes_back: whether the node that ran them comes back, and with it tasks that only fit
    there."""
    now = statuses()
    return {
        name: f"{name} runs {now[name]['RunningTasks']} of {now[name]['DesiredTasks']} tasks"
        f" ({why_not(name)})"
        for name, count in sorted(before.items())
        if name in now
        and now[name]["RunningTasks"] < min(count, now[name]["DesiredTasks"])
        and not has_no_place(name, comes_back)
    }


def why_not(service: str) -> str:
    """Returns why a service lacks tasks: the last error that the swarm has for one of them."""
    tasks = sorted(tasks_of(service=service), key=lambda task: str(task.get("CreatedAt")), reverse=True)
    said = [task["Status"]["Err"] for task in tasks if task["Status"].get("Err")]
    return said[0] if said else "they have not started yet"


# Why the scheduler passes a node by (manager/scheduler/filter.go of swarmkit). MAY_NOT: the node may not run
# the task. TAKEN: another task on it is in the way. With any other reason the node lacks something, such as
# memory.
MAY_NOT = r"not available for new tasks|scheduling constraints not satisfied|unsupported platform"
TAKEN = r"host-mode port already in use|max replicas per node limit exceed"


def has_no_place(service: str, comes_back: bool = False) -> bool:
    """Returns whether no other node may run the tasks that a service lacks, because of a constraint say. Also
    true if they have ended, and their restart condition does not start them again."""
    excused = f"{MAY_NOT}|{TAKEN}" if comes_back else MAY_NOT

    def is_excused(said: str) -> bool:
        _, found, reasons = said.partition("no suitable node")
        return bool(found) and all(re.search(excused, one) for one in reasons.strip(" ()").split("; ") if one)

    return all(is_excused(task["Status"].get("Err", "")) for task in waiting(service))


def waiting(service: str) -> list[Json]:
    """Returns the tasks that are to run, and do not run yet."""
    return [task for task in tasks_of(service=service) if is_waiting(task)]


def has_no_node(task: Json) -> bool:
    """Returns whether the scheduler has refused a task. Its reason for a global one has no fixed words."""
    return task["Status"]["State"] == "pending" and bool(task["Status"].get("Err"))


def is_waiting(task: Json) -> bool:
    return task["DesiredState"] in ALIVE and task["Status"]["State"] != "running"


def starts(service: str) -> bool:
    """Returns whether a node is about to run a task for the first time, and may have to fetch its image. A
    task that has failed before may never run."""

    def place(task: Json) -> object:
        return task.get("Slot") or task.get("NodeID")

    tasks = tasks_of(service=service)
    failed = [place(task) for task in tasks if task["Status"]["State"] in FAILED]
    return any(is_waiting(task) and task.get("NodeID") and place(task) not in failed for task in tasks)


def global_services(node_id: str) -> dict[str, bool]:
    """Returns the names of the global services, each with whether it runs on this node."""
    here = services_on(node_id)
    listed = [one for one in ask("GET", "/services") if "Global" in one["Spec"]["Mode"]]
    return {one["Spec"]["Name"]: one["ID"] in here for one in listed}


def runs_nothing(node_id: str) -> bool:
    """Returns whether no task runs on a node. On a dead node there is none that could still be asked to
    stop."""
    if not is_up(node_id):
        return True
    return not any(task["Status"]["State"] in ALIVE for task in tasks_of(node=node_id))


def tasks_of(**what: str) -> list[Json]:
    """Returns the tasks of a node, or of a service. Those that have ended stay in the list for a while."""
    return list(ask("GET", "/tasks", filters=json.dumps({key: [value] for key, value in what.items()})))


def is_up(node_id: str) -> bool:
    node = look_at_node(node_id)
    return node is not None and node["Status"]["State"] == "ready"
