"""The files of containers are saved before a service or a node is removed."""

import runpy
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import pytest
from helpers.cluster import Cluster, request, service

import files
from deploy.verify.written_files import WrittenFiles
from drain import leaving_files
from files.findings import FileFinding
from files.kinds import Kind
from files.node_removal import NodeFiles
from files.scan import Scan
from model.service import State
from model.swarm import Availability
from nodes import NodeError

DATABASE = FileFinding(kind=Kind.DATABASE, path="/app/state/db", folder="/app/state")


@pytest.fixture
def cluster():
    """Returns a cluster whose service has the containers `crashed` and `running`."""
    cluster = Cluster(1)
    cluster.deploy(request({"web": service(), "other": service(replicas=0)}))
    web = cluster.services["shop_web"]
    [task] = web.tasks
    crashed = replace(task, container_id="crashed", state=State.FAILED, desired_state=State.SHUTDOWN)
    running = replace(task, id="next", container_id="running", created_at=task.created_at + 1)
    cluster.services["shop_web"] = replace(web, tasks=[crashed, running])
    return cluster


@pytest.fixture
def asked_containers(monkeypatch):
    """Lets each call on a node fail. Returns the containers that the calls were for."""
    containers = []

    def fail(calls, *_):
        containers.extend(target.container for call in calls.values() for target in call.args[0])
        return dict.fromkeys(calls, NodeError("the task did not start"))

    monkeypatch.setattr("files.across_nodes.call_on_nodes", fail)
    return containers


def removal(cluster):
    plan = cluster.plan(request({"other": service(replicas=0)}))
    return WrittenFiles(Mock(), cluster.swarm, plan, Mock(services=cluster.services))


@pytest.mark.usefixtures("asked_containers")
def test_a_removal_stops_only_if_files_that_it_has_found_cannot_be_saved(cluster):
    written = removal(cluster)
    found = [Scan(target, [DATABASE]) for target in written.all_targets() if target.is_live]
    [error] = written.archive_before_deletion(False, found)
    assert "/app/state/db" in error and "could not be saved: n0 is unchecked: the task did not start" in error

    for is_recovery, scans in ((True, found), (False, [])):
        assert written.archive_before_deletion(is_recovery, scans) == []


def test_the_removal_of_a_service_saves_its_stopped_containers(cluster, asked_containers):
    removal(cluster).archive_before_deletion(False, [])
    assert asked_containers == ["running", "crashed"]


def test_the_removal_of_a_stack_saves_its_stopped_containers(cluster, asked_containers, monkeypatch):
    monkeypatch.setattr("client.inspect.poll_stack", lambda *_: (cluster.swarm, []))
    monkeypatch.setattr("sys.argv", ["save-stack-files.py", "shop", request({}).owner, "refuse"])
    runpy.run_path(str(Path(files.__file__).parents[1] / "save-stack-files.py"))
    assert asked_containers == ["running", "crashed"]


@pytest.fixture
def files_in_the_way(cluster, monkeypatch):
    """Returns a function that checks a node with an archive, and with a database in one container."""
    monkeypatch.setattr(leaving_files, "inspect_swarm", lambda _: cluster.swarm)

    def check(container, own_host):
        def answer(_, call):
            scans = [Scan(target, [DATABASE] * (target.container == container)) for target in call.args[0]]
            return NodeFiles(scans, ["old.tar"])

        monkeypatch.setattr(leaving_files, "call_on_node", answer)
        return leaving_files.files_in_the_way("test", "n0", False, own_host)

    return check


def test_a_host_that_keeps_its_disk_stays_only_for_a_running_container(files_in_the_way):
    assert files_in_the_way("crashed", "kept") == ""
    reason = files_in_the_way("running", "kept")
    assert "/app/state/db" in reason and "old.tar" not in reason
    assert "old.tar" in files_in_the_way("crashed", "may-be-deleted")


@pytest.mark.parametrize("own_host", ["kept", "may-be-deleted"])
def test_the_advice_for_an_own_host_fits_a_standalone_swarm(files_in_the_way, own_host):
    reason = files_in_the_way("running", own_host)
    assert "add n0 to the `deleteData` of the Swarm" in reason
    assert "droplet" not in reason and "volumes move" not in reason


def test_a_drained_node_whose_archives_cannot_be_listed_gets_a_note(monkeypatch):
    cluster = Cluster(1)
    cluster.nodes["n0"] = replace(cluster.nodes["n0"], availability=Availability.DRAIN)
    monkeypatch.setattr(leaving_files, "inspect_swarm", lambda _: cluster.swarm)
    monkeypatch.setattr(leaving_files, "call_on_node", Mock(side_effect=NodeError("it is drained")))
    monkeypatch.setattr(leaving_files, "say", say := Mock())
    assert leaving_files.files_in_the_way("test", "n0", False, "") == ""
    assert "were not checked: it is drained" in say.call_args.args[1]
