"""Stores `deleteData`, the list of data that may be deleted, in a label of the swarm. Runs before any node
leaves.

In: cluster: the swarm's ID. names: deleteData.
"""

import json
from pathlib import Path

from data.labels import DELETE_LABEL
from shared.progress import run_step
from shared.settings import label_swarm
from shared.swarm import require_manager_of


def main(node: str, cluster: str, names: list[str]) -> None:
    require_manager_of(node, cluster)
    label_swarm(node, {DELETE_LABEL: json.dumps(names) if names else None})
    guard_earlier_versions()


def guard_earlier_versions() -> None:
    """Finds older installed versions of leave.py that would remove a node without checking it for data, and
    replaces each with a link to this version's leave.py. Pulumi removes a node with the command line that an
    earlier `up` stored in the state, and that command line names the scripts folder of the version that ran
    then."""
    here = Path.cwd()
    for folder in here.parent.iterdir():
        script = folder / "leave.py"
        if folder == here or not folder.is_dir() or (folder / "data").exists():
            continue
        # Delete a scripts.tar that was never unpacked, because unpacking it later would overwrite the link.
        (folder / "scripts.tar").unlink(missing_ok=True)
        link = folder / "leave.new"
        link.unlink(missing_ok=True)
        link.symlink_to(here / script.name)
        link.replace(script)


run_step(main)
