"""Delays each packet that a droplet's SSH server sends, by the milliseconds in the first argument.

Run it in the droplet's network namespace. It prints a line when the delay applies, and exits when its stdin
closes. It uses a TUN device, because some kernels have no netem.
"""

import fcntl
import os
import select
import socket
import struct
import subprocess
import sys
import time
from collections import deque

# See https://docs.kernel.org/networking/tuntap.html
TUNSETIFF = 0x400454CA
IFF_TUN = 0x0001
IFF_NO_PI = 0x1000
DEVICE = "delay0"
RULE = "pref 100 iif lo ipproto tcp sport 22 lookup 100"


def ip(arguments: str) -> None:
    subprocess.run(["ip", *arguments.split()], check=True)


def forward(device: int, seconds: float) -> None:
    sender = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_RAW)
    queue: deque[tuple[float, bytes]] = deque()
    while True:
        timeout = max(0, queue[0][0] - time.monotonic()) if queue else None
        readable, _, _ = select.select([device, sys.stdin], [], [], timeout)
        if sys.stdin in readable:
            return

        if readable:
            packet = os.read(device, 65536)
            is_ipv4 = packet[0] >> 4 == 4
            if is_ipv4:
                queue.append((time.monotonic() + seconds, packet))

        while queue and queue[0][0] <= time.monotonic():
            _, packet = queue.popleft()
            sender.sendto(packet, (socket.inet_ntoa(packet[16:20]), 0))


def main() -> None:
    device = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH", DEVICE.encode(), IFF_TUN | IFF_NO_PI))
    ip(f"link set {DEVICE} up")
    ip(f"route add default dev {DEVICE} table 100")

    ip(f"rule add {RULE}")
    try:
        print("ready", flush=True)
        forward(device, int(sys.argv[1]) / 1000)
    finally:
        ip(f"rule del {RULE}")


main()
