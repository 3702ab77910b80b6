"""Talks to the command that copies data, and stops services for as long as that command lives."""

import json
import signal
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import NoReturn

from data.labels import HELD, HERE, key_of, mark_of
from data.mounts import data_of, is_job, may_have_data, mounted_by, replicas_of
from data.pins import change_service, pin_services
from data.survey import Survey, title_of
from shared.engine import Json
from shared.listing import hostname_of, is_ready
from shared.progress import fail
from shared.tasks import ALIVE, tasks_of, waiting

# What messages begin with.
COMMAND = "volumes"
# The command sends an empty line every few seconds. A laptop that has gone to sleep closes no connection.
SILENCE_SECONDS = 60


def tell(answer: Json) -> None:
    """Answers the command. If it was interrupted nobody listens, and the script goes on to its end."""
    with suppress(BrokenPipeError):
        print(json.dumps(answer), flush=True)


def expect(word: str) -> None:
    """Waits for the command's next step. Fails if the command has ended, or is silent."""

    def give_up(*_: object) -> NoReturn:
        fail(COMMAND, f"the command has not said `{word}`, so all stays where it was")

    former = signal.signal(signal.SIGALRM, give_up)
    line = "\n"
    while line == "\n":
        signal.alarm(SILENCE_SECONDS)
        line = sys.stdin.readline()
    signal.alarm(0)
    signal.signal(signal.SIGALRM, former)
    if line.strip() != word:
        give_up()


def find_node(survey: Survey, hostname: str) -> Json:
    nodes = sorted((one for one in survey.nodes if hostname_of(one) == hostname), key=is_ready)
    if not nodes or not is_ready(nodes[-1]):
        fail(COMMAND, f"{hostname} is down, or not in the swarm: bring it back first")
    return nodes[-1]


def find_origin(survey: Survey, name: str, source: str) -> Json:
    """Returns the node whose copy is meant: the one that is named, in use, the first, or the only one."""
    holders = survey.holders(name)
    if not holders:
        fail(COMMAND, f"no node has a record of {name}; `digitalocean-swarm volumes` lists the names")
    if source:
        holders = [one for one in holders if hostname_of(one) == source]
        if not holders:
            fail(COMMAND, f"{source} has no {name}; `digitalocean-swarm volumes` says where it is")
    in_use = [one for one in holders if survey.users_on(one, name)]
    meant = in_use or [one for one in holders if mark_of(one, name) == HERE] or holders
    if len(meant) > 1:
        fail(COMMAND, f"there is a {name} on {' and on '.join(map(title_of, meant))}; name one by --from")
    return find_node(survey, hostname_of(meant[0]))


class Hold:
    """Some data of one node, and the services that use it there."""

    def __init__(self, survey: Survey, origin: Json, names: list[str]) -> None:
        self.marks = {name: mark_of(origin, name) for name in names}
        self.services = [one for one in users_of(survey, origin) if mounted_by(one["Spec"]) & set(names)]
        self.service_names = sorted(one["Spec"]["Name"] for one in self.services)
        # Those that are to run afterwards. Others have ended, or are failing.
        self.due = [
            one
            for one in self.services
            if not is_job(one["Spec"]) and (survey.is_running(one) or lacks_a_node(one))
        ]
        # Whether the data stays on this node.
        self.stays = True


def users_of(survey: Survey, node: Json) -> list[Json]:
    specs = [(one, one["Spec"]) for one in survey.services]
    return [
        one for one, spec in specs if may_have_data(spec) and mounted_by(spec) and survey.home_of(one) is node
    ]


def lacks_a_node(service: Json) -> bool:
    return any(not task.get("NodeID") for task in waiting(service["ID"]))


def require_stoppable(survey: Survey, origin: Json, names: list[str]) -> None:
    if origin["Spec"]["Availability"] == "pause":
        fail(
            COMMAND, f"{title_of(origin)} is paused, and the swarm stops no task there: make it active first"
        )
    for spec in (one["Spec"] for one in survey.services):
        used = sorted(
            name for name in data_of(spec) & set(names) if spec["Name"] in survey.users_on(origin, name)
        )
        if used and replicas_of(spec) > 1:
            fail(COMMAND, f"{spec['Name']} has several replicas with {used[0]}: scale it to one first")


@contextmanager
def held(survey: Survey, origin_id: str, names: list[str]) -> Iterator[Hold]:
    """Stops the services that use some data, by a record that fits no pin. They start again at the end,
    however it comes, unless the data has left the node."""
    origin = next(node for node in survey.nodes if node["ID"] == origin_id)
    require_stoppable(survey, origin, names)
    hold = Hold(survey, origin, names)
    pin_services(survey, lambda service: service in hold.services)
    try:
        for name, mark in hold.marks.items():
            survey.label(origin, key_of(name), f"{HELD}{mark}")
        survey.save()
        yield hold
    finally:
        if hold.stays:
            for name, mark in hold.marks.items():
                survey.label(origin, key_of(name), mark)
            survey.save()
            restart(survey, hold.due)


def restart(survey: Survey, services: list[Json]) -> None:
    """Starts the services that the swarm does not start again by itself, as with `restart: "no"`."""

    def forced(spec: Json) -> Json:
        task = spec["TaskTemplate"]
        return {**spec, "TaskTemplate": {**task, "ForceUpdate": task.get("ForceUpdate", 0) + 1}}

    for service in services:
        if not any(task["DesiredState"] in ALIVE for task in tasks_of(service=service["ID"])):
            change_service(survey, service, forced)
