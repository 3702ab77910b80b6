"""Replaces the swarm's root CA and its join tokens, unless these rotations were made before. Runs on the
control endpoint. Members stay; the old tokens are refused from then on.

In: cluster: the swarm's ID. ca_rotation, worker_token_rotation, manager_token_rotation: the numbers of the
    rotations. rotate_seconds: for all nodes to get a certificate of the new root CA.
Out: JSON, the tokens by role, which are secret.
"""

import json

from shared.engine import Json
from shared.listing import hostname_of
from shared.progress import WAIT_SECONDS, fail, retry, run_step, say, wait_until
from shared.rotation import ROOT_CA, TOKENS, is_to_be_made, make
from shared.swarm import is_manager, list_nodes, look_at_swarm, membership_lock, require_manager_of
from shared.tokens import join_token


def main(
    node: str,
    cluster: str,
    ca_rotation: int,
    worker_token_rotation: int,
    manager_token_rotation: int,
    rotate_seconds: int,
) -> None:
    swarm = require_manager_of(node, cluster)
    numbers = {"worker": worker_token_rotation, "manager": manager_token_rotation}
    is_new_ca = is_to_be_made(node, swarm, ROOT_CA, ca_rotation)
    roles = [role for role, number in numbers.items() if is_to_be_made(node, swarm, TOKENS[role], number)]
    # An earlier run may have begun the rotation.
    if is_new_ca or swarm["RootRotationInProgress"]:
        with membership_lock(node):
            rotate_ca(node, ca_rotation, rotate_seconds)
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


def is_over() -> bool:
    return not look_at_swarm()["RootRotationInProgress"]


def only_dead_left() -> bool:
    return all(node["Status"]["State"] == "down" for node in not_renewed())


def not_renewed() -> list[Json]:
    """Returns the nodes whose certificate is not from the new CA, which the swarm shows from the rotation's
    beginning."""
    wanted = look_at_swarm()["TLSInfo"]["CertIssuerPublicKey"]
    return [
        node
        for node in list_nodes()
        if (node["Description"].get("TLSInfo") or {}).get("CertIssuerPublicKey") != wanted
    ]


def describe(node: Json) -> str:
    command = f"docker node rm --force {node['ID']}"
    if is_manager(node):
        command = f"docker node demote {node['ID']} && {command}"
    return f"{hostname_of(node)}, which is {node['Status']['State']} ('{command}')"


run_step(main)
