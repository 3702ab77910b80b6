"""Waits until the proxy on this manager serves a site with its certificate. The program runs this on the
successor of the first manager, before it moves the reserved IP.

In: seconds: the time limit.
Out: serves: false if the time limit was reached.
"""

import json
import time

from certificates.retry import find_ingress, local_proxy
from certificates.store import read_store
from checks.proxy import Proxy, RouteProblem
from checks.urls import served_routes
from client.inspect import inspect_swarm
from model.health import task_counts
from model.traefik import Route
from shared.progress import run_step, wait_until

PAUSE_SECONDS = 0.5
REQUEST_SECONDS = 5


def running_routes(node: str) -> list[Route]:
    """Leaves out the sites that are down, because no proxy can serve them."""
    swarm = inspect_swarm(node)
    running = {service.spec.name for service in swarm.services.values() if task_counts(swarm, service)[0]}
    return [route for route in served_routes(swarm) if route.service in running]


def main(node: str, seconds: int) -> None:
    def serves() -> bool:
        time.sleep(PAUSE_SECONDS)
        service = find_ingress(node)
        local = local_proxy(service) if service else None
        if not local:
            return not service

        # Traefik opens its ports before it has loaded its certificates and its routes.
        proxy = Proxy(local.spec, seconds=REQUEST_SECONDS)
        _, expiries = read_store(local.volume)
        certified = [route for route in running_routes(node) if route.host in expiries]
        return not certified or any(
            proxy.certificate(route.host)
            and proxy.problem_of(route) not in (RouteProblem.NO_RESPONSE, RouteProblem.NO_ROUTE)
            for route in certified
        )

    print(json.dumps({"serves": bool(wait_until(node, seconds, "the proxy to serve", serves))}))


run_step(main)
