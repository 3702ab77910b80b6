"""Finds published ports that the nodes need themselves. The routing mesh would take them on every node."""

import os
from collections.abc import Iterator

from shared.engine import Json
from shared.swarm import list_nodes, look_at_swarm


def reserved_ports(compose: Json) -> Iterator[str]:
    """Checks the ports that can be chosen. The program has checked the others: see stack/ports.ts."""
    managers = [node["ManagerStatus"]["Addr"] for node in list_nodes() if node.get("ManagerStatus")]
    taken = {
        **{f"{address.rpartition(':')[2]}/tcp": "the swarm's managers" for address in managers},
        f"{look_at_swarm().get('DataPathPort') or 4789}/udp": "the swarm's overlay networks",
        # The last word is the port at which this login has arrived.
        f"{os.environ.get('SSH_CONNECTION', '22').split()[-1]}/tcp": "SSH",
    }
    for name, service in compose["services"].items():
        for port in service.get("ports", []):
            published = f"{port.get('published')}/{port.get('protocol', 'tcp')}"
            if published in taken:
                yield (
                    f"services.{name}.ports: the nodes need {published} for {taken[published]}, and a"
                    " service would take it from them; publish another port"
                )
