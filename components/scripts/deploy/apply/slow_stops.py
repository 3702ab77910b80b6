"""Finds the old tasks that have delayed a deployment, because they ignored their stop signal."""

from collections.abc import Iterator

from deploy.apply.monitor import LONGEST_PAUSE, Monitor
from model.service import State, Task

# https://docs.docker.com/reference/compose-file/services/#stop_grace_period
DEFAULT_GRACE_SECONDS = 10
# A shorter delay cannot be told from an ordinary stop, which Docker begins with a pause of 2 s.
SHORTEST_GRACE_SECONDS = 5
KILLED = 137


def slow_stops(monitor: Monitor) -> Iterator[str]:
    for name, service in sorted(monitor.services.items()):
        killed = next((task for task in service.tasks if has_timed_out(monitor, task)), None)
        if killed is None:
            continue
        old, new = killed.template.container, service.spec.template.container
        # This deployment may have brought the fix.
        if any(old.get(key) != new.get(key) for key in ("Init", "StopSignal")):
            continue
        fix = "set the `stop_signal` that it expects" if new.get("Init") else "give the service `init: true`"
        yield (
            f"an old task of {name} did not exit on {old.get('StopSignal') or 'SIGTERM'}, so the release"
            f" waited {grace_seconds(killed):g} s to kill it. Handle the signal in the program, or {fix}"
        )


def grace_seconds(task: Task) -> float:
    return task.template.stop_seconds or DEFAULT_GRACE_SECONDS


def has_timed_out(monitor: Monitor, task: Task) -> bool:
    """The exit status is not enough, because an image's stop signal may be SIGKILL."""
    first, last = monitor.seen_stopping.get(task.id, (0, 0))
    return (
        task.state is State.SHUTDOWN
        and task.exit_code == KILLED
        and task.template.container.get("StopSignal") not in ("SIGKILL", "KILL", "9")
        and SHORTEST_GRACE_SECONDS <= grace_seconds(task) <= last - first + 2 * LONGEST_PAUSE
    )
