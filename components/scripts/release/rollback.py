"""Gives the services of a failed deployment what they had. What is meant to end is never run again."""

import time
from collections.abc import Callable

from release.judge import Judge
from release.replicas import may_end, state_of
from release.stages import POLL_SECONDS, Stages
from release.watch import Watch
from release.way import make_way
from shared.engine import EngineError, Json
from stack.objects import STEP_LABEL, label


def roll_back(stages: Stages, before: dict[str, Json], give_way: Callable[[], None]) -> list[str]:
    """Returns lines that say what came of it. before: the services as they were last healthy. give_way: ends
    the script if a later deployment waits."""
    stack, failed = stages.stack, stages.watch
    try:
        failed.look()
        ending = {name for name in failed.services if is_meant_to_end(stages, name)}
        runs = [line for name in sorted(ending) for line in runs_of(failed, name)]
        stopped = {name for name in ending if has_failed(failed, name)}
        going = stopped | (failed.services.keys() - before.keys())
        former = {
            name: one["Spec"]
            for name, one in before.items()
            if name in failed.services and name not in ending
        }
        specs = [spec for name, spec in sorted(former.items()) if spec != failed.services[name]["Spec"]]
        if specs or going:
            stack.say("goes back to what it had")
        # This comes first, as the swarm would start them again within seconds.
        for name in sorted(stopped):
            stack.remove(failed.services[name])
        staying = {name: failed.services[name]["Spec"] for name in ending - going}
        make_way(stack, specs, {**staying, **former}, stages.seconds)
        for name in sorted(going - stopped):
            stack.remove(failed.services[name])
        watch = Watch(stack)
        for spec in specs:
            stack.update(spec)
        watch.add(sorted(former.keys() - stages.were_failing))
        failures = until_healthy(watch, stages.seconds, give_way)
    except EngineError as error:
        return ["The rollback failed, too.", str(error)]
    return (
        [*runs, "The rollback failed, too.", *failures] if failures else [*runs, "The stack was rolled back."]
    )


def is_meant_to_end(stages: Stages, name: str) -> bool:
    watch = stages.watch
    if name in stages.judge.ending or label(watch.services[name], STEP_LABEL):
        return True
    has_ended = name in watch.finished or any(state_of(task) == "complete" for task in watch.replicas(name))
    return may_end(watch.services[name]) and has_ended


def has_failed(watch: Watch, name: str) -> bool:
    """Returns whether a service's last task in this deployment has failed, or none has got a node."""
    one = watch.watched.get(name)
    if not one or watch.has_finished(name):
        return False
    is_at_work = any(state_of(task) in ("starting", "running") for task in watch.replicas(name))
    return any(state_of(task) != "complete" for task in one.ends.values()) or not is_at_work


def runs_of(watch: Watch, name: str) -> list[str]:
    """Says how often a service has run in this deployment, if it has."""
    ends = watch.watched[name].ends.values() if name in watch.watched else []
    count = sum(state_of(task) != "rejected" for task in ends)
    if not count:
        return []
    outcome = "is removed" if has_failed(watch, name) else "is not run again"
    times = "once" if count == 1 else f"{count} times"
    return [f"{name} has run {times}, and {outcome}. A rollback does not undo what it did."]


def until_healthy(watch: Watch, seconds: int, give_way: Callable[[], None]) -> list[str]:
    judge = Judge(watch, seconds, set(), set())
    while True:
        give_way()
        if not watch.watched.keys() <= watch.services.keys():
            return ["Somebody has removed a service meanwhile."]
        lacking = sorted(name for name in watch.watched if not watch.is_healthy(name))
        failures = judge.failures(lacking, set())
        if failures or not lacking:
            return failures
        time.sleep(POLL_SECONDS)
        watch.look()
