"""Stands in for IPVS on a swarm of one node: forwards each virtual IP to its service's newest ready task.

It acts on Docker's events. Docker waits two seconds before it stops an old task, so a start-first update
loses no request."""

import json
import socket
import subprocess
from http.client import HTTPConnection
from pathlib import Path
from urllib.parse import quote

EVENTS = {"type": ["container"], "event": ["start", "health_status", "kill", "die"]}
ready, stopping, applied = set(), set(), {}


def get(path):
    connection = HTTPConnection("docker")
    connection.sock = socket.socket(socket.AF_UNIX)
    connection.sock.connect("/run/docker.sock")
    connection.request("GET", path)
    return connection.getresponse()


def task_addresses():
    """Returns the address that gets the requests, by the IDs of the service and the network."""
    containers = json.load(get("/containers/json"))
    # A task stays ready while a backup pauses it.
    ready.update(c["Id"] for c in containers if "(healthy)" in c["Status"] or "(" not in c["Status"])
    return {
        (container["Labels"].get("com.docker.swarm.service.id"), network["NetworkID"]): network["IPAddress"]
        for container in sorted(containers, key=lambda c: (c["Id"] not in stopping, c["Created"]))
        if container["Id"] in ready
        for network in container["NetworkSettings"]["Networks"].values()
    }


def forward(namespace, targets):
    """Replaces the rules of a network's load balancer. A virtual IP without a task refuses connections."""
    script = [
        "sysctl -q net.ipv4.ip_forward=1 net.ipv4.conf.{all,eth0}.send_redirects=0",
        *(f"ip address replace {ip}/32 dev eth0" for ip in targets),
        "iptables-restore",
    ]
    rules = [
        "*nat",
        *(f"-A PREROUTING -d {ip} -j DNAT --to-destination {task}" for ip, task in targets.items() if task),
        "-A POSTROUTING -o eth0 -j MASQUERADE",
        "COMMIT\n",
    ]
    command = ["nsenter", f"--net={namespace}", "bash", "-ec", "\n".join(script)]
    return subprocess.run(command, input="\n".join(rules), text=True, check=False).returncode == 0


def update():
    addresses, networks = task_addresses(), {}
    for service in json.load(get("/services")):
        for entry in service["Endpoint"].get("VirtualIPs", []):
            network, ip = entry["NetworkID"], entry.get("Addr", "").split("/")[0]
            if ip:
                networks.setdefault(network, {})[ip] = addresses.get((service["ID"], network))
    for network, targets in networks.items():
        # Docker deletes the namespace with the network's last container.
        paths = Path("/run/docker/netns").glob(f"lb_{network[:9]}*")
        if applied.get(network) != targets and all(forward(path, targets) for path in paths):
            applied[network] = targets


events = get(f"/events?filters={quote(json.dumps(EVENTS))}")
update()
for event in map(json.loads, events):
    if event["Action"] == "kill":
        stopping.add(event["Actor"]["ID"])
    update()
