"""Has the proxy respond with 503 instead of 404 while a service has no task.

Traefik drops the routes of such a service, unless it routes to the service's virtual IP. So one service of
that kind has a copy of each router, which has a lower priority and rejects all requests. It never has a task,
`list_objects` hides it, and it is removed with the ingress. Deployments and the leader's timer update it.

A copy must never take requests that a running service has been serving. So it gets the priority just below
its router only once that router is in use, and loses it before a deployment changes or removes the router.
"""

import json
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Optional

from client.state import create_or_update
from model.spec import NO_IMAGE, ServiceSpec
from model.traefik import (
    CHECK_HEADER,
    HTTP_MIDDLEWARE,
    HTTP_ROUTER,
    ID_HEADER,
    INGRESS_NETWORK,
    REJECT_WITH_503,
    UNAVAILABLE_ID,
    Name,
    is_enabled,
    objects_of,
    option,
    priority_of,
    with_objects,
)
from shared.engine import Json, ask
from shared.service_labels import INGRESS_LABEL, OWNER_LABEL, STACK_LABEL, UNAVAILABLE_LABEL

NAME = "digitalocean-swarm-unavailable"
# Any other router may take the requests of a service that is new or scaled to 0.
LOWEST_PRIORITY = -1_000_000


def update_unavailable_routes(who: str) -> None:
    update_fallback_service(who, {})


def before_route_change(who: str, name: str, spec: Optional[ServiceSpec]) -> None:
    """Call this just before a service gets another spec, or with None before it is removed."""
    update_fallback_service(who, {name: spec})


def update_fallback_service(who: str, upcoming: Mapping[str, Optional[ServiceSpec]]) -> None:
    """Creates or updates the fallback service, whose routers respond with 503 for services without a task.

    Does nothing if the swarm has no proxy.

    upcoming: by name, the spec that a service is about to get, or None if the service is about to be
    removed. If it names only services without routes, nothing is done. If it is empty, the routers are
    written for the services as they are."""

    def services_with_label(key: str) -> list[Json]:
        return ask("GET", "/services", filters=json.dumps({"label": [key]}), status="true") or []

    def write_fallback_service() -> None:
        """Copies the Traefik routers of all routed services into the fallback service, which responds with
        503 for a service without tasks. Creates that service, or updates it if its labels are outdated."""
        listed = {entry["Spec"]["Name"]: entry for entry in services_with_label("traefik.enable")}
        fallback = listed.pop(NAME, None)
        change_affects_fallback = fallback and upcoming.keys() & listed.keys()
        if upcoming and not change_affects_fallback:
            return

        specs = (upcoming.get(name, ServiceSpec(listed[name]["Spec"])) for name in sorted(listed))
        running = {name for name, entry in listed.items() if entry["ServiceStatus"].get("RunningTasks")}
        # A service has not run yet with its upcoming spec.
        running -= upcoming.keys()
        current = objects_of(ServiceSpec(fallback["Spec"])) if fallback else {}
        routers = [
            copy
            for spec in filter(None, specs)
            for copy in fallback_routers_of(spec, spec.name in running, current.values())
        ]
        proxies = services_with_label(INGRESS_LABEL)
        if not proxies or not (fallback or routers):
            return

        spec = fallback_service_spec(routers, ServiceSpec(proxies[0]["Spec"]))
        if not fallback:
            ask("POST", "/services/create", spec.body)
        elif fallback["Spec"]["Labels"] != spec.labels:
            ask("POST", f"/services/{fallback['ID']}/update", spec.body, version=fallback["Version"]["Index"])

    create_or_update(who, write_fallback_service)


def fallback_routers_of(
    spec: ServiceSpec, is_running: bool, current: Collection[Mapping[str, str]]
) -> Iterator[Mapping[str, str]]:
    """Yields a copy of each Traefik router of a service, which has a lower priority and responds with 503.

    A copy ranks just below its router once the service has run, and otherwise below all routers. The proxy's
    own routers, those of a maintenance page, and the routers for test requests are not copied.

    current: the copies that exist already."""
    if not is_enabled(spec) or spec.label(INGRESS_LABEL) or spec.label(UNAVAILABLE_LABEL):
        return

    for name, options in objects_of(spec).items():
        rule = option(options, "rule")
        is_for_test_requests = CHECK_HEADER in rule
        if name.kind != HTTP_ROUTER or not rule or is_for_test_requests:
            continue
        copy = {
            **{
                key: value for key, value in options.items() if key.lower().startswith(("entrypoints", "tls"))
            },
            # LEGACY: without the parentheses, earlier versions' scripts would see another stack's rule.
            "rule": f"({rule})",
            # Traefik takes a priority of 0 for the default.
            "priority": str(priority_of(options) - 1 or -1),
            "middlewares": f"{NAME}-id,{NAME}",
            "service": NAME,
        }
        is_in_use = spec.replicas and (is_running or copy in current)
        yield copy if is_in_use else {**copy, "priority": str(LOWEST_PRIORITY)}


def fallback_service_spec(routers: Sequence[Mapping[str, str]], proxy: ServiceSpec) -> ServiceSpec:
    """Returns the spec of the fallback service, which has no tasks and makes these routers respond with
    503."""
    labels = {STACK_LABEL: proxy.stack, OWNER_LABEL: proxy.label(OWNER_LABEL), UNAVAILABLE_LABEL: "true"}
    body = {
        "Name": NAME,
        # Without a router, Traefik would make one up.
        "Labels": {**labels, "traefik.enable": str(bool(routers)).lower(), "traefik.swarm.lbswarm": "true"},
        "Mode": {"Replicated": {"Replicas": 0}},
        "TaskTemplate": {"ContainerSpec": {"Image": NO_IMAGE}, "Networks": [{"Target": INGRESS_NETWORK}]},
        # Traefik sees a virtual IP only if the spec names that mode.
        "EndpointSpec": {"Mode": "vip"},
    }
    objects = {
        Name(HTTP_MIDDLEWARE, f"{NAME}-id"): {f"headers.customResponseHeaders.{ID_HEADER}": UNAVAILABLE_ID},
        Name(HTTP_MIDDLEWARE, NAME): REJECT_WITH_503,
        Name("http.services", NAME): {"loadBalancer.server.port": "80"},
        **{Name(HTTP_ROUTER, f"{NAME}-{i}"): options for i, options in enumerate(routers)},
    }
    return with_objects(ServiceSpec(body), objects)
