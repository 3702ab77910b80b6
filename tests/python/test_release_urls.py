"""What a release makes of a URL that worked before it, and of the page's scripts and styles."""

from contextlib import contextmanager
from functools import partial
from http.server import BaseHTTPRequestHandler, HTTPServer
from itertools import count, cycle
from threading import Thread
from unittest.mock import MagicMock

import pytest

from checks.urls import visitor_at
from deploy.inspect.urls import Url
from deploy.plan.operations import Plan
from deploy.verify import assets, statuses, waiting
from model.traefik import Route
from release.record import Attempt


@contextmanager
def site(respond, **labels):
    """respond: returns the status and the body for a path."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            status, body = respond(self.path)
            self.wfile.write(f"HTTP/1.0 {status} X\r\nLocation: /\r\n\r\n{body}".encode())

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
        ('<LINK REL="Stylesheet" href="/gone.css?v=1">', "gone.css, which responds with 404"),
        ('<base href="/old/"><script src=app.js></script>', "old/app.js, which responds with 404"),
        ("<script src=fallback.js></script>", "an HTML page"),
        ('<script type=module src="http://localhost:5173/app.js"></script>', "own machine"),
        ('<script src="http://shop/app.js"></script>', "browsers block"),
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
    addresses = set()
    with site(lambda path: (200, files[path]) if path in files else (404, "")) as url:
        found = " ".join([*assets.problems_of(url, addresses), *addresses])
    assert problem in found if problem else not found
