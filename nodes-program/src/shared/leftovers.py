"""Removes nodes of the program's own hosts that none of its Commands knows.

It tells them by their name label or, if they never got one, by their hostname: that of a host in the pool, or
of a droplet of this cluster, CLUSTER-POOL-INDEX[-REVISION] and seven hexadecimal digits. Nodes that people
joined by hand have other hostnames, and stay.
"""

import re
from typing import Optional

from data.former import record_safe_removal
from data.inventory import take_inventory
from drain.leaving_files import files_in_the_way
from drain.tasks import is_up, runs_nothing
from model.records import at_stake
from shared.engine import Json
from shared.listing import hostname_of, reachability
from shared.pool import Pool
from shared.progress import WAIT_SECONDS, say, wait_until
from shared.removal import demote, remove
from shared.swarm import change_node, is_manager, leaving, list_nodes, look_at_node, membership_lock
from shared.swarm import name_of


def remove_dead(pool: Pool, others: list[Json]) -> None:
    """Removes nodes that were replaced, or scaled away, after their hosts were lost. A dead manager counts as
    a manager until it is removed, so that a restart of one more could cost the quorum. An update of the hosts
    would wait for a node that was lost in it.

    leave.py removes living nodes, when the pool is reconciled with their successors. It also decides about
    nodes with data, as a droplet that is off still has its disk. These are only demoted here.
    """
    addresses = {node["Status"].get("Addr", "") for node in pool.seen.values()} - {""}
    for node in others:
        name, node_id = name_of(node), node["ID"]
        if not pool.had(name) or not is_manager(node) and node["Status"]["State"] != "down":
            continue
        what = f"the swarm to report whether node {node_id}, which is no longer in the program, is up or down"
        if wait_until(name, WAIT_SECONDS, what, lambda: fate(look_at_node(node_id), addresses)) != "dead":
            continue
        if not has_data(name, node_id):
            take_out(name, node_id, "whose host is lost")
        elif is_manager(node):
            with membership_lock(name):
                demote(name, node_id)


def has_data(who: str, node_id: str) -> bool:
    swarm = take_inventory(who).save().swarm
    node = swarm.node(node_id)
    return node is not None and bool(at_stake(swarm, node))


def fate(node: Optional[Json], addresses: set[str]) -> Optional[str]:
    """Returns "dead", "alive" or "gone"; None if it is not clear yet, as a host that has just died is still
    ready for some seconds. addresses: those of the pool's nodes.

    Two hosts cannot have one address. If a node of the pool has this node's address, this node has lost it,
    whatever its state: the other managers call it reachable, as somebody answers there.
    """
    if not node:
        return "gone"
    address = (node.get("ManagerStatus") or {}).get("Addr", "").rpartition(":")[0]
    if node["Status"]["State"] == "down" or address in addresses:
        return "dead"
    return "alive" if reachability(node) == "reachable" else None


def remove_nameless(pool: Pool, others: list[Json]) -> None:
    """Removes members that never got a name: their joins failed halfway, or an update was killed before it
    heard of them. Those of other pools stay, as they may be about to get one."""
    nameless = [node for node in others if not name_of(node)]
    names = {hostname_of(node): pool.nodes[node_id].name for node_id, node in pool.seen.items()}
    stems = {stem_of(hostname) for hostname, name in names.items() if stem_of(hostname).endswith(f"-{name}")}
    for node in nameless:
        hostname, node_id = hostname_of(node), node["ID"]
        if hostname in names:
            what = f"the swarm to mark this host's former node {node_id} as down"
            if wait_until(hostname, WAIT_SECONDS, what, lambda: not is_up(node_id)):
                take_out(hostname, node_id, "which a failed join had left")
        elif is_gone(pool.name, stem_of(hostname), stems, node["Status"]["State"]):
            # leave.py or record-data.py refuses the removal of such a node.
            if has_data(hostname, node_id) or files_in_the_way(hostname, node_id, False, ""):
                continue
            drain(hostname, node_id)
            take_out(hostname, node_id, "whose droplet is no longer in the program")
    remove_unheard(pool.name, {node["ID"] for node in nameless if not hostname_of(node)})


def stem_of(hostname: str) -> str:
    """Returns a droplet's hostname without Pulumi's suffix; empty for another host's."""
    found = re.fullmatch("(.+)-[0-9a-f]{7}", hostname)
    return found[1] if found else ""


def is_gone(pool: str, stem: str, stems: set[str], state: str) -> bool:
    """Returns whether a droplet that is not among the pool's nodes belonged to the pool: its hostname is
    CLUSTER-POOL-INDEX[-REVISION]. stems: the hostnames of the pool's nodes, without Pulumi's suffix.

    A living droplet may be joining another pool: web-1-0 is the first node of the pool web-1, or web-1 in
    revision 0. So it must have the name of a node that is here, or one that no other pool can have.
    """
    found = re.fullmatch(rf"(.+-{re.escape(pool)}-)\d+(-[a-z][a-z0-9]*)?(-.+)?", stem)
    if not found or not any(own.startswith(found[1]) for own in stems):
        return False
    return state == "down" or stem in stems or not found[3]


def remove_unheard(who: str, ids: set[str]) -> None:
    """Removes nodes that never reported. The swarm knows a node since it gave the host a certificate. A host
    that takes its certificate reports within moments. One that does not, because its clock is wrong say, asks
    for another certificate at its next try."""

    def unheard() -> list[str]:
        return [node["ID"] for node in list_nodes() if node["ID"] in ids and not hostname_of(node)]

    what = "new hosts to finish joining"
    if ids and not wait_until(who, WAIT_SECONDS // 2, what, lambda: not unheard()):
        for node_id in unheard():
            take_out(who, node_id, "which a failed join had left")


def drain(hostname: str, node_id: str) -> None:
    """Takes all tasks off a node whose host lives until the end of this update."""

    def is_drained() -> bool:
        if is_up(node_id):
            change_node(hostname, node_id, lambda spec: leaving(spec, "drain"))
        return runs_nothing(hostname, node_id)

    wait_until(hostname, WAIT_SECONDS, "its tasks to stop", is_drained)


def take_out(who: str, node_id: str, what: str) -> None:
    with membership_lock(who):
        demote(who, node_id)
        remove(who, node_id, lambda: record_safe_removal(who, node_id))
    say(who, f"removed node {node_id}, {what}")
