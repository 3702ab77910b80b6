"""Gives the nodes of one pool their role, availability and labels, from the first manager. For the pool of
managers, it also applies the swarm's settings. It changes only what differs.

A label on each node holds its name in the program: a host that has the node ID of another node is refused.
Nodes that remain of lost hosts are removed: see leftovers.py. After a repair, the nodes must be able to start
tasks: see repair/verify.py.

In: cluster: the swarm's ID. role: manager or worker. ready_seconds: for all nodes to be ready. listen_port:
    the managers' port. data_path_port: 0 if it is not to be checked. reconcile: another value puts back what
    was changed by hand. roster: for each node id, name, availability and labels, and former_name if its
    pool was renamed; for a manager also the address that it advertises. generation: another value makes the
    script run again. drain_seconds: for the tasks of a drained node to stop, and as long again to run
    elsewhere. The rest is for managers: see settings.py.
Out: {"roles": {NODE ID: ROLE}} for all nodes of the swarm, which swarm/membership/roles.ts reads.
"""

import json

from client.inspect import inspect_nodes, inspect_quorum, inspect_swarm
from data.pins import announce_drains, require_pins
from drain.availability import NodeChange
from drain.leaving_label import call_off_removals
from drain.prepare import prepare_drain
from drain.written_files import save_files_on
from model.quorum import REMOVE_VOTER
from repair.verify import note_repair, verify_repair
from shared.addresses import require_own_addresses
from shared.earlier_runs import replace_earlier_runs
from shared.engine import Json
from shared.fixed_ports import refuse_other_ports
from shared.leftovers import remove_dead, remove_nameless
from shared.listing import reachability
from shared.newcomers import look_at_newcomers
from shared.pool import Pool, Wanted
from shared.progress import WAIT_SECONDS, fail, run_step, say, wait_until
from shared.removal import demote
from shared.settings import apply_settings
from shared.swarm import is_manager, membership_lock, require_manager_of


def main(
    node: str,
    cluster: str,
    role: str,
    ready_seconds: int,
    listen_port: int,
    data_path_port: int,
    reconcile: str,
    roster: list[Json],
    cert_hours: int = 0,
    autolock: str = "",
    external_cas: str = "",
    allow_missing_replicas: str = "",
    generation: int = 0,
    drain_seconds: int = 2 * WAIT_SECONDS,
) -> None:
    pool = Pool(node, role, reconcile, roster)
    replace_earlier_runs(node, f"reconcile {role} {node}")
    swarm = require_manager_of(node, cluster)
    if role == "manager":
        refuse_other_ports(node, swarm, listen_port, data_path_port)
    # Another node may keep this script waiting, so the removals are called off at each look.
    pool.wait_until_ready(ready_seconds, cluster, lambda: call_off_removals(node, pool.seen.values()))
    # `others` is from before these checks: a host that is just joining has joined when remove_nameless runs.
    others = pool.others
    doubtful = note_repair(pool, generation)
    if role == "manager":
        require_own_addresses(pool, cluster)
    look_at_newcomers(pool, cluster, data_path_port)
    remove_dead(pool, others)
    drained = pool.to_be_drained()
    if drained:
        announce_drains(node, require_pins(node, drained), drained)
        unsaved = [line for node_id in sorted(drained) for line in save_files_on(node, node_id)]
        reasons = unsaved or prepare_drain(node, drained, ready_seconds)
        if reasons:
            fail(node, f"no node is drained, as {'; '.join(reasons)}. Fix that, then run 'pulumi up' again")
    change = None
    if drained or pool.changes_labels():
        change = NodeChange(node, inspect_swarm(node), [pool.seen[node_id] for node_id in sorted(drained)])
    allows_missing = allow_missing_replicas == "true"
    # The checks of a change and of a repair may fail too.
    locks_last = autolock == "true" and bool(change or reconcile)
    if role == "manager":
        # Checked before the settings: if the swarm were locked and this failed, its unlock key would be in no
        # output.
        require_reachable(pool, listen_port)
        apply_settings(node, cert_hours, "" if locks_last else autolock, external_cas, allows_missing)
        promote(pool, listen_port)
    else:
        demote_promoted(pool)
    pool.update()
    if change:
        change.confirm(drain_seconds)
    remove_nameless(pool, others)
    if role == "manager":
        warn_of_removed_voters(node)
    verify_repair(pool, doubtful)
    if locks_last:
        apply_settings(node, cert_hours, autolock, external_cas, allows_missing)
    members = [*pool.seen.values(), *pool.others]
    print(json.dumps({"roles": {member["ID"]: member["Spec"]["Role"] for member in members}}))


def demote_promoted(pool: Pool) -> None:
    """Demotes workers that were promoted by hand, but only when everything is to be put back."""
    promoted = [
        node
        for node in pool.nodes.values()
        if is_manager(pool.seen[node.id]) and pool.is_to_be_put_back(node)
    ]
    for node in promoted:
        with membership_lock(node.name):
            demote(node.name, node.id)
        say(node.name, "is a worker again")
    if promoted:
        # They have changed.
        pool.seen = {}


def promote(pool: Pool, listen_port: int) -> None:
    """Promotes all nodes at once: each becomes a voter when it asks for that itself, and the leader takes one
    after the other. The lock keeps promotions from running beside a removal."""
    promoted: list[Wanted] = [node for node in pool.nodes.values() if not is_manager(pool.seen[node.id])]
    if promoted:
        with membership_lock(pool.name):
            pool.update()
        for node in promoted:
            say(node.name, "promoted")
    require_reachable(pool, listen_port)


def require_reachable(pool: Pool, listen_port: int) -> None:
    """Waits until all nodes of the pool that are managers, or are to become managers, are reachable."""

    def is_reachable(node: Json) -> bool:
        return not is_manager(node) or reachability(node) == "reachable"

    if wait_until(
        pool.name, 2 * WAIT_SECONDS, "all managers to be reachable", lambda: pool.are_all(is_reachable)
    ):
        return
    for node in pool.nodes.values():
        if node.id not in pool.seen or not is_reachable(pool.seen[node.id]):
            fail(node.name, f"is not reachable by the other managers, on port {listen_port}/tcp")


def warn_of_removed_voters(who: str) -> None:
    """Warns if the Raft group has a member that is not a node: a manager that is removed right after its
    demotion can rejoin the group. Only a new leader removes it, and a restart of the leader stops its tasks,
    so the user decides when."""
    problems: list[str] = []

    def voters_are_nodes() -> bool:
        problems[:] = inspect_quorum(inspect_nodes(who)).removed_voters
        return not problems

    # The engine's list of managers lags behind a removal.
    wait_until(who, WAIT_SECONDS // 2, "removed managers to leave the Raft group", voters_are_nodes)
    for problem in problems:
        say(who, f"warning: {problem}. {REMOVE_VOTER}")


run_step(main)
