"""Requests the URLs of all stacks from this manager. `status` requests them from the user's machine."""

import http.client
import time
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from typing import Optional

from checks.proxy import (
    PROXY_ERROR,
    Proxy,
    RouteProblem,
    addresses_of,
    expiry_of,
    is_proxy_error,
    unverified_tls,
)
from checks.violation import Rule, Violation, logs_or_restart
from checks.visit import MORE_SAMPLES, REQUEST_SECONDS, SAMPLES, SHORT_SECONDS, Visitor, samples
from model.health import task_counts
from model.ports import PortRoute, port_routes
from model.service import Lifecycle, Service
from model.swarm import Swarm
from model.traefik import Route, routes_of

# As in components/network/url-check.ts.
RENEWED_DAYS = 14


def serving(swarm: Swarm) -> list[Service]:
    """Returns the services that should have at least one task."""
    return [service for service in swarm.services.values() if task_counts(swarm, service)[1]]


def served_routes(swarm: Swarm) -> list[Route]:
    return [route for service in serving(swarm) for route in routes_of(service.spec)]


def served_ports(swarm: Swarm) -> list[PortRoute]:
    servers = (service for service in serving(swarm) if service.lifecycle is not Lifecycle.ONE_OFF)
    return [] if swarm.ingress else [route for service in servers for route in port_routes(service.spec)]


@dataclass
class UrlCheck:
    # The control endpoint, and the ranges of ports that have a URL there.
    address: str = ""
    ranges: Sequence[Sequence[int]] = ()
    # The URLs that have failed lately, each with whether it has given an alert.
    failing: Mapping[str, bool] = field(default_factory=dict)
    # The keys of the ports that have spoken HTTP. Any other port may have another protocol.
    http_ports: set[str] = field(default_factory=set)
    checked: list[str] = field(default_factory=list)
    # The URLs at which 400, 403 or 404 is a failure.
    pages: Collection[str] = ()

    def run(self, swarm: Swarm, starting: Collection[str]) -> list[Violation]:
        """Checks all published ports and routes in parallel, except those of the `starting` services."""
        ports = [route for route in served_ports(swarm) if route.is_in(self.ranges)]
        self.http_ports &= {route.key for route in ports}
        checks = [self.of_port(host_of(swarm, port), port) for port in ports if port.service not in starting]
        if ingress := swarm.ingress:
            proxy = proxy_of(swarm, ingress)
            routes = (route for route in served_routes(swarm) if route.service not in starting)
            checks += [self.of_route(proxy, route, swarm.now) for route in routes]
        with ThreadPoolExecutor(32) as pool:
            return [problem for problems in pool.map(lambda check: [*check], checks) for problem in problems]

    def of_route(self, proxy: Proxy, route: Route, now: float) -> Iterator[Violation]:
        """Checks a route's URL and its certificate through the proxy."""
        url = f"https://{route.url}"
        self.checked.append(url)
        failures = list(self.sample(url, lambda: route_failure(proxy, route, url in self.pages)))
        yield from failures
        yield from certificate_problems(proxy, route.host, now, responds=not failures)

    def of_port(self, host: str, route: PortRoute) -> Iterator[Violation]:
        """Checks the URL of a published port on `host`, provided that the port has ever spoken HTTP."""
        url = route.url(self.address)

        def attempt() -> Optional[Violation]:
            """Requests the URL once, records whether the port speaks HTTP, and returns any failure."""
            is_http = route.key in self.http_ports
            seconds = REQUEST_SECONDS if is_http else SHORT_SECONDS
            page = port_visitor(host, route, self.address, seconds).visit(url)
            if page.first.status:
                self.http_ports.add(route.key)
            fails = route.key in self.http_ports and page.fails(route.allows_5xx, url in self.pages)
            return url_violation(url, page.symptom, route.service) if fails else None

        if route.key not in self.http_ports:
            attempt()
        if route.key in self.http_ports:
            self.checked.append(url)
            yield from self.sample(url, attempt)

    def sample(self, url: str, attempt: Callable[[], Optional[Violation]]) -> Iterator[Violation]:
        """Requests `url` repeatedly through `attempt`, which returns a failure or None. Yields the last
        failure if the URL counts as failing. That normally takes two failures. One failure is enough if the
        URL has already caused an alert, or is too slow for all requests to be sent."""
        failures: list[Violation] = []
        count = 0
        for count, result in enumerate(samples(attempt, MORE_SAMPLES), 1):
            failures += filter(None, [result])
            has_enough_failures = len(failures) >= (1 if self.failing.get(url) else 2)
            is_working = count == SAMPLES and not failures and url not in self.failing
            if has_enough_failures or is_working:
                break

        # A slow URL has no time for a second failure.
        if count < MORE_SAMPLES or len(failures) > 1 or self.failing.get(url):
            yield from failures[-1:]


def proxy_of(swarm: Swarm, ingress: Service) -> Proxy:
    """Returns the proxy at an address that any manager reaches."""
    local = Proxy(ingress.spec)
    node = swarm.data_node(ingress)
    # A droplet may not reach its own reserved IP.
    return Proxy(ingress.spec, node.address if local.is_direct and node else local.address)


def host_of(swarm: Swarm, route: PortRoute) -> str:
    """Returns a node that has a task of the service, which suits both modes of publishing a port."""
    return (swarm.data_node(swarm.services[route.service]) or swarm.nodes[0]).address


def port_visitor(host: str, route: PortRoute, address: str, seconds: int) -> Visitor:
    """Requests a published port of `host`, as a visitor of `address` would."""
    name = address if route.port in (80, 443) else f"{address}:{route.port}"
    return visitor_at(host, route.port, seconds, {"Host": name})


def task_status(address: str, port: int, route: Route) -> int:
    """Requests a route from one container, as the proxy would."""
    headers = {"Host": route.host, "X-Forwarded-Proto": "https"}
    return visitor_at(address, port, SHORT_SECONDS, headers).visit(route.test_url).status


def visitor_at(host: str, port: int, seconds: int, headers: Mapping[str, str]) -> Visitor:
    """Returns an HTTP client for a host and a port. The client uses TLS on port 443."""

    def connect() -> http.client.HTTPConnection:
        if port == 443:
            return http.client.HTTPSConnection(host, port, timeout=seconds, context=unverified_tls())
        return http.client.HTTPConnection(host, port, timeout=seconds)

    return Visitor(connect, headers)


def url_violation(url: str, what: str, service: str) -> Violation:
    return Violation(Rule.URL, url, f"{url} {what}", logs_or_restart(service))


def route_failure(proxy: Proxy, route: Route, had_page: bool) -> Optional[Violation]:
    """Requests a route once, and returns any failure. `had_page` says that the URL has served a page before,
    so that 400, 403 and 404 are failures too."""
    url = f"https://{route.url}"
    service = route.service
    page = proxy.visitor(route).visit(route.test_url)
    problem = proxy.problem_in(route, [page.first]) if page.first.status else None
    what = f"responds with {page.first.status}"
    if problem is RouteProblem.BAD_GATEWAY:
        return url_violation(
            url, f"{what}, which usually means that {service} does not reach its backend", "BACKEND"
        )
    if problem:
        return url_violation(url, f"{what}, and does not reach {service}", service)
    if is_proxy_error(page.last) and not route.allows_5xx:
        fix = f"{PROXY_ERROR}: `digitalocean-swarm logs {proxy.spec.name}` may show why"
        return Violation(Rule.URL, url, f"{url} {page.symptom}", fix)
    needs_page = had_page and not proxy.is_refusal(page.last)
    return url_violation(url, page.symptom, service) if page.fails(route.allows_5xx, needs_page) else None


def certificate_problems(proxy: Proxy, host: str, now: float, responds: bool) -> Iterator[Violation]:
    """Reports a certificate that expires soon. Also reports a missing certificate, if the host's URL responds
    and its DNS record points to the proxy."""
    certificate = proxy.certificate(host)
    if responds and not certificate and proxy.address in addresses_of(host):
        what = f"{host} has no certificate, so browsers refuse to connect"
        yield Violation(Rule.CERTIFICATE, host, what, advice_if_missing(proxy))

    expiry = expiry_of(certificate)
    if expiry and expiry - now < RENEWED_DAYS * 86400:
        day = time.strftime("%Y-%m-%d", time.gmtime(expiry))
        what = f"the certificate of {host} {'has expired' if expiry < now else 'expires'} on {day}"
        yield Violation(Rule.CERTIFICATE, host, what, advice_if_expiring(proxy))


# components/network/certificate-advice.ts gives the same advice.
def advice_if_missing(proxy: Proxy) -> str:
    if proxy.is_direct:
        return (
            f"`digitalocean-swarm logs {proxy.spec.name}` shows why the proxy's order has failed. Fix the"
            " cause, and run `pulumi up`, which orders the certificate again"
        )
    return "Add the name to the `domains` of the ingress, or to your own `certificate`, and run `pulumi up`"


def advice_if_expiring(proxy: Proxy) -> str:
    name = proxy.spec.name
    if proxy.is_direct:
        return (
            f"`digitalocean-swarm logs {name}` shows why the proxy's renewal has failed. Fix the cause, such"
            f" as a wrong DNS record. Then `digitalocean-swarm restart {name}` renews the certificate at"
            " once, and interrupts the sites for a few seconds"
        )
    return (
        "If you uploaded the certificate, upload a new one, and set its name as the `certificate` of the"
        " ingress. Otherwise DigitalOcean's renewal is failing: check that the domain has DigitalOcean's name"
        " servers. Then run `pulumi up`"
    )
