"""An entry of `deleteData` covers only the copies that existed when the entry was given."""

import re

import pytest
from helpers.cluster import APPLICATION, Cluster, request, said, service

from checks.swarm import temporary_volume_states
from data.former import gives_up_former_member
from data.inventory import Inventory
from data.leaving import data_in_the_way
from data.pins import start_anew
from deploy.apply.data_labels import remove_unused_data_labels
from model.consent import Consent, Consents, parse_consents
from model.labels import DELETE_LABEL, REPORTED_LABEL
from model.records import protected_data
from volumes.replace import label_restored_copies

KINDS = pytest.mark.parametrize(("source", "name"), [("rows", "shop_rows"), ("/srv/db", "/srv/db")])
ROWS = frozenset({"shop_rows"})
GLOBAL = {"mode": "global"}


@pytest.fixture(autouse=True)
def inventories_stay_in_memory(monkeypatch):
    monkeypatch.setattr(Inventory, "save", lambda inventory: inventory)


def database(source="rows", on=None, version="1"):
    return request({"db": service(source, on=on, environment={"V": version})})


def deployed(source="rows", on="n0"):
    cluster = Cluster()
    assert not cluster.deploy(database(source, on)).refusals
    cluster.take_inventory()
    return cluster


def follow_advice(cluster, text):
    cluster.may_be_deleted |= {re.search(r"add (\S+) to the cluster's deleteData", text)[1]}


def protected_on(cluster, node_id):
    return protected_data(cluster.swarm, cluster.nodes[node_id])


@KINDS
def test_an_entry_covers_the_old_copy_through_releases_but_not_the_copy_that_replaces_it(source, name):
    cluster = deployed(source)
    cluster.may_be_deleted = frozenset({name})
    cluster.deploy(database(source, "n0", "2"))
    assert "starts empty" in said(cluster.deploy(database(source, "n1")))
    assert (protected_on(cluster, "n0"), protected_on(cluster, "n1")) == ([], [name])

    [refusal] = cluster.plan(database(source, "n2")).refusals
    assert f"add {name}@2 to the cluster's deleteData (its earlier entry" in refusal
    follow_advice(cluster, refusal)
    assert not cluster.deploy(database(source, "n2")).refusals

    follow_advice(cluster, data_in_the_way(cluster.swarm, cluster.nodes["n2"]))
    assert cluster.may_be_deleted == {name, f"{name}@2", f"{name}@3"}
    assert protected_on(cluster, "n2") == []


def test_an_entry_that_precedes_its_volume_covers_nothing_of_it():
    cluster = Cluster()
    cluster.may_be_deleted = ROWS
    cluster.deploy(database())
    [node_id] = cluster.nodes_of("shop_db")
    assert protected_on(cluster, node_id) == ["shop_rows"]
    assert not list(temporary_volume_states(cluster.swarm))
    assert "would no longer mount it" in said(cluster.plan(request({"db": service()})))

    cluster.change(node_id, is_ready=False)
    assert "which is down" in cluster.plan(database(version="2")).refusals[0]

    del cluster.nodes[node_id]
    assert not start_anew(Inventory("test", cluster.swarm)).swarm.nodes_with("shop_rows")
    [refusal] = cluster.plan(database(version="2")).refusals
    follow_advice(cluster, refusal)
    assert start_anew(Inventory("test", cluster.swarm)).swarm.nodes_with("shop_rows")


def test_a_volume_that_is_created_again_on_the_same_node_is_not_covered():
    cluster = deployed()
    cluster.may_be_deleted = ROWS
    assert list(temporary_volume_states(cluster.swarm))
    cluster.services.clear()
    cluster.set_data_label("n0", "shop_rows", None)

    cluster.deploy(database(on="n0"))
    assert protected_on(cluster, "n0") == ["shop_rows"]


def test_restored_files_are_not_covered(monkeypatch):
    monkeypatch.setattr("volumes.replace.pin_services", lambda _: None)
    cluster = deployed()
    cluster.may_be_deleted = ROWS
    inventory = Inventory("test", cluster.swarm)
    label_restored_copies(inventory, cluster.nodes["n0"], ["shop_rows"])
    cluster.save(inventory)
    assert protected_on(cluster, "n0") == ["shop_rows"]


@pytest.mark.parametrize("is_lost", [False, True])
def test_a_deployment_that_was_rolled_back_can_be_repeated(is_lost):
    cluster = deployed()
    before = cluster.services["shop_db"].spec
    if is_lost:
        del cluster.nodes["n0"]
    cluster.may_be_deleted = ROWS
    assert not cluster.deploy(database(on="n1")).refusals

    cluster.run(before)
    cluster.may_be_deleted = ROWS
    assert not cluster.deploy(database(on="n1")).refusals
    assert cluster.nodes_of("shop_db") == {"n1"}


@pytest.mark.parametrize("facts", [{"before_recovery": ROWS}, {"in_bucket": ROWS}])
def test_remembered_data_stays_given_up_until_a_later_copy_has_really_existed(facts):
    cluster = Cluster()
    cluster.may_be_deleted = ROWS

    # The first attempt fails before it has created the volume.
    plan = cluster.deploy(database(on="n0"), **facts)
    cluster.services.clear()
    inventory = Inventory("test", cluster.swarm)
    remove_unused_data_labels(inventory, plan.data_labels, mounted=())
    cluster.save(inventory)
    assert not cluster.deploy(database(on="n0"), **facts).refusals

    cluster.services.clear()
    del cluster.nodes["n0"]
    [refusal] = cluster.plan(database(), **facts).refusals
    assert "waits for shop_rows" in refusal
    follow_advice(cluster, refusal)
    assert not cluster.plan(database(), **facts).refusals


def test_a_global_service_keeps_its_copy_on_a_node_that_the_same_update_adds():
    cluster = Cluster(2)
    cluster.change("n0", labels={REPORTED_LABEL: "0 "})
    cluster.deploy(request({"db": service("rows", deploy=GLOBAL)}))
    for node_id in cluster.nodes:
        cluster.set_data_label(node_id, "shop_rows", None)

    cluster.may_be_deleted = ROWS
    cluster.take_inventory()
    assert (protected_on(cluster, "n0"), protected_on(cluster, "n1")) == ([], ["shop_rows"])


def test_a_later_volume_of_a_template_is_not_removed_with_its_stack():
    cluster = Cluster()
    cluster.may_be_deleted = frozenset({"rows-1", "files"})
    cluster.deploy(request({"db": service("rows")}, volumes={"rows": {"name": "rows-{{.Task.Slot}}"}}))
    assert cluster.consents.labels[DELETE_LABEL] == '["files"]'


def test_an_entry_that_an_earlier_version_has_stored_is_spent():
    cluster = deployed()
    cluster.consents = parse_consents({DELETE_LABEL: '["shop_rows"]'})
    assert protected_on(cluster, "n0") == ["shop_rows"]
    cluster.may_be_deleted = ROWS
    follow_advice(cluster, data_in_the_way(cluster.swarm, cluster.nodes["n0"]))
    assert protected_on(cluster, "n0") == []


def test_a_path_that_ends_like_a_repeated_entry_can_be_given_up():
    assert Consent(Consents().new_entry("/srv/site@2")).name == "/srv/site@2"


def test_an_entry_for_a_node_that_is_down_covers_that_node_and_no_later_one():
    cluster = deployed()
    cluster.change("n0", is_ready=False)
    cluster.may_be_deleted = {"n0"}
    assert cluster.consents.cover_node("n0", "n0")
    assert not gives_up_former_member("n0", "later", cluster.consents.listed[0])


def test_a_spent_entry_does_not_allow_replicas_on_several_nodes():
    cluster = Cluster()
    cluster.consents = Consents([Consent("shop_rows", is_spent=True)])
    deploy = {"placement": {"max_replicas_per_node": 1}, "labels": APPLICATION}
    assert cluster.plan(request({"db": service("rows", replicas=3, deploy=deploy)})).refusals
