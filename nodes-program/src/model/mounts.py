"""Decides which mounts of a service count as data on a node. Data is identified by a volume name or by a host
path."""

import posixpath
import re
from typing import Optional

from model.agents import is_agent, is_ingress
from model.assets import is_asset_mount
from shared.engine import Json
from shared.service_labels import is_off

# A label for a volume or a service, which says that its files may be lost, like those of a cache.
DISPOSABLE_LABEL = "digitalocean-swarm.disposable"
# Matches the name that Docker gives an anonymous volume.
ANONYMOUS = re.compile("[0-9a-f]{64}")
# Matches the host paths that belong to the operating system. Bind mounts of these paths do not count as data.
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
    """Returns the local volumes and host paths that a service's replicas write to."""
    if has_disposable_label(spec) or is_global_agent(spec):
        return set()
    return names_of(
        [mount for mount in mounts_of(spec) if not mount.get("ReadOnly") and not is_disposable_mount(mount)]
    )


def persistent_of(spec: Json) -> set[str]:
    """Returns the names of all places in which a service writes files that should outlive its containers. A
    new image may upgrade those files. Unlike `data_of`, this also counts network volumes, the volumes of
    other drivers, and the mounts of an agent."""
    if has_disposable_label(spec) or is_ingress(spec):
        return set()
    return persistent_names_of(
        [mount for mount in mounts_of(spec) if not mount.get("ReadOnly") and not is_disposable_mount(mount)]
    )


def persistent_names_of(mounts: list[Json]) -> set[str]:
    """Returns the names of the places in which mounts keep files, on a node or elsewhere. Two mounts that
    have the same files have a name in common."""
    names = names_of(mounts)
    for mount in mounts:
        # Anonymous volumes have no source.
        is_named_volume = mount.get("Type") == "volume" and mount.get("Source")
        if is_named_volume and not (name_on_node(mount) or is_in_memory(mount)):
            names.update(filter(None, [mount["Source"], network_share_of(mount)]))
    return names


def network_share_of(mount: Json) -> Optional[str]:
    """Returns the server and the path of an NFS or CIFS volume. Docker never changes a volume's options, so
    users give the same share a new volume name when they change an option."""
    options = ((mount.get("VolumeOptions") or {}).get("DriverConfig") or {}).get("Options") or {}
    if options.get("type") not in ("nfs", "nfs4", "cifs"):
        return None
    address = re.search(r"(?:^|,)addr=([^,]*)", options.get("o", ""))
    server, _, path = options.get("device", "").rpartition(":")
    return f"{address[1] if address else server}:{path.rstrip('/')}"


def disposable_of(spec: Json) -> set[str]:
    """Returns the volumes and paths that a service writes to but that do not count as data, because they are
    labelled as disposable or because the service is an agent."""
    return names_of([mount for mount in mounts_of(spec) if not mount.get("ReadOnly")]) - data_of(spec)


def marked_disposable(spec: Json) -> set[str]:
    """Returns the volumes and paths of a service that are explicitly safe to lose.

    An agent may mount another service's data, so only its volumes with the disposable label count.
    The exception is the ingress proxy, which can recreate all its files."""
    if not is_global_agent(spec) or is_ingress(spec):
        return disposable_of(spec)
    return names_of([mount for mount in mounts_of(spec) if is_disposable_mount(mount)])


def may_be_pinned(spec: Json) -> bool:
    return not is_global(spec) and not has_disposable_label(spec)


def has_disposable_label(spec: Json) -> bool:
    return is_disposable(spec) or is_disposable(spec["TaskTemplate"].get("ContainerSpec") or {})


def is_global_agent(spec: Json) -> bool:
    return is_global(spec) and is_agent(spec)


def is_global(spec: Json) -> bool:
    return any(mode.startswith("Global") for mode in spec["Mode"])


def is_path(name: str) -> bool:
    return name.startswith("/")


def is_inside(name: str, folder: str) -> bool:
    return name.startswith(f"{folder}/")


def contains_path(folder: str, path: str) -> bool:
    """Returns whether a path is the folder, or is inside it."""
    return folder in ("/", path) or is_inside(path, folder)


def overlaps(first: str, second: str) -> bool:
    """Returns whether two names are the same, or one is a host path inside the other."""
    return first == second or is_inside(first, second) or is_inside(second, first)


def mounts_of(spec: Json) -> list[Json]:
    return mounts_in(spec["TaskTemplate"].get("ContainerSpec") or {})


def mounts_in(container: Json) -> list[Json]:
    """Returns the mounts of a ContainerSpec, without those of asset volumes."""
    return [mount for mount in container.get("Mounts") or [] if not is_asset_mount(mount)]


def is_disposable_mount(mount: Json) -> bool:
    return is_disposable(mount.get("VolumeOptions") or {})


def is_in_memory(mount: Json) -> bool:
    """Returns whether a mount is a named tmpfs volume, which the containers of one node share."""
    driver = (mount.get("VolumeOptions") or {}).get("DriverConfig") or {}
    return (driver.get("Name") or "local") == "local" and (driver.get("Options") or {}).get("type") == "tmpfs"


def is_on_device(mount: Json) -> bool:
    """Returns whether a mount is a volume that stores its files on a block device. Docker creates such a
    volume again from the mount's options, with its files."""
    driver = (mount.get("VolumeOptions") or {}).get("DriverConfig") or {}
    return bool((driver.get("Options") or {}).get("device", "").startswith("/dev/"))


def is_disposable(labelled: Json) -> bool:
    return not is_off((labelled.get("Labels") or {}).get(DISPOSABLE_LABEL, "false"))


def names_of(mounts: list[Json]) -> set[str]:
    return {name for name in map(name_on_node, mounts) if name}


def name_on_node(mount: Json) -> Optional[str]:
    """Returns the volume name or host path in which a mount stores files on its node, or None if the mount
    stores no data on the node."""
    if mount.get("Type") == "bind":
        return non_system_path(mount["Source"])

    driver = (mount.get("VolumeOptions") or {}).get("DriverConfig") or {}
    if mount.get("Type") != "volume" or (driver.get("Name") or "local") != "local" or is_asset_mount(mount):
        return None

    options = driver.get("Options") or {}
    device = options.get("device", "")
    if {"bind", "rbind"} & set(options.get("o", "").split(",")):
        return non_system_path(device)
    # A device outside /dev is a tmpfs or a network file system, which stores nothing on this node.
    return mount.get("Source") if not device or device.startswith("/dev/") else None


def name_in_report(line: str) -> Optional[str]:
    """Returns the volume or path in a line that shared/disk.sh prints about a host's disk, or None if the
    line describes no data.

    The line has a host path, or a volume's name, device and mount options, separated by tabs."""
    name, device, options = [*line.split("\t"), "", ""][:3]
    volume = {"DriverConfig": {"Options": {"device": device, "o": options}}}
    kind = "bind" if is_path(name) else "volume"
    return name_on_node({"Type": kind, "Source": name, "VolumeOptions": volume})


def non_system_path(path: str) -> Optional[str]:
    path = posixpath.normpath("/" + path.lstrip("/"))
    return None if SYSTEM.fullmatch(path) else path
