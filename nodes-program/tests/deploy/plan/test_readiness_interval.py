"""What the readiness check waits for and how often, and what happens to the services of earlier versions."""

from collections import defaultdict
from dataclasses import replace

import pytest
from helpers.cluster import actions, request, service
from helpers.shop import Shop, web

from deploy.model.facts import ImageConfig
from deploy.plan import readiness
from deploy.plan.health_checks import with_health_checks
from deploy.plan.operations import Action
from shared.service_labels import INGRESS_LABEL, ROUTES_LABEL

RELEASED_START_INTERVAL = 1_000_000_001
ROUTE = {
    "labels": {
        ROUTES_LABEL: "shop.example.org",
        "traefik.enable": "true",
        "traefik.http.routers.shop_example_org.rule": "Host(`shop.example.org`)",
        "traefik.http.routers.shop_example_org.service": "web",
        "traefik.http.services.web.loadbalancer.server.port": "8000",
    }
}


class CheckedShop(Shop):
    """Adds the checks to each plan, as a deployment with `readinessCheck` does."""

    def __init__(self):
        super().__init__()
        self.change("n0", engine_version="29.0.0")
        proxy = service(deploy={"labels": {INGRESS_LABEL: "loadBalancer"}})
        self.deploy(request({"proxy": proxy}, name="ingress"))

    def plan(self, asked, **facts):
        plan = super().plan(replace(asked, readiness_check=True), **facts)
        plan = with_health_checks(plan, self.swarm, defaultdict(ImageConfig))
        return readiness.with_readiness_checks(plan, self.swarm, plan.services)


@pytest.fixture
def upgraded(monkeypatch):
    shop = CheckedShop()
    with monkeypatch.context() as released:
        released.setattr(readiness, "START_INTERVAL", RELEASED_START_INTERVAL)
        shop.release(web(1, deploy=ROUTE))
    assert shop.web.container["Healthcheck"]["StartInterval"] == RELEASED_START_INTERVAL
    return shop


@pytest.mark.parametrize(("keys", "seconds"), [({}, 0.25), ({"healthcheck": {"test": "check"}}, 1)])
def test_only_the_readiness_check_runs_four_times_a_second(keys, seconds):
    shop = CheckedShop()
    shop.release(web(1, deploy=ROUTE, **keys))
    assert shop.web.first_check_seconds == pytest.approx(seconds)
    assert actions(shop.release(web(1, deploy=ROUTE, **keys))) == {"web": Action.KEEP}


def test_an_unchanged_service_keeps_its_interval_and_its_tasks(upgraded):
    tasks = upgraded.services["shop_web"].tasks
    assert actions(upgraded.release(web(1, deploy=ROUTE))) == {"web": Action.KEEP}
    assert upgraded.services["shop_web"].tasks == tasks


def test_a_rollback_does_not_list_the_interval(upgraded):
    upgraded.release(web(2, deploy=ROUTE))
    assert upgraded.web.first_check_seconds == 0.25
    assert upgraded.roll_back().changes == ["shop_web: image"]


def test_a_service_from_before_the_check_keeps_its_spec_until_its_next_version(monkeypatch):
    shop = CheckedShop()
    with monkeypatch.context() as released:
        released.setattr(readiness, "candidates", lambda _: [])
        shop.release(web(1, deploy=ROUTE))
    before = shop.services["shop_web"]

    assert actions(shop.release(web(1, deploy=ROUTE))) == {"web": Action.KEEP}
    assert shop.services["shop_web"] == before
    shop.release(web(2, deploy=ROUTE))
    assert shop.web.readiness_ports == [8000]


DEBUGGER = {
    ROUTES_LABEL: "shop.example.org debug.example.org",
    "traefik.http.routers.debug_example_org.rule": "Host(`debug.example.org`)",
    "traefik.http.routers.debug_example_org.service": "debug",
    "traefik.http.services.debug.loadbalancer.server.port": "9229",
}


@pytest.mark.parametrize(
    ("labels", "ports"),
    [
        (DEBUGGER, [8000, 9229]),
        ({**DEBUGGER, "digitalocean-swarm.allow-5xx": "debug.example.org"}, [8000]),
        ({"digitalocean-swarm.allow-5xx": "true"}, [8000]),
        ({"digitalocean-swarm.listens": "false"}, []),
    ],
)
def test_the_check_does_not_wait_for_a_port_that_may_stay_closed(labels, ports):
    shop = CheckedShop()
    shop.release(web(1, deploy={"labels": {**ROUTE["labels"], **labels}}))
    assert shop.web.readiness_ports == ports
