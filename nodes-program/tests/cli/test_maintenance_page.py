"""`maintenance-page` switches the right stack, or says why it cannot.
tests/scripts/client/maintenance-page.test.ts has the page in a real proxy."""

import base64

import pytest

from checks.visit import Response
from cli import maintenance_page
from cli.dialog import Refusal
from model.spec import ServiceSpec
from shared.service_labels import STACK_LABEL


@pytest.fixture
def switch(monkeypatch):
    """Runs the command in a swarm, and returns the pages that are on afterwards, and the reply."""

    def run(stack, is_on, routed=("shop",), pages=(), middlewares=b"X-Route-Pass", response=None):
        container = {"Configs": [{"ConfigID": "1"}]}
        body = {"Name": "in_traefik", "Labels": {STACK_LABEL: "in"}}
        proxy = ServiceSpec({**body, "TaskTemplate": {"ContainerSpec": container}}) if middlewares else None
        on = set(pages)
        replies = []
        fakes = {
            "find_proxy": lambda: proxy,
            "routed_services": lambda: [
                ServiceSpec({"Labels": {STACK_LABEL: name}}) for name in ("in", *routed)
            ],
            "stacks_with_page": lambda _: sorted(on),
            "ask": lambda *_: {"Spec": {"Data": base64.b64encode(middlewares)}},
            "turn_on": lambda _, name: on.add(name),
            "turn_off": lambda _, name: on.discard(name),
            "await_proxy": lambda *_: response,
            "reply": replies.append,
        }
        for name, fake in fakes.items():
            monkeypatch.setattr(maintenance_page, name, fake)
        maintenance_page.switch(stack, is_on)
        return on, replies[0]

    return run


@pytest.mark.parametrize(
    ("stack", "is_on", "swarm", "expected"),
    [
        (None, True, {}, {"shop"}),
        ("blog", True, {"routed": ["blog", "shop"]}, {"blog"}),
        (None, False, {"routed": ["blog", "shop"], "pages": ["blog"]}, set()),
        ("shop", False, {"routed": ["blog", "shop"], "pages": ["blog"]}, {"blog"}),
        (None, False, {}, set()),
        # Nothing keeps a page from being turned off.
        ("shop", False, {"routed": [], "pages": ["shop"], "middlewares": b""}, set()),
    ],
)
def test_only_the_meant_stack_is_switched(switch, stack, is_on, swarm, expected):
    assert switch(stack, is_on, **swarm)[0] == expected


@pytest.mark.parametrize(
    ("stack", "is_on", "swarm", "reason"),
    [
        (None, True, {"routed": ["shop", "blog"]}, "several stacks .* blog, shop$"),
        (None, False, {"pages": ["shop", "blog"]}, "several stacks"),
        ("shpo", True, {}, "no stack shpo .* name one of shop$"),
        ("shpo", False, {}, "no stack shpo"),
        ("in", True, {}, "no stack in "),
        (None, True, {"routed": []}, "x-ports"),
        (None, True, {"middlewares": b""}, "no ingress"),
        (None, True, {"middlewares": b"{}"}, "an earlier version .* Deploy the ingress once"),
    ],
)
def test_refusals_name_the_cause(switch, stack, is_on, swarm, reason):
    with pytest.raises(Refusal, match=reason):
        switch(stack, is_on, **swarm)


def test_the_reply_says_what_the_proxy_has_not_shown(switch):
    assert switch(None, True)[1] == {"stack": "shop", "isConfirmed": False}
    assert "maintenance-page" in switch(None, True, response=Response(503))[1]["failingService"]
