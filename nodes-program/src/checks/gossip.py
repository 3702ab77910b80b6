"""Reads what this node has heard about the other nodes of an overlay network.

The Engine API does not list the other nodes' sandboxes. Docker writes every remote endpoint into two tables
of the kernel, in a network namespace of the overlay network: the neighbours map each address to a MAC
address, and the forwarding database maps each MAC address to a node.
https://github.com/moby/moby/blob/v28.5.2/libnetwork/drivers/overlay/peerdb.go
"""

import re
import socket
import subprocess
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from shared.engine import ask

NAMESPACES = "/var/run/docker/netns"
SECONDS = 10
# After the only manager's engine has restarted, the other nodes need up to a minute to gossip with it again,
# and up to 30 s more to send it their endpoints (`rejoinClusterInterval` and `PushPullInterval` in Docker).
REJOIN_SECONDS = 90
NEIGHBOUR = re.compile(r"^([\d.]+) dev \S+ lladdr (\S+)", re.MULTILINE)
FORWARDING = re.compile(r"^(\S+) dev \S+ dst (\S+)", re.MULTILINE)


@dataclass(frozen=True)
class Gossip:
    # The advertised addresses of the nodes that take part in the network.
    members: frozenset[str] = frozenset()
    # The addresses of each other node's sandbox and tasks in ascending order, by its data path address.
    endpoints: Mapping[str, Sequence[str]] = field(default_factory=dict)


def read_gossip(network_id: str) -> Gossip:
    """Raises OSError if the kernel's tables cannot be read."""
    peers = ask("GET", f"/networks/{network_id}").get("Peers") or []
    return Gossip(frozenset(peer["IP"] for peer in peers), parse_endpoints(read_tables(network_id)))


def has_heard_from(node_count: int) -> bool:
    """Returns whether this node knows the endpoints of at least `node_count` other nodes. Only the ingress
    network spans all nodes, so without that network there is nothing to wait for. Raises OSError if the
    kernel's tables cannot be read."""
    ingress = next((network for network in ask("GET", "/networks") if network.get("Ingress")), None)
    if not ingress or not node_count:
        return True
    return len(parse_endpoints(read_tables(ingress["Id"]))) >= node_count


def namespace_of(network_id: str) -> Path:
    # The name has a counter, and as much of the ID as fits into 12 characters. Docker 29.10 uses the whole
    # ID, and the subfolder `overlay`.
    namespaces = sorted(Path(NAMESPACES).rglob(f"*-{network_id[:9]}*"))
    if not namespaces:
        raise FileNotFoundError(f"{NAMESPACES} has no namespace of the network {network_id}")
    return namespaces[-1]


def read_tables(network_id: str) -> str:
    script = "ip neighbour show nud permanent && bridge fdb show"
    command = ["timeout", str(SECONDS), "nsenter", f"--net={namespace_of(network_id)}", "sh", "-c", script]
    result = subprocess.run(command, capture_output=True, text=True, check=False)
    if result.returncode != 0:
        raise OSError(result.stderr.strip() or f"`{script}` did not end within {SECONDS} s")
    return result.stdout


def parse_endpoints(tables: str) -> dict[str, list[str]]:
    hosts = dict(FORWARDING.findall(tables))
    endpoints: dict[str, list[str]] = {}
    for address, mac in sorted(NEIGHBOUR.findall(tables), key=lambda entry: socket.inet_aton(entry[0])):
        if mac in hosts:
            endpoints.setdefault(hosts[mac], []).append(address)
    return endpoints
