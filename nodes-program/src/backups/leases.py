"""Starts the services that a `volumes` command has stopped, however the command ends.

The command's script stores a lease before it stops a service, and ends the lease before it exits. If the
script is killed, or its manager reboots or is lost, the minute timer ends the lease instead.
"""

import fcntl
import json
import os
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import asdict
from functools import partial

from backups.inodes import read_inodes
from client.inspect import inspect_swarm, local_node_id
from client.managers import is_lost
from client.update import update_service
from data.inventory import Inventory
from model.copy import Copy, CopyState
from model.labels import LEASE_LABEL
from model.lease import Inodes, Lease, parse_leases
from model.service import Service
from model.spec import ServiceSpec
from model.swarm import Node, Swarm
from nodes import NodeError
from nodes.call import call_on_nodes
from shared.progress import retry, say
from shared.settings import label_swarm
from shared.swarm import LOCK, labels_of, look_at_swarm


@contextmanager
def leased(who: str, lease: Lease) -> Iterator[None]:
    """Stores a lease during the `with` block, and then ends the lease, even after an error. The caller must
    have the membership lock, from which the minute timer knows that the script is alive."""
    key = LEASE_LABEL + os.urandom(6).hex()
    save_lease(who, key, lease)
    try:
        yield
    finally:
        end_lease(who, key, lease)


def save_lease(who: str, key: str, lease: Lease) -> None:
    label_swarm(who, {key: json.dumps(asdict(lease))})


def end_orphaned_leases(who: str, is_leader: bool) -> None:
    """Ends the leases whose scripts have died. Each manager ends its own leases, and the leader also ends
    those of lost managers."""
    with open(LOCK, "a", encoding="utf-8") as membership:
        try:
            fcntl.flock(membership, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return

        for key, lease in parse_leases(labels_of(retry(who, look_at_swarm)["Spec"])).items():
            if lease.manager_id == local_node_id() or (is_leader and is_lost(lease.manager_id)):
                end_lease(who, key, lease)


def end_lease(who: str, key: str, lease: Lease) -> None:
    """Unlocks a lease's data, starts its services, and removes the lease. If the data is half replaced, or
    may be, keeps the lease and the locks. Every step can be repeated."""
    swarm = inspect_swarm(who)
    if any(locked_copies(swarm, lease)) and must_stay_locked(who, key, lease, swarm):
        return

    services = swarm.services
    for name in lease.readers & services.keys():
        update_service(who, name, ServiceSpec.forced)
    for name in lease.constraints.keys() & services.keys():
        if set(lease.constraints[name]) & set(services[name].spec.template.constraints):
            update_service(who, name, partial(without_constraints, lease.constraints[name]))

    unlock(Inventory(who, swarm), lease)
    restart(who, lease.servers)
    label_swarm(who, {key: None})


def must_stay_locked(who: str, key: str, lease: Lease, swarm: Swarm) -> bool:
    """Returns whether a restore may have replaced only a part of the lease's data. Stores that in the lease,
    unless a node may still give the answer."""
    if lease.is_half_replaced or not lease.replaced:
        return lease.is_half_replaced

    # The data of a removed node is gone, so nothing shows how far the restore came.
    is_comparable = bool(lease.inodes) and all(map(swarm.node, lease.inodes))
    try:
        lease.is_half_replaced = not is_comparable or lease.finds_half_replaced(inodes_on_nodes(lease.inodes))
    except NodeError as error:
        say(who, f"warning: the services of a restore stay stopped until their data can be checked: {error}")
        return True

    if lease.is_half_replaced:
        save_lease(who, key, lease)
    return lease.is_half_replaced


def inodes_on_nodes(names: Mapping[str, Collection[str]]) -> dict[str, Inodes]:
    """Returns the inodes of these volumes and paths, by node ID, or raises NodeError."""
    calls = {node_id: partial(read_inodes, list(names[node_id])) for node_id in names}
    inodes: dict[str, Inodes] = {}
    for node_id, result in call_on_nodes(calls).items():
        if isinstance(result, NodeError):
            raise result
        inodes[node_id] = dict(zip(names[node_id], result))
    return inodes


def locked_copies(swarm: Swarm, lease: Lease) -> Iterator[tuple[Node, str, str]]:
    """Yields the node, the name and the ID of each copy of a lease that is locked now."""
    for node in swarm.nodes:
        for name, copy_id in lease.copy_ids.get(node.id, {}).items():
            if node.copies.get(name) == Copy(copy_id, CopyState.LOCKED):
                yield node, name, copy_id


def unlock(inventory: Inventory, lease: Lease) -> None:
    """Makes a lease's locked copies current. If a move has already given a copy's ID to another node, marks
    the copy as moved instead, because two nodes must never both match a pin."""
    swarm = inventory.swarm
    for node, name, copy_id in locked_copies(swarm, lease):
        copy = Copy(copy_id)
        others = (other for other in swarm.nodes if other is not node and other.id in lease.copy_ids)
        if not any(other.copy_id(name) == copy_id for other in others):
            inventory.set_copies(node, {name: copy})
        else:
            inventory.set_copies(node, {name: None if copy.is_in_memory else Copy(state=CopyState.MOVED)})
    inventory.save()


def without_constraints(constraints: Collection[str], spec: ServiceSpec) -> ServiceSpec:
    return spec.with_constraints([text for text in spec.template.constraints if text not in constraints])


def restart(who: str, names: Sequence[str]) -> None:
    """Forces an update of the services that the swarm does not restart automatically, such as those with
    `restart: "no"`."""
    for service in reload_services(who, names):
        if not service.spec.template.always_restarts and len(service.live_tasks) < service.spec.replicas:
            update_service(who, service.id, ServiceSpec.forced)


def reload_services(who: str, names: Sequence[str]) -> list[Service]:
    """Returns these services as they are now."""
    current = inspect_swarm(who).services
    return [current[name] for name in names if name in current]
