"""Compares the sites after a change of the nodes with the sites before it."""

from collections.abc import Collection

from checks.urls import UrlCheck, served_ports
from checks.violation import Rule
from client.inspect import inspect_swarm
from model.swarm import Swarm
from shared.progress import wait_until

# Without an ingress, these published ports count as sites. Any other port may have another protocol.
WEB_PORTS = ((80, 80), (443, 443))


def check_urls(swarm: Swarm) -> dict[str, bool]:
    """Returns for each URL whether it passes the check of the alerts."""
    check = UrlCheck(swarm.nodes[0].address, WEB_PORTS, http_ports={port.key for port in served_ports(swarm)})
    failing = {problem.about for problem in check.run(swarm, starting=()) if problem.rule is Rule.URL}
    return {url: url not in failing for url in check.checked}


def working_urls(swarm: Swarm) -> list[str]:
    return sorted(url for url, works in check_urls(swarm).items() if works)


def await_urls(who: str, urls: Collection[str], seconds: int) -> list[str]:
    """Waits until all these URLs work, or are no longer served. Returns those that still fail after
    `seconds`."""
    failing = sorted(urls)

    def all_work() -> bool:
        works = check_urls(inspect_swarm(who))
        failing[:] = [url for url in sorted(urls) if not works.get(url, True)]
        return not failing

    if urls:
        wait_until(who, seconds, "the sites to work again", all_work)
    return failing
