"""Lists the services with their tasks and nodes, so that the CLI can resolve a name. Checks nothing.

`logs` and `exec` wait for it, so it avoids client/inspect.py, which loads the whole model.
"""

import json
from collections.abc import Iterator
from contextlib import contextmanager

from cli.dialog import COMMAND, Refusal, reply
from shared.engine import NO_LEADER, EngineError, Json, ask, look_at_engine
from shared.progress import retry
from shared.service_labels import CALLER_LABEL, RUN_LABEL, UNAVAILABLE_LABEL


def services() -> None:
    """Replies with the swarm's services. After an error, checks that this node is a manager, and tries
    again."""
    try:
        reply(listing())
    except EngineError:
        with on_a_manager():
            reply(listing())


def listing() -> Json:
    """Returns the nodes, the services except internal services, and the tasks that should be running."""

    def listed(kind: str, filters: Json) -> list[Json]:
        return retry(COMMAND, lambda: ask("GET", f"/{kind}", filters=json.dumps(filters))) or []

    internal_labels = {CALLER_LABEL, RUN_LABEL, UNAVAILABLE_LABEL}
    visible_services = [
        service
        for service in listed("services", {})
        if internal_labels.isdisjoint(service["Spec"].get("Labels") or {})
    ]
    tasks = listed("tasks", {"desired-state": ["running"]})
    return {"nodes": listed("nodes", {}), "services": visible_services, "tasks": tasks}


@contextmanager
def on_a_manager() -> Iterator[None]:
    """Raises a Refusal that gives the reason if this node cannot read the swarm, before or inside the block.
    If the leader hangs, so does the first request, which gives the other managers time to elect a new
    leader."""
    swarm_info = look_at_engine().get("Swarm")
    if not swarm_info:
        raise Refusal("its Docker engine does not respond")
    if swarm_info["LocalNodeState"] == "locked":
        raise Refusal("the manager is locked")
    if not swarm_info["ControlAvailable"]:
        raise Refusal(f"the node is not a manager of a swarm (state: {swarm_info['LocalNodeState']})")

    try:
        yield
    except EngineError as error:
        raise Refusal(NO_LEADER if error.passes else str(error)) from error
