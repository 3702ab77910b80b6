"""Runs on every manager each minute. The leader starts the jobs that are due, and reports to `alerts.url`."""

import json
import sys
import time

from alerts import URL_FILE
from shared.engine import EngineError, ask
from shared.progress import fail
from shared.service_labels import JOB_LABEL, RUN_LABEL


def main(node: str) -> None:
    here = ask("GET", "/info")["Swarm"]
    if not here["ControlAvailable"] or not ask("GET", f"/nodes/{here['NodeID']}")["ManagerStatus"].get(
        "Leader"
    ):
        return
    # Most runs have nothing to do, and the imports would take most of their time.
    try:
        if any(
            ask("GET", "/services", filters=json.dumps({"label": [key]})) for key in (JOB_LABEL, RUN_LABEL)
        ):
            from jobs.runs import run_due_jobs

            run_due_jobs(node, time.time())
    finally:
        if URL_FILE.exists():
            from alerts.heartbeat import report

            report(node)


try:
    main(sys.argv[1])
except EngineError as error:
    fail(sys.argv[1], str(error))
