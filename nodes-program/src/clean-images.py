"""Removes images that no container has used for some days, if they can be pulled again. Runs every hour,
because the engine does not note when an image was last used. Also removes old asset volumes.

In: days.
"""

import json
import os
import pathlib
import re
import time

from files.assets import remove_forgotten
from images import PREFIX
from release.index import protected_images
from shared.engine import EngineError, Json, ask
from shared.progress import run_step, say
from shared.reserve import keep_reserve

# Has an empty file for each unused image. Its time is when the image was first seen unused.
UNUSED = pathlib.Path(os.environ.get("UNUSED", "/var/lib/digitalocean-swarm/unused-images"))
# Has the digests of each image that is from a registry. In containerd's store an image loses them with its
# tag.
SOURCES = UNUSED.with_name("image-sources.json")
NEEDS_LOGIN = "unauthorized|denied|no basic auth credentials|authentication required"


def main(node: str, days: int) -> None:
    info = ask("GET", "/info")
    keep_reserve(info.get("DockerRootDir", ""))
    # Only a manager can read the records of releases. A worker pulls their images again.
    recorded = protected_images(node) if info.get("Swarm", {}).get("ControlAvailable") else set()
    protected = {image.partition("@")[2] for image in recorded}
    used = {one["ImageID"] for one in ask("GET", "/containers/json", all=1)}
    images = ask("GET", "/images/json")
    unused = {one["Id"]: one for one in images if one["Id"] not in used}
    UNUSED.mkdir(parents=True, exist_ok=True)
    sources = note_sources(images)
    for mark in UNUSED.iterdir():
        if mark.name not in unused:
            mark.unlink()
    for image_id, image in unused.items():
        mark = UNUSED / image_id
        if not mark.exists():
            mark.touch()
        elif is_from_store(image, sources[image_id]):
            # The store keeps what the swarm needs, and deletes the rest long before `days` are over.
            names = [*(image["RepoTags"] or []), *digests_of(image)]
            reason = remove([name for name in names if name.startswith(PREFIX)] or [image_id])
            say(node, f"keeps {image_id}: {reason}" if reason else f"removed {image_id}")
        elif any(source.partition("@")[2] in protected for source in sources[image_id]):
            continue
        elif time.time() - mark.stat().st_mtime >= days * 86400:
            clean(node, image, sources[image_id])
            # An image that stays is looked at again a day later: registries count requests.
            again = time.time() - (days - 1) * 86400
            os.utime(mark, (again, again))
    for volume in remove_forgotten():
        say(node, f"removed {volume}")


def is_from_store(image: Json, sources: list[str]) -> bool:
    return any(name.startswith(PREFIX) for name in (*sources, *(image["RepoTags"] or [])))


def digests_of(image: Json) -> list[str]:
    return [one for one in image["RepoDigests"] or [] if "<none>" not in one]


def note_sources(images: list[Json]) -> dict[str, list[str]]:
    """Returns the digests that each image has, or had when it last had any."""
    before = json.loads(SOURCES.read_text(encoding="utf-8")) if SOURCES.exists() else {}
    sources = {one["Id"]: digests_of(one) or before.get(one["Id"], []) for one in images}
    partial = SOURCES.with_suffix(".new")
    partial.write_text(json.dumps(sources), encoding="utf-8")
    partial.replace(SOURCES)
    return sources


def clean(node: str, image: Json, sources: list[str]) -> None:
    tags = [one for one in image["RepoTags"] or [] if "<none>" not in one and "@" not in one]
    names = tags + digests_of(image)
    reason = why_it_stays(tags, sources, bool(names)) or remove(names or [image["Id"]])
    about = ", ".join(names) or image["Id"]
    say(node, f"keeps {about}: {reason}" if reason else f"removed {about}")


def why_it_stays(tags: list[str], digests: list[str], has_name: bool) -> str:
    """Returns an empty text if the image can be pulled again."""
    sources = {one.partition("@")[0] for one in digests}
    if not digests or any(one.rpartition(":")[0] not in sources for one in tags):
        return "it was built, loaded or named on this node"
    for digest in digests:
        try:
            ask("GET", f"/distribution/{digest}/json")
        except EngineError as error:
            # A node has no login of its own. So it is enough that the image came from that registry.
            if not (re.search(NEEDS_LOGIN, str(error), re.IGNORECASE) and has_name and was_pulled(tags)):
                return f"its registry does not confirm that the image can be pulled again: {error}"
    return ""


def was_pulled(tags: list[str]) -> bool:
    """Returns whether an image's digest proves that it is from a registry. With containerd's image store
    every image has a digest, but only one that was pulled by it, as a swarm does, has no tag."""
    return not tags or "io.containerd.snapshotter" not in json.dumps(ask("GET", "/info")["DriverStatus"])


def remove(names: list[str]) -> str:
    """Returns the engine's reason if it refuses, as it does if a container uses the image by now."""
    for name in names:
        try:
            ask("DELETE", f"/images/{name}")
        except EngineError as error:
            # The digests go with the last tag.
            if error.status != 404:
                return str(error)
    return ""


run_step(main)
