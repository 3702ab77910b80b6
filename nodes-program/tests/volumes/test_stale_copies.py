"""No service starts silently on a copy that is abandoned, was moved away, or is incomplete."""

import json

import pytest
from helpers.cluster import Cluster, request, said, service
from hypothesis import given
from hypothesis import strategies as st

from cli.dialog import Refusal
from model.abandoned import abandoned_copies, known_abandoned
from model.copy import parse_copies
from model.labels import ABANDONED_LABEL, key_of
from volumes import archive, move
from volumes.disks import Content, OnDisk
from volumes.find_nodes import find_origin
from volumes.inspect import describe_copy

KINDS = pytest.mark.parametrize(("source", "name"), [("rows", "shop_rows"), ("/srv/db", "/srv/db")])
SPREAD = {"placement": {"max_replicas_per_node": 1}}


def mark(cluster):
    """Does what follows each deployment."""
    for node in cluster.swarm.nodes:
        marks = abandoned_copies(cluster.swarm, node, known_abandoned(node))
        cluster.change(node.id, labels={**node.labels, ABANDONED_LABEL: json.dumps(marks)})


def removed_stack(source="rows", name="shop_rows", size=3):
    """A database has abandoned its copy on n0, and has gone on with a copy on n1. Its stack is removed."""
    cluster = Cluster(size)
    for node_id in ("n0", "n1"):
        cluster.give_up(name)
        assert not cluster.deploy(request({"db": service(source, on=node_id)})).refusals
    mark(cluster)
    cluster.may_be_deleted = frozenset()
    cluster.services.clear()
    return cluster


def previewed(plan):
    return "\n".join(warning.text for warning in plan.warnings if warning.is_in_preview)


@pytest.mark.parametrize("value", ["here", "n1", "in-memory", "held:here", "incoming", "moved", "abandoned"])
@pytest.mark.parametrize("marks", ["{}", '{"rows": "here"}'])
def test_a_label_is_written_as_it_was_read(value, marks):
    assert parse_copies({key_of("rows"): value, ABANDONED_LABEL: marks})["rows"].label_value == value


def test_the_list_of_volumes_shows_both_kinds_of_abandoned_copies_as_old():
    cluster = removed_stack()
    cluster.set_data_label("n2", "shop_rows", "abandoned")
    copies = [describe_copy(cluster.swarm, node, "shop_rows") for node in cluster.swarm.nodes]
    assert [(copy["state"], copy.get("isAbandoned")) for copy in copies] == [
        ("old", True),
        ("current", None),
        ("old", True),
    ]


@KINDS
@pytest.mark.parametrize("replicas", [1, 2])
def test_a_stack_returns_to_the_current_copy_without_a_word_of_the_other(source, name, replicas):
    cluster = removed_stack(source, name)
    plan = cluster.deploy(request({"db": service(source, replicas=replicas)}))
    assert (cluster.nodes_of("shop_db"), "abandoned" in said(plan)) == ({"n1"}, False)


@KINDS
def test_a_constraint_selects_the_abandoned_copy_with_a_warning_that_names_both_copies(source, name):
    cluster = removed_stack(source, name)
    asked = request({"db": service(source, on="n0"), "backup": service(f"{source}:ro")})
    warning = previewed(cluster.deploy(asked))
    assert f"shop_db starts on an abandoned copy of {name} on n0" in warning
    assert "The current copy is on n1 (n1). This deployment abandons" in warning
    assert cluster.nodes_of("shop_db") == cluster.nodes_of("shop_backup") == {"n0"}

    mark(cluster)
    assert said(cluster.plan(asked)) == ""


@KINDS
def test_a_deployed_service_returns_to_the_abandoned_copy_only_with_delete_data(source, name):
    cluster = removed_stack(source, name)
    cluster.deploy(request({"db": service(source)}))
    asked = request({"db": service(source, on="n0")})
    assert "is on n1 (n1), which its constraints exclude" in cluster.plan(asked).refusals[0]

    cluster.may_be_deleted = frozenset({name})
    plan = cluster.deploy(asked)
    assert f"shop_db starts on an abandoned copy of {name} on n0" in previewed(plan)
    assert "starts empty" not in said(plan)
    assert cluster.nodes_of("shop_db") == {"n0"}


def test_a_constraint_that_allows_another_node_selects_no_abandoned_copy():
    db = service("rows", deploy={"placement": {"constraints": ["node.hostname!=n1"]}})
    assert (
        "is on n1 (n1), which its constraints exclude"
        in removed_stack().plan(request({"db": db})).refusals[0]
    )


@KINDS
@pytest.mark.parametrize("size", [2, 3])
@pytest.mark.parametrize("value", ["here", "abandoned", "moved", "incoming"])
def test_a_stack_is_refused_if_only_a_stale_copy_is_left(source, name, size, value):
    cluster = removed_stack(source, name, size)
    del cluster.nodes["n1"]
    cluster.set_data_label("n0", name, value)
    [refusal] = cluster.plan(request({"db": service(source)})).refusals
    assert (f"volumes move {name} n0" in refusal) == (value != "incoming")
    assert f"volumes restore {name} n{2 if size == 3 else 0}" in refusal
    assert ("deleteData" if size == 3 else "To start without that data, delete the copy on n0") in refusal


@KINDS
@pytest.mark.parametrize("value", ["here", "abandoned", "moved", "incoming"])
def test_delete_data_starts_a_stack_beside_its_stale_copy(source, name, value):
    cluster = removed_stack(source, name)
    del cluster.nodes["n1"]
    cluster.set_data_label("n0", name, value)
    cluster.may_be_deleted = frozenset({name})
    assert not cluster.deploy(request({"db": service(source)})).refusals
    assert cluster.nodes_of("shop_db") == {"n2"}


@pytest.mark.parametrize(
    "other", [service("rows:ro"), service("rows", replicas=2, deploy=SPREAD), service("rows", replicas=2)]
)
def test_readers_and_replicas_do_not_start_on_the_abandoned_copy_either(other):
    cluster = removed_stack()
    del cluster.nodes["n1"]
    assert "n0 (n0) has an abandoned copy" in cluster.plan(request({"other": other})).refusals[0]


def test_a_service_without_replicas_is_not_pinned_to_the_abandoned_copy():
    cluster = removed_stack()
    del cluster.nodes["n1"]
    assert not cluster.deploy(request({"db": service("rows", replicas=0)})).refusals
    mark(cluster)
    assert "has an abandoned copy" in cluster.plan(request({"db": service("rows")})).refusals[0]


def test_a_service_that_runs_on_an_abandoned_copy_gets_its_hotfix_with_a_warning():
    cluster = removed_stack()
    cluster.deploy(request({"db": service("rows", on="n0")}))
    plan = cluster.deploy(request({"db": service("rows", image="app:2")}))
    assert (plan.refusals, cluster.nodes_of("shop_db")) == ([], {"n0"})
    assert "shop_db uses an abandoned copy of shop_rows on n0" in previewed(plan)


def test_a_reader_of_an_abandoned_copy_does_not_begin_to_write_to_it():
    cluster = removed_stack()
    cluster.deploy(request({"db": service("rows:ro", on="n0")}))
    assert cluster.plan(request({"db": service("rows")})).services["shop_db"].spec.pins == {"shop_rows": "n1"}
    del cluster.nodes["n1"]
    assert "has an abandoned copy" in cluster.plan(request({"db": service("rows")})).refusals[0]


def test_spread_replicas_that_could_already_reach_an_abandoned_copy_get_their_hotfix():
    cluster = Cluster()
    cluster.deploy(request({"web": service("rows", replicas=2, deploy=SPREAD)}, was_deployed=True))
    [free] = cluster.nodes.keys() - cluster.nodes_of("shop_web")
    cluster.set_data_label(free, "shop_rows", "abandoned")
    plan = cluster.plan(request({"web": service("rows", replicas=2, deploy=SPREAD, image="app:2")}))
    assert plan.refusals == []
    assert "may start a task on an abandoned copy" in previewed(plan)


@KINDS
@pytest.mark.parametrize(
    ("mode", "keys"),
    [
        ("", {"deploy": {"mode": "global"}}),
        (":ro", {"replicas": 3, "deploy": SPREAD, "labels": {"digitalocean-swarm.disposable": "true"}}),
        (":ro", {"on": "n0"}),
    ],
)
def test_a_service_that_is_not_pinned_gets_a_warning(source, name, mode, keys):
    plan = removed_stack(source, name).plan(request({"other": service(source + mode, **keys)}))
    assert plan.refusals == []
    assert f"an abandoned copy of {name} on n0" in previewed(plan)


def test_a_removed_host_path_may_still_have_outdated_files():
    cluster = removed_stack("/srv", "/srv")
    del cluster.nodes["n1"]
    cluster.set_data_label("n0", "/srv", None)
    mark(cluster)
    assert "Unless you have emptied" in previewed(cluster.deploy(request({"db": service("/srv", on="n0")})))


@pytest.mark.parametrize(("size", "target"), [(2, "n0"), (3, "n2")])
def test_a_service_that_has_lost_its_node_is_advised_to_keep_the_abandoned_copy_if_it_can(size, target):
    cluster = removed_stack(size=size)
    cluster.deploy(request({"db": service("rows")}))
    del cluster.nodes["n1"]
    refusal = cluster.plan(request({"db": service("rows", image="app:2")})).refusals[0]
    assert f"volumes restore shop_rows {target}" in refusal
    assert "deleteData" in refusal
    assert ("delete the copy on n0" in refusal) == (target == "n0")


def test_a_host_path_on_another_node_is_other_data():
    cluster = removed_stack("/srv", "/srv")
    del cluster.nodes["n1"]
    assert said(cluster.plan(request({"web": service("/srv", on="n2")}, name="blog"))) == ""


def test_an_abandoned_copy_does_not_block_an_import_and_does_not_receive_it():
    cluster = removed_stack()
    del cluster.nodes["n1"]
    assert archive.replaced_copies(cluster.swarm, "shop_rows") == {}
    cluster.change("n2", is_manager=True)
    assert archive.choose_import_node(cluster.swarm, cluster.swarm, "shop_rows").id == "n2"


def test_a_command_reads_an_abandoned_copy_only_if_its_node_is_named(monkeypatch):
    cluster = removed_stack()
    monkeypatch.setattr(move, "inspect_disk", lambda *_: {"shop_rows": OnDisk(Content.FILES, [], 0, "/", 1)})
    assert not move.needs_no_transfer(cluster.swarm, cluster.nodes["n0"], "shop_rows")

    del cluster.nodes["n1"]
    assert move.needs_no_transfer(cluster.swarm, cluster.nodes["n0"], "shop_rows")
    assert find_origin(cluster.swarm, "shop_rows", "n0").id == "n0"
    with pytest.raises(Refusal, match="only an abandoned copy on n0"):
        find_origin(cluster.swarm, "shop_rows", "")


services = st.builds(
    lambda mount, replicas, on: service(mount, replicas=replicas, on=on),
    st.sampled_from(["rows", "rows", "rows:ro"]),
    st.sampled_from([1, 1, 0, 2]),
    st.sampled_from([None, None, "n0", "n1", "n2"]),
)
files = st.dictionaries(st.sampled_from("ab"), services, min_size=1)


@given(st.lists(st.tuples(files, st.booleans(), st.booleans()), min_size=1, max_size=4), st.booleans())
def test_no_service_starts_silently_on_an_abandoned_copy_and_no_writer_without_a_constraint(
    steps, is_current_lost
):
    cluster = removed_stack()
    if is_current_lost:
        del cluster.nodes["n1"]
    for file, is_removed_first, may_start_empty in steps:
        if is_removed_first:
            cluster.services.clear()
        cluster.may_be_deleted = frozenset({"shop_rows"} if may_start_empty else ())
        marked = {node.id for node in cluster.swarm.nodes if known_abandoned(node)}

        plan = cluster.deploy(request(file))
        if plan.refusals:
            continue
        for key, entry in file.items():
            is_writer = not entry["volumes"][0]["read_only"]
            for node_id in cluster.nodes_of(f"shop_{key}") & marked:
                assert not is_writer or f"node.hostname=={node_id}" in json.dumps(file)
                assert f"abandoned copy of shop_rows on {node_id}" in previewed(plan)
        mark(cluster)
