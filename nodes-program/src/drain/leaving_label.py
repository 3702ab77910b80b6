"""The label of a node that is about to leave the swarm.

The removal lasts only as long as that label. A later update that keeps the node removes the label, and so
calls the removal off, even if the removal's script runs on another manager.
"""

import json
import os
from collections.abc import Callable, Iterable
from typing import NoReturn

from shared.earlier_runs import end_runs
from shared.engine import EngineError, Json
from shared.progress import fail, say
from shared.swarm import (
    LEAVING_LABEL,
    change_node,
    find_node,
    labels_of,
    leaving,
    name_of,
    with_labels,
)


def removal_of(node_id: str) -> str:
    """Returns the name under which the script that removes a node registers its work."""
    return f"leave {node_id}"


class LeavingLabel:
    """Labels a node as leaving, and changes the node only while it has that label.

    `noted` is the label's value: the removal's `id`, the node's former `availability`, and later the numbers
    of tasks that were `running` before the drain. An interrupted removal passes them on to its repetition.
    """

    def __init__(self, who: str, node: Json) -> None:
        self.who = who
        self.node_id: str = node["ID"]
        self.noted: Json = {
            "id": os.urandom(8).hex(),
            "availability": node["Spec"]["Availability"],
            **noted_in(node["Spec"]),
        }
        try:
            change_node(who, self.node_id, self.with_label)
        except EngineError as error:
            if find_node(who, self.node_id):
                fail(who, f"could not be labelled as leaving: {error}")

    def set_availability(self, availability: str) -> None:
        try:
            self.change(lambda spec: self.with_label(leaving(spec, availability)))
        except EngineError as error:
            fail(self.who, f"could not be set to {availability}: {error}")

    def stay(self, reason: str) -> NoReturn:
        """Gives a node that cannot be spared its tasks back, and fails."""
        self.change(as_before)
        fail(self.who, f"stays in the swarm, as {reason}")

    def require_drained(self, spec: Json) -> None:
        """Fails unless the removal is still wanted, and nobody has given the node tasks again."""
        self.require_wanted(spec)
        if spec["Availability"] != "drain":
            self.change(lambda present: with_labels(present, {LEAVING_LABEL: None}))
            fail(
                self.who,
                "stays in the swarm, as somebody has changed its availability during the drain. To remove the"
                " node, run 'pulumi up' again",
            )

    def require_wanted(self, spec: Json) -> None:
        if noted_in(spec).get("id") != self.noted["id"]:
            fail(
                self.who,
                "stays in the swarm, as another update has called its removal off. To remove the node, run"
                " 'pulumi up' again",
            )

    def change(self, changed: Callable[[Json], Json]) -> None:
        def if_wanted(spec: Json) -> Json:
            self.require_wanted(spec)
            return changed(spec)

        change_node(self.who, self.node_id, if_wanted)

    def with_label(self, spec: Json) -> Json:
        return with_labels(spec, {LEAVING_LABEL: json.dumps(self.noted)})


def call_off_removals(who: str, nodes: Iterable[Json]) -> bool:
    """Stops the removals that an interrupted update has begun for nodes that stay. Returns whether there was
    any, in which case `nodes` is outdated."""
    # A script that has just started may have labelled its node after the nodes were listed.
    kept = [node for node in nodes if end_runs(who, removal_of(node["ID"])) or noted_in(node["Spec"])]
    for node in kept:
        change_node(who, node["ID"], as_before)
        say(name_of(node) or who, "is no longer being removed, because this update keeps the node")
    return bool(kept)


def noted_in(spec: Json) -> Json:
    return dict(json.loads(labels_of(spec).get(LEAVING_LABEL, "{}")))


def as_before(spec: Json) -> Json:
    """Returns a node's spec without the label, and with the availability that it had before the removal."""
    availability = noted_in(spec).get("availability", spec["Availability"])
    return {**with_labels(spec, {LEAVING_LABEL: None}), "Availability": availability}
