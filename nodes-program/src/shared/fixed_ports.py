"""Compares the ports that the program asks for with those of a swarm that was restored or adopted."""

from shared.engine import Json
from shared.progress import fail, retry
from shared.swarm import list_nodes


def refuse_other_ports(who: str, swarm: Json, listen_port: int, data_path_port: int) -> None:
    """Fails if the swarm uses other ports than the program asks for: a running swarm keeps its ports, while
    the firewall and new members would use the program's."""
    managers = [node["ManagerStatus"]["Addr"] for node in retry(who, list_nodes) if node.get("ManagerStatus")]
    for address in filter(None, managers):
        refuse_other_port(who, "listenPort", listen_port, int(address.rpartition(":")[2]))
    if data_path_port:
        refuse_other_data_path_port(who, swarm, data_path_port)


def refuse_other_data_path_port(who: str, swarm: Json, wanted: int) -> None:
    refuse_other_port(who, "dataPathPort", wanted, swarm.get("DataPathPort") or 4789)


def refuse_other_port(who: str, option: str, wanted: int, present: int) -> None:
    if present != wanted:
        fail(
            who,
            f"swarm.{option} is {wanted}, but the swarm uses {present}, and an existing swarm cannot"
            f" change that port. Set swarm.{option} to {present}, then run 'pulumi up' again",
        )
