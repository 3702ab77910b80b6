"""Finds the old tasks that Docker has killed, because they did not exit in time after their stop signal."""

from deploy.apply.monitor import LONGEST_PAUSE, Monitor
from deploy.console import Console
from model.service import Service, State, Task
from model.spec import TaskTemplate

# https://docs.docker.com/reference/compose-file/services/#stop_grace_period
DEFAULT_GRACE_SECONDS = 10
# A shorter delay cannot be told from an ordinary stop, which Docker begins with a pause of 2 s.
SHORTEST_GRACE_SECONDS = 5
KILLED = 137


def report_slow_stops(console: Console, monitor: Monitor) -> None:
    """Warns of each service whose old task was killed at the end of its `stop_grace_period`."""
    for name, service in sorted(monitor.services.items()):
        # The swarm deletes the tasks of a service that is scaled to 0 for its volumes.
        tasks = {**monitor.stopped.get(name, {}), **{task.id: task for task in service.tasks}}
        killed = next((task for task in tasks.values() if was_killed_after_grace_period(monitor, task)), None)
        if killed and (warning := killed_task_warning(service, killed)):
            console.warn(warning)


def killed_task_warning(service: Service, killed: Task) -> str:
    """Returns the warning about a killed task, or an empty string if the new version may fix the cause. A
    program that ignores the signal cannot be told from a busy program, so the advice has both cases."""
    old = killed.template
    new = service.spec.template
    what = (
        f"an old task of {service.name} was killed {grace_seconds(old):g} s after {signal_of(killed)}, so its"
        " unfinished work may be lost"
    )
    if grace_seconds(new) > grace_seconds(old):
        return f"{what}. The service's new `stop_grace_period` applies from the next release on"
    if any(old.container.get(key) != new.container.get(key) for key in ("Init", "StopSignal")):
        # This deployment may have brought the fix.
        return ""

    if_ignored = (
        "If the program ignores the signal instead, set the `stop_signal` that it expects"
        if new.container.get("Init")
        else "If the program has no handler for that signal, give the service `init: true` instead"
    )
    return (
        f"{what}. If the program was busy, set the service's `stop_grace_period` to the duration of its"
        f" longest request or job. The new value applies only to tasks that were started with it."
        f" {if_ignored}"
    )


def signal_of(task: Task) -> str:
    return task.template.container.get("StopSignal") or "SIGTERM"


def grace_seconds(template: TaskTemplate) -> float:
    return template.stop_seconds or DEFAULT_GRACE_SECONDS


def was_killed_after_grace_period(monitor: Monitor, task: Task) -> bool:
    """Returns whether Docker has killed a task at the end of its grace period. The exit status is not enough,
    because an image's stop signal may be SIGKILL."""
    was_killed = task.state is State.SHUTDOWN and task.exit_code == KILLED
    # The swarm deletes a removed task, so its exit status may never be seen.
    may_have_been_killed = task.desired_state is State.REMOVE or was_killed
    stops_with_sigkill = task.template.container.get("StopSignal") in ("SIGKILL", "KILL", "9")

    # The stop may have begun one poll before it was first seen, and ended one poll after it was last seen.
    first_seen, last_seen = monitor.seen_stopping.get(task.id, (0, 0))
    longest_stop_seconds = last_seen - first_seen + 2 * LONGEST_PAUSE
    has_used_grace_period = SHORTEST_GRACE_SECONDS <= grace_seconds(task.template) <= longest_stop_seconds

    return may_have_been_killed and not stops_with_sigkill and has_used_grace_period
