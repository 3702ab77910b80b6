"""The alerts' check of URLs.

tests/unit/network/url-check.test.ts gives the same cases to `up` and `status`.
"""

import json
import random
import socket
from http.server import BaseHTTPRequestHandler, HTTPServer
from itertools import cycle
from pathlib import Path
from threading import Thread

import pytest

from alerts.problems import advance, alerted, failing_urls
from checks import urls, visit
from checks.proxy import Proxy
from model.ports import PortRoute
from model.spec import ServiceSpec
from model.swarm import Swarm
from model.traefik import Route

CASES = json.loads((Path(__file__).parents[3] / "tests" / "url-cases.json").read_text())
LIMITS = json.loads((Path(__file__).parents[3] / "tests" / "url-limits.json").read_text())
WITH_MIDDLEWARE = {"ContainerSpec": {"Args": ["--entryPoints.http.http.middlewares=via@file,office@swarm"]}}


def test_the_time_limits_are_those_of_status():
    assert LIMITS["requestSeconds"] == visit.REQUEST_SECONDS
    assert LIMITS["shortSeconds"] == visit.SHORT_SECONDS


@pytest.mark.parametrize("case", CASES, ids=lambda case: case["name"])
def test_the_shared_cases(monkeypatch, case):
    statuses, allows = cycle(case["statuses"]), case.get("allows5xx", False)

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            is_login = self.path.startswith("/login") and self.headers["Cookie"] == "visit=1"
            if status := case["login"] if is_login else next(statuses):
                self.send_response_only(status)
                for header in case["headers"].items():
                    self.send_header(*header)
                self.end_headers()

    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        monkeypatch.setattr(Proxy, "connect", lambda *_: socket.create_connection(server.server_address))
        monkeypatch.setattr(Proxy, "certificate", lambda *_: b"DER" * case.get("hasCertificate", True))
        proxy, check = (
            Proxy(ServiceSpec({"Name": "traefik", "TaskTemplate": WITH_MIDDLEWARE})),
            urls.UrlCheck("127.0.0.1"),
        )
        monkeypatch.setattr(urls, "addresses_of", lambda _: [proxy.address] * case.get("pointsHere", True))
        check.pages = ["https://shop.example.org"] if case.get("needsPage") else []
        found = (
            check.of_port("127.0.0.1", PortRoute(server.server_port, "web", allows))
            if case.get("isPort")
            else check.of_route(proxy, Route("shop.example.org", "web", ("own",), "", allows), 0)
        )
        text = " ".join(f"{violation.what}. {violation.fix}" for violation in found)
        server.shutdown()
    assert not text if case["result"] in ("ok", "warning") else case["result"] in text


@pytest.mark.parametrize(("share", "changes"), [(0.5, 1), (0.01, 0)])
def test_a_day_of_random_failures_does_not_flap(share, changes):
    dice, problems, heard = random.Random(1), {}, [False]
    for _ in range(1440):
        found = urls.UrlCheck(failing=failing_urls(problems)).sample(
            "url", lambda: urls.url_violation("url", "fails", "web") if dice.random() < share else None
        )
        problems = advance(problems, Swarm([]), list(found))
        heard.append(bool(alerted(problems)))
    assert sum(before != after for before, after in zip(heard, heard[1:])) == changes
    assert heard[5] == bool(changes)


@pytest.mark.parametrize(
    ("form", "certificate", "advice"),
    [
        ("direct", b"", "logs traefik"),
        ("direct", b"\x30\x1e\x17\x0d200101000000Z\x17\x0d200401000000Z", "restart traefik"),
        ("loadBalancer", b"", "`domains`"),
        ("loadBalancer", b"\x30\x1e\x17\x0d200101000000Z\x17\x0d200401000000Z", "upload a new one"),
    ],
)
def test_the_advice_for_a_certificate_fits_the_ingress(monkeypatch, form, certificate, advice):
    proxy = Proxy(ServiceSpec({"Name": "traefik", "Labels": {"digitalocean-swarm.ingress": form}}))
    monkeypatch.setattr(Proxy, "certificate", lambda *_: certificate)
    monkeypatch.setattr(urls, "addresses_of", lambda _: [proxy.address])
    (violation,) = urls.certificate_problems(proxy, "shop.example.org", 1_800_000_000, responds=True)
    assert advice in violation.fix
    assert ("traefik" in violation.fix) == (form == "direct")
    assert violation.what.endswith("has expired on 2020-04-01" if certificate else "refuse to connect")
