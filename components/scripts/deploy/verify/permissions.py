"""Warns if a changed service cannot read an uploaded file, or cannot write to a volume."""

import posixpath
import shlex
import stat
from collections.abc import Collection, Iterator, Mapping
from functools import partial
from typing import Optional

from client.containers import local_node_id
from deploy.apply.monitor import Monitor
from deploy.console import Console
from deploy.model.facts import ImageConfig
from deploy.plan.covered import writable_volumes
from deploy.plan.owners import user_of
from files import FilesError
from files.access import Access, access_of
from files.root import as_root
from model.service import Service
from model.spec import ServiceSpec
from shared.words import on_node


def report_permissions(
    console: Console, monitor: Monitor, images: Mapping[str, ImageConfig], failed: Collection[str]
) -> None:
    for name, watched in sorted(monitor.watched.items()):
        if not watched.plan.is_new_version or name not in monitor.services:
            continue
        spec = watched.spec
        user = user_of(spec, images)
        private = private_files(spec, user)
        access = observe(console, monitor.services[name], private)
        if access:
            node = next(node for node in monitor.swarm.nodes if node.id == local_node_id())
            for warning in observed_warnings(name, access, node.name or node.hostname):
                console.warn(warning)
        elif private and user:
            console.warn(unreadable(f"{name} runs as {user}, and", private, "UID:GID"))
        elif private and name in failed:
            console.warn(unreadable(f"if {name} switches from root to another user, it", private, "UID:GID"))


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


def observe(console: Console, service: Service, private: list[str]) -> Optional[Access]:
    volumes = [mount.path for mount in writable_volumes(service.spec) if not mount.subpath]
    for task in service.tasks if private or volumes else []:
        if task.is_running and task.pid and service.is_current(task) and task.node_id == local_node_id():
            try:
                return as_root(partial(access_of, task.container_id, private, volumes))
            except FilesError as error:
                console.say(f"note: could not check whether {service.name} can use its mounts: {error}")
    return None


def observed_warnings(name: str, access: Access, node: str) -> Iterator[str]:
    if access.unreadable:
        yield unreadable(f"{name} runs as {access.user}, and", access.unreadable, access.user)
    for path, folder in access.unwritable.items():
        command = on_node(node, shlex.join(["sudo", "chown", "-R", access.user, folder]))
        yield (
            f"{name} runs as {access.user}, and cannot write to its volume at {path}. If it only reads"
            f" there, add `:ro`. Otherwise, unless another user needs the files, run `{command}`"
        )


def unreadable(subject: str, paths: Collection[str], user: str) -> str:
    return (
        f"{subject} cannot read {', '.join(sorted(paths))}, which only root may read. Give the service `user:"
        f' "{user}"` in numbers, which makes that user the owner of mounted files. An entry of `secrets` or'
        " `configs` takes `uid` instead"
    )
