"""For bootstrap.sh: reports the swarm, and notes in its labels the rotations and settings that it began with.
Labels from an earlier run or an earlier generation stay as they are.

In: host: this host's name. advertise: ip:port. The others: what is asked for now (rotate.py, rollout.py,
    fixed_ports.py).
Out: JSON, with the join tokens, which are secret.
"""

import json
from typing import Optional

from shared.engine import Json
from shared.fixed_ports import refuse_other_data_path_port
from shared.progress import retry, run_step
from shared.rotation import ROOT_CA, TOKENS, UNLOCK_KEY, recorded, with_labels
from shared.settings import update_swarm
from shared.swarm import DAEMON_LABEL, MAINTENANCE_LABEL, POOL_DAEMON_LABEL, labels_of, look_at_swarm
from shared.tokens import join_token


def main(
    node: str,
    host: str,
    advertise: str,
    data_path_port: int,
    worker_rotation: int,
    manager_rotation: int,
    ca_rotation: int,
    unlock_rotation: int,
    daemon: str,
    maintenance: str,
    pool_daemons: Optional[Json] = None,
) -> None:
    labels = {
        TOKENS["worker"].label: str(worker_rotation),
        TOKENS["manager"].label: str(manager_rotation),
        ROOT_CA.label: str(ca_rotation),
        UNLOCK_KEY.label: str(unlock_rotation),
        MAINTENANCE_LABEL: maintenance,
        **({DAEMON_LABEL: daemon} if daemon else {}),
        **{POOL_DAEMON_LABEL + pool: word for pool, word in (pool_daemons or {}).items()},
    }

    def keep() -> Json:
        swarm = look_at_swarm()
        spec = with_labels(swarm["Spec"], {**labels, **labels_of(swarm["Spec"])})
        if spec != swarm["Spec"]:
            update_swarm(swarm, spec)
        return {**swarm, "Spec": spec}

    swarm = retry(node, keep)
    # No node may join before the port is right, because a join sets its host up for that port only once.
    refuse_other_data_path_port(node, swarm, data_path_port)
    report = {
        "clusterId": swarm["ID"],
        "hostname": host,
        "address": advertise,
        "workerRotation": recorded(swarm, TOKENS["worker"]),
        "managerRotation": recorded(swarm, TOKENS["manager"]),
        "caRotation": recorded(swarm, ROOT_CA),
        "tokens": {role: join_token(node, swarm, role) for role in TOKENS},
    }
    print(json.dumps(report))


run_step(main)
