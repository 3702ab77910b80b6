"""A rollback uses the update's order, although Docker takes its settings from the old spec."""

import pytest
from helpers.cluster import Cluster, request, service

from client import update
from deploy.plan.operations import Action
from model.spec import ServiceSpec

START_FIRST = {"Parallelism": 1, "Order": "start-first"}
STOP_FIRST = {"Parallelism": 1, "Order": "stop-first"}


@pytest.mark.parametrize(
    ("order", "settings", "expected"),
    [
        ("start-first", {}, START_FIRST),
        ("start-first", {"rollback_config": {"parallelism": 2}}, {**START_FIRST, "Parallelism": 2}),
        ("start-first", {"rollback_config": {"order": "stop-first"}}, STOP_FIRST),
        ("stop-first", {}, None),
    ],
)
def test_the_default_restarts_nothing(order, settings, expected):
    cluster = Cluster()
    cluster.deploy(request({"web": service("uploads")}))

    deploy = {"update_config": {"order": order, "parallelism": 0}, **settings}
    web = cluster.plan(request({"web": service("uploads", deploy=deploy)})).services["shop_web"]
    assert (web.action, web.spec.body.get("RollbackConfig")) == (Action.KEEP, expected)


@pytest.mark.parametrize(
    ("old_fields", "state", "new_config", "expected"),
    [
        ({"UpdateConfig": START_FIRST}, "", START_FIRST, START_FIRST),
        ({"UpdateConfig": START_FIRST, "RollbackConfig": STOP_FIRST}, "completed", START_FIRST, START_FIRST),
        ({}, "completed", START_FIRST, START_FIRST),
        ({"UpdateConfig": START_FIRST, "RollbackConfig": START_FIRST}, "completed", None, None),
        ({"UpdateConfig": START_FIRST}, "paused", START_FIRST, None),
        ({"TaskTemplate": {"Placement": {"MaxReplicas": 1}}}, "completed", START_FIRST, None),
    ],
)
def test_the_settings_with_which_docker_rolls_back(monkeypatch, old_fields, state, new_config, expected):
    old = ServiceSpec({"Name": "web", "TaskTemplate": {}, **old_fields})
    new = old.forced().changed(RollbackConfig=new_config)
    stored = {"ID": "id", "Version": {"Index": 1}, "Spec": old.body, "UpdateStatus": {"State": state}}

    def engine(method, _path, body=None, _login=None, **query):
        if method == "POST":
            spec = stored["PreviousSpec"] if query.get("rollback") == "previous" else body
            stored.update(Spec=spec, PreviousSpec=stored["Spec"])
        return stored

    monkeypatch.setattr(update, "ask", engine)
    update.prepare_rollback("test", new)
    update.update_service("test", "web", lambda _: new)
    update.restore_service("test", old)
    assert ServiceSpec(stored["Spec"]).template == old.template
    assert stored["Spec"].get("RollbackConfig") == expected
