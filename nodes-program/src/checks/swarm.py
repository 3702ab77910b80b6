"""Runs all checks that a manager can run on its own. Those of the nodes, the data and the ingress network
are in this file."""

import ipaddress
from collections.abc import Iterator, Sequence

from checks.backups import BackupState, failed_volume_backups, overdue_backups
from checks.images import lost_images
from checks.jobs import failed_jobs
from checks.services import (
    FailedOneOffs,
    isolation_violations,
    no_failed_one_offs,
    removed_services,
    violations,
)
from checks.violation import Rule, Violation
from client.inspect import has_cloud_firewall
from model.backups import fix_for_missing_data
from model.copy import CopyState
from model.health import task_counts
from model.lease import how_to_unlock
from model.quorum import REMOVE_VOTER, Quorum
from model.records import missing_data, writers_on
from model.swarm import Swarm
from model.volume import Volume
from shared.service_labels import COPYING_LABEL

# The ingress network is reported if more than this fraction of its addresses is in use.
MAX_USED_FRACTION = 0.8


def check_swarm(
    swarm: Swarm,
    quorum: Quorum,
    backups: Sequence[BackupState] = (),
    failed_one_offs_of: FailedOneOffs = no_failed_one_offs,
) -> list[Violation]:
    """Returns the problems of the swarm's nodes, backups, networks, volumes, images, services and jobs."""
    return [
        *unavailable_nodes(swarm),
        *(Violation(Rule.QUORUM, "swarm", what, REMOVE_VOTER) for what in quorum.removed_voters),
        *overdue_backups(swarm),
        *failed_volume_backups(backups),
        *ingress_address_shortage(swarm),
        *blocked_encrypted_networks(swarm),
        *lost_data(swarm),
        *lost_images(swarm),
        *temporary_volume_states(swarm),
        *violations(
            swarm,
            [service for _, service in sorted(swarm.services.items()) if not service.spec.is_run],
            failed_one_offs_of,
        ),
        *failed_jobs(swarm),
        *isolation_violations(swarm),
        *removed_services(swarm, failed_one_offs_of),
    ]


def unavailable_nodes(swarm: Swarm) -> Iterator[Violation]:
    """Reports the nodes that are down, and the managers that the other managers cannot reach."""
    for node in swarm.nodes:
        name = node.name or node.hostname
        if not node.is_ready:
            fix = "Check `journalctl -u docker` on that node: the managers and the node must reach each other"
            yield Violation(Rule.NODE, name, f"{name} is down in the swarm", fix, node_id=node.id)
        elif node.reachability not in ("", "reachable"):
            fix = (
                f"Check that the other managers can connect to {node.manager_address}, and check"
                " `journalctl -u docker` on that node"
            )
            what = f"{name} is unreachable from the other managers"
            yield Violation(Rule.NODE, name, what, fix, node_id=node.id)


def ingress_address_shortage(swarm: Swarm) -> Iterator[Violation]:
    """Reports an ingress network that is running out of addresses, for which Docker shows no error. Each node
    uses an address, and so does each service with a port in the routing mesh, and each of its tasks."""
    ingress = swarm.networks.get("ingress")
    if not ingress or not ingress.subnets:
        return

    published = [
        service for service in swarm.services.values() if any(not port.is_on_host for port in service.ports)
    ]
    used = len(swarm.nodes) + sum(1 + task_counts(swarm, service)[1] for service in published)
    # The network address, the gateway and the broadcast address cannot be used.
    fraction = used / (ipaddress.ip_network(ingress.subnets[0], strict=False).num_addresses - 3)
    if fraction > MAX_USED_FRACTION:
        yield Violation(
            Rule.ADDRESSES,
            "swarm",
            f"the ingress network, {ingress.subnets[0]}, is {round(100 * fraction)} % full",
            "Create a larger ingress network before published services need more tasks: docs/networking.md"
            " says how",
        )


def blocked_encrypted_networks(swarm: Swarm) -> Iterator[Violation]:
    """Reports each encrypted network whose tasks run on several droplets that lack the tunnel."""
    if swarm.has_tunnel or not has_cloud_firewall():
        return

    for name, network in sorted(swarm.networks.items()):
        users = [
            service for service in swarm.services.values() if network.id in service.spec.template.networks
        ]
        node_ids = {task.node_id for service in users for task in swarm.active_tasks(service)}
        if network.is_encrypted and len(node_ids) > 1:
            yield Violation(
                Rule.ENCRYPTED_NETWORK,
                name,
                f"the encrypted network {name} carries nothing between nodes, because DigitalOcean's firewall"
                " drops its packets",
                "Set `swarm.encryptedOverlays` to true, and deploy",
            )


def lost_data(swarm: Swarm) -> Iterator[Violation]:
    """Reports the volumes for which services wait, because no node has the copy that the services need."""
    for (name, copy), waiting in missing_data(swarm).items():
        if copy.is_in_memory:
            continue
        fix = fix_for_missing_data(swarm, name)
        names = ", ".join(service.name for service in waiting)
        what = f"{names} waits for {name}, whose node is gone or has lost that data"
        is_incoming = CopyState.INCOMPLETE in Volume(swarm, name).states
        if is_incoming and any(service.spec.label(COPYING_LABEL) for service in waiting):
            what = f"{names} waits for the copy of its files into {name}"
            fix = (
                "Run `pulumi up`, unless a deployment is still running. Do not prune containers until the"
                " copy has finished, because the files are in a stopped container"
            )
        yield Violation(Rule.DATA, name, what, fix)


def temporary_volume_states(swarm: Swarm) -> Iterator[Violation]:
    """Reports two states of a volume that should be temporary: its services are stopped while it is copied,
    or `deleteData` covers it while a service writes to it."""
    for node in swarm.nodes:
        for name, copy in sorted(node.copies.items()):
            if copy.state is CopyState.LOCKED and not copy.is_in_memory:
                is_half_replaced = name in swarm.half_replaced
                reason = (
                    "because an interrupted restore may have replaced only a part of their data"
                    if is_half_replaced
                    else "while it is copied"
                )
                fix = how_to_unlock(name, node.hostname, is_half_replaced)
                yield Violation(Rule.DATA, name, f"the services that use {name} are stopped {reason}", fix)
            elif swarm.consents.cover_copy(name, node.hostname) and writers_on(swarm, node, name):
                what = f"{name} is in use, and `deleteData` lets any deployment delete it"
                yield Violation(Rule.DATA, name, what, "Remove it from `deleteData`, and run `pulumi up`")
