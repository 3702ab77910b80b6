"""Checks the host names of a stack against the ingress and against other stacks."""

from collections.abc import Iterator, Mapping
from typing import Optional

from deploy.model.request import Request
from deploy.model.service import Service
from deploy.model.spec import ServiceSpec
from deploy.model.swarm import Swarm
from deploy.plan.operations import Route
from deploy.plan.versions import hash_of
from shared.service_labels import INGRESS_LABEL, ROUTES_LABEL

INGRESS_NETWORK = "zz-ingress"
VERSION_HEADER = "X-Route-Version"


def hosts_of(spec: ServiceSpec) -> list[str]:
    return spec.label(ROUTES_LABEL).split()


def version_router(host: str) -> str:
    return f"traefik.http.routers.{host.replace('.', '_')}__version"


def route_version(spec: ServiceSpec) -> str:
    own = tuple(f"{version_router(host)}." for host in hosts_of(spec))
    labels = spec.labels.items()
    return hash_of(
        {key: value for key, value in labels if key.startswith("traefik.") and not key.startswith(own)}
    )


def version_labels(spec: ServiceSpec) -> Mapping[str, str]:
    """Returns a router for each host that matches only requests with the hash of the service's labels. Until
    Traefik answers those, its other routers may still be those of the last deployment."""
    labels = {}
    for host in hosts_of(spec):
        router = version_router(host)
        labels[f"{router}.rule"] = f"Host(`{host}`) && Header(`{VERSION_HEADER}`, `{route_version(spec)}`)"
        labels[f"{router}.service"] = "noop@internal"
        labels[f"{router}.priority"] = "1000000"
    return labels


def routes_of(specs: Mapping[str, ServiceSpec]) -> list[Route]:
    """specs: by key."""
    return [Route(host, key, route_version(spec)) for key, spec in specs.items() for host in hosts_of(spec)]


def ingress_of(swarm: Swarm, stack: str) -> Optional[Service]:
    """Returns the proxy, unless it is in this stack."""
    others = (service for service in swarm.services.values() if service.spec.stack != stack)
    return next((service for service in others if service.spec.label(INGRESS_LABEL)), None)


def route_refusals(request: Request, swarm: Swarm, specs: Mapping[str, ServiceSpec]) -> Iterator[str]:
    ingress, routes = ingress_of(swarm, request.name), routes_of(specs)
    if ingress is None:
        if routes:
            yield (
                "x-ports: the swarm has no ingress; add `ingress` to the cluster's configuration, or a"
                " SwarmIngress"
            )
        return
    if any(spec.label(INGRESS_LABEL) for spec in specs.values()):
        yield f"the swarm has an ingress already, {ingress.spec.stack}; keep that name"
    others = [service.spec for service in swarm.services.values() if service.spec.stack != request.name]
    owners = {host: spec.name for spec in others for host in hosts_of(spec)}
    domain = ingress.spec.label(f"{INGRESS_LABEL}.domain")
    for route in routes:
        at, host = f"services.{route.key}.x-ports", route.host
        if host in owners:
            yield (
                f"{at}: {owners[host]} has the name {host}; take another one, or free it in an earlier"
                " deployment"
            )
        elif domain and domain not in (host, host.partition(".")[2]):
            yield (
                f"{at}: the certificate is for {domain} and *.{domain}, and not for {host}; take such a name"
            )
