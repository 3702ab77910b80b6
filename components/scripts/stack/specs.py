"""Describes a service of a compose file as the swarm will: its mounts, ports and placement."""

import re

from shared.engine import Json


def spec_of(stack: str, key: str, compose: Json) -> Json:
    service = compose["services"][key]
    deploy = service.get("deploy", {})
    mode = deploy.get("mode", "replicated").title().replace("-", "")
    reserved = deploy.get("resources", {}).get("reservations", {})
    mounts = [mount_of(stack, one, compose["volumes"]) for one in service.get("volumes", [])]
    return {
        "Name": f"{stack}_{key}",
        "Labels": deploy.get("labels", {}),
        "Mode": {mode: {"Replicas": deploy.get("replicas", 1)}},
        "EndpointSpec": {"Ports": [port_of(one) for one in service.get("ports", [])]},
        "TaskTemplate": {
            "ContainerSpec": {"Labels": service.get("labels", {}), "Mounts": mounts},
            "Placement": {"Constraints": deploy.get("placement", {}).get("constraints", [])},
            "Resources": {
                "Reservations": {
                    "NanoCPUs": int(float(reserved.get("cpus", 0)) * 1e9),
                    "MemoryBytes": bytes_in(reserved.get("memory", "0")),
                }
            },
        },
    }


def port_of(port: Json) -> Json:
    return {
        "PublishedPort": port.get("published"),
        "Protocol": port.get("protocol"),
        "PublishMode": port.get("mode"),
    }


def mount_of(stack: str, mount: Json, volumes: Json) -> Json:
    kind, source = mount.get("type", "volume"), mount.get("source")
    common = {
        "Type": kind,
        "Source": source,
        "Target": mount.get("target"),
        "ReadOnly": mount.get("read_only", False),
    }
    if kind != "volume" or not source:
        return common
    declared = volumes[source]
    if declared.get("external"):
        return {**common, "Source": declared.get("name", source)}
    driver = {"Name": declared.get("driver"), "Options": declared.get("driver_opts")}
    options = {"Labels": declared.get("labels"), "DriverConfig": driver}
    return {**common, "Source": declared.get("name", f"{stack}_{source}"), "VolumeOptions": options}


def bytes_in(size: str) -> int:
    """Reads a size such as 512m."""
    [(number, unit)] = re.findall(r"^([\d.]+) ?([kmgt]?)", size.lower())
    return int(float(number) * 1024 ** " kmgt".index(unit or " "))
