"""Judges a deployment of the ingress's proxy by the sites of all stacks.

The requests go to the proxy on this manager, and then to the load balancer, which also needs its health check
to pass. They use neither DNS nor the deployer's network, and accept any of the load balancer's certificates.
"""

import time
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from typing import Optional

from checks.proxy import AT_A_TIME, Proxy, accepts_https
from checks.urls import serving
from checks.visit import NO_RESPONSE, Page
from client.inspect import local_node_id
from deploy.apply.evidence import Finding
from deploy.apply.monitor import Monitor
from deploy.console import Console
from deploy.inspect.urls import Url, Urls, for_each
from deploy.model.request import Request
from deploy.plan.operations import Kind, Plan
from deploy.verify.suspects import changed_servers, logs_of, runs_unchanged, with_logs
from deploy.verify.waiting import overdue_problems
from model.spec import ServiceSpec
from model.swarm import Availability, Swarm
from model.traefik import Route, hosts_in_rules, routes_of, token_in
from release.attempt import AttemptStore
from shared.progress import WAIT_SECONDS
from shared.service_labels import INGRESS_LABEL, ROUTE_IDS_LABEL, UNAVAILABLE_LABEL

REQUESTS = 3
ADVICE = (
    "Undo or correct the last change of the ingress, such as its `flags`. If a flag names a middleware, first"
    " deploy the service whose labels define that middleware."
)


@dataclass(frozen=True)
class Site:
    """A URL that has worked before the deployment."""

    route: Route
    # The load balancer's address, or an empty string for the proxy on this manager.
    via: str
    had_page: bool = False
    # Whether the proxy had a certificate for it.
    had_certificate: bool = False

    @property
    def name(self) -> str:
        return f"https://{self.route.url}{' at the load balancer' if self.via else ''}"


def site_routes(spec: ServiceSpec) -> Iterator[Route]:
    """Yields the routes of a service's `x-ports`, and a route for each other host name in its routers."""
    routes = routes_of(spec, token_in(spec))
    yield from routes
    for host in sorted(hosts_in_rules(spec) - {route.host for route in routes}):
        yield Route(host, spec.name, tuple(spec.label(ROUTE_IDS_LABEL).split()))


class ProxyCheck:
    """Create this object before changing any service, so that it can record which sites work. It checks
    nothing unless the plan deploys a proxy that already runs."""

    def __init__(
        self, console: Console, request: Request, swarm: Swarm, plan: Plan, is_takeover: bool
    ) -> None:
        """`is_takeover` says that this deployment replaces an interrupted deployment."""
        self.console = console
        self.request = request
        self.swarm = swarm
        self.plan = plan
        self.attempt = AttemptStore(console.who, console.stack)
        self.sites: Sequence[Site] = []
        self.has_failed = False
        # The proxy before and after the deployment.
        self.old: Optional[Proxy] = None
        self.new: Optional[Proxy] = None

        specs = (service.spec for service in plan.services.values())
        planned = next((spec for spec in specs if spec.label(INGRESS_LABEL)), None)
        if planned and swarm.ingress and plan.kind is not Kind.TAKEOVER:
            self.old = Proxy(swarm.ingress.spec)
            self.new = Proxy(planned)
            # The interrupted deployment may have broken these sites already.
            earlier = self.attempt.read().working_urls if is_takeover else frozenset()
            self.sites = self.working_sites(self.old, self.new, earlier)

    @property
    def is_switch(self) -> bool:
        """Whether the load balancer is turned on or off. The DNS records follow the new proxy, so a rollback
        would cut off all sites."""
        return bool(self.old and self.new and self.old.is_direct != self.new.is_direct)

    def working_sites(self, old: Proxy, new: Proxy, earlier: Collection[str]) -> list[Site]:
        """Returns the sites that work now, and those whose names are in `earlier`."""
        leaving = (self.request.name, *self.request.removed_stacks)
        routes = [
            route
            for service in serving(self.swarm)
            if service.spec.stack not in leaving and not service.spec.label(UNAVAILABLE_LABEL)
            for route in site_routes(service.spec)
        ]
        addresses = self.addresses(old, new) if routes else []
        if routes and not addresses:
            self.console.warn(
                "the sites are not checked, because this manager runs no proxy, and cannot reach one."
                " Check them with `digitalocean-swarm status`"
            )

        sites = []
        for via in addresses:
            urls = self.urls(old, via, routes)
            for url, page in for_each(urls, lambda url: url.usual_page(REQUESTS)).items():
                had_certificate = old.is_direct and new.is_direct and bool(old.certificate(url.route.host))
                site = Site(url.route, via, page.is_successful, had_certificate)
                if not page.fails(url.route.allows_5xx) or site.name in earlier:
                    sites.append(site)
        return sites

    def addresses(self, old: Proxy, new: Proxy) -> list[str]:
        """Returns where the sites can be requested both before and after the deployment."""
        manager = self.swarm.node(local_node_id())
        addresses = [""] if not manager or manager.availability is Availability.ACTIVE else []
        keeps_balancer = not (old.is_direct or new.is_direct) and old.address == new.address != ""
        return [*addresses, new.address] if keeps_balancer and accepts_https(new.address) else addresses

    def urls(self, proxy: Proxy, via: str, routes: Sequence[Route]) -> list[Url]:
        return Urls(self.request, self.swarm, replace(proxy, via=via)).of_routes(routes)

    def save_baseline(self) -> None:
        """Stores in the swarm which sites work, for the next deployment if this one is interrupted."""
        if self.sites:
            self.attempt.add(working_urls=(site.name for site in self.sites))

    def errors(self, monitor: Monitor, poll: Callable[[], None]) -> list[Finding]:
        """Waits for the sites, and returns an error for each site that no longer works."""
        if self.new is None:
            return []

        began = time.time()
        symptoms = self.await_sites(self.new, poll)
        self.has_failed = bool(symptoms)
        findings = [
            Finding(f"{site.name} {symptom}, but it worked before the proxy was changed", advice=ADVICE)
            for site, symptom in symptoms.items()
        ]
        proxies = changed_servers(monitor, [self.plan.services[self.new.spec.name]]) if findings else []
        logs = logs_of(self.console, monitor, proxies, began)
        return with_logs(findings, [log for log in logs if log.lines])

    def after_rollback(self, poll: Callable[[], None]) -> list[str]:
        """Waits until the former proxy serves the sites again. Returns a line for each site that fails."""
        symptoms = self.await_sites(self.old, poll) if self.old and self.has_failed else {}
        return [f"After the rollback, {site.name} still {symptom}." for site, symptom in symptoms.items()]

    def await_sites(self, proxy: Proxy, poll: Callable[[], None]) -> Mapping[Site, str]:
        """Returns the symptoms of the sites that keep failing. The load balancer comes last, because its
        health check needs a working proxy for a while."""

        def symptoms(pending: Sequence[Site]) -> Mapping[Site, str]:
            with ThreadPoolExecutor(AT_A_TIME) as pool:
                found = zip(pending, pool.map(lambda site: self.symptom_of(proxy, site), pending))
                return {site: symptom for site, symptom in found if symptom and self.is_to_blame(site)}

        def progress(site: Site, symptom: str, seconds: float) -> str:
            return f"waits for the proxy to serve {site.name}, for up to {seconds} s: it {symptom}"

        for via in sorted({site.via for site in self.sites}):
            pending = [site for site in self.sites if site.via == via]
            for overdue in overdue_problems(
                self.console, pending, symptoms, lambda *_: WAIT_SECONDS, progress, poll
            ):
                return overdue
        return {}

    def symptom_of(self, proxy: Proxy, site: Site) -> str:
        """Returns what is wrong with a site, or an empty string if it works."""
        route = site.route
        needs_page = site.had_page and self.plan.kind is Kind.UP and not route.allows_4xx

        def fails(page: Page) -> bool:
            return page.fails(route.allows_5xx, needs_page)

        (url,) = self.urls(proxy, site.via, [route])
        page = url.usual_page(REQUESTS, fails)
        if fails(page):
            return f"does not reach {route.service}" if page.status == NO_RESPONSE else page.symptom
        return "has no certificate" if site.had_certificate and not proxy.certificate(route.host) else ""

    def is_to_blame(self, site: Site) -> bool:
        """Returns whether the proxy may be the cause of a site's failure. A load balancer accepts connections
        even without a proxy."""
        if site.via and not accepts_https(site.via):
            return False
        return runs_unchanged(self.console.who, self.swarm.services[site.route.service].spec)
