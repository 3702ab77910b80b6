"""Alerts and `status` check the containers of a worker through its report."""

import json
import socket
from dataclasses import replace

import pytest
from helpers.cluster import Cluster, request, service
from helpers.container_files import SUBJECT
from helpers.sockets import SOCKETS

from alerts.heartbeat import unverifiable_alerts
from checks.hosts import problems_of
from checks.tasks import task_problems
from checks.violation import Rule
from cli.containers import NodeReport
from cli.status import check_tasks, other_nodes
from client.containers import Container
from files.findings import FileFinding
from files.kinds import Kind
from files.scan import Scan
from nodes.messages import encode

SILENT = {"container": Container(True, sockets=[])}
LISTENING = {"container": Container(True, sockets=SOCKETS)}


@pytest.fixture
def swarm(monkeypatch):
    """As n0 sees it. A server that has listened runs on n1."""
    cluster = Cluster()
    cluster.deploy(request({"web": service(on="n1")}))
    for module in ("checks.tasks", "nodes.observed", "cli.written_files"):
        monkeypatch.setattr(f"{module}.local_node_id", lambda: "n0")
    monkeypatch.setattr("checks.tasks.read_listening_services", lambda: {"shop_web": []})
    monkeypatch.setattr("nodes.observed.reported", {})
    monkeypatch.setattr("cli.status.inspect_swarm", lambda _: cluster.swarm)
    return cluster.swarm


@pytest.mark.parametrize(
    ("node", "ending", "verdict"),
    [
        ("n1", encode({"result": SILENT}), "silent"),
        ("n1", encode({"result": LISTENING}), "listens"),
        ("n1", '{"result": {"container": {"is_running": true, "sockets": [], "newer": 1}}}', "silent"),
        ("n1", "", "unknown"),
        ("n1", '{"result": {"cont', "unknown"),
        ("n2", encode({"result": LISTENING}), "unknown"),
    ],
    ids=["silent", "listening", "newer node", "older node", "cut off", "another node"],
)
def test_only_its_own_node_starts_or_ends_the_alert_for_a_server(swarm, monkeypatch, node, ending, verdict):
    ours, theirs = socket.socketpair()
    with theirs:
        theirs.sendall(f"problem\t/\tfull\x1b\tprune\nend\n{ending}".encode())
    monkeypatch.setattr(socket, "create_connection", lambda *_: ours)
    assert [(found.rule, found.what) for found in problems_of(swarm.node(node))] == [(Rule.DISK, "full?")]

    found = task_problems(swarm)
    known = {f"{Rule.LISTENING.value} shop_web": {"text": "", "wait": 0, "absent": 0}}
    assert [problem.rule for problem in found] == [Rule.LISTENING] * (verdict == "silent")
    assert unverifiable_alerts(known, swarm, found) == (known if verdict == "unknown" else {})


def test_status_calls_only_the_nodes_with_containers(swarm):
    assert [node["id"] for node in other_nodes(swarm)] == ["n1"]


def test_status_takes_only_the_findings_from_a_worker(swarm, capsys):
    claimed = replace(SUBJECT, container="container", service="other")
    scans = [Scan(claimed, [FileFinding(Kind.DATABASE, "/a/\x1b", "/a")]), Scan(SUBJECT, error="other")]
    check_tasks({"n1": encode({"result": NodeReport(SILENT, {}, scans)}), "n2": "[]"})

    answer = json.loads(capsys.readouterr().out)
    assert "no longer listens" in answer["violations"][0]["what"]
    assert answer["files"]["warnings"][0]["what"].startswith("shop_web has a database (/a/?)")
    [note] = answer["files"]["unchecked"]
    assert note.endswith("on n2: the node's response is malformed")
