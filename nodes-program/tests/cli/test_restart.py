"""`restart` refuses where it would do nothing, or leave a service worse off."""

from dataclasses import replace

import pytest
from helpers.cluster import Cluster, request, service

from cli.restart import reasons_not_to_restart
from model.swarm import Availability


def deployed(entry):
    cluster = Cluster()
    cluster.deploy(request({"web": entry}))
    return cluster


def first_reason(cluster, change=lambda spec: spec):
    web = cluster.services["shop_web"]
    return next(reasons_not_to_restart(cluster.swarm, replace(web, spec=change(web.spec))), "")


@pytest.mark.parametrize("entry", [service(), service("rows"), service("rows", deploy={"mode": "global"})])
def test_a_server_may_restart_also_while_it_is_restarting(entry):
    assert first_reason(deployed(entry)) == first_reason(deployed(entry), lambda spec: spec.forced()) == ""


@pytest.mark.parametrize(
    ("change", "reason"),
    [
        (lambda spec: spec.with_replicas(0), "scaled to 0"),
        (lambda spec: spec.with_labels({"digitalocean-swarm.lifecycle": "one-off"}), "run shop_web"),
        (lambda spec: spec.with_template(spec.template.changed(Placement={})), "without its data"),
        (lambda spec: spec.with_template(spec.template.with_container(Image="app:2")), "a different version"),
    ],
)
def test_refusals(change, reason):
    assert reason in first_reason(deployed(service("rows")), change)


def test_a_task_on_a_paused_node_is_not_stopped():
    cluster = deployed(service("rows"))
    cluster.change(cluster.services["shop_web"].node_ids[0], availability=Availability.PAUSE)
    assert "no node could start" in first_reason(cluster)
