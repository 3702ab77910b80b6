"""Tests that the overlay networks carry packets between this manager and each other node.

Every node has a network namespace with an address in the ingress network, its ingress sandbox. This manager
sends echo requests from its sandbox to one address of each other node in that network. They take the same
path as the packets of containers, and the replies test the opposite direction. That needs no container, no
IPVS and no program on the other nodes. The paths between two other nodes are not tested.
"""

import socket
import time
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from enum import Enum
from itertools import count
from typing import Optional

from checks.echo import answered, icmp_socket_in
from checks.gossip import NAMESPACES, REJOIN_SECONDS, Gossip, read_gossip
from checks.violation import Rule, Violation
from client.inspect import local_node_id
from model.swarm import Node, Swarm
from shared.engine import EngineError
from shared.ports import GOSSIP_PORT, answers

SANDBOX = f"{NAMESPACES}/ingress_sbox"
# A path that fails is tried again for this long, so that a lost packet or a starting engine is no problem.
SECONDS = 6
ROUND_SECONDS = 1
# The sizes of the requests. The sandbox splits the large request into packets of the greatest size allowed.
SMALL = 8
LARGE = 1500


class Failure(Enum):
    """Why a path fails. The values are templates for the problem's text."""

    GOSSIP_PORT = (
        "{manager} cannot connect to {others} on {gossip}/tcp, through which the nodes learn where"
        " containers run"
    )
    NO_GOSSIP = (
        "the overlay networks do not connect {manager} and {others}, because the nodes do not exchange"
        " addresses on {gossip}/tcp and {gossip}/udp"
    )
    NO_PACKETS = "the overlay networks carry no packets between {manager} and {others} on {data}/udp"
    NO_LARGE_PACKETS = "the overlay networks lose large packets between {manager} and {others} on {data}/udp"


@dataclass(frozen=True)
class OverlayCheck:
    problems: Sequence[Violation] = ()
    # What could not be tested, and why.
    unchecked: Sequence[str] = ()


def check_overlay(swarm: Swarm, node_ids: Optional[Mapping[str, str]] = None) -> OverlayCheck:
    """Tests the path to each ready node that a deployment has finished adding.

    node_ids: the node IDs by further addresses of the nodes. The swarm does not list a node's data path
    address, which may differ from its advertised address."""
    nodes = [node for node in swarm.nodes if node.is_ready and node.name and not node.is_retiring]
    if len(nodes) < 2:
        return OverlayCheck()

    ingress = next((network for network in swarm.networks.values() if network.is_ingress), None)
    if not ingress:
        return OverlayCheck(
            unchecked=["the overlay networks are unchecked: the swarm has no ingress network"]
        )

    try:
        paths = Paths(swarm, [node for node in nodes if node.id != local_node_id()], node_ids or {})
        with icmp_socket_in(SANDBOX) as icmp:
            paths.test(icmp, ingress.id)
    except (OSError, ImportError, EngineError) as error:
        return OverlayCheck(unchecked=[f"the overlay networks are unchecked: {error}"])
    return paths.result()


class Paths:
    """The paths from this manager to other nodes."""

    def __init__(self, swarm: Swarm, nodes: Sequence[Node], node_ids: Mapping[str, str]) -> None:
        self.swarm = swarm
        self.nodes = nodes
        self.node_ids = {**node_ids, **{node.address: node.id for node in swarm.nodes}}
        self.gossip = Gossip()
        # The results of all rounds. One success is enough.
        self.connected: set[Node] = set()
        self.replies: set[tuple[str, int]] = set()

    def test(self, icmp: socket.socket, network_id: str) -> None:
        """Repeats the probes that have failed, until all have succeeded or the time is over."""
        deadline = time.monotonic() + SECONDS
        for attempt in count():
            round_end = time.monotonic() + ROUND_SECONDS
            self.gossip = read_gossip(network_id)
            self.connect([node for node in self.nodes if node not in self.connected])
            self.send_echoes(icmp, attempt)

            if not self.failures() or time.monotonic() >= deadline:
                return
            time.sleep(max(0, round_end - time.monotonic()))

    def send_echoes(self, icmp: socket.socket, attempt: int) -> None:
        """Sends requests to one endpoint of each node that has not answered yet. Each attempt takes the
        node's next endpoint, because an endpoint may belong to a task that has just ended."""
        names = {
            addresses[attempt % len(addresses)]: name
            for name, addresses in self.endpoints().items()
            if (name, LARGE) not in self.replies
        }
        echoes = [(address, size) for address in names for size in (SMALL, LARGE)]
        self.replies |= {(names[address], size) for address, size in answered(icmp, echoes, ROUND_SECONDS)}

    def connect(self, nodes: Sequence[Node]) -> None:
        with ThreadPoolExecutor(64) as pool:
            results = pool.map(lambda node: answers(node.address, GOSSIP_PORT), nodes)
            self.connected |= {node for node, is_open in zip(nodes, results) if is_open}

    def endpoints(self) -> dict[str, Sequence[str]]:
        """Returns the addresses in the ingress network of each node to test, by the node's name."""
        names = {node.id: node.name for node in self.nodes}
        known = {
            names[self.node_ids[host]]: addresses
            for host, addresses in self.gossip.endpoints.items()
            if self.node_ids.get(host) in names
        }
        # Unless a node lacks its endpoints, an unknown address belongs to a node that has just been removed.
        if all(node.name in known or node.address not in self.gossip.members for node in self.nodes):
            return known

        unknown = {
            f"the node at {host}": addresses
            for host, addresses in self.gossip.endpoints.items()
            if host not in self.node_ids
        }
        return {**known, **unknown}

    def failures(self) -> dict[str, Failure]:
        """Returns why each failing path fails, by the name of its node."""
        endpoints = self.endpoints()
        failures = {
            name: Failure.NO_LARGE_PACKETS if (name, SMALL) in self.replies else Failure.NO_PACKETS
            for name in endpoints
            if (name, LARGE) not in self.replies
        }

        has_unknown_addresses = bool(endpoints.keys() - {node.name for node in self.nodes})
        for node in self.nodes:
            may_have_other_address = has_unknown_addresses and node.address in self.gossip.members
            if node not in self.connected:
                failures[node.name] = Failure.GOSSIP_PORT
            elif node.name not in endpoints and not may_have_other_address:
                failures[node.name] = Failure.NO_GOSSIP
        return failures

    def result(self) -> OverlayCheck:
        failures = self.failures()
        unchecked = []
        for node in self.nodes:
            is_rejoining = self.swarm.now - node.updated_at < REJOIN_SECONDS
            if failures.get(node.name) is Failure.NO_GOSSIP and is_rejoining:
                del failures[node.name]
                unchecked.append(
                    f"the overlay networks of {node.name} are unchecked: the node is still connecting"
                )
        return OverlayCheck(self.problems(failures), unchecked)

    def problems(self, failures: Mapping[str, Failure]) -> list[Violation]:
        """Returns a problem for each failing node. If all paths fail, the cause is probably on this manager,
        so there is only one problem."""
        local = self.swarm.node(local_node_id())
        manager = (local.name or local.hostname) if local else "the manager"
        if len(failures) > 1 and len(failures) >= len(self.nodes):
            first = min(failures.values(), key=list(Failure).index)
            return [self.violation(first, manager, "the other nodes", [manager])]

        # With only one other node, the cause may be at either end.
        other_suspects = [manager] if len(self.nodes) == 1 else []
        return [
            self.violation(failure, manager, name, [name, *other_suspects])
            for name, failure in sorted(failures.items())
        ]

    def violation(self, failure: Failure, manager: str, others: str, suspects: Sequence[str]) -> Violation:
        data_port = self.swarm.data_path_port
        what = failure.value.format(manager=manager, others=others, gossip=GOSSIP_PORT, data=data_port)
        where = " and ".join(suspects)
        if failure is Failure.NO_LARGE_PACKETS:
            fix = (
                f"Run `ip link` on {where}, and give each network interface its original MTU, which is 1500"
                " on a droplet. If the MTU is correct, look for a firewall rule that drops large packets"
            )
        else:
            fix = (
                f"Run `nft list ruleset` on {where}, and remove any rule that blocks {data_port}/udp,"
                f" {GOSSIP_PORT}/tcp or {GOSSIP_PORT}/udp between the nodes"
            )
        # A drained node may be rebooting, so its ID delays the alert.
        node_id = next((node.id for node in self.nodes if node.name == others), "")
        return Violation(Rule.OVERLAY, suspects[0], what, fix, node_id=node_id)
