"""Turns the maintenance page of a stack on or off, and keeps its routers up to date. See
model/maintenance_page.py.

The switch, deployments and the leader's timer all write a page's service, without a lock. So a writer only
adds routers, and only the end of the stack's own deployment removes any.
"""

import json
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import cache
from typing import Optional

from client.state import NOT_FOUND, create_or_update, remove
from model.maintenance_page import PAGE_ID, MaintenancePage, pass_of, routers_of, service_name_of
from model.spec import ServiceSpec
from model.traefik import objects_of, with_objects
from shared.engine import EngineError, Json, ask
from shared.progress import retry
from shared.service_labels import INGRESS_LABEL, OWNER_LABEL, UNAVAILABLE_LABEL
from shared.swarm import look_at_swarm


def services_with(label: str) -> list[Json]:
    return ask("GET", "/services", filters=json.dumps({"label": [label]})) or []


def pages_by_stack() -> Mapping[str, Json]:
    """Returns the services of the pages that are on."""
    listed = services_with(f"{UNAVAILABLE_LABEL}={PAGE_ID}")
    return {ServiceSpec(entry["Spec"]).stack: entry for entry in listed}


def stacks_with_page(who: str) -> list[str]:
    return sorted(retry(who, pages_by_stack))


@cache
def read_pass() -> str:
    return pass_of(retry("swarm", look_at_swarm)["CreatedAt"])


def routed_services() -> list[ServiceSpec]:
    specs = (ServiceSpec(entry["Spec"]) for entry in services_with("traefik.enable"))
    return [spec for spec in specs if routers_of(spec) and not spec.label(UNAVAILABLE_LABEL)]


def find_proxy() -> Optional[ServiceSpec]:
    return next((ServiceSpec(entry["Spec"]) for entry in services_with(INGRESS_LABEL)), None)


def wanted_spec(stack: str, services: Sequence[ServiceSpec], current: ServiceSpec) -> Optional[ServiceSpec]:
    """Returns the service of a stack's page with the routers of `current` and of the stack, or None if the
    swarm has no complete ingress."""
    proxy = find_proxy()
    listed = ask("GET", "/services", filters=json.dumps({"name": [f"{proxy.stack}_filter"]})) if proxy else []
    if not proxy or not listed:
        return None

    page = MaintenancePage(stack, services, proxy, ServiceSpec(listed[0]["Spec"]).template.image, read_pass())
    owner = next((spec for spec in services if spec.stack == stack), current).label(OWNER_LABEL)
    return page.spec(owner, objects_of(current))


def turn_on(who: str, stack: str) -> None:
    """Creates the service of a stack's page, unless that service exists."""

    def create() -> None:
        if stack in pages_by_stack():
            return
        spec = wanted_spec(stack, routed_services(), ServiceSpec({}))
        if spec is None:
            raise EngineError(NOT_FOUND, "the ingress lacks a service: see `digitalocean-swarm status`")
        ask("POST", "/services/create", spec.body)

    create_or_update(who, create)
    # A deployment may have added a router meanwhile, without seeing the page.
    update_pages(who)


def turn_off(who: str, stack: str) -> None:
    retry(who, lambda: remove("services", service_name_of(stack)))


def update_pages(who: str, upcoming: Sequence[ServiceSpec] = (), finished: str = "") -> None:
    """Gives each page that is on the routers of its stack.

    upcoming: the specs that services are about to get.
    finished: the stack whose deployment has ended. Its page loses the routers that the stack no longer
    has."""

    def attempt() -> None:
        for stack, entry in pages_by_stack().items():
            current = ServiceSpec(entry["Spec"])
            kept = with_objects(current, {}) if stack == finished else current
            spec = wanted_spec(stack, [*upcoming, *routed_services()], kept)
            if spec and spec.labels != current.labels:
                write(entry, spec)

    def write(entry: Json, spec: ServiceSpec) -> None:
        try:
            ask("POST", f"/services/{entry['ID']}/update", spec.body, version=entry["Version"]["Index"])
        except EngineError:
            # The page may just have been turned off.
            if any(page["ID"] == entry["ID"] for page in pages_by_stack().values()):
                raise

    retry(who, attempt)


@contextmanager
def page_covering(who: str, spec: ServiceSpec) -> Iterator[None]:
    """Give a service its `spec` in this block, so that no visitor gets past a page through a new router."""
    if not routers_of(spec):
        yield
        return

    update_pages(who, [spec])
    yield
    # The page may have been turned on meanwhile.
    update_pages(who)
