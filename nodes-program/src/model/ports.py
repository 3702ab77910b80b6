"""The published ports of a service, which are its URLs if the swarm has no ingress."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from model.spec import ServiceSpec
from model.traefik import urls_in
from shared.service_labels import ALLOW_4XX_LABEL, ALLOW_5XX_LABEL


@dataclass(frozen=True)
class PortRoute:
    port: int
    service: str
    allows_5xx: bool = False
    allows_4xx: bool = False

    @property
    def key(self) -> str:
        return f"{self.service}:{self.port}"

    def is_in(self, ranges: Sequence[Sequence[int]]) -> bool:
        return any(low <= self.port <= high for low, high in ranges)

    def url(self, address: str) -> str:
        return f"http{'s' * (self.port == 443)}://{address}:{self.port}"

    @property
    def as_json(self) -> Mapping[str, object]:
        """The route as JSON, in the form of `PortRoute` in components/network/url-check.ts."""
        return {
            "port": self.port,
            "service": self.service,
            "allows5xx": self.allows_5xx,
            "allows4xx": self.allows_4xx,
        }


def port_routes(spec: ServiceSpec) -> list[PortRoute]:
    """Returns a route for each published TCP port of a service, with the HTTP errors that its labels
    allow."""

    def is_listed(number: str, label: str) -> bool:
        # The label may have `http://IP:8080` or only `8080`.
        return any(url.rpartition(":")[2] in ("true", number) for url in urls_in(spec, label))

    numbers = (port.name.removesuffix("/tcp") for port in spec.ports if port.name.endswith("/tcp"))
    return [
        PortRoute(
            int(number), spec.name, is_listed(number, ALLOW_5XX_LABEL), is_listed(number, ALLOW_4XX_LABEL)
        )
        for number in numbers
    ]
