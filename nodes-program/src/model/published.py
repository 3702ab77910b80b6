"""The ports that services publish, as far as they cost a node processes of Docker's userland proxy."""

import re
from collections.abc import Sequence
from dataclasses import dataclass

from model.spec import ServiceSpec, port_name
from model.swarm import Node


@dataclass(frozen=True)
class PublishedPorts:
    """The ports of one service. Each port has a name such as `80/tcp`."""

    service: str
    in_mesh: Sequence[str]
    on_host: Sequence[str]
    constraints: Sequence[str]

    def on(self, node: Node, counts_mesh: bool) -> set[str]:
        """Returns the ports that a node may have to publish. Any node that meets the constraints may get a
        task, and with it the ports in `mode: host`."""
        on_host = self.on_host if self.on_host and node.meets(self.constraints) else ()
        return {*(self.in_mesh if counts_mesh else ()), *on_host}


def published_ports(spec: ServiceSpec) -> PublishedPorts:
    """Returns a service's ports, including those whose number Docker chooses."""
    in_mesh: list[str] = []
    on_host: list[str] = []
    for index, port in enumerate((spec.body.get("EndpointSpec") or {}).get("Ports") or []):
        name = port_name(port) if port.get("PublishedPort") else f"{spec.name}#{index}"
        (on_host if port.get("PublishMode") == "host" else in_mesh).append(name)
    return PublishedPorts(spec.name, in_mesh, on_host, list(spec.user_constraints))


def is_older(engine_version: str, than: tuple[int, int]) -> bool:
    """Returns whether an engine is known to be older than a major and minor version."""
    numbers = re.match(r"(\d+)\.(\d+)", engine_version)
    return numbers is not None and (int(numbers[1]), int(numbers[2])) < than
