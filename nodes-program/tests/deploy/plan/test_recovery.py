"""In a recovered swarm, what had data does not start without it."""

import pytest
from helpers.cluster import Cluster, request, said, service

HAD = frozenset({"shop_rows", "shop_logs", "/srv/rows"})


@pytest.mark.parametrize("replicas", [1, 3])
@pytest.mark.parametrize(("source", "name"), [("rows", "shop_rows"), ("/srv/rows", "/srv/rows")])
@pytest.mark.parametrize("facts", [{"before_recovery": HAD}, {"in_bucket": HAD}])
def test_a_service_waits_until_its_data_is_found_or_given_up(facts, source, name, replicas):
    asked = request({"db": service(source, replicas=replicas)})
    found, permitted = Cluster(), Cluster()
    assert f"waits for {name}" in found.deploy(asked, **facts).refusals[0]
    found.set_data_label("n2", name, "here")
    found.deploy(asked, **facts)
    assert found.nodes_of("shop_db") == {"n2"}
    permitted.may_be_deleted = frozenset({name})
    assert "starts empty" in said(permitted.deploy(asked, **facts))
    assert permitted.nodes_of("shop_db")


def test_the_advised_imports_go_to_one_node_that_the_service_can_use():
    text = said(Cluster().plan(request({"db": service("rows", "logs", on="n1")}), before_recovery=HAD))
    assert "import shop_logs, shop_rows:\n      digitalocean-swarm volumes import NAME n1 <" in text


def test_many_volumes_get_the_advice_once_with_the_restore_of_all():
    def refusal(keys):
        had = frozenset(f"shop_{key}" for key in keys)
        asked = request({"db": service(*keys)}, volumes={key: {} for key in keys})
        [text] = Cluster(1).plan(asked, before_recovery=had).refusals
        assert all(name in text for name in had)
        return [line.strip() for line in text.splitlines()]

    assert "digitalocean-swarm volumes restore shop_a" in refusal("a")
    assert "digitalocean-swarm volumes restore" in refusal("abcde")
    assert len(refusal("abcde")) == len(refusal("a"))


@pytest.mark.parametrize(
    "db",
    [
        service("new"),
        service("rows", replicas=0),
        service("rows", "/var/log:ro", deploy={"mode": "global"}),
        service("rows", deploy={"labels": {"digitalocean-swarm.disposable": "true"}}),
    ],
)
def test_a_service_that_needs_no_earlier_data_does_not_wait(db):
    assert not Cluster().plan(request({"db": db}), before_recovery=HAD).refusals


def test_a_path_on_a_block_volume_has_survived():
    cluster = Cluster()
    cluster.change("n1", assumed_persistent=["/srv"])
    assert not cluster.plan(request({"db": service("/srv/rows")}), before_recovery=HAD).refusals


def test_an_unreadable_bucket_blocks_only_new_data_that_is_not_given_up():
    cluster, more = Cluster(), request({"db": service("rows", "logs")})
    cluster.deploy(request({"db": service("rows")}))
    assert not cluster.plan(request({"db": service("rows", image="app:2")}), bucket_error="403").refusals
    assert said(cluster.plan(more, bucket_error="403")).startswith("shop_logs would start empty")
    cluster.may_be_deleted = frozenset({"shop_logs"})
    assert not cluster.plan(more, bucket_error="403").refusals


def test_the_advised_restores_name_the_node_of_each_volume():
    asked = request({"db": service("rows", "logs", on="n1"), "web": service("/srv/rows", on="n2")})
    lines = said(Cluster().plan(asked, before_recovery=HAD)).splitlines()
    advised = {line.partition("volumes restore")[2] for line in lines if "volumes restore" in line}
    assert advised == {" shop_logs shop_rows n1", " /srv/rows n2"}
