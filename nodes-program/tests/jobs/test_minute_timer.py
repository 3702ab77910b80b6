"""No step of every-minute.py stops another step."""

import runpy
from pathlib import Path

import pytest

from model.labels import ABANDONED_ON_DISK_LABEL, LEASE_LABEL
from shared.engine import EngineError

SCRIPT = Path(__file__).parents[2] / "src" / "every-minute.py"
STEPS = [
    "shared.reserve.keep_reserve",
    "nodes.temporary.remove_leftovers",
    "backups.leases.end_orphaned_leases",
    "jobs.connections.remove_disconnected",
    "data.local_records.save_local_lists",
    "jobs.schedule.run_due_jobs",
    "client.unavailable.update_unavailable_routes",
    "client.maintenance_page.update_pages",
    "nodes.listening.save_listening_of_all_stacks",
    "alerts.heartbeat.report",
    "certificates.retry.local_proxy",
]
# The responses of a leader on which each step has work.
RESPONSES = {
    "/info": {"DockerRootDir": "", "Swarm": {"ControlAvailable": True, "NodeID": "n0"}},
    "/nodes/n0": {"ID": "n0", "ManagerStatus": {"Leader": True}, "Spec": {}},
    "/nodes": [{"Spec": {"Labels": {ABANDONED_ON_DISK_LABEL: "[]"}}}],
    "/swarm": {"Spec": {"Labels": {LEASE_LABEL: ""}}},
    "/services": [{}],
}


@pytest.mark.parametrize("error", [EngineError(500, "refused"), KeyError("damaged"), SystemExit(1)], ids=repr)
@pytest.mark.parametrize("failing", STEPS)
def test_a_failing_step_stops_no_other(monkeypatch, capsys, failing, error):
    called = []

    def stand_in(name):
        def step(*_):
            called.append(name)
            if name == failing:
                raise error

        return step

    # Import every module before its neighbours are patched, so that none keeps a stand-in.
    for name in STEPS:
        __import__(name.rpartition(".")[0])
    monkeypatch.setattr("data.abandoned.mark_abandoned_copies", lambda *_: [])
    monkeypatch.setattr("checks.hosts.host_problems", lambda _: [])
    for name in STEPS:
        monkeypatch.setattr(name, stand_in(name))
    monkeypatch.setattr("shared.engine.ask", lambda _, path, **__: RESPONSES[path])
    monkeypatch.setattr("alerts.URL_FILE", SCRIPT)
    monkeypatch.setattr("sys.argv", ["every-minute.py", "manager-0"])

    with pytest.raises(SystemExit) as ending:
        runpy.run_path(str(SCRIPT))

    assert called == STEPS
    said = capsys.readouterr().err
    assert "could not" in said or isinstance(error, SystemExit)
    assert ending.value.code == (0 if "warning: " in said else 1)
