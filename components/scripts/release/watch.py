"""Follows the tasks of a stack from before a change until its services are healthy."""

import time
from collections import defaultdict
from dataclasses import dataclass, field
from datetime import datetime, timezone
from typing import Optional

from release import replicas
from release.replicas import has_ended, is_serving, state_of, update_of
from shared.engine import Json
from shared.listing import is_ready
from shared.progress import retry
from shared.swarm import list_nodes
from shared.tasks import ALIVE, FAILED
from stack.objects import Stack, is_job

# How long the swarm has to begin an update that shows in no task's container, such as another port.
BEGIN_SECONDS = 2
# A service whose task runs only since so recently, after another one has failed, was failing.
RECOVERY_SECONDS = 60


@dataclass
class Watched:
    """A service that has been handed to the swarm."""

    # The spec that it was given.
    spec: Json
    # Whether its tasks are replaced, or there are more or fewer of them.
    is_changed: bool
    # The time before which its old tasks may look like new ones.
    begun_at: float
    healthy_at: Optional[float] = None
    # Its tasks that have ended by themselves since the watch began. The swarm keeps only the last few.
    ends: dict[str, Json] = field(default_factory=dict)


class Watch:
    """Is made before a change, so that it can tell new tasks from old ones."""

    def __init__(self, stack: Stack) -> None:
        self.stack = stack
        self.watched: dict[str, Watched] = {}
        # When each task was first seen to run.
        self.since: dict[str, float] = {}
        self.services: dict[str, Json] = {}
        self.tasks: dict[str, list[Json]] = {}
        self.known_nodes: Optional[list[Json]] = None
        self.old_ends: set[str] = set()
        self.look()
        self.old_ends = {task["ID"] for task in self.all_tasks() if state_of(task) not in ALIVE}
        self.failing = {name for name in self.services if self.was_failing(name)}
        self.finished = {name for name in self.services if self.has_finished(name)}
        for name in self.services.keys() - self.failing:
            self.since.update(
                {task["ID"]: float("-inf") for task in self.replicas(name) if task["ID"] in self.since}
            )

    def look(self) -> None:
        self.services, self.known_nodes = self.stack.services(), None
        self.tasks = defaultdict(list)
        for task in sorted(self.stack.list("tasks"), key=lambda one: str(one["CreatedAt"])):
            self.tasks[task["ServiceID"]].append(task)
            if state_of(task) == "running":
                self.since.setdefault(task["ID"], time.monotonic())
        for name, one in self.watched.items():
            if name in self.services:
                ends = [task for task in self.tasks_of(name) if has_ended(task)]
                one.ends.update({task["ID"]: task for task in ends if task["ID"] not in self.old_ends})
                if one.healthy_at is None and self.is_healthy(name):
                    one.healthy_at = time.monotonic()

    def add(self, names: list[str]) -> None:
        """Begins to watch services that were handed to the swarm after the last look."""
        before = self.services
        self.look()
        for name in (one for one in names if one in self.services):
            spec, former = self.services[name]["Spec"], before.get(name, {}).get("Spec")
            is_changed = not former or is_job(self.services[name]) or essence_of(spec) != essence_of(former)
            shows = (
                not former or spec["TaskTemplate"]["ContainerSpec"] != former["TaskTemplate"]["ContainerSpec"]
            )
            wait = BEGIN_SECONDS if is_changed and not shows else 0
            self.watched[name] = Watched(spec, is_changed, time.monotonic() + wait)

    def nodes(self) -> list[Json]:
        if self.known_nodes is None:
            self.known_nodes = retry(self.stack.who, list_nodes)
        return self.known_nodes

    def all_tasks(self) -> list[Json]:
        return [task for tasks in self.tasks.values() for task in tasks]

    def tasks_of(self, name: str) -> list[Json]:
        return self.tasks.get(self.services[name]["ID"], [])

    def replicas(self, name: str) -> list[Json]:
        return replicas.latest_tasks(self.services[name], self.tasks_of(name))

    def working(self, tasks: list[Json]) -> list[Json]:
        """Returns the tasks that are at work. The swarm never hears that one on a dead node has stopped."""
        found = [task for task in tasks if state_of(task) in ("starting", "running")]
        up = {node["ID"] for node in self.nodes() if is_ready(node)} if found else set()
        return [task for task in found if task.get("NodeID") in up]

    def stopping(self, tasks: list[Json]) -> list[Json]:
        """Returns the tasks that are still at work though they are to stop."""
        return self.working([task for task in tasks if task["DesiredState"] in ("shutdown", "remove")])

    def is_started(self, name: str) -> bool:
        """Returns whether all replicas of a service's present version run, or have done their work."""
        service, tasks = self.services[name], self.replicas(name)
        one = self.watched.get(name)
        if one and (time.monotonic() < one.begun_at or service["Spec"] != one.spec):
            return False
        # Tasks that look alike are new only when the update is through.
        if update_of(service) == "updating" and any(
            self.since.get(task["ID"]) == float("-inf") for task in tasks
        ):
            return False
        return sum(is_serving(service, task) for task in tasks) >= replicas.wanted_of(service, tasks)

    def has_finished(self, name: str) -> bool:
        """Returns whether all replicas of a service have ended with the status 0."""
        tasks = self.replicas(name)
        return bool(tasks) and self.is_started(name) and all(state_of(task) == "complete" for task in tasks)

    def is_steady(self, name: str, task: Json) -> bool:
        service = self.services[name]
        return is_serving(service, task) and (
            state_of(task) == "complete"
            or time.monotonic() - self.since[task["ID"]] >= replicas.steady_seconds(service)
        )

    def is_healthy(self, name: str) -> bool:
        """Returns whether a service's update is through, the old tasks have stopped, and new ones last."""
        service, tasks = self.services[name], self.replicas(name)
        is_through = update_of(service) in ("", "completed", "rollback_completed") or self.has_finished(name)
        return (
            is_through
            and self.is_started(name)
            and sum(self.is_steady(name, task) for task in tasks) >= replicas.wanted_of(service, tasks)
            and not self.stopping(self.tasks_of(name))
        )

    def was_failing(self, name: str) -> bool:
        """Returns whether a service lacks replicas, or has them only between two failures."""
        if not self.is_started(name):
            return True
        tasks = self.tasks_of(name)
        for task in (one for one in self.replicas(name) if state_of(one) == "running" and is_young(one)):
            place = replicas.place_of(self.services[name], task)
            earlier = [
                one
                for one in tasks[: tasks.index(task)]
                if replicas.place_of(self.services[name], one) == place
            ]
            if earlier and state_of(earlier[-1]) in FAILED and earlier[-1]["Spec"] == task["Spec"]:
                return True
        return False


def essence_of(spec: Json) -> list[object]:
    """Returns the parts of a spec whose change may start or stop a task. Earlier versions let Docker add an
    image's platforms to the placement."""
    task = spec["TaskTemplate"]
    placement = {key: value for key, value in (task.get("Placement") or {}).items() if key != "Platforms"}
    return [{**task, "Placement": placement}, spec["Mode"], spec.get("EndpointSpec")]


def is_young(task: Json) -> bool:
    created = datetime.strptime(task["CreatedAt"][:19], "%Y-%m-%dT%H:%M:%S").replace(tzinfo=timezone.utc)
    return time.time() - created.timestamp() < RECOVERY_SECONDS
