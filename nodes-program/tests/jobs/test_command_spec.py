"""The temporary service of `run SERVICE COMMAND`."""

from dataclasses import replace

import pytest
from helpers.cluster import Cluster, request, service

from jobs.command_spec import choose_node, command_spec, live_template
from model.service import UpdateState
from model.swarm import Availability

WEB = "shop_web"
DISPOSABLE = {"digitalocean-swarm.disposable": "true"}


def deployed(web, **fields):
    cluster = Cluster()
    assert not cluster.deploy(request({"web": web}, **fields)).refusals
    return cluster


def run_of(cluster, previous=None):
    web = cluster.services[WEB]
    template = live_template(cluster.swarm, web, previous)
    return command_spec(web, template, choose_node(cluster.swarm, web, template), "manager")


def test_it_has_the_settings_of_the_service_but_nothing_that_leads_a_request_to_it():
    proxy = {"traefik.http.routers.web.rule": "Host(`shop.example.org`)"}
    resources = {"limits": {"memory": "2g"}, "reservations": {"memory": "1g"}}
    web = service(
        "files",
        environment={"KEY": "value"},
        user="1000",
        hostname="front",
        labels=proxy,
        ports=[{"target": 80, "published": 8080}],
        networks={"default": {"aliases": ["site"]}},
        healthcheck={"test": "false"},
        deploy={"labels": proxy, "resources": resources},
    )
    cluster = deployed(web)
    run, spec = run_of(cluster), cluster.services[WEB].spec

    for key in ("Image", "Env", "User", "Mounts"):
        assert run.template.container[key] == spec.template.container[key]
    assert (run.template.networks, run.pins) == (spec.template.networks, spec.pins)
    assert run.template.body["Resources"] == {"Limits": {"MemoryBytes": 2**31}}
    assert not (run.takes_requests or run.has_health_check)
    assert not [word for word in ("traefik", "front", "site", "'web'") if word in str(run.body)]


@pytest.mark.parametrize(
    "web",
    [
        service("files"),
        service("files", labels=DISPOSABLE),
        service("files", deploy={"labels": DISPOSABLE}),
        service("files", "/proc:ro", deploy={"mode": "global"}),
        service("files", deploy={"mode": "global"}, ports=[{"target": 4317, "published": 4317}]),
    ],
)
def test_the_same_mounts_are_data_as_for_the_service(web):
    cluster = deployed(web)
    assert run_of(cluster).data == cluster.services[WEB].spec.data


def test_a_template_gets_the_name_of_the_service():
    web = service("files", environment={"NAME": "{{ .Service.Name }}.{{.Task.Slot}}"})
    run = run_of(deployed(web, volumes={"files": {"name": "{{.Service.Name}}-files"}}))
    assert run.template.environment == ["NAME=shop_web.{{.Task.Slot}}"]
    assert (run.mounted, run.data) == ({"shop_web-files"}, set())


def test_during_an_update_the_old_version_is_live():
    cluster = deployed(service(image="app:1"))
    old = cluster.services[WEB]
    cluster.deploy(request({"web": service(image="app:2")}))
    new = cluster.services[WEB]
    assert run_of(cluster, old.spec).template.image == "app:2"

    for tasks in ([*old.tasks, *new.tasks], []):
        cluster.services[WEB] = replace(new, tasks=tasks, update=UpdateState.UPDATING)
        assert run_of(cluster, old.spec).template.image == "app:1"


def test_it_runs_beside_the_first_replica_or_the_last_container_or_on_any_active_node():
    cluster = deployed(service(replicas=2))
    cluster.run(cluster.services[WEB].spec, on=["n2", "n1"])
    assert run_of(cluster).template.constraints == ["node.id==n2"]

    cluster.change("n2", availability=Availability.PAUSE)
    assert run_of(cluster).template.constraints == ["node.id==n1"]

    cluster.run(cluster.services[WEB].spec.with_replicas(1), on=["n1"])
    cluster.exit(WEB)
    assert run_of(cluster).template.constraints == ["node.id==n1"]

    cluster.change("n1", is_ready=False)
    assert run_of(cluster).template.constraints == ["node.id==n0"]
