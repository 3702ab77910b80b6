"""What a deployment of the proxy makes of the other stacks' sites."""

import socket
from dataclasses import replace
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from itertools import count
from threading import Thread
from unittest.mock import MagicMock

import pytest
from helpers.cluster import Cluster, request, service

from checks.proxy import Proxy
from deploy import deployment
from deploy.plan.operations import Kind, Plan
from deploy.verify import proxy_sites, suspects, waiting
from release.record import Attempt
from shared.service_labels import INGRESS_LABEL, ROUTE_IDS_LABEL, ROUTES_LABEL

BALANCER = "192.0.2.1"
ROUTED = {"Via": "1.1 traefik", "X-Route-Id": "own"}
PAGE = (200, ROUTED)
REFUSED = (403, {"Via": "1.1 traefik"})
NO_PROXY = (503, {})
SHOP = {ROUTES_LABEL: "shop.example.org", ROUTE_IDS_LABEL: "own"}


def proxy_plan(form="loadBalancer", address=BALANCER, flags=()):
    planned = Cluster().plan(request({"traefik": service(command=list(flags))}, "ingress"))
    proxy = planned.services["ingress_traefik"]
    spec = proxy.spec.with_labels({INGRESS_LABEL: form, f"{INGRESS_LABEL}.address": address})
    return Plan(services={spec.name: replace(proxy, spec=spec)})


class Ingress:
    """A swarm with a proxy and a site. A server on loopback responds for the proxy and the load balancer."""

    def __init__(self, monkeypatch, server):
        self.cluster = Cluster(1)
        self.cluster.deploy(request({"web": service()}))
        self.web = self.cluster.services["shop_web"].spec
        self.cluster.run(self.web.with_labels(SHOP))
        self.cluster.run(proxy_plan().services["ingress_traefik"].spec)
        # By the address of the request.
        self.responses = {"": PAGE, BALANCER: PAGE}
        self.attempt = Attempt()

        def connect(proxy, _):
            server.response = self.responses[proxy.via]
            return socket.create_connection(server.server_address)

        patch = monkeypatch.setattr
        patch(Proxy, "connect", connect)
        patch(proxy_sites, "accepts_https", lambda address: address in self.responses)
        patch(proxy_sites, "local_node_id", lambda: "n0")
        patch(proxy_sites, "AttemptStore", lambda *_: MagicMock(read=lambda: self.attempt))
        patch(proxy_sites, "changed_servers", lambda *_: [])
        patch(suspects, "poll_stack", lambda *_: (self.cluster.swarm, []))
        patch(waiting, "time", MagicMock(monotonic=count(step=20).__next__))

    def begin(self, plan=None, is_takeover=False):
        asked = request({}, "ingress")
        return proxy_sites.ProxyCheck(
            MagicMock(), asked, self.cluster.swarm, plan or proxy_plan(), is_takeover
        )


def errors_of(check):
    return " ".join(finding.text for finding in check.errors(MagicMock(), lambda: None))


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        status, headers = self.server.response
        self.send_response_only(status)
        for header in headers.items():
            self.send_header(*header)
        self.end_headers()


@pytest.fixture
def ingress(monkeypatch):
    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        yield Ingress(monkeypatch, server)
        server.shutdown()


@pytest.mark.parametrize(
    ("before", "after", "error"),
    [
        (PAGE, PAGE, ""),
        (PAGE, (500, ROUTED), "responds with 500"),
        (PAGE, (502, ROUTED), "responds with 502"),
        (PAGE, (404, ROUTED), "responds with 404"),
        (PAGE, (301, {**ROUTED, "Location": "/"}), "redirects in a loop"),
        (PAGE, (404, {}), "does not reach shop_web"),
        # No flag asks for a middleware.
        (PAGE, REFUSED, "does not reach shop_web"),
        ((404, ROUTED), (404, ROUTED), ""),
        ((500, ROUTED), (404, {}), ""),
    ],
)
def test_a_site_that_worked_must_still_work(ingress, before, after, error):
    ingress.responses = {"": before, BALANCER: before}
    check = ingress.begin()
    ingress.responses = {"": after, BALANCER: after}
    expected = f"https://shop.example.org {error}, but it worked before the proxy was changed"
    assert errors_of(check) == (expected if error else "")


def test_an_allow_list_is_no_failure_unless_the_load_balancer_loses_the_proxy(ingress):
    check = ingress.begin(proxy_plan(flags=["--entrypoints.http.http.middlewares=via@file,office@swarm"]))
    ingress.responses = {"": REFUSED, BALANCER: REFUSED}
    assert not errors_of(check)

    ingress.responses[BALANCER] = NO_PROXY
    assert "at the load balancer does not reach shop_web" in errors_of(check)
    ingress.responses[""] = PAGE
    assert "at the load balancer still does not" in check.after_rollback(lambda: None)[0]
    ingress.responses[BALANCER] = PAGE
    assert not check.after_rollback(lambda: None)


def test_a_host_name_in_the_users_own_router_is_a_site(ingress):
    rule = {"traefik.enable": "true", "traefik.http.routers.own.rule": "Host(`own.example.org`)"}
    ingress.cluster.run(ingress.web.with_labels({**rule, ROUTE_IDS_LABEL: "own"}))
    check = ingress.begin()
    ingress.responses[""] = (404, {})
    assert "https://own.example.org does not reach" in errors_of(check)


def test_a_site_without_a_load_balancer_keeps_its_certificate(ingress, monkeypatch):
    ingress.cluster.run(proxy_plan("direct").services["ingress_traefik"].spec)
    monkeypatch.setattr(Proxy, "certificate", lambda *_: b"DER")
    check = ingress.begin(proxy_plan("direct"))
    assert not errors_of(check)
    monkeypatch.setattr(Proxy, "certificate", lambda *_: b"")
    assert "has no certificate" in errors_of(check)


def test_a_new_or_unreachable_load_balancer_is_no_fault_of_the_proxy(ingress, monkeypatch):
    moved, unchanged = ingress.begin(proxy_plan(address="192.0.2.2")), ingress.begin()
    ingress.responses[BALANCER] = NO_PROXY
    assert not errors_of(moved)
    monkeypatch.setattr(proxy_sites, "accepts_https", lambda _: False)
    assert not errors_of(unchanged)


def test_a_site_that_is_being_deployed_is_no_fault_of_the_proxy(ingress):
    check = ingress.begin()
    ingress.responses[""] = (500, ROUTED)
    ingress.cluster.run(ingress.web.with_labels({**SHOP, "new": "label"}))
    assert not errors_of(check)


def test_a_site_that_an_interrupted_deployment_has_broken_counts(ingress):
    ingress.attempt = Attempt(working_urls=frozenset(site.name for site in ingress.begin().sites))
    ingress.responses[""] = (404, {})
    assert not errors_of(ingress.begin())
    assert errors_of(ingress.begin(is_takeover=True))


def test_a_rollback_may_lose_a_page(ingress):
    check = ingress.begin(replace(proxy_plan(), kind=Kind.ROLLBACK))
    ingress.responses[""] = (404, ROUTED)
    assert not errors_of(check)


@pytest.mark.parametrize(("form", "is_rolled_back"), [("loadBalancer", True), ("direct", False)])
def test_a_switch_of_the_load_balancer_fails_without_a_rollback(ingress, monkeypatch, form, is_rolled_back):
    for name in ("Monitor", "ReleaseRecorder", "WrittenFiles", "Stages", "silent_servers"):
        monkeypatch.setattr(deployment, name, MagicMock())
    monkeypatch.setattr(deployment, "StatusCheck", lambda *_, **__: MagicMock(remaining_errors=lambda *_: []))
    monkeypatch.setattr(deployment, "AssetCheck", MagicMock())
    monkeypatch.setattr(deployment.Deployment, "poll_services", lambda _: None)
    client = MagicMock(request=request({}, "ingress"))
    lock = MagicMock(inherited=None)
    change = deployment.Deployment(client, lock, ingress.cluster.swarm, MagicMock(), proxy_plan(form), {})

    ingress.responses[""] = (404, {})
    assert bool(change.check_proxy()) == is_rolled_back
    assert bool(change.remaining_errors()) != is_rolled_back
