"""Lists the nodes that the managers know, on the first manager. join.sh compares this list with what each
host takes itself for.

In: cluster: the swarm's ID. asked: swarm.generation and swarm.reconcile; another value asks again.
    join_seconds: how long a first manager that joins again may take.
Out: JSON, for each node its id, role (manager or worker, as it is now), hostname, and name (its label).
    Before that a line of JSON with the paths that services are pinned to, if there are any.
"""

import json

from client.inspect import inspect_swarm
from model.mounts import is_path
from shared.listing import hostname_of
from shared.progress import WAIT_SECONDS, fail, run_step, wait_until
from shared.swarm import list_nodes, look_at_swarm, name_of, require_manager_of


def main(node: str, cluster: str, asked: str, join_seconds: int) -> None:
    wait_until(node, join_seconds, "this host to be a manager", look_at_swarm)
    require_manager_of(node, cluster)
    nodes = wait_until(node, WAIT_SECONDS, "the managers to list the nodes", list_nodes)
    if not nodes:
        fail(node, "the swarm does not list its nodes")
    members = [
        {
            "id": one["ID"],
            "role": "manager" if one.get("ManagerStatus") else "worker",
            "hostname": hostname_of(one),
            "name": name_of(one),
        }
        for one in nodes
    ]
    paths = {name for one in inspect_swarm(node).services.values() for name in one.spec.pins if is_path(name)}
    if paths:
        print(json.dumps({"paths": sorted(paths)}))
    print(json.dumps(members))


run_step(main)
