"""A registry that does not respond is named, and refuses only the releases that need it."""

import socket
from threading import Event

import pytest
from helpers.cluster import Cluster, request, service

from deploy.inspect import images, silent_registries
from deploy.inspect.images import look_up_tags
from deploy.inspect.silent_registries import silent_registry_refusals, unavailable_images
from deploy.plan.versions import tags_to_look_up
from nodes import NodeError
from shared.engine import EngineError

OLD, NEW = "registry.test/web:1", "registry.test/web:2"
PING = 'Get "https://registry.test/v2/": '
TIMEOUT = f"{PING}net/http: request canceled (Client.Timeout exceeded while awaiting headers)"


class Engines:
    """The engines of the manager n0 and the worker n1. A node's lookups fail with its entry in `errors`."""

    def __init__(self, monkeypatch):
        self.node = "n0"
        self.errors = {}
        self.images = {"n0": set(), "n1": set()}
        self.lookups = 0
        monkeypatch.setattr(images, "ask", self.ask)
        monkeypatch.setattr(images, "auth_header", lambda *_: {})
        monkeypatch.setattr(silent_registries, "local_node_id", lambda: "n0")
        monkeypatch.setattr(silent_registries, "call_on_nodes", self.call_on_nodes)

    def ask(self, _method, path, **_):
        if path.startswith("/images/"):
            if path.removeprefix("/images/").removesuffix("/json") in self.images[self.node]:
                return {}
            raise EngineError(404, "No such image")
        self.lookups += 1
        if self.node in self.errors:
            raise EngineError(500, self.errors[self.node])
        return {"Descriptor": {"digest": "sha256:1"}}

    def call_on_nodes(self, calls, *_):
        self.node = "n1"
        results = {node: call() for node, call in calls.items()}
        self.node = "n0"
        return results


@pytest.fixture
def engines(monkeypatch):
    return Engines(monkeypatch)


def refusals(engines, first, second, errors, **fields):
    cluster = Cluster(2)
    if first:
        cluster.deploy(request({"web": first}), lookups=look_up_tags([first["image"]], []))
    engines.errors = errors

    desired = request({"web": second}, **fields)
    lookups = look_up_tags(tags_to_look_up(desired, cluster.services), [])
    plan = cluster.plan(desired, lookups=lookups)
    return "\n".join(plan.refusals or silent_registry_refusals(desired, cluster.swarm, plan, lookups))


@pytest.mark.parametrize(
    ("error", "is_unanswered"),
    [
        (TIMEOUT, True),
        (f"{PING}net/http: TLS handshake timeout", True),
        (f"{PING}dial tcp 192.0.2.1:443: connect: connection refused", True),
        (f"{PING}EOF", True),
        (f"{PING}dial tcp: lookup registry.test: no such host", False),
        ("manifest unknown", False),
        ("unauthorized: authentication required", False),
    ],
)
def test_no_response_is_not_an_unknown_tag(engines, error, is_unanswered):
    engines.errors = {"n0": error}
    lookup = look_up_tags([NEW], [])[NEW]
    assert lookup.is_unanswered == is_unanswered
    assert lookup.error.startswith("the registry registry.test does not respond" if is_unanswered else error)


def test_a_registry_may_fall_silent_after_its_first_response(engines, monkeypatch):
    def ask(*_, **__):
        raise EngineError(0, "the Docker engine did not answer: timed out") from socket.timeout()

    monkeypatch.setattr(images, "ask", ask)
    assert look_up_tags([NEW], [])[NEW].is_unanswered


def test_a_single_lost_connection_is_no_outage(engines, monkeypatch):
    def ask(*args, **options):
        engines.errors = {} if engines.lookups else {"n0": f"{PING}read: connection reset by peer"}
        return engines.ask(*args, **options)

    monkeypatch.setattr(images, "ask", ask)
    assert look_up_tags([NEW], [])[NEW].digest == "sha256:1"


def test_the_waits_for_many_tags_do_not_add_up(engines):
    engines.errors = {"n0": TIMEOUT}
    lookups = look_up_tags([f"registry.test/web:{tag}" for tag in range(50)], [])
    assert [lookup.is_unanswered for lookup in lookups.values()] == [True] * 50
    assert engines.lookups <= images.AT_A_TIME


@pytest.mark.parametrize(
    ("first", "second", "fields"),
    [
        (service(image=OLD), service(image=NEW), {}),
        (service(image=OLD), service(image=f"{NEW}@sha256:2"), {}),
        (service(image=OLD), service(image=OLD, environment={"A": "b"}), {}),
        (service(image=OLD), service(image=OLD, replicas=2), {}),
        (service(image=OLD), service(image=OLD), {"redeploy": "1"}),
        (service(image=OLD), service(image=NEW), {"built": [NEW]}),
        (service(image=OLD), service(image=OLD, pre_start=[{"image": NEW}]), {}),
        (None, service(image=NEW), {}),
        (None, service("rows", image=NEW), {}),
    ],
    ids=["tag", "digest", "other node", "scaled", "redeploy", "built", "hook", "new", "new volume"],
)
def test_a_release_that_needs_the_registry_is_refused(engines, first, second, fields):
    text = refusals(engines, first, second, {"n0": TIMEOUT, "n1": TIMEOUT}, **fields)
    assert "the registry registry.test does not respond (timeout). Try again" in text
    assert "login" not in text


@pytest.mark.parametrize(
    ("first", "second"),
    [
        (service(image=OLD), service(image=OLD)),
        (service(image=OLD, replicas=2), service(image=OLD)),
        (service(image=OLD, on="n1"), service(image=OLD, on="n1", environment={"A": "b"})),
        (service(image=OLD), service(image=NEW, replicas=0)),
    ],
)
def test_a_release_that_pulls_nothing_needs_no_registry(engines, first, second):
    assert refusals(engines, first, second, {"n0": TIMEOUT, "n1": TIMEOUT}) == ""


def test_only_the_nodes_that_lack_the_image_count(engines):
    errors = {"n0": TIMEOUT, "n1": TIMEOUT}
    engines.images["n1"].add(NEW)
    assert "pause n0`" in refusals(engines, None, service(image=NEW), errors)
    assert refusals(engines, None, service(image=NEW, on="n1"), errors) == ""


@pytest.mark.parametrize("errors", [{}, {"n1": "unauthorized"}])
def test_a_worker_may_reach_a_registry_that_the_manager_does_not(engines, errors):
    assert refusals(engines, None, service(image=NEW, on="n1"), {"n0": TIMEOUT, **errors}) == ""


def test_a_node_that_does_not_answer_refuses_nothing(engines, monkeypatch):
    monkeypatch.setattr(silent_registries, "call_on_nodes", lambda *_: {"n1": NodeError("it is busy")})
    assert refusals(engines, None, service(image=NEW, on="n1"), {"n0": TIMEOUT}) == ""


def test_a_node_does_not_wait_for_a_lookup_that_hangs(engines, monkeypatch):
    end = Event()
    monkeypatch.setattr(silent_registries, "RESPONSE_SECONDS", 0)
    monkeypatch.setattr(silent_registries, "look_up_tag", lambda *_: end.wait(60))
    assert unavailable_images([NEW]) == [NEW]
    end.set()
