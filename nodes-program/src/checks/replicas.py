"""Requests a route from single containers of this node, which the proxy cannot do."""

from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial

from checks.urls import task_status
from client.containers import gateway_addresses
from model.traefik import Route

AT_A_TIME = 8


@dataclass(frozen=True)
class Probe:
    container: str
    port: int
    # The URL of its route.
    url: str

    @property
    def key(self) -> str:
        return f"{self.container}:{self.port} {self.url}"


def statuses_of(probes: Sequence[Probe]) -> Mapping[str, int]:
    """Requests each probe's URL from its container, and returns the HTTP statuses by `Probe.key`. A request
    that gets a server error is repeated once."""
    addresses = gateway_addresses() if probes else {}

    def status_of(probe: Probe) -> int:
        request = partial(task_status, addresses[probe.container], probe.port, Route(probe.url, "", ()))
        status = request()
        return request() if status >= 500 else status

    reachable = [probe for probe in probes if probe.container in addresses]
    with ThreadPoolExecutor(AT_A_TIME) as pool:
        return dict(zip((probe.key for probe in reachable), pool.map(status_of, reachable)))
