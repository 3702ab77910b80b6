"""Reads a container's files from the folders of its overlay file system, whether it runs or not.

`docker diff` would need no root, but it has no time limit, reads the whole image on containerd's image store,
and does not return a file's content.
"""

import glob
import json
import os
import re
import shutil
import stat
import subprocess
from collections import deque
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from functools import cached_property
from itertools import islice
from pathlib import Path

from client.parse import parse_time
from files import FilesError, UnsupportedStorageError
from model.mounts import ANONYMOUS, contains_path
from shared.engine import ask

# Lists a container's paths that were copied into volumes.
COPIED = "digitalocean-swarm-copied"
# A cache of the folders of its layers.
LAYERS = "digitalocean-swarm-layers"
# How many entries of a folder are read before the other folders get their turn.
BATCH = 100
MOST_LINKS = 40
CTR_SECONDS = 10

# A path in the container, and its entry on the node.
Entry = tuple[str, "os.DirEntry[str]"]


class ContainerFiles:
    def __init__(self, container_id: str) -> None:
        """Inspects a container of this node. `pid` is 0 if the container is stopped."""
        self.id = container_id
        self.details = ask("GET", f"/containers/{container_id}/json")
        self.pid: int = self.details["State"].get("Pid") or 0
        self.working_dir: str = self.details["Config"].get("WorkingDir") or "/"
        self.mounts = {mount["Destination"]: mount for mount in self.details.get("Mounts") or []}

    @cached_property
    def created_at(self) -> float:
        return parse_time(self.details["Created"])

    @cached_property
    def started_at(self) -> float:
        """When the container's process started. This is long ago if the container has never started."""
        started = self.details["State"].get("StartedAt")
        return parse_time(started) if started else 0

    @property
    def root(self) -> str:
        """The files as a running container sees them."""
        return f"/proc/{self.pid}/root"

    @property
    def anonymous_volumes(self) -> dict[str, str]:
        """The host folders of the writable anonymous volumes, by their paths in the container."""
        # A service may mount a formerly anonymous volume by its name.
        requested = self.details.get("HostConfig", {}).get("Mounts") or []
        named = {mount.get("Source") for mount in requested}
        return {
            path: mount["Source"]
            for path, mount in self.mounts.items()
            if mount["RW"] and ANONYMOUS.fullmatch(mount.get("Name", "")) and mount["Name"] not in named
        }

    @cached_property
    def files_being_written(self) -> set[str]:
        """The files that a process of the container has open for writing. See proc_pid_fd(5)."""
        paths = set()
        for link in glob.iglob(f"{self.root}/proc/[0-9]*/fd/*") if self.pid else ():
            # The file may have been closed meanwhile.
            with suppress(OSError):
                if os.lstat(link).st_mode & stat.S_IWUSR:
                    paths.add(os.readlink(link))
        return paths

    @cached_property
    def layers(self) -> Sequence[str]:
        """The host folder of the container's writable layer, followed by the folders of the image's
        layers."""
        graph_driver = (self.details.get("GraphDriver") or {}).get("Data") or {}
        if "UpperDir" in graph_driver:
            return [graph_driver["UpperDir"], *graph_driver["LowerDir"].split(":")]

        # `ctr` is slow, and each replica has several stopped containers.
        with suppress(OSError, ValueError):
            cached = list(json.loads(self.metadata_file(LAYERS).read_text()))
            if os.path.isdir(cached[0]):
                return cached
        layers = self.mounted_layers()
        with suppress(OSError):
            self.metadata_file(LAYERS).write_text(json.dumps(layers))
        return layers

    def mounted_layers(self) -> list[str]:
        """Returns the folders of the layers from the options of the overlay mount, the writable layer
        first."""
        options = dict(re.findall(r"\b(upper|lower)dir=([^,\s]+)", self.root_mount_options()))
        if len(options) < 2:
            raise UnsupportedStorageError("Docker's storage driver is not based on overlayfs")
        # containerd shortens a long list to relative paths.
        snapshots = Path(options["upper"]).parents[1]
        return [options["upper"], *(str(snapshots / lower) for lower in options["lower"].split(":"))]

    def root_mount_options(self) -> str:
        """Returns text with the mount options of the container's root file system, or an empty string. The
        text comes from /proc for a running container, and from containerd for a stopped container."""
        if self.pid:
            # The container may just have exited.
            with suppress(OSError):
                lines = Path(f"/proc/{self.pid}/mountinfo").read_text(errors="replace").splitlines()
                return next((line for line in lines if line.split()[4] == "/"), "")

        if self.details.get("Driver") != "overlayfs":
            return ""
        if not shutil.which("ctr"):
            raise UnsupportedStorageError("the node lacks containerd's `ctr`")

        containerd = ask("GET", "/info").get("Containerd") or {}
        address = containerd.get("Address", "/run/containerd/containerd.sock")
        namespace = containerd.get("Namespaces", {}).get("Containers", "moby")
        # This only prints the command that would mount it.
        command = ["ctr", "--address", address, "--namespace", namespace, "snapshots", "mounts", "/", self.id]
        process = subprocess.run(command, capture_output=True, text=True, timeout=CTR_SECONDS)
        if process.returncode:
            raise FilesError(process.stderr.strip())
        return process.stdout

    def resolve(self, path: str) -> str:
        """Returns a path with its symbolic links resolved inside the running container's file system."""
        resolved = "/"
        parts = deque(path.split("/"))
        links = 0
        while parts:
            candidate = os.path.normpath(os.path.join(resolved, parts.popleft()))
            if not os.path.islink(self.root + candidate):
                resolved = candidate
                continue
            links += 1
            if links > MOST_LINKS:
                raise FilesError(f"{path} is a loop of symbolic links")
            parts.extendleft(reversed(os.path.join(resolved, os.readlink(self.root + candidate)).split("/")))
            resolved = "/"
        return resolved

    def written(self, folder: str, skip: Callable[[str], bool]) -> Iterator[Entry]:
        """Yields the entries below a folder that are in the writable layer or in an anonymous volume.

        The innermost mount that contains the folder decides where to look. A named volume or bind mount
        yields nothing.

        skip: returns True for a container path to leave out."""
        mount = max((path for path in self.mounts if contains_path(path, folder)), key=len, default="")
        base = self.anonymous_volumes.get(mount) if mount else self.layers[0]
        if base:
            host_path = base + folder.removeprefix(mount)
            yield from walk(host_path, folder, lambda path: path in self.mounts or skip(path))

    def is_changed(self, path: str, entry: "os.DirEntry[str]") -> bool:
        """Returns whether the container has written a file. A file of the image does not count if Docker has
        only copied it into a volume, or for a `chown`."""
        status = entry.stat(follow_symlinks=False)
        is_newer_than_container = status.st_mtime >= self.created_at
        if is_newer_than_container:
            return True
        # Docker fills a volume before it starts the container. The layers may have such a file at another
        # path, because the volume's path may be a link.
        if status.st_ctime < self.started_at:
            return False
        return not self.is_in_image(path)

    def is_in_image(self, path: str) -> bool:
        return any(os.path.lexists(image_layer + path) for image_layer in self.layers[1:])

    def image_files(self, folder: str) -> Iterator[str]:
        """Yields the image's files below a folder, without placeholders such as `.gitkeep`."""
        for layer in self.layers[1:]:
            for path, entry in walk(layer + folder, folder, lambda _: False):
                if entry.is_file(follow_symlinks=False) and not entry.name.startswith("."):
                    yield path

    def metadata_file(self, name: str) -> Path:
        """Returns the path for a file of metadata in Docker's folder for this container. Docker deletes the
        file together with the container."""
        if not self.details.get("HostnamePath"):
            raise FileNotFoundError("the container has never started")
        return Path(self.details["HostnamePath"]).with_name(name)

    def copied(self) -> list[str]:
        """Returns the container's paths that were already copied into volumes."""
        try:
            return self.metadata_file(COPIED).read_text().splitlines()
        except FileNotFoundError:
            return []


def walk(host_path: str, folder: str, skip: Callable[[str], bool]) -> Iterator[Entry]:
    """Yields the entries below a container's folder, breadth first, without following links. Folders are read
    in batches, so that a huge folder does not delay the other folders.
    host_path: where the folder is on the node."""

    def entries(host_path: str, folder: str) -> Iterator[Entry]:
        """Yields the container path and the directory entry of each item in one folder."""
        # The container may delete its files at any time.
        with suppress(FileNotFoundError, NotADirectoryError):
            if not os.path.islink(host_path):
                yield from ((f"{folder}/{entry.name}", entry) for entry in list(os.scandir(host_path)))

    folders = deque([entries(host_path, folder.rstrip("/"))])
    while folders:
        current = folders.popleft()
        batch = list(islice(current, BATCH))
        for path, entry in batch:
            if not skip(path):
                yield path, entry
                if entry.is_dir(follow_symlinks=False):
                    folders.append(entries(entry.path, path))
        if len(batch) == BATCH:
            folders.append(current)
