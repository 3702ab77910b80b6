"""Warns if a changed service cannot read an uploaded file, or cannot write to a volume."""

import posixpath
import shlex
import stat
from collections.abc import Collection, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import Optional

from deploy.apply.monitor import Monitor
from deploy.console import Console
from deploy.model.facts import ImageConfig
from deploy.plan.owners import user_of
from deploy.plan.shadowed import writable_volumes
from files.access import Access, access_of
from model.service import Service, Task
from model.spec import ServiceSpec
from nodes import NodeError
from nodes.call import call_on_node
from shared.words import on_node


def report_permissions(
    console: Console, monitor: Monitor, images: Mapping[str, ImageConfig], failed: Collection[str]
) -> None:
    """Warns of the changed services whose user cannot read a config or a secret, or cannot write to a volume.
    `failed` are the services that have failed the deployment."""

    def report(name: str) -> None:
        """Checks a running container of the service, or else judges by the service's spec."""
        spec = monitor.watched[name].spec
        user = user_of(spec, images)
        private = private_files(spec, user)
        service = monitor.services[name]
        task = next(
            (task for task in service.tasks if task.is_running and task.pid and service.is_current(task)),
            None,
        )
        node = monitor.swarm.node(task.node_id) if task else None
        if task and node and (access := check_access_on_node(console, service, task, private)):
            for warning in observed_warnings(name, access, node.name or node.hostname):
                console.warn(warning)
        elif private and user:
            console.warn(unreadable_files_warning(f"{name} runs as {user}, and", private, "UID:GID"))
        elif private and name in failed:
            console.warn(
                unreadable_files_warning(
                    f"if {name} switches from root to another user, it", private, "UID:GID"
                )
            )

    names = [name for name, watched in sorted(monitor.watched.items()) if watched.plan.is_new_version]
    with ThreadPoolExecutor() as pool:
        list(pool.map(report, (name for name in names if name in monitor.services)))


def private_files(spec: ServiceSpec, user: str) -> list[str]:
    """Returns the paths of the configs and secrets that belong to root, and that `user` cannot read."""
    readers = stat.S_IROTH | (stat.S_IRGRP if user.endswith(":0") else 0)
    return [
        posixpath.join(folder, file["Name"])
        for kind, folder in (("Configs", "/"), ("Secrets", "/run/secrets"))
        for reference in spec.template.container.get(kind) or []
        if (file := reference.get("File"))
        and file["UID"] == file["GID"] == "0"
        and not file["Mode"] & readers
    ]


def check_access_on_node(
    console: Console, service: Service, task: Task, private: list[str]
) -> Optional[Access]:
    """Checks on a task's node whether its user can read the `private` files, and write to its volumes.
    Returns None if there is nothing to check, or if the check fails."""
    volumes = [mount.path for mount in writable_volumes(service.spec) if not mount.subpath]
    try:
        call = partial(access_of, task.container_id, private, volumes)
        return call_on_node(task.node_id, call) if private or volumes else None
    except NodeError as error:
        console.say(f"note: could not check whether {service.name} can use its mounts: {error}")
        return None


def observed_warnings(name: str, access: Access, node: str) -> Iterator[str]:
    """Yields warnings about the files that the service `name` cannot read, and the volumes that it cannot
    write to. `node` is the name of the node on which `access` was checked."""
    if access.unreadable:
        yield unreadable_files_warning(f"{name} runs as {access.user}, and", access.unreadable, access.user)

    for path, folder in access.unwritable.items():
        command = on_node(node, shlex.join(["sudo", "chown", "-R", access.user, folder]))
        yield (
            f"{name} runs as {access.user}, and cannot write to its volume at {path}. If the service"
            " only reads the volume, add `:ro`. If the service must write, and no other user needs the"
            f" files, run `{command}`"
        )


def unreadable_files_warning(subject: str, paths: Collection[str], user: str) -> str:
    """Returns the warning about files that only root may read. `subject` begins the sentence."""
    return (
        f"{subject} cannot read {', '.join(sorted(paths))}, which only root may read. Give the service `user:"
        f' "{user}"` in numbers, which makes that user the owner of mounted files. An entry of `secrets` or'
        " `configs` takes `uid` instead"
    )
