"""Stores `deleteData`, the list of data that may be deleted, in a label of the swarm. Runs before any node
leaves.

In: cluster: the swarm's ID. names: deleteData.
"""

import json

from data.former import guard_earlier_versions
from model.labels import DELETE_LABEL
from shared.progress import run_step
from shared.settings import label_swarm
from shared.swarm import require_manager_of


def main(node: str, cluster: str, names: list[str]) -> None:
    require_manager_of(node, cluster)
    label_swarm(node, {DELETE_LABEL: json.dumps(names) if names else None})
    guard_earlier_versions()


run_step(main)
