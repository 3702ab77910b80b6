"""Checks nodes that are new to the swarm, once, before they get their names: whether this manager reaches
their ports, and whether they have the same version of the engine."""

import socket
from threading import Thread
from typing import Optional

from shared.engine import Json, ask
from shared.pool import Pool
from shared.ports import GOSSIP_PORT, answers
from shared.progress import WAIT_SECONDS, fail, say, wait_until
from shared.swarm import name_of


def look_at_newcomers(pool: Pool, cluster: str, data_path_port: int) -> None:
    """Checks the new nodes of a pool. data_path_port: 0 if it is not to be checked."""
    newcomers = [node for node in pool.seen.values() if not name_of(node)]
    if not newcomers:
        return
    here = ask("GET", "/info")
    warn_of_versions(pool, newcomers, here["ServerVersion"])
    closed: list[str] = []

    def look(node: Json) -> None:
        name, address = pool.nodes[node["ID"]].name, node["Status"]["Addr"]
        ports = [GOSSIP_PORT, data_path_port] if data_path_port else [GOSSIP_PORT]
        found = closed_ports(name, address, ports, f"digitalocean-swarm {cluster}?")
        if found:
            closed.append(f"{name} ({address}) {' '.join(found)}")

    threads = [
        Thread(target=look, args=(node,)) for node in newcomers if node["ID"] != here["Swarm"]["NodeID"]
    ]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    if closed:
        fail(
            pool.name,
            f"does not reach: {';'.join(closed)}. The cloud firewall allows these ports, so a firewall on"
            " the host probably blocks them. Check 'ufw status' and 'nft list ruleset' on that host, and"
            " open the ports, also in the image or cloudInit that has set up that firewall. Then run"
            " 'pulumi up' again. If more than six hours have passed, first set swarm.reconcile to another"
            " value",
        )


def warn_of_versions(pool: Pool, newcomers: list[Json], own: str) -> None:
    for node in newcomers:
        version = node["Description"]["Engine"]["EngineVersion"]
        if version != own:
            say(
                pool.nodes[node["ID"]].name,
                f"warning: this node has Docker {version}, but the manager at the control endpoint has"
                f" Docker {own}. To give all nodes the same version, set `dockerVersion`",
            )


def closed_ports(name: str, address: str, ports: list[int], question: str) -> list[str]:
    closed = []
    what = f"{GOSSIP_PORT}/tcp"
    if not wait_until(name, WAIT_SECONDS, f"{what} to answer", lambda: answers(address, GOSSIP_PORT)):
        closed.append(what)
    for port in ports:
        what = f"{port}/udp"
        if not wait_until(
            name, WAIT_SECONDS // 4, f"{what} to answer", lambda: answers_udp(address, port, question)
        ):
            closed.append(what)
    return closed


def answers_udp(address: str, port: int, question: str) -> bool:
    return ask_responder(address, port, question) is not None


def ask_responder(address: str, port: int, question: str) -> Optional[str]:
    """Returns the node's name if port-responder.sh answers on the host. If nobody has the port, the host's
    kernel also refuses the question. That does not count, as a firewall may do the same."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as asking:
        asking.settimeout(1)
        try:
            asking.connect((address, port))
            asking.send(question.encode())
            try:
                answer = asking.recv(128)
            except ConnectionRefusedError:
                answer = asking.recv(128)
            return answer[1:].decode(errors="replace") if answer.startswith(b"!") else None
        except OSError:
            return None
