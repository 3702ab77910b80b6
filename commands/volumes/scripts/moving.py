"""Moves the records of data to another node, once the command has copied it there."""

import time

from copying import COMMAND, Hold, expect, find_node, find_origin, held, restart, tell, users_of
from data.labels import HELD, HERE, INCOMING, MOVED, key_of, mark_of, records_of, unpinned_constraints
from data.mounts import is_path, mounted_by
from data.pins import takes_tasks
from data.survey import Survey, runs, title_of
from shared.engine import Json
from shared.listing import hostname_of
from shared.placement import meets
from shared.progress import fail
from shared.swarm import membership_lock
from shared.tasks import FAILED, STEADY_SECONDS, tasks_of

# How long the services have to become healthy on the new node, which may have to pull their images.
START_SECONDS = 600
# A service has failed on the new node if so many of its tasks have.
MOST_FAILURES = 3


def move(name: str, to: str, source: str) -> None:
    with membership_lock(COMMAND):
        survey = Survey(COMMAND).record_services()
        target = find_node(survey, to)
        is_chosen = (
            mark_of(target, name)
            and not source
            and not any(survey.users_on(node, name) for node in survey.holders(name) if node is not target)
        )
        origin = target if is_chosen else find_origin(survey, name, source)
        adopt(survey, origin, name)
        if origin is target:
            stale = [node for node in survey.nodes if records_of(node).get(name) in (MOVED, INCOMING)]
            old = [hostname_of(node) for node in stale if name not in survey.at_stake(node)]
            tell({"isThere": True, "old": old})
            return
        names = inseparable(survey, origin, name)
        refuse_obstacles(survey, origin, target, names)
        leftovers = [one for one in names if one in records_of(target) and not mark_of(target, one)]
        tell({"from": hostname_of(origin), "names": names, "overwrites": leftovers})
        expect("go")
        for one in names:
            survey.label(target, key_of(one), INCOMING)
        with held(survey, origin["ID"], names) as hold:
            tell({"stopped": hold.service_names})
            expect("done")
            tell(switch(survey, hold, origin, target))


def adopt(survey: Survey, node: Json, name: str) -> None:
    """Makes a node's copy the one for the services that wait for such data, and for new ones. This also
    releases a copy that is still held, as it is if the manager was lost during a move."""
    missed = [mark for other, mark in survey.missed() if other == name]
    mark = mark_of(node, name)
    if not survey.users_on(node, name) and len(missed) == 1:
        mark = missed[0]
    elif not survey.writers(name) and not survey.holder(name, HERE):
        mark = HERE
    survey.label(node, key_of(name), mark)
    survey.save()


def inseparable(survey: Survey, origin: Json, name: str) -> list[str]:
    """Returns some data, and all other data that its services have on its node."""
    recorded = {one for one in records_of(origin) if mark_of(origin, one)}
    mounts = [mounted_by(one["Spec"]) & recorded for one in users_of(survey, origin)]
    names = [name]
    for one in names:
        names += sorted({other for own in mounts if one in own for other in own} - set(names))
    return names


def refuse_obstacles(survey: Survey, origin: Json, target: Json, names: list[str]) -> None:
    for name in names:
        if is_path(name) and survey.lasts(origin, name):
            fail(
                COMMAND,
                f"{names[0]} is used with {name}, which is on a block volume and stays with its node. Use"
                " `volumes export` and `volumes import`, and change the compose file",
            )
        if survey.users_on(target, name):
            fail(COMMAND, f"{title_of(target)} has a {name} of its own, which is in use; choose another node")


def switch(survey: Survey, hold: Hold, origin: Json, target: Json) -> Json:
    """Gives the new copy the marks, and returns what came of it. If no service becomes healthy there, the old
    copy gets them back. If one does, it may have written there, and the data stays."""
    hold.stays = False
    give_marks(survey, hold, target, origin)
    excluded = [
        one
        for one in hold.due
        if not (takes_tasks(target) and meets(target, unpinned_constraints(one["Spec"])))
    ]
    due = [one for one in hold.due if one not in excluded]
    restart(survey, due)
    failures = failures_on(target, due)
    goes_back = bool(due) and len(failures) == len(due)
    if goes_back:
        give_marks(survey, hold, origin, target)
        restart(survey, hold.due)
    return {
        "excluded": sorted(one["Spec"]["Name"] for one in excluded),
        "failures": failures,
        "wentBack": goes_back,
    }


def give_marks(survey: Survey, hold: Hold, to: Json, other: Json) -> None:
    """Changes both records. At no moment do both fit a pin, and at no moment is the data without a record."""
    for node, value in ((other, HELD + "{}"), (to, "{}"), (other, MOVED)):
        for name, mark in hold.marks.items():
            survey.label(node, key_of(name), value.format(mark))
        survey.save()


def failures_on(node: Json, services: list[Json]) -> list[str]:
    """Waits until each service runs steadily on a node or has failed. Returns those that have, with why."""
    earlier = {task["ID"] for task in tasks_of(node=node["ID"]) if task["Status"]["State"] in FAILED}
    start = time.monotonic()
    since: dict[str, float] = {}
    failures, left = [], list(services)
    while left:
        now = time.monotonic()
        for service in list(left):
            tasks = sorted(tasks_of(service=service["ID"]), key=lambda task: str(task["CreatedAt"]))
            here = [task for task in tasks if task.get("NodeID") == node["ID"] and task["ID"] not in earlier]
            failed = [task for task in here if task["Status"]["State"] in FAILED]
            if any(runs(task) and now - since.setdefault(task["ID"], now) >= STEADY_SECONDS for task in here):
                left.remove(service)
            elif len(failed) >= MOST_FAILURES or now - start >= START_SECONDS:
                said = [task["Status"].get("Err") for task in failed or tasks[-1:]]
                reason = said[-1] if said and said[-1] else f"it is not healthy after {START_SECONDS} s"
                failures.append(f"{service['Spec']['Name']}: {reason}")
                left.remove(service)
        time.sleep(0.25)
    return failures
