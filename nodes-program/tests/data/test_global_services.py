"""A global service's volumes are data, unless the service is an agent."""

from dataclasses import replace

import pytest
from helpers.cluster import Cluster, request, said, service

from checks.services import violations
from data.leaving import data_in_the_way
from data.pins import services_with_data
from deploy.plan.operations import Action
from model.agents import is_agent
from model.backups import backup_targets

GLOBAL = {"mode": "global"}
DISPOSABLE = {"digitalocean-swarm.disposable": "true"}
DATABASE = {"digitalocean-swarm.role": "database"}


def everywhere(*mounts, **keys):
    return service("rows", *mounts, deploy=GLOBAL, **keys)


def published(*ports):
    return [{"target": port, "published": port, "mode": "host"} for port in ports]


def deployed(services, **fields):
    cluster = Cluster()
    assert cluster.deploy(replace(request(services), **fields)).refusals == []
    cluster.take_inventory()
    return cluster


def guarded_nodes(cluster):
    swarm = cluster.swarm
    guarded = [node.id for node in swarm.nodes if data_in_the_way(swarm, node)]
    assert [target.hostname for target in backup_targets(swarm)] == guarded
    return guarded


@pytest.mark.parametrize(
    "entry",
    [
        everywhere(),
        everywhere("/etc/localtime:ro", "/var/log/postgresql", "/run/postgresql"),
        everywhere(ports=[{"target": 5432, "published": 5432, "mode": "host"}]),
        everywhere("/var/run/docker.sock", labels=DATABASE),
        everywhere("/srv/catalog:ro", "/srv/postgresql.conf:ro"),
        everywhere(ports=published(80)),
        everywhere(ports=published(22, 80, 443)),
    ],
)
def test_a_database_is_guarded_and_backed_up_on_each_node(entry):
    cluster = deployed({"db": entry})
    assert guarded_nodes(cluster) == ["n0", "n1", "n2"]

    plan = cluster.plan(request({"db": entry}))
    assert (said(plan), plan.services["shop_db"].action) == ("", Action.KEEP)
    assert plan.services["shop_db"].spec.pins == {}
    assert violations(cluster.swarm, list(cluster.services.values())) == []
    assert services_with_data(cluster.swarm, None) == []


@pytest.mark.parametrize(
    "entry",
    [
        everywhere("/var/run/docker.sock"),
        everywhere("/run/docker.sock:ro"),
        everywhere("/var/log"),
        everywhere("/var/log/nginx:ro"),
        everywhere("/var/lib/docker/containers/:ro"),
        everywhere("/proc:ro"),
        everywhere("/:ro"),
        everywhere("/srv/shop/logs:ro"),
        everywhere(ports=published(80, 443)),
        everywhere(ports=[{"target": 24224, "published": 24224, "mode": "host"}]),
        service("rows", deploy={"mode": "global-job"}),
    ],
)
def test_an_agent_needs_no_edit_and_holds_no_node(entry):
    cluster = deployed({"agent": entry})
    assert guarded_nodes(cluster) == []
    assert said(cluster.plan(request({"agent": entry}))) == ""


@pytest.mark.parametrize(
    ("entry", "expected"),
    [
        (everywhere("/var/run/docker.sock"), False),
        (everywhere("/var/run/docker.sock", "/proc:ro"), True),
        (everywhere("/var/run/docker.sock", ports=published(80, 443)), True),
    ],
)
def test_the_socket_alone_makes_no_agent_of_a_service_with_a_url(entry, expected):
    spec = deployed({"admin": entry}).services["shop_admin"].spec.body
    assert is_agent({**spec, "Labels": {"digitalocean-swarm.routes": "admin.example.com"}}) == expected


def test_the_proxy_holds_no_node():
    owner = "urn:pulumi:dev::shop::digitalocean-swarm:index:SwarmIngress$SwarmStack::ingress"
    assert guarded_nodes(deployed({"traefik": everywhere()}, owner=owner)) == []


def test_a_collector_of_another_services_files_holds_only_the_node_of_that_service():
    services = {"db": service("rows", on="n1"), "agent": everywhere()}
    cluster = deployed(services)
    assert guarded_nodes(cluster) == ["n1"]
    assert said(cluster.plan(request(services))) == ""
    assert violations(cluster.swarm, list(cluster.services.values())) == []
    assert cluster.plan(request({"agent": everywhere()})).refusals == []

    assert guarded_nodes(deployed({**services, "db": service("rows", labels=DISPOSABLE)})) == []


def test_a_database_is_guarded_although_a_helper_mounts_its_volume_elsewhere():
    assert guarded_nodes(deployed({"db": everywhere(on="n2"), "dump": service("rows", on="n0")})) == [
        "n0",
        "n2",
    ]


def test_each_advice_lets_the_node_leave():
    cluster = deployed({"db": everywhere()})
    reason = data_in_the_way(cluster.swarm, cluster.nodes["n1"])
    assert "volumes export --stop shop_rows --from n1 >" in reason
    assert "volumes move" not in reason
    assert reason.index("If it is a cache") < reason.index("deleteData")

    cluster.may_be_deleted = frozenset({"shop_rows"})
    assert data_in_the_way(cluster.swarm, cluster.nodes["n1"]) == ""

    for asked in (
        request({"db": everywhere(labels=DISPOSABLE)}),
        request({"db": everywhere()}, volumes={"rows": {"labels": DISPOSABLE}}),
    ):
        cluster = deployed({"db": everywhere()})
        assert cluster.deploy(asked).refusals == []
        assert guarded_nodes(cluster) == []


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ({"db": everywhere(on="n1")}, everywhere(on="n2")),
        ({"db": everywhere(on="n1")}, everywhere()),
        ({"old": service("rows", on="n1")}, everywhere()),
    ],
)
def test_a_database_does_not_start_on_a_node_without_its_data(before, after):
    cluster = deployed(before)
    [refusal] = cluster.plan(request({"db": after})).refusals
    assert "Give the service the placement constraint `node.hostname == n1`" in refusal
    assert cluster.plan(request({"db": everywhere(on="n1")})).refusals == []

    cluster.may_be_deleted = frozenset({"shop_rows"})
    assert cluster.plan(request({"db": after})).refusals == []


def test_a_new_node_blocks_no_hotfix():
    cluster = Cluster(1)
    cluster.deploy(request({"db": everywhere()}))
    cluster.take_inventory()
    cluster.nodes["n1"] = Cluster().nodes["n1"]
    assert cluster.plan(request({"db": everywhere(image="app:2")})).refusals == []
    assert cluster.plan(request({"renamed": everywhere()})).refusals == []


def test_a_database_keeps_its_mount():
    [refusal] = deployed({"db": everywhere()}).plan(request({"db": service(deploy=GLOBAL)})).refusals
    assert "would no longer mount it" in refusal


def test_a_recovered_database_waits_for_its_backup():
    cluster, asked = Cluster(), request({"db": everywhere()})
    [refusal] = cluster.plan(asked, in_bucket=frozenset({"shop_rows"})).refusals
    assert "volumes restore shop_rows n0" in refusal
    cluster.set_data_label("n0", "shop_rows", "here")
    assert cluster.plan(asked).refusals == []


def test_a_recovery_does_not_wait_for_a_volume_without_backups():
    asked = request({"cache": everywhere()})
    plan = Cluster().plan(asked, before_recovery=frozenset({"shop_rows"}))
    assert plan.refusals == []
    assert "shop_rows starts empty" in said(plan)
    # The bucket is searched for these.
    assert plan.new_data == {"shop_rows"}

    names = frozenset({"shop_rows"})
    [refusal] = Cluster().plan(asked, before_recovery=names, in_bucket=names).refusals
    assert "waits for shop_rows" in refusal
