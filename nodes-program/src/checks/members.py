"""Describes each node as the managers see it. The repair in shared/repair.sh and the advice of `status` both
decide from this description, so that `status` advises the repair only where the repair would run."""

import socket
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Literal

from model.quorum import Quorum
from model.swarm import Node
from shared.engine import Json
from shared.ports import GOSSIP_PORT, answers

CONNECT_SECONDS = 2

PortState = Literal["open", "closed", "silent", "unchecked"]


def describe_members(nodes: Sequence[Node], quorum: Quorum) -> list[Json]:
    """Returns a `ListedNode` of components/swarm/membership/members.ts for each node."""
    with ThreadPoolExecutor() as pool:
        ports = list(pool.map(swarm_port_of, nodes))

    return [
        {
            "id": node.id,
            "name": node.name,
            "hostname": node.hostname,
            "role": "manager" if node.reachability else "worker",
            "works": node.works,
            "isSpare": quorum.holds_without(node),
            "address": node.manager_address,
            "port": port,
        }
        for node, port in zip(nodes, ports)
    ]


def may_return(node: Node) -> bool:
    """Returns whether a node does not work, although its engine runs in a swarm. Such a node may only be
    reconnecting, as after a failure of its network."""
    return not node.works and bool(node.address) and answers(node.address, GOSSIP_PORT)


def swarm_port_of(node: Node) -> PortState:
    """Connects to the swarm port of a manager that does not work. A host that refuses the connection has a
    working network. A silent host is off, or is cut off."""
    if node.works or not node.manager_address:
        return "unchecked"

    host, _, port = node.manager_address.rpartition(":")
    try:
        socket.create_connection((host.strip("[]"), int(port)), timeout=CONNECT_SECONDS).close()
    except ConnectionRefusedError:
        return "closed"
    except OSError:
        return "silent"
    return "open"
