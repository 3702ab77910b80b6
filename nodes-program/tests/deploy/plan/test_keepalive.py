"""Services get a keepalive time below the timeout of a virtual IP, and no task restarts for it."""

import pytest
from helpers.cluster import Cluster, actions, request, service

from deploy.plan.keepalive import SETTING
from deploy.plan.operations import Action


def deploy(cluster, **keys):
    return actions(cluster.deploy(request({"db": service("rows", **keys)})))["db"]


def sysctls(cluster):
    return cluster.services["shop_db"].spec.template.container.get("Sysctls")


@pytest.mark.parametrize(
    ("written", "expected"),
    [
        ({}, {SETTING: "600"}),
        ({"sysctls": {"net.core.somaxconn": "9"}}, {SETTING: "600", "net.core.somaxconn": "9"}),
        ({"sysctls": {SETTING: "60"}}, {SETTING: "60"}),
    ],
)
def test_a_new_service_gets_the_time_and_then_keeps_its_tasks(written, expected):
    cluster = Cluster(1)
    deploy(cluster, **written)
    assert sysctls(cluster) == expected
    assert deploy(cluster, **written) is Action.KEEP


def test_a_service_on_the_hosts_network_gets_no_time():
    cluster = Cluster(1)
    asked = request({"db": service(networks={"host": {}})})
    asked.compose["networks"]["host"] = {"external": True, "name": "host"}
    assert not cluster.deploy(asked).refusals
    assert sysctls(cluster) is None


@pytest.mark.parametrize("had_time", [False, True])
def test_only_a_change_that_restarts_the_tasks_anyway_changes_the_time(had_time):
    cluster = Cluster(1)
    deploy(cluster)
    if not had_time:
        spec = cluster.services["shop_db"].spec
        container = {key: value for key, value in spec.template.container.items() if key != "Sysctls"}
        cluster.run(spec.with_template(spec.template.changed(ContainerSpec=container)))
    tasks = cluster.services["shop_db"].tasks

    for keys in ({}, {"ports": [{"published": 5432, "target": 5432}]}, {"deploy": {"labels": {"a": "b"}}}):
        deploy(cluster, **keys)
        assert cluster.services["shop_db"].tasks == tasks

    deploy(cluster, image="app:2")
    assert sysctls(cluster) == {SETTING: "600"}
