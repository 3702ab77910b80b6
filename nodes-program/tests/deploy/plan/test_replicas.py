"""Replicas neither damage a service's data, nor run without it."""

from dataclasses import replace

import pytest
from helpers.cluster import APPLICATION, Cluster, request, said, service
from helpers.shop import Shop

from deploy.model.facts import Lookup
from deploy.plan.operations import Action

DISPOSABLE = {"digitalocean-swarm.disposable": "true"}
DATABASE = {"digitalocean-swarm.role": "database"}
ROUTED = {"labels": {"traefik.http.routers.web.rule": "Host(`shop.example.com`)"}}
NFS = {"driver_opts": {"type": "nfs", "o": "addr=10.0.0.9", "device": ":/files"}}
LIMITED = {"placement": {"max_replicas_per_node": 1}}
PREFERRING = {"placement": {"preferences": [{"spread": "node.labels.zone"}]}}
START_FIRST = {"update_config": {"order": "start-first"}}

SAME_FILES = "may be a database, and its 2 replicas write to the same files in "
EMPTY_COPIES = "spreads its replicas, and each node has its own copy of shop_rows"
BREACHES = [
    (service("rows", replicas=2), SAME_FILES),
    (service("rows", deploy=START_FIRST), "with `order: start-first` its old and its new task write to"),
    (service("rows", replicas=2, deploy=LIMITED), EMPTY_COPIES),
    (service("rows", replicas=2, deploy=PREFERRING, labels=APPLICATION), EMPTY_COPIES),
]


def with_data(size=3, **keys):
    cluster = Cluster(size)
    cluster.deploy(request({"db": service("rows", **keys)}))
    return cluster


@pytest.mark.parametrize(("entry", "reason"), BREACHES)
def test_a_new_breach_is_refused_and_announced(entry, reason):
    for cluster in (Cluster(), with_data()):
        plan = cluster.plan(request({"db": entry}))
        [refusal] = plan.refusals
        assert reason in refusal
        assert plan.refusals_in_preview == [refusal]


@pytest.mark.parametrize(
    ("entry", "volume"),
    [
        (service("rows", replicas=2), {}),
        (service("/srv/db", replicas=2), {}),
        (service("rows", replicas=2, labels=DATABASE), NFS),
        (service("rows", replicas=2, deploy=PREFERRING), {}),
    ],
)
def test_a_second_database_server_is_refused_on_one_node(entry, volume):
    [refusal] = Cluster(1).plan(request({"db": entry}, volumes={"rows": volume})).refusals
    assert SAME_FILES in refusal


@pytest.mark.parametrize(
    ("services", "volume"),
    [
        ({"db": service("rows", replicas=2, labels=APPLICATION)}, {}),
        ({"db": service("rows", replicas=2, deploy=ROUTED)}, {}),
        ({"db": service("rows", replicas=2), "web": service("rows", deploy=ROUTED)}, {}),
        ({"db": service("rows:ro", replicas=2), "writer": service("rows")}, {}),
        ({"db": service("rows", replicas=2, deploy=LIMITED, labels=DISPOSABLE)}, {}),
        ({"db": service("rows", replicas=2, deploy=LIMITED)}, {"labels": DISPOSABLE}),
        ({"db": service("rows", replicas=2, deploy=LIMITED)}, NFS),
        ({"db": service("rows", replicas=2, deploy=LIMITED)}, {"name": "rows-{{.Task.Slot}}"}),
        ({"db": service("rows", replicas=2, deploy={"mode": "replicated-job"})}, {}),
        ({"db": service("rows", deploy=LIMITED)}, {}),
        ({"db": service("rows", deploy=START_FIRST, labels=APPLICATION)}, {}),
        ({"db": service("rows", deploy={**START_FIRST, **ROUTED})}, {}),
        ({"db": service("rows", deploy=START_FIRST, labels=DISPOSABLE)}, {}),
        ({"db": service("rows:ro", deploy=START_FIRST), "writer": service("rows")}, {}),
        ({"db": service(deploy=START_FIRST)}, {}),
    ],
)
def test_replicas_that_can_share_their_files_or_need_none_pass(services, volume):
    assert Cluster().plan(request(services, volumes={"rows": volume})).refusals == []


@pytest.mark.parametrize("edit", [{}, {"deploy": START_FIRST, "labels": APPLICATION}])
def test_each_advice_about_start_first_deploys_without_a_warning(edit):
    cluster = with_data()
    assert cluster.plan(request({"db": service("rows", image="app:2", deploy=START_FIRST)})).refusals
    assert said(cluster.deploy(request({"db": service("rows", image="app:2", **edit)}))) == ""


@pytest.mark.parametrize("keys", [{"replicas": 2}, {"deploy": START_FIRST}])
def test_a_built_service_that_nothing_calls_only_warns(keys):
    def plan(services):
        return Cluster().plan(request(services, built=["app:1"]), lookups={"app:1": Lookup("sha256:1")})

    worker = plan({"db": service("rows", **keys)})
    assert worker.refusals == []
    assert "may be a database" in said(worker)

    client = service(environment={"DATABASE_URL": "postgres://db:5432"})
    for services in (
        {"db": service("rows", **keys), "web": client},
        {"db": service("rows", labels=DATABASE, **keys)},
    ):
        [refusal] = plan(services).refusals
        assert "If the data is a cache" in refusal


def test_start_first_with_a_templated_volume_only_warns():
    asked = request(
        {"db": service("rows", deploy=START_FIRST)}, volumes={"rows": {"name": "rows-{{.Task.Slot}}"}}
    )
    plan = Cluster().plan(asked)
    assert plan.refusals == []
    assert "two tasks write to rows-{{.Task.Slot}} at once" in said(plan)


def test_a_spread_reader_is_refused_until_it_joins_the_writer():
    cluster = with_data()
    services = {"db": service("rows"), "web": service("rows:ro", replicas=2, deploy=LIMITED)}
    [refusal] = cluster.plan(request(services)).refusals
    assert "shop_rows is on n0 (n0). Remove that setting" in refusal

    assert cluster.deploy(request({**services, "web": service("rows:ro", replicas=2)})).refusals == []
    assert cluster.nodes_of("shop_web") == {"n0"}


def test_a_preference_on_one_node_pins_the_service_for_later_nodes():
    asked = request({"web": service("rows", replicas=2, deploy=PREFERRING, labels=APPLICATION)})
    cluster = Cluster(1)
    assert said(cluster.deploy(asked)) == ""
    cluster.nodes["n1"] = Cluster().nodes["n1"]
    plan = cluster.plan(asked)
    assert (said(plan), plan.services["shop_web"].spec.pins) == ("", {"shop_rows": "here"})


def test_the_replicas_of_a_new_host_path_share_one_node():
    cluster = Cluster()
    cluster.deploy(request({"web": service("/srv/uploads", replicas=3, labels=APPLICATION)}))
    assert len(cluster.nodes_of("shop_web")) == 1


def already_running(entry):
    """Returns a cluster on which an earlier version has deployed the service."""
    cluster = Cluster()
    cluster.deploy(request({"db": entry}, was_deployed=True))
    cluster.take_inventory()
    return cluster


@pytest.mark.parametrize(("entry", "reason"), BREACHES)
def test_a_breach_that_runs_only_warns(entry, reason):
    cluster = already_running(entry)
    assert cluster.plan(request({"db": entry})).services["shop_db"].action is Action.KEEP

    plan = cluster.plan(request({"db": {**entry, "image": "app:2"}}))
    assert plan.refusals == []
    assert any(reason in warning.text and warning.is_in_preview for warning in plan.warnings)


@pytest.mark.parametrize(("entry", "reason"), BREACHES)
def test_a_breach_that_runs_is_not_extended_to_more_data(entry, reason):
    more = {**entry, "volumes": service("rows", "wal")["volumes"]}
    assert "shop_wal" in already_running(entry).plan(request({"db": more})).refusals[0]


@pytest.mark.parametrize(("entry", "reason"), BREACHES)
def test_a_service_that_was_stopped_for_a_repair_starts_again(entry, reason):
    cluster = already_running(entry)
    cluster.run(cluster.services["shop_db"].spec.with_replicas(0))
    asked = request({"db": entry})
    assert cluster.plan(replace(asked, shown=[asked.compose, asked.compose])).refusals == []


@pytest.mark.parametrize(("entry", "reason"), BREACHES)
def test_a_restore_is_not_refused(entry, reason):
    asked = request({"db": entry})
    assert Cluster().plan(replace(asked, was_deployed=True)).refusals == []

    # In a new Pulumi stack, the deployment first waits for the backup.
    cluster = Cluster()
    [refusal] = cluster.plan(asked, in_bucket=frozenset({"shop_rows"})).refusals
    assert "waits for shop_rows" in refusal
    cluster.set_data_label("n1", "shop_rows", "here")
    plan = cluster.plan(asked)
    assert plan.refusals == []
    assert reason in said(plan)


@pytest.mark.parametrize(("entry", "reason"), BREACHES)
def test_a_rollback_is_not_refused(entry, reason):
    shop = Shop()
    shop.nodes = Cluster().nodes
    shop.release({"db": entry, "web": service()}, was_deployed=True)
    shop.release({"db": entry, "web": service(image="app:2")})
    shop.roll_back()
    assert shop.web.image == "app:1"


def test_delete_data_allows_empty_copies():
    cluster = with_data()
    cluster.may_be_deleted = frozenset({"shop_rows"})
    assert cluster.plan(request({"db": service("rows", replicas=2, deploy=LIMITED)})).refusals == []


@pytest.mark.parametrize(("entry", "reason"), BREACHES)
def test_running_replicas_may_stop_being_disposable(entry, reason):
    cluster = Cluster()
    cluster.deploy(request({"db": {**entry, "labels": DISPOSABLE}}))
    plan = cluster.plan(request({"db": entry}))
    assert plan.refusals == []
    assert reason in said(plan)
