"""Has the proxy respond with 503 instead of 404 while a service has no task.

Traefik drops the routes of such a service, unless it routes to the service's virtual IP. So one service of
that kind has a copy of each router, which has a lower priority and rejects all requests. It never has a task,
`list_objects` hides it, and it is removed with the ingress. Deployments and the leader's timer update it.
"""

import json
from collections.abc import Mapping, Sequence

from model.spec import NO_IMAGE, ServiceSpec
from model.traefik import (
    CHECK_HEADER,
    HTTP_MIDDLEWARE,
    HTTP_ROUTER,
    ID_HEADER,
    INGRESS_NETWORK,
    UNAVAILABLE_ID,
    Name,
    is_enabled,
    objects_of,
    option,
    priority_of,
    with_objects,
)
from shared.engine import EngineError, Json, ask
from shared.progress import retry
from shared.service_labels import INGRESS_LABEL, OWNER_LABEL, STACK_LABEL, UNAVAILABLE_LABEL

NAME = "digitalocean-swarm-unavailable"
# Any other router may take the requests of a service that is scaled to 0, for example a maintenance page.
LOWEST_PRIORITY = -1_000_000
CONFLICT = 409


def update_unavailable_routes(who: str) -> None:
    def labelled(key: str) -> list[Json]:
        return ask("GET", "/services", filters=json.dumps({"label": [key]})) or []

    def attempt() -> None:
        proxies, listed = labelled(INGRESS_LABEL), labelled("traefik.enable")
        own = next((entry for entry in listed if entry["Spec"]["Name"] == NAME), None)
        routers = routers_for([ServiceSpec(entry["Spec"]) for entry in listed if entry is not own])
        if not proxies or not (own or routers):
            return
        spec = service_with(routers, ServiceSpec(proxies[0]["Spec"]))
        if not own:
            ask("POST", "/services/create", spec.body)
        elif own["Spec"]["Labels"] != spec.labels:
            ask("POST", f"/services/{own['ID']}/update", spec.body, version=own["Version"]["Index"])

    try:
        retry(who, attempt)
    except EngineError as error:
        # Another deployment has just created the service.
        if error.status != CONFLICT:
            raise
        retry(who, attempt)


def routers_for(specs: Sequence[ServiceSpec]) -> list[Mapping[str, str]]:
    return [
        {
            **{
                key: value for key, value in options.items() if key.lower().startswith(("entrypoints", "tls"))
            },
            # Without the parentheses, earlier versions of this package would see another stack's rule.
            "rule": f"({rule})",
            # Traefik takes a priority of 0 for the default.
            "priority": str((priority_of(options) - 1 or -1) if spec.replicas else LOWEST_PRIORITY),
            "middlewares": f"{NAME}-id,{NAME}",
            "service": NAME,
        }
        for spec in sorted(specs, key=lambda spec: spec.name)
        if is_enabled(spec) and not spec.label(INGRESS_LABEL)
        for name, options in objects_of(spec).items()
        if name.kind == HTTP_ROUTER and (rule := option(options, "rule")) and CHECK_HEADER not in rule
    ]


def service_with(routers: Sequence[Mapping[str, str]], proxy: ServiceSpec) -> ServiceSpec:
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
        Name(HTTP_MIDDLEWARE, NAME): {
            "ipAllowList.sourceRange": "0.0.0.0/32",
            "ipAllowList.rejectStatusCode": "503",
        },
        Name("http.services", NAME): {"loadBalancer.server.port": "80"},
        **{Name(HTTP_ROUTER, f"{NAME}-{i}"): options for i, options in enumerate(routers)},
    }
    return with_objects(ServiceSpec(body), objects)
