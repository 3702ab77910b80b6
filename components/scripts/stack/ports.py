"""The ports that services publish."""

import os
from collections.abc import Iterator

from shared.engine import Json
from shared.swarm import list_nodes, look_at_swarm


def published(spec: Json) -> dict[str, str]:
    """Returns the mode of each port of a service, by its name: `80/tcp`."""
    ports = (spec.get("EndpointSpec") or {}).get("Ports") or []
    return {port_name(one): one.get("PublishMode") or "ingress" for one in ports if one.get("PublishedPort")}


def port_name(port: Json) -> str:
    return f"{port.get('PublishedPort')}/{port.get('Protocol') or 'tcp'}"


def reserved_ports(compose: Json) -> Iterator[str]:
    """Finds ports that the nodes need themselves, which the routing mesh would take on every node. These are
    the ones that can be chosen. The program has checked the others: see stack/ports.ts."""
    managers = [node["ManagerStatus"]["Addr"] for node in list_nodes() if node.get("ManagerStatus")]
    taken = {
        **{f"{address.rpartition(':')[2]}/tcp": "the swarm's managers" for address in managers},
        f"{look_at_swarm().get('DataPathPort') or 4789}/udp": "the swarm's overlay networks",
        # The last word is the port at which this login has arrived.
        f"{os.environ.get('SSH_CONNECTION', '22').split()[-1]}/tcp": "SSH",
    }
    for name, service in compose["services"].items():
        for port in service.get("ports", []):
            wanted = f"{port.get('published')}/{port.get('protocol', 'tcp')}"
            if wanted in taken:
                yield (
                    f"services.{name}.ports: the nodes need {wanted} for {taken[wanted]}, and a"
                    " service would take it from them; publish another port"
                )
