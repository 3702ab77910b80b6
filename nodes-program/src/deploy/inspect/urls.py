"""Requests the URLs of a stack: its routes, or its published ports if the swarm has no ingress."""

from collections.abc import Callable, Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Optional, TypeVar

from checks.proxy import AT_A_TIME, Proxy, RouteProblem
from checks.urls import host_of, port_visitor
from checks.visit import (
    NO_PAGE,
    NO_RESPONSE,
    REDIRECTS,
    REQUEST_SECONDS,
    SHORT_SECONDS,
    Page,
    Response,
    Visitor,
    samples,
)
from deploy.model.request import Request
from deploy.plan.operations import Plan
from model.ports import port_routes
from model.service import Lifecycle, Service
from model.swarm import Swarm
from model.traefik import Route, routes_of, token_in

LOGIN = 401
FORBIDDEN = 403
NOT_IMPLEMENTED = 501
# The statuses with which a redirect, a login, an address filter or a rate limit of the proxy responds.
MIDDLEWARE_STATUSES = (*REDIRECTS, LOGIN, FORBIDDEN, 429)

T = TypeVar("T")


@dataclass(frozen=True)
class Url:
    text: str
    route: Route
    # What stands for the URL in the labels that allow a status.
    key: str
    visitor: Callable[[], Visitor] = field(compare=False)
    proxy: Optional[Proxy] = field(compare=False, default=None)

    @property
    def service(self) -> str:
        return self.route.service

    @property
    def test_url(self) -> str:
        return self.route.test_url if self.proxy else self.text

    def visit(self) -> Page:
        """Requests the URL, and returns the service's page. If a Traefik middleware such as a login may have
        responded instead, a second request bypasses the middlewares to detect a server error.

        The status becomes NO_RESPONSE if the proxy does not route the URL to this service, and 401 if only a
        middleware refuses the request."""
        route = self.route
        page = self.visitor().visit(self.test_url)
        if self.proxy is None:
            return page
        if self.proxy.problem_in(replace(route, token=""), [page.first]) in (
            RouteProblem.NO_ROUTE,
            RouteProblem.OTHER_SERVICE,
        ):
            return with_status(page, NO_RESPONSE)
        if page.status in NO_PAGE and self.proxy.is_refusal(page.last):
            return with_status(page, LOGIN)
        if not (route.token and route.has_middlewares and page.first.status in MIDDLEWARE_STATUSES):
            return page

        # Without a middleware that rewrites its path, a 404 or a loop says nothing.
        direct = self.proxy.past_middlewares(route).visit(self.test_url)
        if direct.status >= 500 and direct.status != NOT_IMPLEMENTED:
            return direct
        return with_status(page, LOGIN) if page.status == FORBIDDEN != direct.status else page

    def usual_page(self, count: int, fails: Callable[[Page], bool] = Page.fails) -> Page:
        """Requests the URL up to `count` times. Returns a failing page if most fail, and otherwise a working
        page."""
        failing: list[Page] = []
        working: list[Page] = []
        for page in samples(self.visit, count):
            (failing if fails(page) else working).append(page)
            if 2 * max(len(failing), len(working)) > count:
                break
        return max(working, failing, key=len)[0]


def with_status(page: Page, status: int) -> Page:
    response = Response(status)
    return Page(page.url, response, response)


@dataclass(frozen=True)
class Urls:
    request: Request
    # The swarm before the deployment.
    swarm: Swarm
    # The ingress's proxy on this manager.
    proxy: Optional[Proxy]

    def before(self) -> list[Url]:
        """Returns the URLs that the stack had before the deployment."""
        serving = [
            service
            for service in self.swarm.services_of(self.request.name).values()
            if service.spec.replicas and service.lifecycle is not Lifecycle.ONE_OFF
        ]
        routes = (route for service in serving for route in routes_of(service.spec, token_in(service.spec)))
        # A port may have another protocol, which never responds.
        return [*self.of_routes(routes), *self.of_ports(self.swarm, serving, SHORT_SECONDS)]

    def after(self, plan: Plan, swarm: Swarm, port_seconds: int = REQUEST_SECONDS) -> list[Url]:
        """Returns the URLs that the stack has after the deployment. swarm: the state after the deployment."""
        serving = [
            service for name, service in swarm.services.items() if name in plan.services and service.wanted
        ]
        return [*self.of_routes(plan.routes), *self.of_ports(swarm, serving, port_seconds)]

    def of_routes(self, routes: Iterable[Route]) -> list[Url]:
        """Returns the URL of each route, or no URLs if this manager has no proxy to send requests to."""
        proxy = self.proxy
        if proxy is None:
            return []
        return [
            Url(f"https://{route.url}", route, route.url, partial(proxy.visitor, route), proxy)
            for route in routes
        ]

    def of_ports(self, swarm: Swarm, services: Sequence[Service], seconds: int) -> list[Url]:
        """Returns the URLs of the services' published HTTP ports, or no URLs if the swarm has an ingress.

        seconds: the timeout of each request."""
        address = self.request.address
        ports = (port for service in services for port in port_routes(service.spec))
        return [
            Url(
                port.url(address),
                Route(
                    f"{address}:{port.port}",
                    port.service,
                    (),
                    allows_5xx=port.allows_5xx,
                    allows_4xx=port.allows_4xx,
                ),
                str(port.port),
                partial(port_visitor, host_of(swarm, port), port, address, seconds),
            )
            for port in ports
            if not self.swarm.ingress and port.is_in(self.request.http_ranges)
        ]


def for_each(urls: Sequence[Url], inspect: Callable[[Url], T]) -> dict[Url, T]:
    with ThreadPoolExecutor(AT_A_TIME) as pool:
        return dict(zip(urls, pool.map(inspect, urls)))
