"""Requests the URLs of all stacks from this manager. `status` requests them from the user's machine."""

import http.client
import re
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from checks.proxy import Problem, Proxy
from checks.violation import Rule, Violation
from client.parse import parse_time
from model.health import task_counts
from model.swarm import Swarm
from model.traefik import Route, routes_of
from shared.service_labels import INGRESS_LABEL

# As in components/network/url-check.ts.
RENEWED_DAYS = 14
# The validity of a certificate in DER: two values of the type UTCTime. Python decodes only a certificate that
# it trusts. An end after 2049 has another type.
VALIDITY = re.compile(rb"\x30\x1e\x17\x0d\d{12}Z\x17\x0d(\d\d)(\d\d)(\d\d)\d{6}Z")


def served_routes(swarm: Swarm) -> list[Route]:
    wanted = (service for service in swarm.services.values() if task_counts(swarm, service)[1])
    return [route for service in wanted for route in routes_of(service.spec)]


def url_problems(swarm: Swarm) -> list[Violation]:
    ingress = next(
        (service for service in swarm.services.values() if service.spec.label(INGRESS_LABEL)), None
    )
    if ingress is None:
        return []
    local, node = Proxy(ingress.spec), swarm.data_node(ingress)
    # A droplet may not reach its own reserved IP.
    proxy = Proxy(ingress.spec, node.address if local.is_direct and node else local.address)
    with ThreadPoolExecutor(32) as pool:
        found = pool.map(lambda route: list(problems_of(proxy, route, swarm.now)), served_routes(swarm))
        return [problem for problems in found for problem in problems]


def problems_of(proxy: Proxy, route: Route, now: float) -> Iterator[Violation]:
    url, todo = f"https://{route.url}", f"`digitalocean-swarm logs {route.service}` may show why"
    try:
        response = proxy.request("GET", route, {})
    except (OSError, http.client.HTTPException):
        yield Violation(Rule.URL, url, f"{url} does not respond", todo)
        return
    problem = proxy.problem_in(route, [response])
    if problem is Problem.BAD_GATEWAY:
        what = f"{url} responds with {response.status}, because {route.service} does not reach its backend"
        yield Violation(Rule.URL, url, what, "`digitalocean-swarm logs` with the backend's name may show why")
    elif problem:
        yield Violation(
            Rule.URL, url, f"{url} responds with {response.status}, and does not reach {route.service}", todo
        )
    elif response.status >= 500 and not route.allows_5xx:
        yield Violation(Rule.URL, url, f"{url} responds with {response.status}", todo)
    if validity := VALIDITY.search(proxy.certificate(route.host)):
        end = f"20{b'-'.join(validity.groups()).decode()}"
        if parse_time(f"{end}T00:00:00") - now < RENEWED_DAYS * 86400:
            todo = (
                "Renew it if you uploaded it. Otherwise check the domain's DNS records, and run `pulumi up`"
            )
            yield Violation(
                Rule.CERTIFICATE, route.host, f"the certificate of {route.host} ends on {end}", todo
            )
