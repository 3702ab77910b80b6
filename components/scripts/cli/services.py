"""Lists the services with their tasks and nodes, so that the CLI can resolve a name. Checks nothing.

`logs` and `exec` wait for it, so it avoids client/inspect.py, which loads the whole model.
"""

import json
from collections.abc import Iterator
from contextlib import contextmanager

from cli.dialog import COMMAND, Refusal, reply
from shared.engine import EngineError, Json, ask, look_at_engine
from shared.progress import retry
from shared.service_labels import CALLER_LABEL, RUN_LABEL, UNAVAILABLE_LABEL


def services() -> None:
    try:
        reply(listing())
    except EngineError:
        with on_a_manager():
            reply(listing())


def listing() -> Json:
    def listed(kind: str, filters: Json) -> list[Json]:
        return retry(COMMAND, lambda: ask("GET", f"/{kind}", filters=json.dumps(filters))) or []

    hidden = {CALLER_LABEL, RUN_LABEL, UNAVAILABLE_LABEL}
    shown = [own for own in listed("services", {}) if hidden.isdisjoint(own["Spec"].get("Labels") or {})]
    tasks = listed("tasks", {"desired-state": ["running"]})
    return {"nodes": listed("nodes", {}), "services": shown, "tasks": tasks}


@contextmanager
def on_a_manager() -> Iterator[None]:
    """Explains why this node cannot read the swarm. If the leader hangs, so does the first request, which
    gives the other managers time to elect a new one."""
    here = look_at_engine().get("Swarm")
    if not here:
        raise Refusal("its Docker engine does not respond")
    if here["LocalNodeState"] == "locked":
        raise Refusal("the manager is locked")
    if not here["ControlAvailable"]:
        raise Refusal(f"the node is not a manager of a swarm (state: {here['LocalNodeState']})")
    try:
        yield
    except EngineError as error:
        raise Refusal("the swarm has no leader" if error.passes else str(error)) from error
