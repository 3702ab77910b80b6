"""Reads and changes the swarm through one of its managers."""

import fcntl
import os
import re
import signal
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any, Optional
from urllib.parse import quote

from shared.engine import LEADER_ADVICE, NO_LEADER, EngineError, Json, ask, look_at_engine
from shared.failed_engine import refuse_failed_engine
from shared.progress import WAIT_SECONDS, fail, retry, wait_until

LOCK = os.environ.get("LOCK", "/run/lock/digitalocean-swarm.lock")
# If many nodes leave at once, the last one waits for all others.
LOCK_SECONDS = int(os.environ.get("LOCK_SECONDS", "3600"))
# Holds the values of swarm.generation and swarm.reconcile at which this host's membership was last checked.
MEMBERSHIP = os.environ.get("MEMBERSHIP", "/var/lib/digitalocean-swarm/membership")
# Matches the errors of an engine that cannot read its Raft log or snapshot. damaged.sh has the same pattern.
DAMAGED = "WAL|wal:|walpb:|snap:|snapshot"
# On each node: its name in the program. It shows if a host claims the node ID of another one.
NAME_LABEL = "digitalocean-swarm.node"
# On each node: the availability that the program gave it, and the value of swarm.reconcile at that time.
AVAILABILITY_LABEL = "digitalocean-swarm.availability"
# On a node that is about to leave: see drain/leaving_label.py.
LEAVING_LABEL = "digitalocean-swarm.leaving"
# On the swarm: the last maintenance that all nodes have had.
MAINTENANCE_LABEL = "digitalocean-swarm.maintenance"
# On the swarm: a digest of the engine's settings that all nodes have.
DAEMON_LABEL = "digitalocean-swarm.daemon"
# On the swarm, followed by a pool's name: the same for a pool that has settings of its own.
POOL_DAEMON_LABEL = f"{DAEMON_LABEL}."


def look_at_swarm() -> Json:
    """Returns the swarm's own object, with its join tokens. A swarm without an ID has no leader."""
    swarm = ask("GET", "/swarm")
    if not swarm["ID"]:
        raise EngineError(0, NO_LEADER)
    return swarm


def require_manager_of(who: str, cluster: str) -> Json:
    """Returns the swarm. Fails if this host is not one of its managers: in another swarm nothing may be
    changed."""
    missing = ""

    def look() -> Json:
        nonlocal missing
        try:
            return look_at_swarm()
        except EngineError:
            missing = why_no_manager(who)
            raise

    swarm = wait_until(who, WAIT_SECONDS, "the engine and the managers' leader", look)
    if not swarm:
        fail(who, missing)
    if swarm["ID"] != cluster:
        fail(
            who,
            f"{HERE} belongs to swarm {swarm['ID']}, not to {cluster}; nothing was changed. Check that the"
            " address leads to this cluster, and run 'digitalocean-swarm status'",
        )
    return swarm


HERE = f"this host ({os.uname().nodename})"


def noted_generation() -> int:
    """Returns the swarm's generation when this host's membership was last checked; -1 if it never was."""
    if not os.path.exists(MEMBERSHIP):
        return -1
    with open(MEMBERSHIP, encoding="utf-8") as file:
        return int((file.read().split() or [-1])[0])


def refuse_damaged(who: str, here: Json) -> None:
    """Fails if this manager cannot read its copy of the swarm's state. here: `Swarm` of the engine's info."""
    error = here.get("Error", "")
    if here.get("LocalNodeState") == "error" and re.search(DAMAGED, error) and "no space left" not in error:
        fail(
            who,
            f"the swarm's state on {HERE} is damaged ({error}). Its volumes are not affected. If the other"
            " managers have a leader, set swarm.reconcile to another value. Otherwise raise swarm.generation"
            " by one. Then run 'pulumi up'; see docs/recovery.md",
        )


def why_no_manager(who: str) -> str:
    """Returns why the engine does not manage a swarm, if that may pass. Otherwise fails with the reason at
    once."""
    engine = look_at_engine()
    here = engine.get("Swarm", {})
    state = here.get("LocalNodeState", "")
    if not engine:
        refuse_failed_engine(who)
    if state in ("", "pending"):
        return (
            f"the Docker engine of {HERE} does not answer, or does not find its swarm; see 'journalctl -u"
            " docker' on it"
        )
    if state == "locked":
        fail(who, f"{HERE} is locked: unlock it with 'docker swarm unlock', then run 'pulumi up' again")
    error = here.get("Error", "")
    if "not valid after" in error:
        fail(
            who,
            f"the swarm certificate of {HERE} expired while that host was off. If the certificates of all"
            " managers have expired, raise swarm.generation by one and deploy, which keeps the services."
            " Otherwise set swarm.reconcile to another value",
        )
    if "no space left on device" in error:
        fail(
            who,
            f"the disk of {HERE} is full: its engine needs 64 MB for the swarm's log, at"
            f" {engine['DockerRootDir']}. Make room there, run 'systemctl restart docker' on it, then run"
            " 'pulumi up' again",
        )
    refuse_damaged(who, here)
    if not here["ControlAvailable"]:
        fail(
            who,
            f"{HERE} is not a manager of the swarm (state: {state}{error and ', ' + error}). If an"
            " unfinished update has begun to replace or remove this manager, restore that update's edit, such"
            " as its `revision`, and finish the update first. Otherwise run 'digitalocean-swarm status',"
            " which shows how to repair the node",
        )
    return f"{HERE} sees no leader. {LEADER_ADVICE}"


@contextmanager
def membership_lock(who: str) -> Iterator[None]:
    """Runs changes of nodes and volumes one at a time. The lock is on the control host, where they run."""

    def give_up(*_: Any) -> None:
        fail(
            who,
            f"another change of nodes or volumes has not finished after {LOCK_SECONDS} s. Wait for it, then"
            f" try again. On {HERE}, 'fuser {LOCK}' shows its process",
        )

    with open(LOCK, "w", encoding="utf-8") as file:
        signal.signal(signal.SIGALRM, give_up)
        signal.alarm(LOCK_SECONDS)
        fcntl.flock(file, fcntl.LOCK_EX)
        signal.alarm(0)
        yield


def node_path(node_id: str) -> str:
    """Returns a node's path in the API. Its ID is what a host says: it must not lead anywhere else."""
    return f"/nodes/{quote(node_id, safe='')}"


def list_nodes() -> list[Json]:
    return ask("GET", "/nodes")


def all_reported() -> bool:
    return all(node["Status"]["State"] != "unknown" for node in list_nodes())


def look_at_node(node_id: str) -> Optional[Json]:
    """Returns a node; None if the swarm says clearly that it does not know it."""
    try:
        return ask("GET", node_path(node_id))
    except EngineError as error:
        if error.status == 404:
            return None
        raise


def find_node(who: str, node_id: str) -> Optional[Json]:
    """Returns the same as look_at_node, but waits for the swarm: one that has just lost its leader knows no
    node."""
    seen = wait_until(who, WAIT_SECONDS, "the swarm to answer", lambda: [look_at_node(node_id)])
    if not seen:
        fail(who, why_no_manager(who))
    return seen[0]


def update_node(node: Json, spec: Json) -> None:
    """Changes a node. The engine refuses the spec if the node has changed since `node` was read."""
    ask("POST", f"{node_path(node['ID'])}/update", spec, version=node["Version"]["Index"])


def change_node(who: str, node_id: str, changed: Callable[[Json], Json]) -> None:
    """Changes a node's spec to what `changed` makes of it. Does nothing if the node was removed meanwhile."""

    def attempt() -> None:
        node = look_at_node(node_id)
        if node and changed(node["Spec"]) != node["Spec"]:
            update_node(node, changed(node["Spec"]))

    retry(who, attempt)


def leaving(spec: Json, availability: str) -> Json:
    """Returns the spec of a node that is about to leave, without the label for its availability. If the node
    stays after all, reconcile-pool.py finds no such label, and gives the node the availability that is asked
    for."""
    return {**without_label(spec, AVAILABILITY_LABEL), "Availability": availability}


def with_labels(spec: Json, changes: dict[str, Optional[str]]) -> Json:
    """Returns a spec with other labels. None removes one."""
    merged = {**labels_of(spec), **changes}
    return {**spec, "Labels": {key: value for key, value in merged.items() if value is not None}}


def without_label(spec: Json, label: str) -> Json:
    if label not in labels_of(spec):
        return spec
    return {**spec, "Labels": {key: text for key, text in labels_of(spec).items() if key != label}}


def labels_of(spec: Json) -> dict[str, str]:
    return spec.get("Labels") or {}


def name_of(node: Json) -> str:
    """Returns a node's name in the program; empty if it has none."""
    return labels_of(node["Spec"]).get(NAME_LABEL, "")


def is_manager(node: Json) -> bool:
    """Returns whether a node is to be a manager. It may not be one yet."""
    return node["Spec"]["Role"] == "manager"
