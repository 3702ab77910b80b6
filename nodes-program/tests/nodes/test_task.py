"""A manager calls another node through a temporary service, which it removes as soon as the call ends."""

from functools import partial

import pytest

from deploy.inspect.images import local_configs
from nodes import CallFailedError, NodeError, NodeUnavailableError
from nodes.call import call_on_node
from nodes.task import HOST_IMAGE, NO_PYTHON, PUBLIC_IMAGE
from shared.task_log import STDOUT

CREATED_AT = "2026-01-01T00:00:00Z"
RUNNING = {"State": "running"}
REJECTED = {"State": "rejected", "Err": "no such image"}


def failed(exit_code):
    return {"State": "failed", "ContainerStatus": {"ExitCode": exit_code}}


class Engine:
    """The manager's engine, in a swarm with one worker."""

    def __init__(self):
        self.availability = "active"
        self.state = "ready"
        # The status of the task of the first service, the second service, and so on.
        self.statuses = [RUNNING]
        self.log = b'={"result": {}}\n'
        self.created = []
        self.services = set()

    def ask(self, method, path, body=None, **_):
        if path == "/nodes/worker":
            return {
                "ID": "worker",
                "CreatedAt": CREATED_AT,
                "Description": {"Hostname": "worker"},
                "Spec": {"Role": "worker", "Availability": self.availability},
                "Status": {"State": self.state},
            }
        if path == "/services/create":
            self.created.append(body["TaskTemplate"])
            self.services.add(body["Name"])
            return {"ID": body["Name"]}
        if path == "/tasks":
            task = {"ID": "task", "CreatedAt": CREATED_AT, "DesiredState": "running"}
            return [{**task, "Spec": self.created[-1], "Status": self.statuses[len(self.created) - 1]}]

        assert method == "DELETE"
        return self.services.remove(path.removeprefix("/services/"))


@pytest.fixture
def engine(monkeypatch):
    created = Engine()
    for module in ("task", "temporary"):
        monkeypatch.setattr(f"nodes.{module}.ask", created.ask)
    for module in ("call", "temporary"):
        monkeypatch.setattr(f"nodes.{module}.local_node_id", lambda: "manager")
    monkeypatch.setattr("nodes.temporary.remove_at_exit", lambda: None)
    monkeypatch.setattr("nodes.task.config_for", lambda _: ("id", "name"))
    monkeypatch.setattr("nodes.task.read_task_log", lambda *_, **__: [[(STDOUT, created.log)]])
    monkeypatch.setattr("nodes.task.stalled", set())
    return created


def call_worker(**limits):
    return call_on_node("worker", partial(local_configs, ["app:1"]), **limits)


def test_the_service_runs_only_on_that_node_and_is_gone_after_the_result(engine):
    assert call_worker() == {}
    assert [template["Placement"] for template in engine.created] == [{"Constraints": ["node.id==worker"]}]
    assert engine.services == set()


def test_a_node_without_the_host_image_uses_the_public_image(engine):
    engine.statuses = [REJECTED, RUNNING]
    assert call_worker() == {}
    assert [template["ContainerSpec"]["Image"] for template in engine.created] == [HOST_IMAGE, PUBLIC_IMAGE]
    assert engine.services == set()


@pytest.mark.parametrize(
    ("status", "log", "kind", "reason"),
    [
        (RUNNING, b'={"error": "the disk is full"}\n', CallFailedError, "the disk is full"),
        (failed(1), b"MemoryError\n", NodeError, "MemoryError"),
        (failed(NO_PYTHON), b"", NodeUnavailableError, "lacks Python"),
    ],
)
def test_the_service_is_gone_after_a_failure(engine, status, log, kind, reason):
    engine.statuses = [status]
    engine.log = log
    with pytest.raises(NodeError, match=reason) as raised:
        call_worker()
    assert (raised.type, len(engine.created), engine.services) == (kind, 1, set())


def test_a_node_that_starts_no_task_is_waited_for_only_once(engine, monkeypatch):
    monkeypatch.setattr("nodes.task.START_SECONDS", 0)
    for error in ("did not start a task", "is not starting tasks"):
        with pytest.raises(NodeError, match=error):
            call_worker(start_seconds=0)
    assert (len(engine.created), engine.services) == (1, set())


def test_a_node_that_misses_a_short_time_limit_is_called_again(engine):
    engine.statuses = [RUNNING, RUNNING]
    with pytest.raises(NodeError, match="did not start a task"):
        call_worker(start_seconds=0)
    assert call_worker() == {}


@pytest.mark.parametrize(
    ("state", "availability", "kind"),
    [
        ("down", "active", NodeUnavailableError),
        ("ready", "pause", NodeError),
        ("ready", "drain", NodeError),
    ],
)
def test_a_paused_or_drained_node_gets_no_service_and_does_not_count_as_down(
    engine, state, availability, kind
):
    """A release that deletes unchecked containers goes on only if their node is down."""
    engine.state = state
    engine.availability = availability
    with pytest.raises(NodeError) as raised:
        call_worker()
    assert (raised.type, engine.created) == (kind, [])
