"""Compares the ports that the program asks for with those of a swarm that was restored or adopted."""

from shared.engine import Json
from shared.progress import fail, retry
from shared.swarm import list_nodes


def refuse_other_ports(who: str, swarm: Json, listen_port: int, data_path_port: int) -> None:
    """Fails if the swarm uses other ports than the program asks for: a running swarm keeps its ports, while
    the firewall and new members would use the program's."""
    managers = [node["ManagerStatus"]["Addr"] for node in retry(who, list_nodes) if node.get("ManagerStatus")]
    listen = [int(address.rpartition(":")[2]) for address in managers if address]
    data_path = [swarm.get("DataPathPort") or 4789] if data_path_port else []
    for option, wanted, present in (
        ("listenPort", listen_port, listen),
        ("dataPathPort", data_path_port, data_path),
    ):
        for port in present:
            if port != wanted:
                fail(
                    who,
                    f"swarm.{option} is {wanted}, but the swarm uses {port}, and an existing swarm cannot"
                    f" change that port. Set swarm.{option} to {port}, then run 'pulumi up' again",
                )
