"""Prints the sockets of this node's containers, at the end of its report for alerts: see checks/hosts.py."""

from client.containers import running_containers
from nodes.messages import encode

print(encode({"result": running_containers()}))
