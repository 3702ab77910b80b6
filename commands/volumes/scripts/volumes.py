"""The manager's part of the command `volumes`: it reads and changes the records, while the command copies.

The first line of stdin is the request, as JSON: `action`, and the arguments of that function.
"""

import json
import sys
from typing import Any, Callable

from copying import COMMAND, expect, find_node, find_origin, held, tell
from data.labels import HELD, INCOMING, MOVED, RETIRING_LABEL, is_pinned, key_of, records_of
from data.mounts import is_path
from data.pins import best_of, nodes_for, pin_services
from data.survey import Survey, title_of
from moving import move
from shared.engine import EngineError, Json
from shared.listing import hostname_of, is_ready
from shared.progress import fail
from shared.swarm import labels_of, membership_lock


def look() -> None:
    """Tells where data is, and changes nothing."""
    survey = Survey(COMMAND).record_services()
    copies = [
        describe(survey, node, name, value)
        for node in survey.nodes
        for name, value in records_of(node).items()
        if not survey.is_disposable(name)
    ]
    missed = [
        {"name": name, "services": [one["Spec"]["Name"] for one in services]}
        for (name, _), services in survey.missed().items()
    ]
    tell({"copies": sorted(copies, key=lambda one: (one["name"], one["hostname"])), "missed": missed})


def describe(survey: Survey, node: Json, name: str, value: str) -> Json:
    users = survey.users_on(node, name)
    specs = [one["Spec"] for one in survey.services if one["Spec"]["Name"] in users]
    states = {INCOMING: "incomplete", MOVED: "old"}
    return {
        "name": name,
        "hostname": hostname_of(node),
        "nodeId": node["ID"],
        "services": users,
        "state": "held" if value.startswith(HELD) else states.get(value, "current"),
        "isPinned": all(map(is_pinned, specs)),
        "outlivesNode": survey.lasts(node, name),
        "holdsNode": name in survey.at_stake(node) and name not in survey.may_be_deleted,
        "mayBeDeleted": name in survey.may_be_deleted,
    }


def export(name: str, source: str, stop: bool) -> None:
    """Tells where data is. stop: whether its services are stopped until the command is done."""
    survey = Survey(COMMAND).record_services()
    origin = find_origin(survey, name, source)
    running = [one["Spec"]["Name"] for one in survey.writers(name) if survey.is_running(one)]
    running = [one for one in running if one in survey.users_on(origin, name)]
    if not stop or not running:
        tell({"from": hostname_of(origin), "running": running})
        return
    if is_path(name) and survey.lasts(origin, name):
        fail(
            COMMAND,
            f"{name} is on a block volume, whose services are not stopped for you. Run 'docker service scale"
            f" {running[0]}=0' on a manager, export without --stop, and scale it up again",
        )
    with membership_lock(COMMAND), held(Survey(COMMAND).record_services(), origin["ID"], [name]) as hold:
        tell({"from": hostname_of(origin), "running": running, "stopped": hold.service_names})
        expect("done")


def receive(name: str, to: str) -> None:
    """Records data that the command brings, once it is complete. Services that wait for it start then."""
    with membership_lock(COMMAND):
        survey = Survey(COMMAND).record_services()
        lost = [one for one in survey.holders(name) if not is_ready(one) and is_retiring(one)]
        for node in (one for one in survey.holders(name) if one not in lost):
            fail(
                COMMAND,
                f"there is a {name} on {title_of(node)} already, and nothing is overwritten. Import under"
                " another name, and give the volume that `name` in the compose file",
            )
        # In the survey alone: the services of a node that was given up are to get the new copy.
        for node in lost:
            survey.label(node, key_of(name), MOVED)
        waiting = {mark: services for (other, mark), services in survey.missed().items() if other == name}
        fitting = nodes_for(survey, [one for services in waiting.values() for one in services])
        target = find_node(survey, to) if to else best_of(survey, fitting)
        if not target:
            fail(COMMAND, f"no active node fits the services of {name}; name the node after the volume")
        tell({"to": hostname_of(target), "overwrites": [name] if name in records_of(target) else []})
        expect("go")
        marking = Survey(COMMAND)
        marking.label(find_node(marking, hostname_of(target)), key_of(name), INCOMING)
        marking.save()
        survey.label(target, key_of(name), INCOMING)
        tell({})
        expect("done")
        if len(waiting) == 1:
            survey.label(target, key_of(name), next(iter(waiting)))
        survey.record(target, name)
        pin_services(survey)
        tell({})


def is_retiring(node: Json) -> bool:
    return RETIRING_LABEL in labels_of(node["Spec"])


def forget(name: str, hostname: str) -> None:
    """Removes the record of an old or incomplete copy that the command has deleted."""
    survey = Survey(COMMAND)
    node = find_node(survey, hostname)
    if records_of(node).get(name) in (MOVED, INCOMING):
        survey.label(node, key_of(name), None)
    survey.save()
    tell({})


ACTIONS: dict[str, Callable[..., None]] = {
    "look": look,
    "move": move,
    "export": export,
    "import": receive,
    "forget": forget,
}


def main() -> None:
    request: dict[str, Any] = json.loads(sys.stdin.readline())
    try:
        ACTIONS[request.pop("action")](**request)
    except EngineError as error:
        fail(COMMAND, str(error))
