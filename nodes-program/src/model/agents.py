"""Tells an agent from the other global services. An agent, such as a proxy or a log collector, keeps only
files about its own node, so its volumes are not data.

A mistake in one direction costs a label, and in the other direction a database. So a service counts as an
agent only if its spec shows that.
"""

import posixpath
import re

from model.label_lists import declared_role_of
from shared.engine import Json
from shared.service_labels import OWNER_LABEL, ROUTES_LABEL

# The host paths through which a program watches its node, or the node's containers.
WATCHED_PATHS = re.compile(
    r"/|/(proc|sys|run|var/run|var/log)"
    r"|/var/lib/(docker|docker/containers|containerd)"
    r"|/(run|var)/log/journal"
)
ENGINE_SOCKET = re.compile(r".*/(docker|containerd)\.sock")
# The ports on which a collector receives logs or metrics: syslog, OTLP, StatsD, GELF and Fluentd.
COLLECTOR_PORTS = frozenset({514, 4317, 4318, 8125, 12201, 24224})
# A proxy publishes just these ports.
PROXY_PORTS = frozenset({80, 443})


def is_agent(spec: Json) -> bool:
    """Returns whether a global service is an agent. A global job always is, and a declared database never."""
    if "GlobalJob" in spec["Mode"] or is_ingress(spec):
        return True
    if declared_role_of(spec) == "database":
        return False

    mounts = (spec["TaskTemplate"].get("ContainerSpec") or {}).get("Mounts") or []
    ports = (spec.get("EndpointSpec") or {}).get("Ports") or []
    is_proxy = {port.get("PublishedPort") for port in ports} == PROXY_PORTS
    is_collector = any(port.get("TargetPort") in COLLECTOR_PORTS for port in ports)
    # An application with a URL, such as Portainer or Jenkins, may use the socket and have data too.
    has_url = bool((spec.get("Labels") or {}).get(ROUTES_LABEL))
    watches_engine = not has_url and any(map(is_engine_socket, mounts))
    return is_proxy or is_collector or watches_engine or any(map(watches_node, mounts))


def is_ingress(spec: Json) -> bool:
    """Returns whether a service is a part of the ingress's proxy, which can recreate all its files."""
    return ":SwarmIngress$" in (spec.get("Labels") or {}).get(OWNER_LABEL, "")


def is_engine_socket(mount: Json) -> bool:
    return mount.get("Type") == "bind" and bool(ENGINE_SOCKET.fullmatch(posixpath.normpath(mount["Source"])))


def watches_node(mount: Json) -> bool:
    if mount.get("Type") != "bind":
        return False
    path = posixpath.normpath(mount["Source"])
    # A database may write its own logs to such a folder.
    reads_logs = not {"log", "logs"}.isdisjoint(path.split("/")) and bool(mount.get("ReadOnly"))
    return reads_logs or bool(WATCHED_PATHS.fullmatch(path))
