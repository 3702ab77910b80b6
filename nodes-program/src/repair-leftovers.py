"""Stops the containers that Docker has forgotten, and discards those that it has not started yet.

Arguments: the node's name, and Docker's data root. Add `--engine-runs` unless Docker is stopped.
"""

import sys
from pathlib import Path

from repair import RepairError
from repair.containers import discard_unstarted_tasks
from repair.processes import stop_forgotten

from shared.engine import EngineError
from shared.progress import fail


def main(who: str, root: Path, does_engine_run: bool) -> None:
    # Docker's unit may name another data root than daemon.json does. All containers would seem forgotten.
    if not (root / "containers").is_dir():
        return

    try:
        stop_forgotten(who, root, does_engine_run)
    except (RepairError, EngineError) as error:
        fail(
            who,
            f"a container that Docker has forgotten may still write to its volumes: {error}. For a manager,"
            " first read 'Restart a manager safely' in docs/operate.md. Reboot the node, then run 'pulumi up'"
            " again",
        )
    if not does_engine_run:
        discard_unstarted_tasks(root)


main(sys.argv[1], Path(sys.argv[2]), "--engine-runs" in sys.argv[3:])
