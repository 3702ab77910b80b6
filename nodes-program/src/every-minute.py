"""Runs on every manager each minute. It lists its data on its disk, starts the services that a killed
`volumes` command has left stopped, removes the containers of `run` whose connections have ended, and retries
the certificates of its proxy. The leader marks abandoned copies, starts the jobs that are due, updates the
routes that respond with 503, records which services listen, and reports to `alerts.url`.

A step that fails stops no other step. Most steps import their code only if they have work, because the
imports would take most of a run's time."""

import json
import sys
import time
from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING, Optional

from alerts import URL_FILE
from data.local_records import save_local_lists
from jobs import CONNECTION_LABEL
from model.labels import ABANDONED_ON_DISK_LABEL, LEASE_LABEL, name_in
from shared.engine import EngineError, Json, ask
from shared.progress import fail, say
from shared.reserve import keep_reserve
from shared.service_labels import CALLER_LABEL, INGRESS_LABEL, JOB_LABEL, OWNER_LABEL, RUN_LABEL
from shared.steps import Steps

if TYPE_CHECKING:
    from checks.violation import Violation


def services_with_label(label: str) -> list[Json]:
    return list(ask("GET", "/services", filters=json.dumps({"label": [label]})))


def update_abandoned_lists(node: str, entry: Json) -> None:
    """Updates the file on each node that lists its abandoned copies: volumes and paths that a copy on another
    node has superseded. The leader updates all nodes. Any other manager updates itself, because the leader
    cannot start a task on a drained manager.

    node: this manager's name, for messages.
    entry: this manager's node object from the Engine API.
    """
    is_leader = entry["ManagerStatus"].get("Leader")
    entries = ask("GET", "/nodes") if is_leader else [entry]
    label_keys = (key for listed in entries for key in listed["Spec"].get("Labels") or {})
    has_data_labels = any(name_in(key) or key == ABANDONED_ON_DISK_LABEL for key in label_keys)
    if has_data_labels:
        from data.abandoned import mark_abandoned_copies

        for warning in mark_abandoned_copies(node, None if is_leader else entry["ID"]):
            say(node, f"warning: {warning}")


def start_stopped_services(node: str, entry: Json) -> None:
    """Starts the services that a `volumes` command has stopped, if its script has died. The arguments are
    those of `update_abandoned_lists`."""
    if any(key.startswith(LEASE_LABEL) for key in ask("GET", "/swarm")["Spec"].get("Labels") or {}):
        from backups.leases import end_orphaned_leases

        end_orphaned_leases(node, bool(entry["ManagerStatus"].get("Leader")))


def remove_disconnected_runs(node: str, entry: Json) -> None:
    """Removes the containers of `run SERVICE COMMAND` whose scripts have died. The arguments are those of
    `update_abandoned_lists`."""
    if services_with_label(CONNECTION_LABEL):
        from jobs.connections import remove_disconnected

        remove_disconnected(node, bool(entry["ManagerStatus"].get("Leader")))


def remove_temporary_services() -> None:
    if services_with_label(CALLER_LABEL):
        from nodes.temporary import remove_leftovers

        remove_leftovers()


def main(node: str, steps: Steps) -> None:
    """Runs a manager's periodic work. Every manager reserves emergency disk space, removes leftover temporary
    services, lists its volumes on its disk, and retries the certificates of its proxy.

    node: this manager's name.
    """
    info = ask("GET", "/info")
    steps.run("reserve disk space", lambda: keep_reserve(info["DockerRootDir"]))

    swarm_info = info["Swarm"]
    if not swarm_info["ControlAvailable"]:
        # A demoted manager cannot keep its list up to date.
        if swarm_info["LocalNodeState"] == "active":
            save_local_lists(node, {})
        return

    entry = ask("GET", f"/nodes/{swarm_info['NodeID']}")
    housekeeping: dict[str, Callable[[], None]] = {
        "remove leftover temporary services": remove_temporary_services,
        "start the services that a `volumes` command has stopped": lambda: start_stopped_services(
            node, entry
        ),
        "remove the containers of `run` whose connections have ended": lambda: remove_disconnected_runs(
            node, entry
        ),
        "update the lists of data": lambda: update_lists_of_data(node, entry),
    }
    for what, step in housekeeping.items():
        steps.run(what, step, only_warns=True)

    if entry["ManagerStatus"].get("Leader"):
        lead(node, steps)
    # This comes last, because it may wait for name servers, or for a restart of the proxy.
    steps.run("retry the proxy's certificates", lambda: retry_due_certificates(node))


def update_lists_of_data(node: str, entry: Json) -> None:
    update_abandoned_lists(node, entry)
    save_local_lists(node, entry["Spec"].get("Labels") or {})


def retry_due_certificates(node: str) -> None:
    for service in services_with_label(INGRESS_LABEL):
        from certificates.retry import FAILURES, local_proxy, retry_certificates

        try:
            if proxy := local_proxy(service):
                retry_certificates(node, proxy, is_deployment=False)
        except FAILURES as error:
            say(node, f"warning: could not retry the proxy's certificates: {error}")


def lead(node: str, steps: Steps) -> None:
    """Starts due jobs, updates the proxy's 503 routes, records which services listen on ports, and reports to
    the alerts URL."""
    fetched_problems: Optional[Sequence[Violation]] = None

    def record_listening() -> None:
        nonlocal fetched_problems
        if services_with_label(OWNER_LABEL):
            from nodes.listening import save_listening_of_all_stacks

            if URL_FILE.exists():
                from checks.hosts import host_problems

                # The same reports have the sockets of the other nodes.
                fetched_problems = host_problems(node)
            save_listening_of_all_stacks(node)

    def send_report() -> None:
        if URL_FILE.exists():
            from alerts.heartbeat import report

            report(node, fetched_problems)

    steps.run("start the jobs", lambda: start_jobs(node))
    steps.run("update the routes of unavailable services", lambda: update_routes(node))
    steps.run("update the maintenance pages", lambda: update_maintenance_pages(node))
    steps.run("record which services listen", record_listening)
    steps.run("report to alerts.url", send_report)


def start_jobs(node: str) -> None:
    if services_with_label(JOB_LABEL) or services_with_label(RUN_LABEL):
        from jobs.schedule import run_due_jobs

        run_due_jobs(node, time.time())


def update_routes(node: str) -> None:
    if services_with_label(INGRESS_LABEL):
        from client.unavailable import update_unavailable_routes

        update_unavailable_routes(node)


def update_maintenance_pages(node: str) -> None:
    if services_with_label(INGRESS_LABEL):
        from client.maintenance_page import update_pages

        update_pages(node)


all_steps = Steps(sys.argv[1])
try:
    main(sys.argv[1], all_steps)
except EngineError as error:
    fail(sys.argv[1], str(error))
sys.exit(1 if all_steps.has_failed else 0)
