"""The TCP sockets on which a container listens."""

import sys
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from ipaddress import IPv4Address, IPv6Address, ip_address
from typing import Optional, Union

LISTEN = "0A"


@dataclass(frozen=True)
class Socket:
    address: Union[IPv4Address, IPv6Address]
    port: int

    def __str__(self) -> str:
        return f"[{self.address}]:{self.port}" if self.address.version == 6 else f"{self.address}:{self.port}"

    def accepts(self, address: str) -> bool:
        return self.address.is_unspecified or str(self.address) == address


def parse_sockets(lines: Iterable[str]) -> Iterator[Socket]:
    """Yields the listening sockets in the lines of /proc/net/tcp or tcp6, which follow the heading:
    https://docs.kernel.org/networking/proc_net_tcp.html

    The second column is `ADDRESS:PORT` in hex. The address consists of 32-bit words in the host's byte
    order."""
    for line in lines:
        _, local, _, state = line.split()[:4]
        if state != LISTEN:
            # The kernel lists all listening sockets first, and a busy server has thousands of others.
            return
        digits, port = local.split(":")
        words = (int(digits[i : i + 8], 16) for i in range(0, len(digits), 8))
        address = ip_address(b"".join(word.to_bytes(4, sys.byteorder) for word in words))
        mapped = address.ipv4_mapped if isinstance(address, IPv6Address) else None
        yield Socket(mapped or address, int(port, 16))


def open_ports(sockets: Iterable[Socket]) -> list[int]:
    """Returns the ports to which other containers can connect."""
    return sorted({socket.port for socket in sockets if not socket.address.is_loopback})


def wrongly_bound(sockets: Sequence[Socket], ports: Iterable[int], address: str) -> Optional[Socket]:
    """Returns a socket on one of `ports`, if that port is bound only to other addresses than `address`."""
    for port in ports:
        bound = [socket for socket in sockets if socket.port == port]
        if bound and not any(socket.accepts(address) for socket in bound):
            return bound[0]
    return None
