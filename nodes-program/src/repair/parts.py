"""Lists the files that Docker and containerd can rebuild, and the order in which the repair tries them."""

import os
import re
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

CONTAINERD_CONFIG = Path(os.environ.get("CONTAINERD_CONFIG", "/etc/containerd/config.toml"))
VOLUME_DATABASE = "volumes/metadata.db"


@dataclass(frozen=True)
class Part:
    """Files that refer to each other, and so are set aside together."""

    title: str
    paths: tuple[Path, ...]
    # Whether the engine must then pull its images again, and has lost its containers.
    has_images: bool = False
    # Whether the engine can then no longer stop a container that still runs.
    hides_processes: bool = False


def trials(root: Path) -> list[list[Part]]:
    """Returns the sets of parts to try, beginning with the smallest loss. A power cut can damage several
    files, so the parts are also tried together.

    root: Docker's data root.
    """
    parts = rebuildable_parts(root)
    cheap = [part for part in parts if not part.has_images]
    costly = [part for part in parts if part.has_images]

    ordered: list[list[Part]] = []
    for trial in [*([part] for part in cheap), cheap, costly, parts]:
        if trial and trial not in ordered:
            ordered.append(trial)
    return ordered


def rebuildable_parts(root: Path) -> list[Part]:
    """Returns the parts that this host has."""
    containerd = [containerd_root(), root / "containerd/daemon"]
    # Each storage driver has a folder in `image`. It stays after a switch to containerd's store.
    drivers = [layers.parent.name for layers in sorted(root.glob("image/*/layerdb"))]
    layers = [root / driver for driver in drivers] + [root / "image" / driver for driver in drivers]
    caches = [root / "buildkit", root / "content", root / "image/identity-cache.db"]
    has_snapshots = any(any(folder.glob("*.snapshotter.*/snapshots/*")) for folder in containerd)
    is_store = has_snapshots or not drivers
    images = [root / "containers", *layers, *(containerd if is_store else [])]

    parts = [
        Part("the network database", existing([root / "network/files/local-kv.db"])),
        Part("the caches", existing(caches)),
        Part("the volume database", existing([root / VOLUME_DATABASE])),
        Part("containerd's databases", existing([] if is_store else containerd), hides_processes=True),
        Part("the images with their containers", existing(images), has_images=True, hides_processes=True),
    ]
    return [part for part in parts if part.paths]


def existing(paths: Iterable[Path]) -> tuple[Path, ...]:
    return tuple(path for path in paths if path.exists())


def containerd_root() -> Path:
    config = CONTAINERD_CONFIG.read_text(errors="replace") if CONTAINERD_CONFIG.exists() else ""
    # The keys below the first table belong to plugins.
    top_level = re.split(r"^\s*\[", config, maxsplit=1, flags=re.MULTILINE)[0]
    found = re.search(r"""^\s*root\s*=\s*["']([^"']+)""", top_level, flags=re.MULTILINE)
    return Path(found[1] if found else "/var/lib/containerd")
