"""Replaces the swarm's root CA and its join tokens, unless these rotations were made before. Runs on the
first manager. Members stay; the old tokens are refused from then on.

In: cluster: the swarm's ID. ca_rotation, worker_token_rotation, manager_token_rotation: the numbers of the
    rotations. rotate_seconds: for all nodes to get a certificate of the new root CA. awaits_ca: whether the
    program has asked for a rotation of the root CA that no earlier update has finished.
Out: JSON, the tokens by role, which are secret.
"""

import json

from shared.engine import Json
from shared.listing import hostname_of
from shared.progress import WAIT_SECONDS, fail, retry, run_step, say, wait_until
from shared.rotation import ROOT_CA, TOKENS, is_over, is_to_be_made, make, not_renewed, only_dead_left
from shared.rotation import waits_for_dead_nodes
from shared.swarm import is_manager, look_at_swarm, membership_lock, require_manager_of
from shared.tokens import join_token


def main(
    node: str,
    cluster: str,
    ca_rotation: int,
    worker_token_rotation: int,
    manager_token_rotation: int,
    rotate_seconds: int,
    awaits_ca: bool,
) -> None:
    swarm = require_manager_of(node, cluster)
    numbers = {"worker": worker_token_rotation, "manager": manager_token_rotation}
    is_new_ca = is_to_be_made(node, swarm, ROOT_CA, ca_rotation)
    roles = [role for role, number in numbers.items() if is_to_be_made(node, swarm, TOKENS[role], number)]
    # An earlier run may have begun the rotation.
    if is_new_ca or (awaits_ca and swarm["RootRotationInProgress"]):
        with membership_lock(node):
            rotate_ca(node, ca_rotation, rotate_seconds)
    elif swarm["RootRotationInProgress"]:
        await_other_rotation(node, rotate_seconds)
    if roles:
        with membership_lock(node):
            for role in roles:
                make(node, TOKENS[role], numbers[role])
    swarm = retry(node, look_at_swarm)
    print(json.dumps({role: join_token(node, swarm, role) for role in numbers}))


def rotate_ca(node: str, number: int, seconds: int) -> None:
    """Replaces the root CA. Returns when every node has a certificate of the new one."""
    make(node, ROOT_CA, number)
    wait_until(node, seconds, "the nodes that are up to renew their certificates", only_dead_left)
    # Nodes that are down may only be restarting.
    if not wait_until(node, WAIT_SECONDS, "every node to renew its certificate", is_over):
        fail(
            node,
            "the root CA's rotation waits for nodes that have not renewed their certificates:"
            f" {', '.join(map(describe, not_renewed()))}. Start the nodes that are down. If a node and its"
            " data are permanently lost, remove that node with the command in parentheses. Then run 'pulumi"
            " up' again",
        )
    say(node, "the swarm has a new root CA")


def await_other_rotation(node: str, seconds: int) -> None:
    """Waits for a rotation of the root CA that somebody has begun by hand, or that Docker has begun in the
    recovery of a quorum. The end of that rotation replaces the join tokens."""
    wait_until(node, seconds, "the root CA's rotation", lambda: is_over() or waits_for_dead_nodes())
    if not retry(node, is_over):
        say(
            node,
            "warning: a rotation of the root CA waits for these nodes:"
            f" {', '.join(map(hostname_of, not_renewed()))}. The join tokens change once those nodes are"
            " back, or are removed. If you use the outputs workerToken and managerToken, then set"
            " swarm.reconcile to another value, and run 'pulumi up'",
        )


def describe(node: Json) -> str:
    command = f"docker node rm --force {node['ID']}"
    if is_manager(node):
        command = f"docker node demote {node['ID']} && {command}"
    return f"{hostname_of(node)}, which is {node['Status']['State']} ('{command}')"


run_step(main)
