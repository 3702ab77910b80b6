"""Sends ICMP echo requests from another network namespace. A host may have no `ping`."""

import os
import select
import socket
import struct
import time
from collections.abc import Collection
from concurrent.futures import ThreadPoolExecutor

CLONE_NEWNET = 0x40000000
ECHO_REQUEST = 8
ECHO_REPLY = 0
HEADER_BYTES = 8

# An address, and the size of a request's payload in bytes.
Echo = tuple[str, int]


def icmp_socket_in(namespace: str) -> socket.socket:
    """Returns a raw socket in the network namespace at this path. Raises OSError if that is not possible,
    and ImportError if Python was built without ctypes."""
    import ctypes

    def enter_and_open() -> socket.socket:
        with open(namespace, "rb") as file:
            # Python has `os.setns` only from version 3.12 on.
            if ctypes.CDLL(None, use_errno=True).setns(file.fileno(), CLONE_NEWNET) != 0:
                raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()), namespace)
        return socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP)

    # Only this thread enters the namespace. The socket stays there after the thread has ended.
    with ThreadPoolExecutor(1) as thread:
        return thread.submit(enter_and_open).result()


def answered(icmp: socket.socket, echoes: Collection[Echo], seconds: float) -> set[Echo]:
    """Sends each request once, and returns those that are answered within `seconds`."""
    waiting = set(echoes)

    def receive(timeout: float) -> bool:
        if not select.select([icmp], [], [], max(0, timeout))[0]:
            return False
        packet, (source, _) = icmp.recvfrom(2**16)
        message = packet[4 * (packet[0] & 0x0F) :]
        if message[0] == ECHO_REPLY:
            waiting.discard((source, len(message) - HEADER_BYTES))
        return True

    for address, size in echoes:
        icmp.sendto(request_of(size), (address, 0))
        # The replies of many nodes would not fit into the socket's buffer.
        receive(0)

    deadline = time.monotonic() + seconds
    while waiting and time.monotonic() < deadline:
        receive(deadline - time.monotonic())
    return set(echoes) - waiting


def request_of(size: int) -> bytes:
    """Returns an echo request. All its other bytes are zero, so the checksum depends only on the type."""
    checksum = 0xFFFF - (ECHO_REQUEST << 8)
    return struct.pack("!BxH4x", ECHO_REQUEST, checksum) + bytes(size)
