"""Reports the swarm's nodes and join tokens. The program runs this on all managers before any host joins
an existing swarm, or is repaired. It changes nothing.

In: cluster: the swarm's ID. is_repair: whether the nodes that do not work will be repaired.
Out: JSON, the `Survey` of swarm/membership/ask-managers.ts. It is secret.
"""

import json
import time

from checks.members import describe_members, may_return
from client.inspect import inspect_nodes, inspect_quorum, inspect_swarm
from model.mounts import is_path
from shared.engine import ask
from shared.progress import WAIT_SECONDS, retry, run_step, wait_until
from shared.rotation import is_over, waits_for_dead_nodes
from shared.swarm import all_reported, look_at_swarm, require_manager_of
from shared.tokens import join_token


def main(node: str, cluster: str, is_repair: bool) -> None:
    require_manager_of(node, cluster)
    if is_repair:
        what = "the nodes that still run their swarm to reconnect"
        wait_until(node, WAIT_SECONDS, what, lambda: not any(map(may_return, inspect_nodes(node))))
    # After an election, the new leader does not know yet which nodes work.
    wait_until(node, WAIT_SECONDS, "the nodes to report to the leader", all_reported)
    # The end of a rotation would replace the tokens while a host joins.
    wait_until(node, WAIT_SECONDS, "the root CA's rotation", lambda: is_over() or waits_for_dead_nodes())

    swarm = inspect_swarm(node)
    pins = {name for service in swarm.services.values() for name in service.spec.pins}
    copies = {name for member in swarm.nodes for name in member.copies}
    settings = retry(node, look_at_swarm)
    is_locked = settings["Spec"].get("EncryptionConfig", {}).get("AutoLockManagers")
    survey = {
        "nodes": describe_members(swarm.nodes, inspect_quorum(swarm.nodes)),
        "paths": sorted(filter(is_path, pins | copies)),
        "tokens": {role: join_token(node, settings, role) for role in ("worker", "manager")},
        "unlockKey": retry(node, lambda: ask("GET", "/swarm/unlockkey"))["UnlockKey"] if is_locked else "",
        "time": int(time.time()),
    }
    print(json.dumps(survey))


run_step(main)
