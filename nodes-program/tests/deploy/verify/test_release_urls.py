"""What a release makes of a URL that worked before it, and of the page's scripts and styles."""

from contextlib import contextmanager
from functools import partial
from http.server import BaseHTTPRequestHandler, HTTPServer
from itertools import count, cycle
from threading import Thread
from unittest.mock import MagicMock

import pytest
from helpers.cluster import Cluster, request, service

from checks.assets import load_assets
from checks.proxy import RouteProblem
from checks.urls import visitor_at
from cli.assets import Site, problem_of
from deploy import deployment
from deploy.inspect.urls import Url
from deploy.plan.operations import Kind, Plan
from deploy.verify import assets, downtime, routes, statuses, waiting
from deploy.verify.not_undone import not_undone
from model.traefik import Route
from release.record import Attempt

HEADERS = "Location: /\r\nContent-Type: text/html"


@contextmanager
def site(respond, **labels):
    """respond: returns the status and the body for a path."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            status, body = respond(self.path)
            self.wfile.write(f"HTTP/1.0 {status} X\r\n{HEADERS}\r\n\r\n{body}".encode())

    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        visitor = partial(visitor_at, *server.server_address, 60, {})
        yield Url("https://shop", Route("shop", "web", (), **labels), "shop", visitor)
        server.shutdown()


@pytest.mark.parametrize(
    ("before", "after", "is_strict", "labels", "fails"),
    [
        (200, [500], False, {}, True),
        (200, [200, *[500] * 9], False, {}, True),
        (200, [500, 200, 200], False, {}, False),
        (200, [*[500] * 5, *[200] * 99], False, {}, False),
        (200, [302], False, {}, True),
        (200, [404], False, {}, False),
        (200, [404], True, {}, True),
        (200, [404], True, {"allows_4xx": True}, False),
        (200, [500], True, {"allows_4xx": True}, True),
        (200, [401, 429], True, {}, False),
        (404, [404], True, {}, False),
    ],
)
def test_statuses(monkeypatch, before, after, is_strict, labels, fails):
    monkeypatch.setattr(statuses, "AttemptStore", lambda *_: MagicMock(read=Attempt))
    monkeypatch.setattr(waiting, "time", MagicMock(monotonic=count().__next__))
    served = cycle([before])
    with site(lambda _: (next(served), ""), **labels) as url:
        urls = MagicMock(before=lambda: [url])
        urls.request.readiness_check = is_strict
        check = statuses.StatusCheck(MagicMock(), urls, Plan(), is_takeover=False, recorded=())
        served = cycle(after)
        assert bool(check.await_pages([url], lambda *_: 10, lambda: None)) is fails


@pytest.mark.parametrize(
    ("html", "problem"),
    [
        ('<script src=app.js></script><script src="//cdn.example.org/gone.js"></script>', ""),
        ('<link rel=icon href=gone.ico><!-- <script src="gone.js"></script> -->', ""),
        ('<LINK REL="Stylesheet" href="/gone.css?v=1">', "gone.css responds with 404"),
        ('<base href="/old/"><script src=app.js></script>', "old/app.js responds with 404"),
        ("<script src=fallback.js></script>", "an HTML page"),
        ('<script type=module src="http://localhost:5173/app.js"></script>', "own machine"),
        ('<script src="http://shop/app.js"></script>', "blocked by browsers"),
        ('<meta content=upgrade-insecure-requests><script src="http://shop/app.js"></script>', ""),
        ("<script src=api.js></script>", "http://localhost:3000"),
    ],
)
def test_scripts_and_styles(html, problem):
    files = {
        "/": html,
        "/app.js": "new URL(path, 'http://localhost')",
        "/api.js": "fetch('http://localhost:3000/api')",
        "/fallback.js": "<!DOCTYPE html>",
    }
    with site(lambda path: (200, files[path]) if path in files else (404, "")) as url:
        page = load_assets(url.visitor(), url.test_url)
    addresses = " ".join(address for asset in page.checked for address in asset.local_addresses)
    found = page.symptom if page.failing else addresses
    assert problem in found if problem else not found


def page_with(scripts, path):
    """Serves a page with some scripts. A script whose name begins with `gone` is missing."""
    if path == "/":
        return 200, "".join(f"<script src={name}></script>" for name in scripts.split())
    return (404 if path.startswith("/gone") else 200), ""


@pytest.mark.parametrize(
    ("before", "after", "options", "outcome"),
    [
        ("a b", "c d", {}, ""),
        ("a b", "", {}, ""),
        ("a b", "gone1 gone2 c", {}, "error"),
        ("a b gone", "gone1 gone2 gone", {}, "error"),
        ("a", "http://shop/a", {}, "error"),
        ("a b", "a gone", {}, "warning"),
        ("", "gone", {}, "warning"),
        ("gone1", "gone2", {}, "warning"),
        ("a b gone", "//cdn/a //cdn/b gone", {}, "warning"),
        ("gone", "gone", {"interrupted": ["https://shop"]}, "error"),
        ("a", "gone", {"readiness_check": False}, "warning"),
        ("a", "gone", {"kind": Kind.ROLLBACK}, "warning"),
        ("a", "gone", {"kind": Kind.RESTART}, "warning"),
        ("a", "gone", {"allows_5xx": True}, ""),
    ],
)
def test_assets_before_and_after_a_release(monkeypatch, before, after, options, outcome):
    attempt = Attempt(pages_with_assets=frozenset(options.get("interrupted", [])))
    monkeypatch.setattr(statuses, "AttemptStore", lambda *_: MagicMock(read=lambda: attempt))
    monkeypatch.setattr(statuses, "changed_servers", lambda *_: [])
    monkeypatch.setattr(waiting, "time", MagicMock(monotonic=count(step=5).__next__))
    web = Cluster().plan(request({"web": service()})).services["shop_web"]
    plan = Plan(kind=options.get("kind", Kind.UP), services={"web": web})
    console = MagicMock()

    scripts = before
    with site(lambda path: page_with(scripts, path), allows_5xx="allows_5xx" in options) as url:
        urls = MagicMock(before=lambda: [url], after=lambda *_: [url], swarm=Cluster().swarm)
        urls.request = request({}, readiness_check=options.get("readiness_check", True))
        status_check = statuses.StatusCheck(console, urls, plan, is_takeover=False, recorded=())
        check = assets.AssetCheck(status_check)

        scripts = after
        assert not status_check.errors(MagicMock(), lambda: None)
        errors = check.errors(MagicMock(), lambda: None)
        assert bool(check.after_rollback(lambda: None)) is bool(errors)
        check.report()
    assert ("error" if errors else "warning" if console.warn.called else "") == outcome


@pytest.mark.parametrize(("scripts", "mostly_fail"), [("a", None), ("a gone", False), ("gone", True)])
def test_status_reports_failing_assets(scripts, mostly_fail):
    with site(partial(page_with, scripts)) as url:
        problem = problem_of(Site(url.text, url.test_url, url.key, url.service, url.visitor()))
    assert (problem and problem["mostlyFail"]) is mostly_fail


@pytest.mark.parametrize(
    ("with_token", "for_visitors", "is_down"),
    [
        (RouteProblem.TIMEOUT, RouteProblem.TIMEOUT, True),
        (RouteProblem.NO_ROUTE, RouteProblem.NO_ROUTE, True),
        (RouteProblem.NO_ROUTE, None, False),
        (RouteProblem.OTHER_SERVICE, RouteProblem.OTHER_SERVICE, False),
    ],
)
def test_downtime_counts_only_what_visitors_see(monkeypatch, with_token, for_visitors, is_down):
    clock = MagicMock(monotonic=count(step=14).__next__)
    monkeypatch.setattr(routes, "time", clock)
    monkeypatch.setattr(downtime, "time", clock)
    proxy = MagicMock(problem_of=lambda route: with_token if route.token else for_visitors)
    route = Route("shop", "web", (), "token")

    seen = downtime.Downtime()
    for _ in range(2):
        assert routes.timed_problems(proxy, seen, [route]) == {route: with_token}
    assert ["fail for 42 s" in note for note in seen.notes(["https://shop"])] == [True] * is_down
    assert not list(seen.notes([]))


def test_a_rollback_names_only_the_volumes_that_could_be_written():
    web = service("storage", "/srv/cache", "public:ro", "/var/run/docker.sock")
    spec = Cluster().plan(request({"web": web})).services["shop_web"].spec
    assert "could write to /srv/cache, shop_storage. " in not_undone([spec])
    assert "could write" not in not_undone([])


@pytest.mark.parametrize("kind", Kind)
def test_the_advice_for_a_url_that_an_earlier_release_has_broken(monkeypatch, kind):
    attempt = Attempt(working_urls=frozenset(["https://shop"]))
    monkeypatch.setattr(statuses, "AttemptStore", lambda *_: MagicMock(read=lambda: attempt))
    monkeypatch.setattr(statuses, "changed_servers", lambda *_: [])
    monkeypatch.setattr(waiting, "time", MagicMock(monotonic=count(step=5).__next__))
    for name in ("Monitor", "ReleaseRecorder", "WrittenFiles", "Stages", "RouteCheck", "silent_servers"):
        monkeypatch.setattr(deployment, name, MagicMock())
    cluster = Cluster()
    plan = Plan(kind=kind, services={"web": cluster.plan(request({"web": service()})).services["shop_web"]})

    with site(lambda _: (500, "")) as url:
        urls = MagicMock(before=lambda: [url], after=lambda *_: [url], swarm=cluster.swarm)
        urls.request = request({})
        monkeypatch.setattr(deployment, "Urls", lambda *_: urls)
        lock = MagicMock(inherited=None)
        change = deployment.Deployment(MagicMock(), lock, cluster.swarm, MagicMock(live=None), plan, {})
        error = " ".join(change.remaining_errors())

    is_rollback = kind in (Kind.ROLLBACK, Kind.TAKEOVER)
    assert ("were not rolled back" in error, "allow-5xx" in error) == (is_rollback, False)
