"""Finds the pages whose scripts and styles fail, for `status`. Alerts do not run this check."""

from collections.abc import Collection, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from typing import Optional
from urllib.parse import urlsplit

from checks.assets import HOW_TO_RESTORE, is_html, load_assets
from checks.urls import host_of, port_visitor, proxy_of, served_ports, served_routes
from checks.visit import NO_RESPONSE, SHORT_SECONDS, Visitor
from model.swarm import Swarm
from shared.engine import Json
from shared.service_labels import ALLOW_5XX_LABEL

AT_A_TIME = 20


@dataclass(frozen=True)
class Site:
    url: str
    test_url: str
    # What stands for the URL in the label `allow-5xx`.
    key: str
    service: str
    visitor: Visitor


def asset_problems(swarm: Swarm, pages: Collection[str]) -> list[Json]:
    """Returns the problems with the scripts and styles of all sites, for the CLI's `SwarmView.assets`.
    pages: the URLs that have served a page in the live releases."""
    with ThreadPoolExecutor(AT_A_TIME) as pool:
        return [problem for problem in pool.map(problem_of, sites_of(swarm, pages)) if problem]


def sites_of(swarm: Swarm, pages: Collection[str]) -> Iterator[Site]:
    """Yields the sites to check: the ingress's routes, and the published ports of the URLs in `pages`.

    Skips the routes and ports that the user allows to respond with a 5xx status."""
    if swarm.ingress:
        proxy = replace(proxy_of(swarm, swarm.ingress), seconds=SHORT_SECONDS)
        for route in (route for route in served_routes(swarm) if not route.allows_5xx):
            yield Site(f"https://{route.url}", route.test_url, route.url, route.service, proxy.visitor(route))

    # A port that has never shown a page may not speak HTTP.
    for port in (port for port in served_ports(swarm) if not port.allows_5xx):
        for url in (url for url in pages if url.endswith(f":{port.port}")):
            visitor = port_visitor(host_of(swarm, port), port, urlsplit(url).hostname or "", SHORT_SECONDS)
            yield Site(url, url, str(port.port), port.service, visitor)


def problem_of(site: Site) -> Optional[Json]:
    """Loads a site's page with its scripts and styles, and returns the problem for `status`, if there is
    any."""
    page = site.visitor.visit(site.test_url)
    if page.status == NO_RESPONSE:
        return {
            "url": site.url,
            "mostlyFail": False,
            "what": f"the scripts and styles of {site.url} were not checked, because the page did not respond"
            f" to the manager within {SHORT_SECONDS} s",
            "todo": "Check the page in a browser",
        }

    assets = load_assets(site.visitor, site.test_url) if is_html(page) else None
    if not (assets and assets.failing):
        return None
    return {
        "url": site.url,
        "mostlyFail": assets.mostly_fail,
        "what": f"{site.url} {assets.symptom}",
        "todo": f"{HOW_TO_RESTORE}. If the failure is intended,"
        f' add `{ALLOW_5XX_LABEL}: "{site.key}"` to the `deploy.labels` of {site.service}',
    }
