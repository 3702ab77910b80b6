"""Decides whether a watched service has failed for good, and whose failure it is."""

import time
from collections import Counter

from release import replicas
from release.replicas import is_current, state_of, update_of
from release.watch import Watch
from shared.engine import Json
from shared.listing import is_ready
from shared.placement import constraints_of, meets
from shared.tasks import FAILED, MOST_REJECTIONS, NO_NODE_SECONDS, has_no_node
from stack.client import last_words

# A replica has failed for good if it has ended so often while no other service was still starting.
MOST_ENDS = 5
# How long a service without a health check may still be starting after its task has proved to last.
WARM_UP_SECONDS = 15
LONGEST_LINE = 500
PAUSED = ("paused", "rollback_paused")
# Reasons for the states in which the swarm gives none.
MEANINGS = {
    "preparing": "a node is still pulling its image",
    "starting": "its health check has not succeeded yet",
    "running": "it has not ended, or not run for long enough",
    "complete": "its command ends; if it is meant to, give it `restart: on-failure`",
}


class Judge:
    """ending: the services that are meant to end. once: those of them that get no second try."""

    def __init__(self, watch: Watch, seconds: int, ending: set[str], once: set[str]) -> None:
        self.watch = watch
        self.seconds = seconds
        self.deadline = time.monotonic() + seconds
        self.ending = ending
        self.once = once
        # The ended tasks that have been looked at; those that may have lacked a service that was restarting;
        # and those that did lack one that was still starting, which do not count at all.
        self.seen: set[str] = set()
        self.doubted: set[str] = set()
        self.excused: set[str] = set()
        # When each task was first seen without a node, with nothing under way that could free one.
        self.stuck_since: dict[str, float] = {}
        self.awaited: list[str] = []

    def failures(self, lacking: list[str], patient: set[str]) -> list[str]:
        """Returns lines that say which of the services that are not healthy have failed, and why. patient:
        those that may need a service of a later stage."""
        watched = self.watch.watched
        for name in lacking:
            ends = watched[name].ends.keys()
            if name in patient or any(other != name and not watched[other].ends for other in lacking):
                self.excused |= ends
            if name in patient or self.may_lack_another(name, lacking):
                self.doubted |= ends - self.seen
            self.seen |= ends
        self.note_stuck(lacking, patient)
        is_late = time.monotonic() >= self.deadline
        late = f"is not healthy after {self.seconds} s (timeoutSeconds)" if is_late else ""
        verdicts = [
            (name, self.verdict(name) or ("" if name in patient and len(patient) < len(lacking) else late))
            for name in lacking
        ]
        lines = [line for name, verdict in verdicts if verdict for line in self.explain(name, verdict)]
        if not lines:
            for name in lacking:
                self.resume(name, lacking, patient)
            if lacking and lacking != self.awaited:
                self.watch.stack.say(f"waits for {', '.join(lacking)}")
            self.awaited = lacking
        return lines

    def may_lack_another(self, name: str, lacking: list[str]) -> bool:
        """Returns whether another service is restarting, or has a moment ago and may not serve yet."""

        def is_restarting(other: str) -> bool:
            healthy_at = self.watch.watched[other].healthy_at
            if other in lacking:
                return True
            is_warm = healthy_at is None or time.monotonic() - healthy_at >= WARM_UP_SECONDS
            return not (
                is_warm
                or self.watch.has_finished(other)
                or replicas.has_health_check(self.watch.services[other])
            )

        return any(
            is_restarting(other)
            for other, one in self.watch.watched.items()
            if other != name and one.is_changed
        )

    def note_stuck(self, lacking: list[str], patient: set[str]) -> None:
        watch = self.watch
        stuck = {name: [task for task in watch.replicas(name) if has_no_node(task)] for name in lacking}
        if not any(stuck.values()):
            return
        # Another service's update may free memory or a port.
        is_moving = bool(watch.stopping(watch.all_tasks())) or any(
            update_of(watch.services[name]) == "updating" for name in lacking if not stuck[name]
        )
        for name, tasks in stuck.items():
            may_return = any(not is_ready(node) for node in self.nodes_for(name))
            for task in tasks:
                if is_moving or may_return or name in patient or task["ID"] not in self.stuck_since:
                    self.stuck_since[task["ID"]] = time.monotonic()

    def nodes_for(self, name: str) -> list[Json]:
        constraints = constraints_of(self.watch.services[name]["Spec"])
        return [
            node
            for node in self.watch.nodes()
            if node["Spec"]["Availability"] == "active" and meets(node, constraints)
        ]

    def verdict(self, name: str) -> str:
        """Returns how a service has failed for good; nothing if it may still become healthy."""
        service, tasks = self.watch.services[name], self.watch.replicas(name)
        bad = self.bad_ends(name)
        if name in self.once and any(state_of(task) == "failed" for task in bad):
            return "has failed"
        is_stopped = update_of(service) in PAUSED or service["Spec"] != self.watch.watched[name].spec
        if is_stopped and name not in self.ending and any(task["ID"] not in self.doubted for task in bad):
            return "failed in its update"
        if self.is_rejected(name, [task for task in bad if state_of(task) == "rejected"]):
            return "cannot be started"
        counted = [task for task in bad if task["ID"] not in self.excused and not replicas.lacks_a_path(task)]
        if (
            max(Counter(replicas.place_of(service, task) for task in counted).values(), default=0)
            >= MOST_ENDS
        ):
            return f"has ended {MOST_ENDS} times"
        if any(replicas.is_given_up(task) and task in bad for task in tasks):
            return "has failed, and is not started again"
        now = time.monotonic()
        if any(
            has_no_node(task) and now - self.stuck_since.get(task["ID"], now) >= NO_NODE_SECONDS
            for task in tasks
        ):
            return "finds no node"
        return ""

    def bad_ends(self, name: str) -> list[Json]:
        """Returns the tasks of the version that a service was given which have ended, and were not to."""
        one = self.watch.watched[name]
        given = {**self.watch.services[name], "Spec": one.spec}
        ends = [task for task in one.ends.values() if is_current(given, task)]
        return [task for task in ends if state_of(task) in FAILED or not replicas.may_end(given)]

    def is_rejected(self, name: str, rejected: list[Json]) -> bool:
        """Returns whether nodes refuse a service's tasks again and again. The swarm may still be looking for
        the node that has a path, and it tries five times before it prefers another one."""
        places = Counter(replicas.place_of(self.watch.services[name], task) for task in rejected)
        if max(places.values(), default=0) < MOST_REJECTIONS:
            return False
        untried = {node["ID"] for node in self.nodes_for(name)} - {task.get("NodeID") for task in rejected}
        return not (untried and all(map(replicas.lacks_a_path, rejected)))

    def resume(self, name: str, lacking: list[str], patient: set[str]) -> None:
        """Lets an update go on that the swarm has paused or taken back for an end that is excused."""
        watch = self.watch
        service, spec = watch.services[name], watch.watched[name].spec
        is_taken_back = service["Spec"] != spec and update_of(service) == "rollback_completed"
        if not is_taken_back and update_of(service) not in PAUSED:
            return
        new = (
            []
            if service["Spec"] != spec
            else [task for task in watch.replicas(name) if is_current(service, task)]
        )
        is_calm = name not in patient and not self.may_lack_another(name, lacking)
        if all(watch.is_steady(name, task) for task in new) if new else is_calm:
            watch.stack.update(spec, again=True)

    def explain(self, name: str, verdict: str) -> list[str]:
        """Returns the verdict with the swarm's reason, and the last words of the task that shows it best."""
        watch = self.watch
        others = [task for task in watch.replicas(name) if not watch.is_steady(name, task)]
        witnesses = [task for task in others if state_of(task) != "running"] + self.bad_ends(name) or others
        if verdict == "finds no node":
            witnesses = list(filter(has_no_node, others))
        if not witnesses:
            update = update_of(watch.services[name])
            is_stopping = watch.stopping(watch.tasks_of(name))
            reason = (
                "an old task has not stopped"
                if is_stopping
                else "it has not ended"
                if name in self.ending
                else f"its update is {update}"
                if update
                else "it lacks tasks"
            )
            return [f"{name} {verdict}: {reason}"]
        task = witnesses[-1]
        reason = task["Status"].get("Err") or MEANINGS.get(state_of(task), f"a task is {state_of(task)}")
        return [
            f"{name} {verdict}: {reason}",
            *(f"  | {watch.stack.hide(line)[:LONGEST_LINE]}" for line in last_words(task)),
        ]
