"""Gives this manager the images that the swarm needs, and deletes the others. Runs each minute."""

import random
import time
from collections.abc import Collection
from http.client import HTTPException

from images import StoreError, peers, store
from images.usage import Image, images_in_use
from shared.engine import Json
from shared.listing import reachability
from shared.progress import say, wait_until

# How long a file stays after its last use. An uploaded image is unused until its deployment sends it.
UNUSED_SECONDS = 2 * 3600
SECOND_COPY_SECONDS = 180
# A manager that has just joined may not listen yet.
UNREACHABLE_SECONDS = 10


def sync(node: str) -> None:
    """Deletes the images that the swarm no longer needs, and copies the missing images from other
    managers."""
    started = time.time()
    images = images_in_use(with_previous=True)
    for image in images:
        store.mark_used(image.digest)
    store.delete_unused(since=started - UNUSED_SECONDS)
    for image, error in fetch_all(images).items():
        say(node, f"lacks {image.name}: {error}")


def fetch_all(images: Collection[Image]) -> dict[Image, str]:
    """Copies from other managers the images that this store lacks. Returns why each image that is still
    missing could not be fetched."""
    missing = [
        image for image in images if not (store.has_image(image.digest) and store.digest_of(image.name))
    ]
    managers = peers.other_managers() if missing else []
    # If one manager has a damaged file, a later run asks another first.
    random.shuffle(managers)

    errors = {}
    store.keep_files("image store")
    for image in missing:
        try:
            fetch(managers, image)
        except (HTTPException, OSError, StoreError) as error:
            errors[image] = str(error)
    return errors


def fetch(managers: list[str], image: Image) -> None:
    """Copies an image's missing blobs from other managers, and links the names of the image and its
    layers."""
    if not store.blob_path(image.digest).exists():
        fetch_blob(managers, image.digest)
    config, *layers = store.parts_of(image.digest)
    for part in (config, *layers):
        if not store.has_part(part):
            fetch_blob(managers, part["digest"])

    for diff_id, layer in zip(store.read_json(config["digest"])["rootfs"]["diff_ids"], layers):
        if not store.digest_of(diff_id):
            store.link(diff_id, layer["digest"])
    store.mark_used(image.digest)
    # The name may belong to a newer build of the same sources.
    linked_digest = store.digest_of(image.name)
    if not (linked_digest and store.has_image(linked_digest)):
        store.link(image.name, image.digest)


def fetch_blob(managers: list[str], digest: str) -> None:
    response = peers.request(managers, "GET", f"/blobs/{digest}")
    if response is None:
        raise StoreError("no reachable manager has the image")
    with response:
        size = int(response.headers["Content-Length"])
        store.require_room(size)
        store.PartialBlob.open(digest).complete(store.chunks_of(response, size))


def await_second_copy(who: str, images: Collection[Image]) -> str:
    """Waits until a second manager has each image, if the swarm has several managers. Returns a warning about
    the images that were not copied, or an empty string."""
    managers = peers.other_managers() if images else []
    uncopied = set(images) if managers else set()
    started = time.monotonic()

    def poll_managers() -> bool:
        """Prompts the other managers to sync. Returns whether all images are copied, or no manager
        responds."""
        reachable = list(managers)
        uncopied.difference_update([image for image in uncopied if peers.has_image(reachable, image.digest)])
        if uncopied:
            peers.wake(reachable)
            time.sleep(0.4)
        return not uncopied or (not reachable and time.monotonic() - started > UNREACHABLE_SECONDS)

    wait_until(who, SECOND_COPY_SECONDS, "a second manager to copy the images", poll_managers)
    if not uncopied:
        return ""
    return (
        f"only the first manager has {', '.join(sorted(image.name for image in uncopied))}, so losing that"
        " manager would require a new build. The other managers retry the copy each minute. To see why the"
        " copy fails, run `journalctl --unit digitalocean-swarm-store-sync` on those managers"
    )


def share_images(who: str) -> None:
    """Copies the images in use to this manager, and waits until a second manager has them. Runs on the first
    manager when the members have changed."""
    if not store.is_installed():
        return

    images = images_in_use()
    errors = fetch_all(images)
    for image, error in errors.items():
        say(who, f"warning: the first manager lacks {image.name} ({error}): see `digitalocean-swarm status`")
    if warning := await_second_copy(who, images - errors.keys()):
        say(who, f"warning: {warning}")


def images_in_the_way(leaving: Json) -> str:
    """Copies a leaving manager's images to this manager. Returns why the leaving manager must stay, or an
    empty string if it may leave.

    leaving: the leaving manager's node object from the Engine API.
    """
    address = (leaving.get("ManagerStatus") or {}).get("Addr", "").rpartition(":")[0]
    if not (reachability(leaving) == "reachable" and store.is_installed()):
        return ""

    responding = [address]
    needed = images_in_use()
    errors = fetch_all(needed)
    for image, error in fetch_all(images_in_use(with_previous=True) - needed).items():
        say("image store", f"warning: no rollback can use {image.name}, which could not be copied: {error}")

    for image, error in errors.items():
        # The manager must stay if it has the image, or cannot be asked. `has_image` removes an unreachable
        # address from `responding`.
        if peers.has_image(responding, image.digest) or not responding:
            return f"its image {image.name} could not be copied: {error}. See `digitalocean-swarm status`"
    return ""
