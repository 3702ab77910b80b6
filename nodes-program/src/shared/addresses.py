"""Checks that a node's advertised address leads to that node, before the node becomes a manager.

Docker checks only that some manager responds at the address. If that is another manager, the promoted node
counts toward the quorum, but never gets a message.
"""

from shared.newcomers import ask_responder
from shared.pool import Pool, Wanted
from shared.ports import GOSSIP_PORT
from shared.progress import WAIT_SECONDS, fail, wait_until
from shared.swarm import is_manager


def require_own_addresses(pool: Pool, cluster: str) -> None:
    """Fails unless each node of the manager pool that is still a worker can be reached at its address."""
    for node in pool.nodes.values():
        seen = pool.seen[node.id]
        # The swarm records the address from which the node has connected with its own certificate.
        source = seen["Status"].get("Addr", "")
        if is_manager(seen) or node.address in ("", source) or responds_at_address(node, cluster):
            continue
        fail(
            node.name,
            f"was not promoted, because it does not respond at its address {node.address}. It connects from"
            f" {source}. If {node.address} is wrong, correct the node's address, and run 'docker swarm leave"
            f" --force' on its host. Otherwise open the host's port {GOSSIP_PORT}/udp. Then set"
            " swarm.reconcile to another value, and run 'pulumi up' again",
        )


def responds_at_address(node: Wanted, cluster: str) -> bool:
    """Asks the host at the node's address for its name. A host behind NAT connects from another address."""

    def is_that_node() -> bool:
        return bool(ask_responder(node.address, GOSSIP_PORT, f"digitalocean-swarm {cluster}?") == node.name)

    what = f"the node to respond at {node.address}"
    return bool(wait_until(node.name, WAIT_SECONDS // 4, what, is_that_node))
