"""The checks of `status` report what is wrong, and nothing else."""

import os
import shutil
from dataclasses import replace

import pytest
from helpers.cluster import Cluster, request, service
from helpers.task_history import with_history

from checks.swarm import check_swarm
from client import timers
from model.health import is_failing
from model.quorum import Quorum
from model.service import State
from model.swarm import Network, Node
from model.traefik import routes_of

CRASH, KILL, REBOOT = (f"task: non-zero exit ({status})" for status in (1, 137, 255))
EVICTED = "assigned node no longer meets constraints"
PORTS = [{"target": 80, "published": 80, "protocol": "tcp", "mode": "ingress"}]


def findings(cluster, removed=()):
    return "\n".join(found.what for found in check_swarm(cluster.swarm, Quorum([], removed)))


@pytest.mark.parametrize("age", [0, 5, 39])
@pytest.mark.parametrize("state", [State.RUNNING, State.STARTING])
@pytest.mark.parametrize("exits", [[(40, CRASH)] * 2, [(40, KILL)] * 3, [(40, REBOOT)] * 4])
def test_a_crash_loop_is_reported_at_any_moment(exits, state, age):
    said = findings(with_history(exits, age, state))
    assert "keeps failing" in said and said.endswith(exits[0][1])


@pytest.mark.parametrize(
    ("exits", "age", "state"),
    [
        pytest.param([], 20, State.STARTING, id="a release"),
        pytest.param([(9000, REBOOT)], 3, State.STARTING, id="a reboot"),
        pytest.param([(9000, REBOOT), (60, REBOOT)], 9, State.RUNNING, id="two reboots"),
        pytest.param([(90, REBOOT), (6, CRASH), (6, CRASH)], 15, State.RUNNING, id="a late database"),
        pytest.param([(20, "")] * 4, 1, State.READY, id="a queue worker between two runs"),
        pytest.param([(40, CRASH)] * 4, 100, State.RUNNING, id="failures that are over"),
        pytest.param([(9000, EVICTED)], 3, State.STARTING, id="a volume that was just moved"),
        pytest.param([(900, EVICTED)] * 4, 5, State.RUNNING, id="several exports of a volume"),
        pytest.param([(40, CRASH), (40, EVICTED)], 5, State.RUNNING, id="one crash and an export"),
    ],
)
def test_no_finding(exits, age, state):
    assert findings(with_history(exits, age, state)) == ""


def test_an_export_hides_no_crash_loop():
    assert "keeps failing (2 times" in findings(with_history([(40, CRASH), (40, CRASH), (9, EVICTED)], 5))


@pytest.mark.parametrize("state", [State.RUNNING, State.STARTING])
@pytest.mark.parametrize(("error", "expected"), [(EVICTED, False), (CRASH, True)])
def test_a_deployment_relies_on_a_service_after_an_export_but_not_after_a_crash(error, expected, state):
    cluster = with_history([(900, error)], 5, state)
    app = cluster.services["shop_app"]
    assert is_failing(cluster.swarm, app, app.lifecycle) is expected


def test_a_server_may_neither_keep_exiting_with_0_nor_start_forever():
    assert "exits with status 0" in findings(with_history([(20, "")] * 4, 1, ports=PORTS))
    assert "runs 0 of 1 tasks" in findings(with_history([], 400, State.STARTING))


def test_a_task_that_stays_new_points_to_its_networks():
    assert findings(with_history([], 5, State.NEW)) == ""
    cluster = with_history([], 30, State.NEW, ports=PORTS)
    cluster.networks["ingress"] = Network("ingress", subnets=["10.0.0.0/24"], is_ingress=True)
    assert "the network shop_default (no subnet) or ingress (10.0.0.0/24) may be full" in findings(cluster)


def test_a_service_awaits_a_node_only_if_no_other_node_fits():
    cluster = Cluster()
    cluster.deploy(request({"db": service("rows"), "web": service(replicas=3)}))
    cluster.change("n0", is_ready=False)
    awaited = {found.about: list(found.awaited_nodes) for found in check_swarm(cluster.swarm, Quorum([], ()))}
    assert (awaited["shop_db"], awaited["shop_web"]) == (["n0"], [])


def test_the_failures_of_an_earlier_version_do_not_count():
    cluster = with_history([(40, CRASH)] * 4, 5)
    app = cluster.services["shop_app"]
    cluster.services["shop_app"] = replace(app, spec=app.spec.forced())
    assert findings(cluster) == ""


@pytest.mark.parametrize(
    ("damage", "text"),
    [
        (lambda c: c.set_data_label("n0", "shop_rows", "held:here"), "are stopped while it is copied"),
        (lambda c: c.set_data_label("n0", "shop_rows", None), "shop_db waits for shop_rows"),
        (lambda c: setattr(c, "may_be_deleted", {"shop_rows"}), "`deleteData` lets any deployment delete it"),
        (lambda c: c.services.pop("shop_web"), "the service shop_web of the stack shop is gone"),
        (lambda c: c.change("n0", is_ready=False), "shop_db of the stack shop runs 0 of 1"),
        (lambda c: c.change("n2", is_ready=False), "n2 is down"),
        (lambda c: c.change("n2", reachability="unreachable"), "n2 is unreachable"),
        (lambda c: c.networks.update(ingress=Network("ingress", subnets=["10.0.0.0/29"])), "is 100 % full"),
    ],
)
def test_a_finding(damage, text):
    cluster = Cluster()
    cluster.deploy(request({"db": service("rows"), "web": service(ports=PORTS)}))
    assert findings(cluster) == ""
    damage(cluster)
    assert text in findings(cluster)


@pytest.mark.parametrize("is_removed", [True, False])
def test_only_a_failed_one_off_needs_no_redeploy(is_removed: bool) -> None:
    cluster = Cluster()
    once = service(deploy={"restart_policy": {"condition": "none"}})
    cluster.deploy(
        request({"web": service(), "migrate": once}, release={"migrate": {"lifecycle": "one-off"}})
    )
    migration = cluster.services.pop("shop_migrate")
    if not is_removed:
        failed = replace(migration.tasks[0], state=State.FAILED, desired_state=State.SHUTDOWN, error=CRASH)
        cluster.services["shop_migrate"] = replace(migration, tasks=[failed])

    [removed_by_hand] = check_swarm(cluster.swarm, Quorum([], ()))
    assert "redeploy" in removed_by_hand.fix

    [violation] = check_swarm(cluster.swarm, Quorum([], ()), failed_one_offs_of=lambda _: {"shop_migrate"})
    assert "run `pulumi up`" in violation.fix and "redeploy" not in violation.fix


def test_a_service_with_locked_data_gets_the_advice_for_the_lock():
    cluster = Cluster()
    cluster.deploy(request({"db": service("rows")}))
    cluster.set_data_label("n0", "shop_rows", "held:here")
    cluster.exit("shop_db", State.SHUTDOWN)
    lock, stopped_service = check_swarm(cluster.swarm, Quorum([], ()))
    assert "runs 0 of 1 tasks: a `volumes` command has stopped the service" in stopped_service.what
    assert stopped_service.fix == lock.fix


@pytest.mark.parametrize(
    ("up", "down", "removed", "may_fail", "allows_restart"),
    [(1, 0, 0, 0, True), (2, 1, 0, 0, False), (1, 2, 0, -1, False), (3, 0, 1, 0, False), (5, 0, 1, 1, True)],
)
def test_quorum(up, down, removed, may_fail, allows_restart):
    managers = [Node("", "", "", reachability=state) for state in ["reachable"] * up + ["unreachable"] * down]
    quorum = Quorum(managers, ["10.0.0.9:2377"] * removed)
    assert (quorum.may_fail, quorum.allows_restart) == (may_fail, allows_restart)
    assert findings(Cluster(), quorum.removed).count("still counts toward the quorum") == removed


@pytest.mark.skipif(not shutil.which("systemd-analyze"), reason="needs systemd-analyze")
@pytest.mark.parametrize(("last", "changed"), [(10, 1), (1, 10), (0, 10)])
def test_a_backup_is_overdue_after_two_missed_runs(tmp_path, monkeypatch, last, changed):
    day, timer = 86400, tmp_path / "digitalocean-swarm-backup.timer"
    monkeypatch.setattr(timers, "UNITS", tmp_path)
    monkeypatch.setenv("TZ", "Europe/Berlin")
    timer.write_text("[Timer]\nOnCalendar=*-*-* 01:00:00 UTC\n")
    os.utime(timer, (0, changed * day))
    assert [timers.is_overdue("backup", last * day, 11 * day + 3600 + late) for late in (0, 1)] == [
        False,
        True,
    ]


@pytest.mark.parametrize(
    ("value", "allowed"), [("", 0), ("false", 0), ("https://A.org/api/, b.org", 1), ("True", 2)]
)
def test_a_label_allows_server_errors(value, allowed):
    labels = {"digitalocean-swarm.routes": "a.org/api a.org", "digitalocean-swarm.allow-5xx": value}
    spec = with_history([], 0).services["shop_app"].spec.with_labels(labels)
    assert sum(route.allows_5xx for route in routes_of(spec)) == allowed


def test_a_label_of_the_containers_allows_server_errors_too():
    spec = with_history([], 0).services["shop_app"].spec.with_labels({"digitalocean-swarm.routes": "a.org"})
    spec.template.container["Labels"] = {"digitalocean-swarm.allow-5xx": "https://a.org"}
    assert [route.allows_5xx for route in routes_of(spec)] == [True]
