"""Removes nodes from the swarm. A manager is demoted first. The caller holds the membership lock."""

import time
from collections.abc import Callable

from jobs.runs import finish_runs
from shared.engine import EngineError, Json, ask
from shared.listing import reachability
from shared.progress import WAIT_SECONDS, fail, retry, wait_until
from shared.swarm import change_node, find_node, is_manager, look_at_node, node_path

# An engine tries to reach a manager again after 8 s at most.
QUIET_SECONDS = 10


def demote(who: str, node_id: str, confirm: Callable[[Json], None] = lambda _: None) -> None:
    """Demotes a node. Returns when it is no longer a manager, and has had the time to learn that.
    confirm: gets the spec that is about to be changed, and fails if the demotion is no longer wanted."""

    def as_worker(spec: Json) -> Json:
        confirm(spec)
        return {**spec, "Role": "worker"}

    is_alive = reachability(find_node(who, node_id) or {}) == "reachable"
    try:
        change_node(who, node_id, as_worker)
    except EngineError as error:
        # After --force-new-cluster a node may be a manager by name alone, and can be removed as it is.
        if "can't find manager in raft memberlist" in str(error) or not find_node(who, node_id):
            return
        fail(
            who,
            f"could not be demoted: {error}. If the remaining managers would have no quorum, first bring"
            " back the unreachable managers. 'docker node ls' on the control endpoint lists them",
        )
    seconds = 2 * WAIT_SECONDS
    if not wait_until(who, seconds, "the node to become a worker", lambda: is_no_manager(node_id)):
        fail(who, f"is still a manager {seconds} s after it was demoted")
    if is_alive:
        await_certificate(who, node_id)


def await_certificate(who: str, node_id: str) -> None:
    """Waits while a demoted node fetches a worker's certificate. If it is removed before it has one, its
    engine joins the managers again half a minute later. It then counts for the quorum until the next
    election, although 'docker node ls' does not list it. The API hides certificates, but each step of a
    renewal changes the node's version. So this waits until the version no longer changes."""
    since: dict[int, float] = {}

    def is_quiet() -> bool:
        node = look_at_node(node_id)
        if not node:
            return True
        first_seen = since.setdefault(node["Version"]["Index"], time.monotonic())
        return time.monotonic() - first_seen >= QUIET_SECONDS

    wait_until(who, WAIT_SECONDS + QUIET_SECONDS, "the node to get a worker's certificate", is_quiet)


def is_no_manager(node_id: str) -> bool:
    node = look_at_node(node_id)
    return not node or not is_manager(node) and not node.get("ManagerStatus")


def remove(who: str, node_id: str, confirm: Callable[[], None]) -> None:
    """confirm: is called after the last wait, and fails if the removal is no longer wanted."""
    # The swarm deletes the tasks of a removed node, and would then repeat the runs of jobs that ended there.
    finish_runs(who)
    confirm()
    try:
        retry(who, lambda: ask("DELETE", node_path(node_id), force=1))
    except EngineError as error:
        if find_node(who, node_id):
            fail(who, f"could not be removed: {error}")
