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
    for _, service in sorted(monitor.services.items()):
        killed = next((task for task in service.tasks if has_timed_out(monitor, task)), None)
        if killed is None:
            continue
        old, new = killed.template.container, service.spec.template.container
        if killed.id not in monitor.ignoring_signal:
            console.warn(lost_work(service, killed))
        # This deployment may have brought the fix.
        elif all(old.get(key) == new.get(key) for key in ("Init", "StopSignal")):
            console.say(
                f"note: an old task of {service.name} did not exit on {signal_of(killed)}, so the release"
                f" waited {grace_seconds(killed.template):g} s to kill it. Handle the signal in the program,"
                " or give the service `init: true`"
            )


def lost_work(service: Service, killed: Task) -> str:
    seconds, new = grace_seconds(killed.template), service.spec.template
    what = (
        f"an old task of {service.name} was killed {seconds:g} s after {signal_of(killed)}, so any work that"
        " it was finishing is lost"
    )
    if grace_seconds(new) > seconds:
        return f"{what}. Its new `stop_grace_period` applies from the next release on"

    advice = (
        "Set its `stop_grace_period` to the time of its longest request or job. That applies from the release"
        " after the one that sets it"
    )
    fix = "set the `stop_signal` that it expects" if new.container.get("Init") else "give it `init: true`"
    return f"{what}. {advice}. If the program ignores the signal instead, {fix}"


def signal_of(task: Task) -> str:
    return task.template.container.get("StopSignal") or "SIGTERM"


def grace_seconds(template: TaskTemplate) -> float:
    return template.stop_seconds or DEFAULT_GRACE_SECONDS


def has_timed_out(monitor: Monitor, task: Task) -> bool:
    """The exit status is not enough, because an image's stop signal may be SIGKILL."""
    first, last = monitor.seen_stopping.get(task.id, (0, 0))
    return (
        task.state is State.SHUTDOWN
        and task.exit_code == KILLED
        and task.template.container.get("StopSignal") not in ("SIGKILL", "KILL", "9")
        and SHORTEST_GRACE_SECONDS <= grace_seconds(task.template) <= last - first + 2 * LONGEST_PAUSE
    )
