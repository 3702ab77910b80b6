"""Demotes managers that are lost, so that they no longer count toward the quorum. The program runs this on a
working manager, before the first manager's successor joins.

In: cluster: the swarm's ID. ids: the managers' node IDs.
Out: an empty JSON object.
"""

from shared.progress import run_step
from shared.removal import demote
from shared.swarm import membership_lock, require_manager_of


def main(node: str, cluster: str, ids: list[str]) -> None:
    require_manager_of(node, cluster)
    with membership_lock(node):
        for node_id in ids:
            demote(node, node_id)
    print("{}")


run_step(main)
