"""A node gets more than 100 published ports only without the userland proxy, or if they have run before."""

from dataclasses import replace

import pytest
from helpers.cluster import Cluster, request, service
from helpers.preview import preview_on
from helpers.shop import released

from deploy.apply.locks import claim, claims_of_others
from deploy.model.facts import Facts, UserlandProxy
from deploy.plan.planner import plan_deployment
from model.published import published_ports
from model.swarm import Availability

ON = UserlandProxy(True)
OFF = UserlandProxy(False)
UNKNOWN = UserlandProxy(None, "the node is down")


def publishing(number, first=10000, mode="ingress", **keys):
    ports = [{"target": port, "published": port, "mode": mode} for port in range(first, first + number)]
    return service(ports=ports, **keys)


def media(number, name="shop", **keys):
    return request({"media": publishing(number, **keys)}, name)


def cluster_of(version="29.10.2"):
    cluster = Cluster()
    for node_id, name in zip(cluster.nodes, ("manager-0", "web-0", "web-1")):
        cluster.change(node_id, name=name, engine_version=version, is_manager=node_id == "n0")
    return cluster


def plan_on(cluster, asked, proxies=(ON, ON, ON), is_own=False, **facts):
    """Plans twice, as a deployment does. Only the nodes that the first plan names are asked."""
    swarm = replace(cluster.swarm, has_cloud_firewall=not is_own)
    asked_nodes = plan_deployment(asked, swarm, Facts(**facts)).port_check.nodes_to_ask
    answers = {node_id: proxy for node_id, proxy in zip(cluster.nodes, proxies) if node_id in asked_nodes}
    return plan_deployment(asked, swarm, Facts(**facts, userland_proxies=answers))


def verdict(*arguments, **facts):
    plan = plan_on(*arguments, **facts)
    assert all("userland proxy" in text for text in plan.refusals)
    if plan.refusals:
        return "refused"
    return "warned" if any("userland proxy" in warning.text for warning in plan.warnings) else "accepted"


def test_no_node_is_asked_up_to_the_limit():
    plan = plan_on(cluster_of(), media(100))
    assert (plan.refusals, plan.port_check.nodes_to_ask) == ([], frozenset())


@pytest.mark.parametrize("mode", ["ingress", "host"])
@pytest.mark.parametrize(
    ("proxies", "expected"),
    [
        ((ON, ON, ON), "refused"),
        ((OFF, OFF, OFF), "accepted"),
        ((OFF, OFF, ON), "refused"),
        ((ON, OFF, OFF), "refused"),
        ((OFF, OFF, UNKNOWN), "warned"),
        ((OFF, UNKNOWN, UNKNOWN), "refused"),
    ],
)
def test_a_new_range_needs_every_node_without_the_proxy(mode, proxies, expected):
    assert verdict(cluster_of(), media(101, mode=mode), proxies) == expected


def test_the_error_names_the_ports_the_nodes_the_limit_and_the_setting():
    [refusal] = plan_on(cluster_of(), media(101), (OFF, ON, ON)).refusals
    assert "101 ports are too many for web-0, web-1 (101 of shop_media). The limit is 100" in refusal
    assert "`daemon.raw.userland-proxy` to false" in refusal

    [refusal] = plan_on(cluster_of(), media(101), is_own=True).refusals
    assert '`"userland-proxy": false` to /etc/docker/daemon.json' in refusal


def test_the_mesh_also_costs_a_drained_node():
    cluster = cluster_of()
    cluster.change("n0", availability=Availability.DRAIN)
    assert verdict(cluster, media(101), (ON, OFF, OFF)) == "refused"


def test_ports_on_the_host_count_only_where_their_service_may_run():
    assert verdict(cluster_of(), media(101, mode="host", on="n1"), (ON, OFF, ON)) == "accepted"

    first = publishing(60, mode="host", on="n1")
    for node, expected in (("n2", "accepted"), ("n1", "refused")):
        second = publishing(60, 20000, mode="host", on=node)
        assert verdict(cluster_of(), request({"a": first, "b": second})) == expected


def test_single_ports_add_up_even_if_docker_chooses_their_numbers():
    services = {f"s{number}": service(ports=[{"target": 80}]) for number in range(101)}
    assert verdict(cluster_of(), request(services)) == "refused"


def test_stacks_add_up():
    cluster = cluster_of()
    cluster.deploy(media(60, "other", first=20000))
    assert verdict(cluster, media(40)) == "accepted"
    assert verdict(cluster, media(41)) == "refused"
    assert verdict(cluster, replace(media(41), removed_stacks=["other"])) == "accepted"


def test_concurrent_deployments_add_up(tmp_path, monkeypatch):
    planned = cluster_of().plan(media(60, "other", first=20000)).services["other_media"]
    (tmp_path / "other").mkdir()
    monkeypatch.chdir(tmp_path / "other")
    claim([], [], [published_ports(planned.spec)])

    _, _, claimed = claims_of_others()
    assert verdict(cluster_of(), media(40), claimed_ports=claimed) == "accepted"
    assert verdict(cluster_of(), media(41), claimed_ports=claimed) == "refused"


@pytest.mark.parametrize(("prune", "expected"), [(True, "accepted"), (False, "refused")])
def test_a_service_that_leaves_the_file_counts_only_if_it_stays(prune, expected):
    cluster = cluster_of()
    cluster.deploy(media(60))
    assert verdict(cluster, request({"new": publishing(60, 20000)}, prune=prune)) == expected


@pytest.mark.parametrize(
    ("version", "mode", "expected"),
    [
        ("29.7.2", "ingress", "warned"),
        ("20.10.24+dfsg1", "ingress", "warned"),
        ("29.7.2", "host", "refused"),
        ("29.8.0", "ingress", "refused"),
        ("30.0.0", "ingress", "refused"),
        ("dev", "ingress", "refused"),
    ],
)
def test_the_mesh_of_an_older_engine_only_gets_advice(version, mode, expected):
    assert verdict(cluster_of(version), media(101, mode=mode)) == expected
    assert verdict(cluster_of(version), media(101, mode=mode), (OFF, OFF, OFF)) == "accepted"


def test_a_running_range_blocks_no_hotfix():
    cluster = cluster_of()
    cluster.deploy(media(500))
    assert verdict(cluster, media(500, image="app:2")) == "warned"
    assert verdict(cluster, media(500, image="app:2"), (OFF, OFF, OFF)) == "accepted"
    assert verdict(cluster, media(500, image="app:2"), (UNKNOWN,) * 3) == "accepted"
    assert verdict(cluster, media(400)) == "warned"
    assert verdict(cluster, media(510)) == "warned"
    assert verdict(cluster, media(511)) == "refused"


def test_the_range_of_another_stack_blocks_only_a_new_range():
    cluster = cluster_of()
    cluster.deploy(media(1))
    cluster.deploy(media(500, "other", first=20000))
    assert plan_on(cluster, media(1, image="app:2")).port_check.nodes_to_ask == frozenset()
    assert verdict(cluster, media(2)) == "warned"
    assert verdict(cluster, media(50)) == "refused"


def test_a_revert_brings_a_range_back():
    shop = released({"media": publishing(500)}, {"media": publishing(1)})
    previous, live = shop.history
    assert verdict(shop, media(500), live=live) == "refused"
    assert verdict(shop, media(500), live=live, previous=previous) == "warned"
    assert verdict(shop, media(600), live=live, previous=previous) == "refused"


def test_a_recovery_is_not_refused():
    assert verdict(cluster_of(), replace(media(500), was_deployed=True)) == "warned"
    assert verdict(cluster_of(), media(500), is_recovery=True) == "warned"


@pytest.mark.parametrize(
    ("proxy", "arguments", "warnings"),
    [(ON, [], 1), (ON, ["0", "without-proxy"], 0), (OFF, [], 0), (UNKNOWN, [], 0)],
)
def test_the_preview_only_warns_because_its_update_may_turn_the_proxy_off(
    proxy, arguments, warnings, monkeypatch, capsys
):
    monkeypatch.setattr(
        "deploy.inspect.userland_proxy.read_userland_proxies", lambda ids, _: dict.fromkeys(ids, proxy)
    )
    monkeypatch.setattr("nodes.listening.read_listening_services", dict)

    messages = preview_on(cluster_of(), media(101), monkeypatch, capsys, *arguments)
    assert messages["refusals"] == []
    assert sum("would be refused, unless" in text for text in messages["warnings"]) == warnings
