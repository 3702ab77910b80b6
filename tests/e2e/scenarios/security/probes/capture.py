"""Runs a command while capturing the packets of a droplet's private interface, and prints both as JSON.

Usage: capture.py MARKER COMMAND...
"""

import json
import socket
import struct
import subprocess
import sys
import tempfile
from collections import Counter

INTERFACE = "eth1"
TUNNEL_PORT = 7949
# Linux's constants, which Python's module `socket` lacks.
ETH_P_ALL = 3
ETH_P_IP = 0x800
SO_RCVBUFFORCE = 33
SOL_PACKET = 263
PACKET_STATISTICS = 6
# The flag "more fragments" and the fragment's offset, in an IP header.
FRAGMENT_BITS = 0x3FFF


def count(packet: bytes, marker: bytes, counts: Counter[str]) -> None:
    """Adds an IP packet to the counts."""
    header_size = 4 * (packet[0] & 0xF)
    is_udp = packet[9] == socket.IPPROTO_UDP
    port = int.from_bytes(packet[header_size + 2 : header_size + 4], "big")

    counts["marked"] += marker in packet
    counts["fragments"] += bool(int.from_bytes(packet[6:8], "big") & FRAGMENT_BITS)
    counts["tunnelBytes"] += len(packet) if is_udp and port == TUNNEL_PORT else 0


def main() -> None:
    marker, *command = sys.argv[1:]
    capture = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(ETH_P_ALL))
    capture.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 2**26)
    capture.bind((INTERFACE, 0))
    capture.settimeout(0.2)
    counts = Counter(marked=0, fragments=0, tunnelBytes=0)

    with tempfile.TemporaryFile("w+") as output:
        process = subprocess.Popen(command, stdout=output, stderr=subprocess.STDOUT)
        while True:
            has_exited = process.poll() is not None
            try:
                packet, (_, protocol, *_) = capture.recvfrom(2**17)
            except socket.timeout:
                if has_exited:
                    break
                continue
            if protocol == ETH_P_IP:
                count(packet, marker.encode(), counts)
        output.seek(0)
        text = output.read().strip()

    _, missed = struct.unpack("II", capture.getsockopt(SOL_PACKET, PACKET_STATISTICS, 8))
    print(json.dumps({**counts, "missed": missed, "output": text}))


main()
