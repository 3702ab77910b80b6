"""An encrypted network is refused wherever it would carry nothing, unless the stack may work with it."""

from dataclasses import replace

import pytest
from helpers.cluster import Cluster, request, service

from checks import swarm as checks
from deploy.model.facts import Facts
from deploy.plan.networks import MTU_OPTION
from deploy.plan.planner import plan_deployment
from model.labels import RETIRING_LABEL
from model.quorum import Quorum
from model.swarm import Network

ENCRYPTED = {"driver_opts": {"encrypted": ""}}
EXTERNAL = {"external": True, "name": "shared"}


def with_network(declared, replicas=1, **fields):
    asked = request({"web": service(replicas=replicas)}, **fields)
    return replace(asked, compose={**asked.compose, "networks": {"default": declared}})


def cluster_of(size=2):
    cluster = Cluster(size)
    cluster.networks["shared"] = Network("shared", id="shared", options={"encrypted": ""})
    return cluster


def plan_on(cluster, asked, is_recovery=False, **swarm):
    facts = Facts(is_recovery=is_recovery)
    return plan_deployment(asked, replace(cluster.swarm, **{"has_cloud_firewall": True, **swarm}), facts)


def verdict(cluster, asked, **swarm):
    """Returns "refused", "warned" or "accepted". A refusal or a warning must name the setting."""
    plan = plan_on(cluster, asked, **swarm)
    assert all("encryptedOverlays" in text for text in plan.refusals)
    if plan.refusals:
        return "refused"
    return "warned" if any("encryptedOverlays" in warning.text for warning in plan.warnings) else "accepted"


@pytest.mark.parametrize("declared", [ENCRYPTED, {"driver_opts": {"encrypted": "false"}}, EXTERNAL])
@pytest.mark.parametrize(
    ("size", "swarm", "expected"),
    [
        (2, {}, "refused"),
        (2, {"has_tunnel": True}, "accepted"),
        (1, {}, "warned"),
        (2, {"has_cloud_firewall": False}, "warned"),
    ],
)
def test_a_new_encrypted_network(declared, size, swarm, expected):
    assert verdict(cluster_of(size), with_network(declared), **swarm) == expected


def test_other_networks_get_no_message():
    assert verdict(cluster_of(), with_network({})) == "accepted"

    unused = with_network({})
    unused.compose["networks"].update(own=ENCRYPTED, other=EXTERNAL)
    assert verdict(cluster_of(), unused) == "accepted"


def test_a_droplet_that_is_being_replaced_counts_as_one_node():
    cluster = cluster_of()
    cluster.nodes["n0"] = replace(cluster.nodes["n0"], labels={RETIRING_LABEL: "true"})
    assert verdict(cluster, with_network(ENCRYPTED)) == "warned"


@pytest.mark.parametrize("declared", [ENCRYPTED, EXTERNAL])
def test_a_network_that_the_stack_already_has_gets_a_warning(declared):
    cluster = cluster_of()
    asked = with_network(declared)
    assert verdict(cluster, replace(asked, shown=[asked.compose, asked.compose])) == "warned"
    assert verdict(cluster, replace(asked, shown=[asked.compose, with_network({}).compose])) == "refused"

    cluster.deploy(asked)
    assert verdict(cluster, asked) == "warned"
    assert verdict(cluster, with_network({**ENCRYPTED, "name": "another"})) == "refused"


def test_a_recovery_is_not_refused():
    asked = with_network(ENCRYPTED, was_deployed=True)
    assert verdict(cluster_of(), asked) == "refused"
    assert verdict(cluster_of(), asked, is_recovery=True) == "warned"


@pytest.mark.parametrize(
    ("options", "mtu"),
    [({"encrypted": ""}, "1472"), ({"encrypted": "", MTU_OPTION: "1400"}, "1400"), ({}, None)],
)
def test_only_an_encrypted_network_without_an_mtu_gets_that_of_the_tunnel(options, mtu):
    [network] = plan_on(
        cluster_of(), with_network({"driver_opts": options}), has_tunnel=True
    ).networks_to_create
    assert network.options.get(MTU_OPTION) == mtu


@pytest.mark.parametrize(
    ("mtu", "is_changed"), [({}, False), ({MTU_OPTION: "1472"}, False), ({MTU_OPTION: "1400"}, True)]
)
def test_an_existing_network_is_unchanged_with_and_without_the_mtu_of_the_tunnel(mtu, is_changed):
    cluster = cluster_of()
    cluster.deploy(with_network(ENCRYPTED))
    cluster.networks["shop_default"] = replace(
        cluster.networks["shop_default"], options={"encrypted": "", **mtu}
    )

    plan = plan_on(cluster, with_network(ENCRYPTED), has_tunnel=True)
    assert (bool(plan.refusals), plan.networks_to_create, plan.networks_to_remove) == (is_changed, [], [])


@pytest.mark.parametrize(
    ("replicas", "has_tunnel", "has_cloud_firewall", "is_reported"),
    [(2, False, True, True), (1, False, True, False), (2, True, True, False), (2, False, False, False)],
)
def test_status_reports_a_network_that_cannot_connect_its_tasks(
    monkeypatch, replicas, has_tunnel, has_cloud_firewall, is_reported
):
    monkeypatch.setattr(checks, "has_cloud_firewall", lambda: has_cloud_firewall)
    cluster = cluster_of()
    cluster.deploy(with_network(ENCRYPTED, replicas))

    problems = checks.check_swarm(replace(cluster.swarm, has_tunnel=has_tunnel), Quorum([]))
    assert [problem.about for problem in problems if "encryptedOverlays" in problem.fix] == (
        ["shop_default"] if is_reported else []
    )
