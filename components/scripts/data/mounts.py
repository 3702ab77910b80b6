"""Decides what counts as data on a node. Data has a name: that of a volume, or a path of the host."""

import posixpath
import re
from typing import Optional

from shared.engine import Json

# On a volume or a service: what it has may be lost, as a cache's content may.
DISPOSABLE_LABEL = "digitalocean-swarm.disposable"
# Paths that belong to the host's system.
SYSTEM = re.compile(
    r"/|/(etc|usr|var|var/lib)"
    r"|/(bin|boot|dev|lib|lib64|proc|run|sbin|sys|tmp)(/.*)?"
    r"|/usr/(local/)?(bin|lib|libexec|sbin|share/zoneinfo|share/ca-certificates)(/.*)?"
    r"|/var/(cache|lock|log|run|tmp|lib/docker|lib/containerd)(/.*)?"
    r"|/etc/(docker|ssl/certs|systemd)(/.*)?"
    r"|/etc/(group|hostname|hosts|localtime|machine-id|os-release|passwd|resolv\.conf|timezone)"
    r"|.*\.sock"
)


def data_of(spec: Json) -> set[str]:
    """Returns the data of a service: the local volumes and the paths that its replicas write to."""
    if not may_have_data(spec):
        return set()
    return names_of([one for one in mounts_of(spec) if not one.get("ReadOnly") and not is_cache(one)])


def disposable_of(spec: Json) -> set[str]:
    """Returns what a service writes to that is no data: it is marked so, or belongs to its node."""
    return names_of([one for one in mounts_of(spec) if not one.get("ReadOnly")]) - data_of(spec)


def marked_disposable(spec: Json) -> set[str]:
    """Returns what a service writes to that a label marks as disposable. A global service speaks only for
    the volumes that have the label themselves: its other mounts may be another service's data."""
    if not is_global(spec):
        return disposable_of(spec)
    return names_of([mount for mount in mounts_of(spec) if is_cache(mount)])


def mounted_by(spec: Json) -> set[str]:
    """Returns all local volumes and paths of a service, also those that it only reads."""
    return names_of(mounts_of(spec))


def may_have_data(spec: Json) -> bool:
    container = spec["TaskTemplate"].get("ContainerSpec") or {}
    return not is_global(spec) and not is_disposable(spec) and not is_disposable(container)


def is_global(spec: Json) -> bool:
    return any(mode.startswith("Global") for mode in spec["Mode"])


def is_job(spec: Json) -> bool:
    return any(mode.endswith("Job") for mode in spec["Mode"])


def replicas_of(spec: Json) -> int:
    """Returns how many tasks a replicated service or job has."""
    [mode] = spec["Mode"].values()
    return int(mode.get("Replicas", mode.get("TotalCompletions", 1)))


def is_path(name: str) -> bool:
    return name.startswith("/")


def mounts_of(spec: Json) -> list[Json]:
    return list((spec["TaskTemplate"].get("ContainerSpec") or {}).get("Mounts") or [])


def is_cache(mount: Json) -> bool:
    return is_disposable(mount.get("VolumeOptions") or {})


def is_in_memory(mount: Json) -> bool:
    """Returns whether a mount is a named tmpfs volume, which the containers of one node share."""
    driver = (mount.get("VolumeOptions") or {}).get("DriverConfig") or {}
    return (driver.get("Name") or "local") == "local" and (driver.get("Options") or {}).get("type") == "tmpfs"


def is_disposable(labelled: Json) -> bool:
    value = (labelled.get("Labels") or {}).get(DISPOSABLE_LABEL, "false")
    return value.strip().lower() not in ("false", "no", "off", "0")


def names_of(mounts: list[Json]) -> set[str]:
    return {name for name in map(name_on_node, mounts) if name}


def name_on_node(mount: Json) -> Optional[str]:
    """Returns the name of what a mount keeps on its node; None if it keeps nothing there."""
    if mount.get("Type") == "bind":
        return own_path(mount["Source"])
    driver = (mount.get("VolumeOptions") or {}).get("DriverConfig") or {}
    if mount.get("Type") != "volume" or (driver.get("Name") or "local") != "local":
        return None
    options = driver.get("Options") or {}
    device = options.get("device", "")
    if {"bind", "rbind"} & set(options.get("o", "").split(",")):
        return own_path(device)
    # Any other device is memory, or a file system of another machine.
    return mount.get("Source") if not device or device.startswith("/dev/") else None


def own_path(path: str) -> Optional[str]:
    path = posixpath.normpath("/" + path.lstrip("/"))
    return None if SYSTEM.fullmatch(path) else path
