"""The nodes of one pool: as they are wanted, and as the swarm last showed them."""

import re
from collections.abc import Callable
from typing import NamedTuple

from shared.engine import EngineError, Json
from shared.listing import is_ready
from shared.progress import WAIT_SECONDS, fail, wait_until
from shared.swarm import AVAILABILITY_LABEL, LEAVING_LABEL, NAME_LABEL, find_node, labels_of, list_nodes
from shared.swarm import name_of, update_node

# On each node: the keys of the labels that the program has set.
MANAGED_LABEL = "digitalocean-swarm.labels"


class Wanted(NamedTuple):
    """A node as the program wants it."""

    id: str
    name: str
    availability: str
    labels: dict[str, str]
    former_name: str = ""
    address: str = ""


def wanted_spec(spec: Json, wanted: Wanted, role: str, reconcile: str) -> Json:
    """Returns what a node is to be, made from what it is.

    Labels that people set by hand stay: MANAGED_LABEL lists the keys that are the program's. The spec's name
    stays, too, and so does the role, unless this is the pool of managers. An availability that was set by
    hand, a drain for maintenance say, stays until the program asks for another one, or for everything to be
    put back.
    """
    labels = labels_of(spec)
    # LEAVING_LABEL goes, too: a node that was about to leave stays after all.
    ours = [*labels.get(MANAGED_LABEL, "").split(" "), MANAGED_LABEL, LEAVING_LABEL]
    given = given_availability(wanted, reconcile)
    managed = {MANAGED_LABEL: " ".join(wanted.labels)} if wanted.labels else {}
    return {
        **spec,
        "Role": "manager" if role == "manager" else spec["Role"],
        "Availability": (
            wanted.availability if labels.get(AVAILABILITY_LABEL) != given else spec["Availability"]
        ),
        "Labels": {
            **{key: value for key, value in labels.items() if key not in ours},
            **wanted.labels,
            **managed,
            NAME_LABEL: wanted.name,
            AVAILABILITY_LABEL: given,
        },
    }


def given_availability(wanted: Wanted, reconcile: str) -> str:
    return f"{wanted.availability} {reconcile}" if reconcile else wanted.availability


def reconcile_of(node: Json) -> str:
    """Returns the value of `swarm.reconcile` that was last applied to a node."""
    return labels_of(node["Spec"]).get(AVAILABILITY_LABEL, "").partition(" ")[2]


class Pool:
    """The nodes of a pool. One process sees all of them in one look, and changes them, whatever their
    number."""

    def __init__(self, name: str, role: str, reconcile: str, roster: list[Json]):
        self.name = name
        self.role = role
        self.reconcile = reconcile
        self.nodes: dict[str, Wanted] = {}
        self.seen: dict[str, Json] = {}
        # The other nodes that the last look showed.
        self.others: list[Json] = []
        for entry in roster:
            node = Wanted(**entry)
            if node.id in self.nodes:
                refuse_id_of(self.nodes[node.id].name, node.name)
            self.nodes[node.id] = node

    def had(self, name: str) -> bool:
        """Returns whether a node that is not in the pool was in it: it has the name of a node that is, or one
        that the program makes, POOL-INDEX[-REVISION]. A revision that begins with a digit does not count: it
        may be the index in a pool with a longer name."""
        return any(name == node.name for node in self.nodes.values()) or bool(
            re.fullmatch(rf"{re.escape(self.name)}-\d+(-[a-z][a-z0-9-]*)?", name)
        )

    def look(self) -> None:
        """Looks at all nodes of the swarm. Fails if a node of the pool has another name there. A node that
        has no name yet gets one with its labels."""
        self.seen = {}
        listed = list_nodes()
        seen = {node["ID"]: node for node in listed if node["ID"] in self.nodes}
        for node_id, node in seen.items():
            if name_of(node) not in ("", self.nodes[node_id].name, self.nodes[node_id].former_name):
                refuse_id_of(name_of(node), self.nodes[node_id].name)
        self.seen = seen
        self.others = [node for node in listed if node["ID"] not in self.nodes]

    def are_all(self, condition: Callable[[Json], bool]) -> bool:
        self.look()
        return all(node_id in self.seen and condition(self.seen[node_id]) for node_id in self.nodes)

    def wait_until_ready(self, seconds: int, cluster: str, repair: Callable[[], bool]) -> None:
        """`repair` runs after each look at the nodes, and returns whether it has changed any."""

        def are_ready() -> bool:
            were_ready = self.are_all(is_ready)
            return self.are_all(is_ready) if repair() else were_ready

        if wait_until(self.name, seconds, "all nodes to be ready", are_ready):
            return
        for node in self.nodes.values():
            if node.id in self.seen and is_ready(self.seen[node.id]):
                continue
            found = find_node(node.name, node.id)
            if not found:
                fail(
                    node.name,
                    f"its node ID {node.id} is unknown to swarm {cluster}. The node was removed by hand or"
                    " by an interrupted update, or its host has joined another swarm. Set swarm.reconcile"
                    " to another value, then run 'pulumi up' again",
                )
            status = found["Status"]
            fail(node.name, f"is {status['State']} in the swarm, not ready: {status.get('Message', '')}")

    def is_to_be_put_back(self, node: Wanted) -> bool:
        """Returns whether this value of swarm.reconcile is new to a node."""
        return self.reconcile != "" and reconcile_of(self.seen[node.id]) != self.reconcile

    def to_be_drained(self) -> set[str]:
        """Returns the IDs of the nodes that `update` will drain."""
        specs = {node_id: node["Spec"] for node_id, node in self.seen.items()}
        return {
            node_id
            for node_id, spec in specs.items()
            if spec["Availability"] != "drain"
            and wanted_spec(spec, self.nodes[node_id], self.role, self.reconcile)["Availability"] == "drain"
        }

    def changes_labels(self) -> bool:
        """Returns whether `update` will give other labels to a node that the program has labelled before."""
        for node_id, node in self.seen.items():
            labels = labels_of(node["Spec"])
            given = {key: labels.get(key) for key in labels.get(MANAGED_LABEL, "").split()}
            if NAME_LABEL in labels and given != self.nodes[node_id].labels:
                return True
        return False

    def update(self) -> None:
        """Gives the nodes their labels and availability, and managers their role."""
        if wait_until(self.name, WAIT_SECONDS, "the swarm to accept the nodes' updates", self.is_up_to_date):
            return
        for node in self.nodes.values():
            if node.id not in self.seen:
                fail(node.name, "was removed from the swarm, or the swarm lost its leader")
        fail(self.name, "other changes of the nodes did not end")

    def is_up_to_date(self) -> bool:
        """Updates the nodes that differ. Returns False if a node changed meanwhile: then it has looked at
        them again."""
        if len(self.seen) < len(self.nodes):
            self.look()
            return False
        passed = True
        refusals: list[tuple[str, EngineError]] = []
        for node in self.nodes.values():
            seen = self.seen[node.id]
            spec = wanted_spec(seen["Spec"], node, self.role, self.reconcile)
            if spec == seen["Spec"]:
                continue
            try:
                update_node(seen, spec)
            except EngineError as error:
                passed = False
                if not error.passes:
                    refusals.append((node.name, error))
        for name, refusal in refusals:
            fail(name, f"could not be updated: {refusal}")
        if not passed:
            self.look()
        return passed


def refuse_id_of(other: str, name: str) -> None:
    fail(
        name,
        f"has the node ID of {other}. Either its host was created from an image that contains a node's"
        " state, or somebody has broken into one of the two hosts. Inspect the host, and replace the node."
        " If you have only renamed the node, remove the label with its former name: 'docker node update"
        f" --label-rm {NAME_LABEL}'",
    )
