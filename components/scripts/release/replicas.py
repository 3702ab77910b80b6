"""Reads from a service's tasks how its replicas are doing."""

from data.mounts import is_global
from shared.engine import Json
from shared.tasks import ALIVE, FAILED, STEADY_SECONDS
from stack.objects import is_job


def latest_tasks(service: Json, tasks: list[Json]) -> list[Json]:
    """Returns a task for each replica: the newest one that is to run, or else the last one, if it has ended
    by itself and may stay so. tasks: those of the service, the oldest first."""
    run = service.get("JobStatus", {}).get("JobIteration")
    own = [task for task in tasks if task.get("JobIteration") == run and task["DesiredState"] != "remove"]
    last = {place_of(service, task): task for task in own}
    may_stay_ended = may_end(service) or policy_of(service).get("MaxAttempts")
    ended = {place: task for place, task in last.items() if may_stay_ended and has_ended(task)}
    to_run = {place_of(service, task): task for task in own if task["DesiredState"] in (*ALIVE, "complete")}
    return list({**ended, **to_run}.values())


def wanted_of(service: Json, replicas: list[Json]) -> int:
    """Returns how many replicas a service is to have. A global one has a task on each node that fits."""
    [mode] = service["Spec"]["Mode"].values()
    return int(mode.get("Replicas", mode.get("TotalCompletions", max(1, len(replicas)))))


def is_serving(service: Json, task: Json) -> bool:
    """Returns whether a task of the present version runs, or has done its work. A task with a health check
    runs only once the check has succeeded."""
    if not is_current(service, task):
        return False
    if state_of(task) == "complete":
        return may_end(service)
    return bool(state_of(task) == task["DesiredState"] == "running")


def is_given_up(task: Json) -> bool:
    """Returns whether a replica's task has failed for good. The swarm makes the next task in the same step in
    which it gives one up, and that would be the replica's task then."""
    return task["DesiredState"] == "shutdown" and state_of(task) in FAILED


def lacks_a_path(task: Json) -> bool:
    return "bind source path does not exist" in task["Status"].get("Err", "")


def steady_seconds(service: Json) -> float:
    """Returns how long a new task has to keep running: `monitor`, and at least as long as Docker waits."""
    return float(max(STEADY_SECONDS, (service["Spec"].get("UpdateConfig") or {}).get("Monitor", 0) / 1e9))


def has_health_check(service: Json) -> bool:
    test = (service["Spec"]["TaskTemplate"]["ContainerSpec"].get("Healthcheck") or {}).get("Test")
    return bool(test) and test != ["NONE"]


def may_end(service: Json) -> bool:
    return is_job(service) or policy_of(service).get("Condition", "any") != "any"


def is_current(service: Json, task: Json) -> bool:
    mine, wanted = task["Spec"], service["Spec"]["TaskTemplate"]
    return all(
        (mine.get(key) or None) == (wanted.get(key) or None) for key in ("ContainerSpec", "ForceUpdate")
    )


def place_of(service: Json, task: Json) -> object:
    return task.get("NodeID" if is_global(service["Spec"]) else "Slot")


def state_of(task: Json) -> str:
    return str(task["Status"]["State"])


def has_ended(task: Json) -> bool:
    return state_of(task) in (*FAILED, "complete")


def update_of(service: Json) -> str:
    return str((service.get("UpdateStatus") or {}).get("State", ""))


def policy_of(service: Json) -> Json:
    return service["Spec"]["TaskTemplate"].get("RestartPolicy") or {}
