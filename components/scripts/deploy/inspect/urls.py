"""Requests the URLs of a stack: its routes, or its published ports if the swarm has no ingress."""

from collections.abc import Callable, Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from functools import partial
from typing import Optional

from checks.proxy import AT_A_TIME, REQUEST_SECONDS, Proxy
from checks.urls import SHORT_SECONDS, host_of, port_status
from deploy.model.request import Request
from deploy.plan.operations import Plan
from model.ports import port_routes
from model.service import Lifecycle, Service
from model.swarm import Swarm
from model.traefik import Route, routes_of, token_in

NO_RESPONSE = 0


@dataclass(frozen=True)
class Url:
    text: str
    route: Route
    # What stands for the URL in the label that allows a 5xx status.
    key: str
    request: Callable[[], int] = field(compare=False)

    @property
    def service(self) -> str:
        return self.route.service


@dataclass(frozen=True)
class Urls:
    request: Request
    # The swarm before the deployment.
    swarm: Swarm
    # The ingress's proxy on this manager.
    proxy: Optional[Proxy]

    def before(self) -> list[Url]:
        serving = [
            service
            for service in self.swarm.services_of(self.request.name).values()
            if service.spec.replicas and service.lifecycle is not Lifecycle.ONE_OFF
        ]
        routes = (route for service in serving for route in routes_of(service.spec, token_in(service.spec)))
        # A port may have another protocol, which never responds.
        return [*self.of_routes(routes), *self.of_ports(self.swarm, serving, SHORT_SECONDS)]

    def after(self, plan: Plan, swarm: Swarm) -> list[Url]:
        """Returns the URLs that must not respond with a server error. swarm: the deployed stack."""
        serving = [
            service for name, service in swarm.services.items() if name in plan.services and service.wanted
        ]
        urls = [*self.of_routes(plan.routes), *self.of_ports(swarm, serving, REQUEST_SECONDS)]
        return [url for url in urls if not url.route.allows_5xx]

    def of_routes(self, routes: Iterable[Route]) -> list[Url]:
        proxy = self.proxy
        if proxy is None:
            return []
        return [
            Url(f"https://{route.url}", route, route.url, partial(proxy.status_of, route)) for route in routes
        ]

    def of_ports(self, swarm: Swarm, services: Sequence[Service], seconds: int) -> list[Url]:
        address = self.request.address
        ports = (port for service in services for port in port_routes(service.spec))
        return [
            Url(
                port.url(address),
                Route(f"{address}:{port.port}", port.service, (), allows_5xx=port.allows_5xx),
                str(port.port),
                partial(port_status, host_of(swarm, port), port, address, seconds),
            )
            for port in ports
            if not self.swarm.ingress and port.is_in(self.request.http_ranges)
        ]


def failures(urls: Sequence[Url]) -> dict[Url, int]:
    """Requests each URL once. Returns those with a server error or no response, each with its status."""
    with ThreadPoolExecutor(AT_A_TIME) as pool:
        statuses = dict(zip(urls, pool.map(lambda url: url.request(), urls)))
    return {url: status for url, status in statuses.items() if status == NO_RESPONSE or status >= 500}


def first_failures(urls: Sequence[Url]) -> list[Url]:
    """Returns the URLs that fail before a deployment. One server error alone may be an accident."""
    failed = failures(urls)
    silent = [url for url in failed if failed[url] == NO_RESPONSE]
    return [*silent, *failures([url for url in failed if url not in silent])]
