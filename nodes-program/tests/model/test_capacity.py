"""Data goes to a node on which its services can run, whichever operation places it."""

import pytest
from helpers.cluster import APPLICATION, GIB, Cluster, request, service

from data.inventory import Inventory
from data.pins import start_anew
from drain.relocate import services_to_relocate
from model.constraints import matches
from model.swarm import Availability

MEMORY = {"deploy": {"resources": {"reservations": {"memory": "3g"}}}}
PORT = {"ports": [{"target": 80, "published": 8080, "mode": "host", "protocol": "tcp"}]}
CLAIMS = pytest.mark.parametrize("claim", [MEMORY, PORT])


@CLAIMS
@pytest.mark.parametrize("stack", ["shop", "other"])
def test_a_new_volume_avoids_a_node_that_a_service_without_data_fills(claim, stack):
    cluster, web = Cluster(2), {"web": service(**claim)}
    cluster.deploy(request(web, name=stack))
    assert cluster.nodes_of(f"{stack}_web") == {"n0"}
    cluster.deploy(request({**(web if stack == "shop" else {}), "db": service("rows", **claim)}))
    assert cluster.nodes_of("shop_db") == {"n1"}


@CLAIMS
def test_a_new_volume_leaves_room_for_a_new_service_that_has_no_choice(claim):
    cluster = Cluster(2)
    cluster.deploy(request({"db": service("rows", **claim), "web": service(on="n0", **claim)}))
    assert (cluster.nodes_of("shop_db"), cluster.nodes_of("shop_web")) == ({"n1"}, {"n0"})


@CLAIMS
def test_a_database_is_not_stopped_for_a_version_that_has_no_room(claim):
    cluster = Cluster(1)
    cluster.deploy(request({"db": service("rows"), "web": service(**claim)}))
    [refusal] = cluster.plan(request({"db": service("rows", **claim), "web": service(**claim)})).refusals
    assert "no room on n0" in refusal and "shop_web" in refusal
    assert not cluster.plan(request({"db": service("rows", **claim), "web": service()})).refusals


@pytest.mark.parametrize("constraint", ["node.ip==10.0.0.1", "Node.Hostname==N1", "node.ip != 10.0.0.0"])
def test_a_new_volume_follows_every_kind_of_constraint(constraint):
    cluster = Cluster(2)
    cluster.deploy(request({"db": service("rows", deploy={"placement": {"constraints": [constraint]}})}))
    assert cluster.nodes_of("shop_db") == {"n1"}


def test_constraints_are_evaluated_as_in_swarmkit():
    node = {"node.ip": "10.0.0.7", "node.platform.os": "linux", "node.labels.Tier": "db"}
    met = ["node.ip==10.0.0.1/24", "node.ip!=::1", "NODE.LABELS.Tier == DB", "engine.labels.x!=y"]
    unmet = ["node.ip!=nonsense", "node.platform.os==windows", "node.labels.tier==db", "node.name!=x"]
    assert [text for text in met + unmet if matches(node, text)] == met


def test_lost_volumes_start_together_on_a_node_with_room():
    cluster = Cluster()
    cluster.deploy(request({"s1": service("a"), "s2": service("b", "c", **MEMORY), "s3": service("a", "c")}))
    del cluster.nodes["n0"]
    cluster.change("n1", resources={"MemoryBytes": GIB})
    cluster.may_be_deleted = frozenset({"shop_a", "shop_b", "shop_c"})
    nodes = start_anew(Inventory("test", cluster.swarm)).swarm.nodes
    assert [set(node.copies) for node in nodes] == [set(), cluster.may_be_deleted]


FIRST = {"update_config": {"order": "start-first"}}


@pytest.mark.parametrize(
    ("web", "on", "is_moved"),
    [
        (service(replicas=2, deploy=FIRST), ["n0", "n0"], True),
        (service(replicas=2, deploy=FIRST), ["n0", "n1"], False),
        (service(), ["n0"], False),
        (service("rows", deploy=FIRST, labels=APPLICATION), ["n0"], False),
        (service(deploy=FIRST, on="n0"), ["n0"], False),
        (service(deploy=FIRST | MEMORY["deploy"]), ["n0"], False),
    ],
)
def test_a_service_is_moved_before_a_drain_only_if_that_is_needed_and_possible(web, on, is_moved):
    cluster = Cluster(2)
    cluster.deploy(request({"web": web, "big": service(on="n1", **MEMORY)}))
    cluster.run(cluster.services["shop_web"].spec, on)
    assert [found.name for found in services_to_relocate(cluster.swarm, ["n0"])] == ["shop_web"] * is_moved


@CLAIMS
@pytest.mark.parametrize("full, free", [("n0", "n1"), ("n1", "n0")])
def test_volumes_are_brought_together_on_a_node_with_room(claim, full, free):
    cluster = Cluster(2)
    others = {"web": service("files", on=full), "big": service(on=full, **claim)}
    cluster.deploy(request({**others, "db": service("rows", **claim)}))
    edited = {**others, "web": service("files"), "db": service("rows", "files:ro", **claim)}
    [refusal] = cluster.plan(request(edited)).refusals
    assert refusal.endswith(f"volumes move shop_files {free}")


@pytest.mark.parametrize(
    "placement", [{"max_replicas_per_node": 1}, {"preferences": [{"spread": "node.labels.a"}]}]
)
def test_each_placement_setting_is_an_edit_that_a_drained_node_blocks(placement):
    cluster = Cluster()
    cluster.deploy(request({"web": service("files")}))
    cluster.change("n0", availability=Availability.DRAIN)
    assert not cluster.plan(request({"web": service("files")})).refusals
    [refusal] = cluster.plan(request({"web": service("files", deploy={"placement": placement})})).refusals
    assert "whose availability is drain" in refusal


def test_a_stopped_service_has_no_copy_of_a_volume_that_it_never_mounted():
    cluster, web = Cluster(2), service("files", on="n0")
    cluster.deploy(request({"web": web, "db": service("rows", on="n1")}))
    assert not cluster.deploy(request({"web": web, "db": service("rows", "files", replicas=0)})).refusals
    swarm = Inventory("test", cluster.swarm).label_service_data().swarm
    assert [node.id for node in swarm.nodes_with("shop_files")] == ["n0"]
