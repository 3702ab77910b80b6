"""Requests the URLs of all stacks from this manager. `status` requests them from the user's machine."""

import http.client
import re
import time
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import dataclass, field
from typing import Optional

from checks.proxy import REQUEST_SECONDS, Problem, Proxy, addresses_of, unverified_tls
from checks.violation import Rule, Violation, logs_or_restart
from client.parse import parse_time
from model.health import task_counts
from model.ports import PortRoute, port_routes
from model.service import Lifecycle, Service
from model.swarm import Swarm
from model.traefik import Route, routes_of

# How many requests a URL gets, and how many once it has failed, as only some of its tasks may be broken.
REQUESTS, MORE_REQUESTS = 4, 12
# No further request begins after this long. A port that is not known to speak HTTP gets no longer to respond.
SHORT_SECONDS = 5
# As in components/network/url-check.ts.
RENEWED_DAYS = 14
# The validity of a certificate in DER: two values of the type UTCTime. Python decodes only a certificate that
# it trusts. An end after 2049 has another type.
VALIDITY = re.compile(rb"\x30\x1e\x17\x0d\d{12}Z\x17\x0d(\d\d)(\d\d)(\d\d)\d{6}Z")


def serving(swarm: Swarm) -> list[Service]:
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

    def run(self, swarm: Swarm, starting: Collection[str]) -> list[Violation]:
        ports = [route for route in served_ports(swarm) if route.is_in(self.ranges)]
        self.http_ports &= {route.key for route in ports}
        checks = [self.of_port(host_of(swarm, own), own) for own in ports if own.service not in starting]
        if ingress := swarm.ingress:
            local, node = Proxy(ingress.spec), swarm.data_node(ingress)
            # A droplet may not reach its own reserved IP.
            proxy = Proxy(ingress.spec, node.address if local.is_direct and node else local.address)
            routes = (route for route in served_routes(swarm) if route.service not in starting)
            checks += [self.of_route(proxy, route, swarm.now) for route in routes]
        with ThreadPoolExecutor(32) as pool:
            return [problem for problems in pool.map(lambda check: [*check], checks) for problem in problems]

    def of_route(self, proxy: Proxy, route: Route, now: float) -> Iterator[Violation]:
        url = f"https://{route.url}"
        self.checked.append(url)
        found = list(self.sample(url, lambda: route_failure(proxy, route)))
        yield from found
        yield from certificate_problems(proxy, route.host, now, responds=not found)

    def of_port(self, host: str, route: PortRoute) -> Iterator[Violation]:
        url = route.url(self.address)

        def attempt() -> Optional[Violation]:
            is_http = route.key in self.http_ports
            seconds = REQUEST_SECONDS if is_http else SHORT_SECONDS
            status = port_status(host, route, self.address, seconds)
            if status:
                self.http_ports.add(route.key)
            return status_failure(url, route.service, status, route.allows_5xx) if status or is_http else None

        if route.key not in self.http_ports:
            attempt()
        if route.key in self.http_ports:
            self.checked.append(url)
            yield from self.sample(url, attempt)

    def sample(self, url: str, attempt: Callable[[], Optional[Violation]]) -> Iterator[Violation]:
        """A problem begins with two failures in one check, and lasts as long as there is one."""
        failures: list[Violation] = []
        began = time.monotonic()
        for count in range(1, MORE_REQUESTS + 1):
            failures += filter(None, [attempt()])
            is_late = time.monotonic() - began > SHORT_SECONDS
            if len(failures) >= (1 if is_late or self.failing.get(url) else 2):
                yield failures[-1]
                return
            if is_late or (count == REQUESTS and not failures and url not in self.failing):
                return


def host_of(swarm: Swarm, route: PortRoute) -> str:
    """Returns a node that has a task of the service, which suits both modes of publishing a port."""
    return (swarm.data_node(swarm.services[route.service]) or swarm.nodes[0]).address


def port_status(host: str, route: PortRoute, address: str, seconds: int) -> int:
    """Requests a published port of `host`, as a visitor of `address` would."""
    name = address if route.port in (80, 443) else f"{address}:{route.port}"
    return status_at(host, route.port, seconds, {"Host": name})


def task_status(address: str, port: int, route: Route) -> int:
    """Requests a route from one container, as the proxy would."""
    headers = {"Host": route.host, "X-Forwarded-Proto": "https"}
    return status_at(address, port, SHORT_SECONDS, headers, route.path)


def status_at(host: str, port: int, seconds: int, headers: Mapping[str, str], path: str = "/") -> int:
    """Returns 0 if there is no HTTP response."""
    connection = (
        http.client.HTTPSConnection(host, port, timeout=seconds, context=unverified_tls())
        if port == 443
        else http.client.HTTPConnection(host, port, timeout=seconds)
    )
    try:
        with closing(connection):
            connection.request("GET", path, headers=headers)
            return connection.getresponse().status
    except (OSError, http.client.HTTPException):
        return 0


def failure(url: str, what: str, service: str) -> Violation:
    return Violation(Rule.URL, url, f"{url} {what}", logs_or_restart(service))


def status_failure(url: str, service: str, status: int, allows_5xx: bool) -> Optional[Violation]:
    if not status:
        return failure(url, "does not respond", service)
    return failure(url, f"responds with {status}", service) if status >= 500 and not allows_5xx else None


def route_failure(proxy: Proxy, route: Route) -> Optional[Violation]:
    url, service = f"https://{route.url}", route.service
    try:
        response = proxy.request("GET", route, {})
    except (OSError, http.client.HTTPException):
        return failure(url, "does not respond", service)
    problem, what = proxy.problem_in(route, [response]), f"responds with {response.status}"
    if problem is Problem.BAD_GATEWAY:
        return failure(url, f"{what}, because {service} does not reach its backend", "BACKEND")
    if problem:
        return failure(url, f"{what}, and does not reach {service}", service)
    return status_failure(url, service, response.status, route.allows_5xx)


def certificate_problems(proxy: Proxy, host: str, now: float, responds: bool) -> Iterator[Violation]:
    certificate = proxy.certificate(host)
    if responds and not certificate and proxy.address in addresses_of(host):
        what = f"{host} has no certificate, so browsers refuse it"
        yield Violation(
            Rule.CERTIFICATE, host, what, f"`digitalocean-swarm logs {proxy.spec.name}` shows why"
        )
    if validity := VALIDITY.search(certificate):
        end = f"20{b'-'.join(validity.groups()).decode()}"
        if parse_time(f"{end}T00:00:00") - now < RENEWED_DAYS * 86400:
            todo = (
                "Renew it if you uploaded it. Otherwise check the domain's DNS records, and run `pulumi up`"
            )
            yield Violation(Rule.CERTIFICATE, host, f"the certificate of {host} ends on {end}", todo)
