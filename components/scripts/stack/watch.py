"""Watches services until they are whole: updates are through, jobs have ended, and all other tasks run."""

import time
from collections import Counter

from shared.engine import Json
from shared.tasks import ALIVE, FAILED
from stack.client import last_words
from stack.objects import Stack, is_job

# How long a new task has to keep running, as for Docker's own command.
STEADY_SECONDS = 5
# How long the swarm has to begin an update that shows in no task's container, such as another port.
BEGIN_SECONDS = 2
# A replica has failed for good if it has ended so often while no other service was still starting.
MOST_ENDS = 5
LONGEST_LINE = 500
# Reasons for the states in which the swarm gives none.
MEANINGS = {
    "preparing": "a node is still pulling its image",
    "starting": "its health check has not succeeded yet",
    "complete": "its command ends; if it is meant to, give it `restart: on-failure`",
}


class Watch:
    """Is made before a change, so that it can tell new tasks from old ones."""

    def __init__(self, stack: Stack, seconds: int, goes_back: bool = False):
        self.stack = stack
        self.seconds = seconds
        self.bad_updates = ["paused", "rollback_paused"]
        if not goes_back:
            self.bad_updates += ["rollback_started", "rollback_completed"]
        tasks = stack.list("tasks")
        self.old_ends = {task["ID"] for task in tasks if state_of(task) not in ALIVE}
        # When each task was first seen to run. Those of a service that keeps failing are watched anew.
        failing = {task["ServiceID"] for task in tasks if has_ended(task)}
        steady = [task for task in tasks if state_of(task) == "running" and task["ServiceID"] not in failing]
        self.since = {task["ID"]: time.monotonic() - STEADY_SECONDS for task in steady}
        # The tasks that have ended by themselves since the change. The swarm keeps only the last few.
        self.ends: dict[str, Json] = {}
        # Those of them that may have lacked a service that was still starting.
        self.excused: set[str] = set()

    def until_whole(self, names: set[str]) -> list[str]:
        """Waits for these services. Returns lines that say which have failed and why, if any have."""
        start, said = time.monotonic(), []
        while True:
            services = [one for name, one in sorted(self.stack.services().items()) if name in names]
            if len(services) < len(names):
                return ["Somebody has removed a service meanwhile."]
            tasks = self.look()
            lacking = [one for one in services if not self.is_whole(one, tasks)]
            if any(not self.ends_of(one) for one in lacking):
                self.excused.update(self.ends)
            waited = time.monotonic() - start
            late = f"is not whole after {self.seconds} s (timeoutSeconds)" if waited >= self.seconds else ""
            verdicts = [(one, self.failure(one, tasks) or late) for one in lacking]
            lines = [
                line for one, verdict in verdicts if verdict for line in self.explain(one, verdict, tasks)
            ]
            if lines or (not lacking and waited >= BEGIN_SECONDS):
                return lines
            awaited = [one["Spec"]["Name"] for one in lacking]
            if awaited and awaited != said:
                self.stack.say(f"waits for {', '.join(awaited)}")
            said = awaited
            time.sleep(0.25)

    def look(self) -> list[Json]:
        """Returns the stack's tasks, the oldest first, and notes which run and which have ended."""
        tasks = sorted(self.stack.list("tasks"), key=lambda task: task["CreatedAt"])
        for task in tasks:
            if state_of(task) == "running":
                self.since.setdefault(task["ID"], time.monotonic())
            elif has_ended(task) and task["ID"] not in self.old_ends:
                self.ends[task["ID"]] = task
        return tasks

    def ends_of(self, service: Json) -> list[Json]:
        return [task for task in self.ends.values() if task["ServiceID"] == service["ID"]]

    def is_whole(self, service: Json, tasks: list[Json]) -> bool:
        if update_of(service) in ["updating", "rollback_started", *self.bad_updates]:
            return False
        replicas = replicas_of(service, tasks)
        [mode] = service["Spec"]["Mode"].values()
        # A global service has a task on each node that fits.
        wanted = mode.get("Replicas", mode.get("TotalCompletions", max(1, len(replicas))))
        return sum(self.is_good(service, task) for task in replicas) >= wanted

    def is_good(self, service: Json, task: Json) -> bool:
        if not is_current(service, task):
            return False
        if state_of(task) == "complete":
            return is_job(service) or restarts_of(service) != "any"
        runs = state_of(task) == task["DesiredState"] == "running"
        return runs and time.monotonic() - self.since[task["ID"]] >= STEADY_SECONDS

    def failure(self, service: Json, tasks: list[Json]) -> str:
        """Returns how a service has failed for good; nothing if it may still become whole."""
        if update_of(service) in self.bad_updates:
            return "failed in its update"
        ends = [task for task in self.ends_of(service) if is_current(service, task)]
        counts = Counter(place_of(service, task) for task in ends if task["ID"] not in self.excused)
        if any(count >= MOST_ENDS for count in counts.values()):
            return f"has ended {MOST_ENDS} times"
        # The swarm makes the next task in the same step in which it gives one up.
        given_up = [task for task in replicas_of(service, tasks) if task["DesiredState"] == "shutdown"]
        return (
            "has failed, and is not started again"
            if any(task in ends and state_of(task) in FAILED for task in given_up)
            else ""
        )

    def explain(self, service: Json, verdict: str, tasks: list[Json]) -> list[str]:
        """Returns the verdict with the swarm's reason, and the last words of the task that shows it best."""
        head = f"{service['Spec']['Name']} {verdict}"
        others = [task for task in replicas_of(service, tasks) if state_of(task) != "running"]
        witnesses = [task for task in others + self.ends_of(service) if not self.is_good(service, task)]
        if not witnesses:
            return [
                (
                    f"{head}: its update is {update_of(service)}"
                    if update_of(service)
                    else f"{head}: it lacks tasks"
                )
            ]
        task = witnesses[-1]
        reason = task["Status"].get("Err") or MEANINGS.get(state_of(task), f"a task is {state_of(task)}")
        return [
            f"{head}: {reason}",
            *(f"  | {self.stack.hide(line)[:LONGEST_LINE]}" for line in last_words(task)),
        ]


def replicas_of(service: Json, tasks: list[Json]) -> list[Json]:
    """Returns a task for each replica: the newest one that is to run, or else the last one, if it has ended
    by itself and may stay so."""
    run = service.get("JobStatus", {}).get("JobIteration")
    own = [task for task in tasks if task["ServiceID"] == service["ID"] and task.get("JobIteration") == run]
    last = {place_of(service, task): task for task in own}
    may_end = is_job(service) or restarts_of(service) != "any" or policy_of(service).get("MaxAttempts")
    ended = {place: task for place, task in last.items() if may_end and has_ended(task)}
    to_run = {place_of(service, task): task for task in own if task["DesiredState"] in (*ALIVE, "complete")}
    return list({**ended, **to_run}.values())


def is_current(service: Json, task: Json) -> bool:
    return task["Spec"]["ContainerSpec"] == service["Spec"]["TaskTemplate"]["ContainerSpec"]


def place_of(service: Json, task: Json) -> object:
    is_global = any(mode.startswith("Global") for mode in service["Spec"]["Mode"])
    return task.get("NodeID" if is_global else "Slot")


def state_of(task: Json) -> str:
    return task["Status"]["State"]


def has_ended(task: Json) -> bool:
    return state_of(task) in (*FAILED, "complete")


def update_of(service: Json) -> str:
    return service.get("UpdateStatus", {}).get("State", "")


def policy_of(service: Json) -> Json:
    return service["Spec"]["TaskTemplate"].get("RestartPolicy") or {}


def restarts_of(service: Json) -> str:
    return policy_of(service).get("Condition", "any")
