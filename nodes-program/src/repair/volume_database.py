"""Rebuilds the database in which Docker keeps each volume's options and labels.

Without its entry, a volume still has its data. But `docker volume inspect` would show no device, so a backup
would save an empty folder. A running engine does not let anybody change a volume, so a temporary engine with
an empty data root creates the same volumes, and its database is used.
"""

import json
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from repair import RepairError
from repair.containers import Container
from repair.parts import VOLUME_DATABASE
from shared.engine import EngineError, Json, ask
from shared.progress import WAIT_SECONDS, wait_until

# The keys of a local volume's opts.json, and the options that they stand for.
OPTIONS = {"MountType": "type", "MountOpts": "o", "MountDevice": "device"}
# In its own namespaces, the temporary engine sees neither the host's network nor the host's containerd.
ISOLATED = ["unshare", "--net", "--mount", "--pid", "--mount-proc", "--kill-child", "sh", "-c"]
ENGINE = """mount -t tmpfs tmpfs /run && exec dockerd --config-file "$0/daemon.json" --data-root "$0" \
  --host "unix://$0/socket" --storage-driver vfs --bridge none --iptables=false --ip6tables=false"""


def describe_volumes(root: Path, containers: list[Container]) -> list[Json]:
    """Returns the request that creates each local volume. The options are in the volume's own folder, and the
    labels in the newest container that mounts the volume."""
    labels = {
        mount.get("Source"): (mount.get("VolumeOptions") or {}).get("Labels")
        for container in containers
        for mount in container.mounts
    }
    folders = sorted(folder for folder in (root / "volumes").iterdir() if (folder / "_data").is_dir())
    return [
        {"Name": folder.name, "DriverOpts": options_of(folder) or None, "Labels": labels.get(folder.name)}
        for folder in folders
    ]


def options_of(folder: Path) -> dict[str, str]:
    file = folder / "opts.json"
    try:
        stored = json.loads(file.read_bytes()) if file.exists() else {}
    except ValueError as error:
        raise RepairError(f"a volume's options in {file} are unreadable: {error}") from error

    size = (stored.get("Quota") or {}).get("Size")
    options = {option: stored[key] for key, option in OPTIONS.items() if stored.get(key)}
    return {**options, "size": str(size)} if size else options


@contextmanager
def new_database(who: str, root: Path, volumes: list[Json]) -> Iterator[Path]:
    """Yields a temporary file with a database of these volumes, on the file system of Docker's database."""
    rebuilt = root / f"{VOLUME_DATABASE}.new"
    with tempfile.TemporaryDirectory(prefix="repair-", dir=root) as folder:
        create_volumes(who, Path(folder), volumes)
        shutil.copy(Path(folder, VOLUME_DATABASE), rebuilt)
    try:
        yield rebuilt
    finally:
        rebuilt.unlink(missing_ok=True)


def create_volumes(who: str, root: Path, volumes: list[Json]) -> None:
    """Creates volumes in a temporary engine. Creating a volume does not mount its device."""
    socket = str(root / "socket")
    log = root / "log"
    (root / "daemon.json").write_text("{}")

    with log.open("wb") as output, subprocess.Popen([*ISOLATED, ENGINE, root], stderr=output) as engine:

        def has_started_or_ended() -> bool:
            return engine.poll() is not None or bool(ask("GET", "/version", at=socket))

        try:
            wait_until(who, WAIT_SECONDS, "a temporary engine to start", has_started_or_ended)
            for volume in volumes:
                ask("POST", "/volumes/create", volume, at=socket)
        except EngineError as error:
            last_line = log.read_text(errors="replace").strip().rpartition("\n")[2]
            reason = error if error.status else last_line or "a temporary engine does not start"
            raise RepairError(f"the volume database could not be rebuilt: {reason}") from error
        finally:
            engine.kill()
