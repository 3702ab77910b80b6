"""The sockets on which a container listens."""

from ipaddress import ip_address

from model.sockets import Socket

SOCKETS = [Socket(ip_address("0.0.0.0"), 80), Socket(ip_address("::1"), 81)]
