"""Runs await_proxy.py with a swarm in memory, and a fake proxy."""

import io
import json
import runpy
from types import SimpleNamespace

import pytest
from helpers.cluster import Cluster, request, service

from checks.proxy import Proxy, RouteProblem
from model.service import State
from model.spec import ServiceSpec
from model.traefik import Route


@pytest.mark.parametrize(
    ("is_running", "problem", "serves"),
    [(True, None, True), (True, RouteProblem.NO_ROUTE, False), (False, RouteProblem.NO_ROUTE, True)],
)
def test_the_wait_is_only_for_sites_that_have_a_task(monkeypatch, capsys, is_running, problem, serves):
    cluster = Cluster()
    cluster.deploy(request({"web": service()}))
    if not is_running:
        cluster.exit("shop_web", State.FAILED)

    local = SimpleNamespace(spec=ServiceSpec({}), volume=None)
    monkeypatch.setattr("client.inspect.inspect_swarm", lambda _: cluster.swarm)
    monkeypatch.setattr("checks.urls.routes_of", lambda spec: [Route("shop.test", spec.name, (), "", False)])
    monkeypatch.setattr("certificates.retry.find_ingress", lambda _: {"ID": "proxy"})
    monkeypatch.setattr("certificates.retry.local_proxy", lambda _: local)
    monkeypatch.setattr("certificates.store.read_store", lambda _: ("", {"shop.test": 0}))
    monkeypatch.setattr(Proxy, "certificate", lambda *_: b"DER")
    monkeypatch.setattr(Proxy, "problem_of", lambda *_: problem)
    monkeypatch.setattr("time.sleep", lambda _: None)
    monkeypatch.setattr("sys.argv", ["", "swarm"])
    monkeypatch.setattr("sys.stdin", io.StringIO('{"seconds": 0}'))

    runpy.run_module("await_proxy")
    assert json.loads(capsys.readouterr().out) == {"serves": serves}
