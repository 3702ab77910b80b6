"""Replicas that share a node give a warning only if another node fits, and only some services are moved."""

import base64

import pytest
from helpers.cluster import APPLICATION, GIB, Cluster, request, said, service

from checks.spread import allows_extra_replica, replicas_on_one_node
from deploy.apply.extra_replica import with_extra_replica, without_extra_replica
from model.labels import RETIRING_LABEL
from model.spread import spare_nodes
from model.swarm import Availability

START_FIRST = {"update_config": {"order": "start-first"}}
CHECKED = {"deploy": START_FIRST, "healthcheck": {"test": ["CMD", "true"]}}


def running_on(nodes, *mounts, size=2, **keys):
    cluster = Cluster(size)
    cluster.deploy(request({"web": service(*mounts, replicas=len(nodes), **keys)}))
    cluster.run(cluster.services["shop_web"].spec, nodes)
    return cluster


def warnings(cluster):
    return list(replicas_on_one_node(cluster.swarm, cluster.services.values()))


@pytest.mark.parametrize(
    ("keys", "is_moved", "needs_stop_first"),
    [
        (CHECKED, True, False),
        ({}, False, False),
        ({"deploy": START_FIRST}, False, True),
        ({**CHECKED, "environment": {"SHARD": "{{ .Task.Slot }}"}}, False, True),
        ({**CHECKED, "hostname": "web-{{.Task.Slot}}"}, False, True),
    ],
)
def test_the_advice_depends_on_whether_a_restart_spreads_the_service(keys, is_moved, needs_stop_first):
    cluster = running_on(["n0", "n0"], **keys)
    [warning] = warnings(cluster)

    assert "all 2 replicas of shop_web run on n0 (n0), although n1 (n1) has room" in warning.what
    assert ("stop-first" in warning.fix) == needs_stop_first
    assert allows_extra_replica(cluster.services["shop_web"].spec) == is_moved


@pytest.mark.parametrize(
    ("kind", "text", "templating", "is_moved"),
    [
        ("Config", b"{{.Task.Slot}}", {"Name": "golang"}, False),
        ("Config", b"{{.Task.Slot}}", None, True),
        ("Config", b"{{.Node.ID}}", {"Name": "golang"}, True),
        ("Secret", b"", {"Name": "golang"}, False),
        ("Secret", b"", None, True),
    ],
)
def test_a_slot_template_may_be_in_a_file(monkeypatch, kind, text, templating, is_moved):
    stored = {f"/{kind.lower()}s/id": {"Spec": {"Data": base64.b64encode(text), "Templating": templating}}}
    monkeypatch.setattr("client.slots.ask", lambda _, path: stored[path])
    spec = running_on(["n0", "n0"], **CHECKED).services["shop_web"].spec
    template = spec.template.with_container(**{f"{kind}s": [{f"{kind}ID": "id"}]})

    assert allows_extra_replica(spec.with_template(template)) == is_moved


def test_no_warning_if_nothing_can_be_gained():
    assert not warnings(running_on(["n0"]))
    assert not warnings(running_on(["n0", "n1"], size=3))
    assert not warnings(running_on(["n0", "n0"], size=1))
    assert not warnings(running_on(["n0", "n0"], on="n0"))
    assert not warnings(running_on(["n0", "n0"], "uploads", labels=APPLICATION))


@pytest.mark.parametrize(
    "change",
    [
        {"is_ready": False},
        {"availability": Availability.DRAIN},
        {"availability": Availability.PAUSE},
        {"labels": {RETIRING_LABEL: "true"}},
        {"resources": {"MemoryBytes": GIB // 2}},
    ],
)
def test_no_warning_if_the_other_node_does_not_fit(change):
    cluster = running_on(["n0", "n0"], deploy={"resources": {"reservations": {"memory": "1g"}}})
    assert warnings(cluster)

    cluster.change("n1", **change)
    assert not warnings(cluster)


@pytest.mark.parametrize(("preferences", "spare"), [([], ["n2"]), ([{"spread": "node.labels.zone"}], [])])
def test_three_replicas_get_a_third_node_unless_preferences_decide(preferences, spare):
    cluster = running_on(["n0", "n0", "n1"], size=3, deploy={"placement": {"preferences": preferences}})

    assert [node.id for node in spare_nodes(cluster.swarm, cluster.services["shop_web"])] == spare
    assert not warnings(cluster)


@pytest.mark.parametrize("size", [1, 2])
def test_pinned_replicas_give_no_warning_on_one_droplet(size):
    plan = Cluster(size).plan(request({"web": service("uploads", replicas=2)}))
    assert ("all 2 replicas" in said(plan)) == (size > 1)


def test_removing_the_extra_replica_restores_the_spec_but_keeps_a_manual_count():
    spec = running_on(["n0", "n0"], on="n0").services["shop_web"].spec
    scaled = with_extra_replica(spec)

    assert scaled.replicas == 3
    assert without_extra_replica(scaled.with_constraints(["node.id!=n1"])) == spec
    assert without_extra_replica(scaled.with_replicas(5)) == spec.with_replicas(5)
    assert without_extra_replica(spec) == spec
