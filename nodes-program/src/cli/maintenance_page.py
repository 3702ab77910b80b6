"""`maintenance-page`: turns the page of a stack on or off, and waits until the proxy has followed. It takes
no lock, so it also works during a deployment."""

import base64
import time
from collections.abc import Collection
from dataclasses import replace
from typing import Optional

from checks.proxy import Proxy, is_maintenance_page
from checks.urls import proxy_of
from checks.visit import Response
from cli.dialog import COMMAND, Refusal, begin_changes, reply
from client.inspect import inspect_swarm
from client.maintenance_page import find_proxy, routed_services, stacks_with_page, turn_off, turn_on
from model.maintenance_page import PASS_HEADER, probe_host_of, service_name_of
from model.spec import ServiceSpec
from model.traefik import Route
from shared.engine import ask
from shared.progress import retry

CONFIRM_SECONDS = 15
PROBE_SECONDS = 2
# Each proxy reads the services once a second. A load balancer does not say which proxy has responded.
ALL_PROXIES_SECONDS = 1.3


def switch(stack: Optional[str], is_on: bool) -> None:
    """Switches the page of `stack`, or of the only possible stack. Replies with that stack, with whether the
    proxy has followed, and with whether the page has its text."""
    proxy = retry(COMMAND, find_proxy)
    with_page = stacks_with_page(COMMAND)
    routed = {spec.stack for spec in retry(COMMAND, routed_services) if proxy and spec.stack != proxy.stack}
    if not is_on and not with_page and (stack is None or stack in routed):
        reply({"isConfirmed": True})
        return

    if is_on and not proxy:
        raise Refusal("the proxy shows the maintenance page, but the swarm has no ingress: see docs/https.md")
    if is_on and proxy and not removes_pass(proxy):
        raise Refusal(
            f"an earlier version has deployed the proxy {proxy.name}, which cannot show a maintenance page."
            " Deploy the ingress once with this version, and try again"
        )
    stack = choose_stack(stack, {*routed, *with_page} if is_on or stack else with_page)

    begin_changes()
    (turn_on if is_on else turn_off)(COMMAND, stack)
    response = await_proxy(proxy, stack, is_on) if proxy else None
    lacks_text = is_on and response is not None and not has_text(response)
    reply(
        {
            "stack": stack,
            "isConfirmed": response is not None or not proxy,
            **({"failingService": service_name_of(stack)} if lacks_text else {}),
        }
    )


def choose_stack(named: Optional[str], stacks: Collection[str]) -> str:
    """Returns the named stack, or else the only one of `stacks`. Raises a Refusal if there is none."""
    matches = [stack for stack in stacks if named in (None, stack)]
    if len(matches) == 1:
        return matches[0]

    if not stacks:
        raise Refusal("no stack has a URL at the proxy. Give a service `x-ports`, and deploy")
    problem = "several stacks are possible" if named is None else f"no stack {named} has a URL at the proxy"
    raise Refusal(f"{problem}: name one of {', '.join(sorted(stacks))}")


def removes_pass(proxy: ServiceSpec) -> bool:
    """Returns whether the proxy keeps the pass of the checks from the applications."""

    def content_of(config_id: str) -> bytes:
        return base64.b64decode(retry(COMMAND, lambda: ask("GET", f"/configs/{config_id}"))["Spec"]["Data"])

    configs = proxy.template.container.get("Configs") or []
    return any(PASS_HEADER.encode() in content_of(config["ConfigID"]) for config in configs)


def await_proxy(spec: ServiceSpec, stack: str, is_on: bool) -> Optional[Response]:
    """Waits until the proxy shows the page with its text, or no longer shows the page. Returns the proxy's
    last response, or None if the proxy has not followed the switch."""
    start = time.monotonic()
    swarm = inspect_swarm(COMMAND, spec.stack)
    if not swarm.ingress:
        return None

    proxy = replace(proxy_of(swarm, swarm.ingress), seconds=PROBE_SECONDS)
    has_several = len(swarm.ingress.live_tasks) > 1
    while True:
        response = probe(proxy, stack)
        has_followed = bool(response.status) and is_maintenance_page(response) == is_on
        is_done = has_followed and (has_text(response) or not is_on)
        seconds = time.monotonic() - start
        if seconds > CONFIRM_SECONDS or (is_done and (seconds > ALL_PROXIES_SECONDS or not has_several)):
            return response if has_followed else None
        time.sleep(0.1)


def probe(proxy: Proxy, stack: str) -> Response:
    """Requests the page as a visitor, without the pass."""
    route = Route(probe_host_of(stack), "", ())
    return replace(proxy.visitor(route), repeat_with=None).try_request(route.test_url)


def has_text(response: Response) -> bool:
    return response.headers.get_content_type() == "text/html"
