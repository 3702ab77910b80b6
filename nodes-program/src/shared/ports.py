"""Ports of other hosts."""

import os
import socket

# Every engine in a swarm has this port open while it runs.
GOSSIP_PORT = int(os.environ.get("GOSSIP_PORT", "7946"))


def answers(address: str, port: int) -> bool:
    try:
        socket.create_connection((address, port), timeout=1).close()
        return True
    except OSError:
        return False
