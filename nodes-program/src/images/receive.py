"""Receives images over SSH. applications/stack/build/store.ts sends one request on each line, as JSON, and
reads one response for each. The request `layer` gets a second response, after the layer's bytes."""

import base64
import gzip
import json
import os
import signal
import sys
import zlib
from collections.abc import Callable, Iterator, Sequence
from io import BufferedReader
from pathlib import Path

from images import DIGEST, REPOSITORY, TAG, StoreError, store
from images.usage import images_in_use
from shared.engine import EngineError, Json

# A laptop that goes to sleep does not close its connection. Between two requests, it may run a build.
TRANSFER_SECONDS = 120
REQUEST_SECONDS = 2 * 3600


class Upload:
    def __init__(self, source: BufferedReader) -> None:
        self.source = source
        # The bytes that the engine will need for the images of this upload.
        self.engine_bytes = 0

    def lacks_images(self, names: Sequence[str]) -> Json:
        if not all(map(use_image, names)):
            fetch_deployed(names)
        return {"missing": [name for name in names if not use_image(name)]}

    def lacks_layers(self, names: Sequence[str]) -> Json:
        return {"missing": [name for name in names if not store.digest_of(name)]}

    def layer(self, diff_id: str, digest: str, size: int) -> Json:
        """Receives a compressed image layer, resuming an interrupted upload, and verifies and stores it.

        diff_id: the hash of the unpacked layer, under which the layer is stored.
        digest, size: the hash and the length in bytes of the compressed layer.
        """
        store.checked(diff_id, DIGEST)
        blob = store.PartialBlob.open(digest)
        # containerd keeps a compressed and an unpacked copy.
        store.require_room(self.engine_bytes + 3 * size - blob.size)
        respond({"offset": blob.size})
        blob.complete(self.chunks(size - blob.size), resumes=True)

        signal.alarm(REQUEST_SECONDS)
        with gzip.open(store.blob_path(digest)) as content:
            actual_diff_id, unpacked = store.hash_of(content)
        if actual_diff_id != diff_id:
            raise StoreError(f"the layer {digest} does not match its digest. Build the image again")
        size_file_of(digest).write_text(str(size + unpacked))
        store.link(diff_id, digest)
        return {}

    def chunks(self, size: int) -> Iterator[bytes]:
        """Yields the next `size` bytes of the upload. An alarm ends the process if the transfer stalls."""
        signal.alarm(TRANSFER_SECONDS)
        for chunk in store.chunks_of(self.source, size):
            signal.alarm(TRANSFER_SECONDS)
            yield chunk

    def image(self, name: str, config: str) -> Json:
        """Stores an image whose layers have been uploaded: writes its config and its manifest, and links
        `name` to the manifest.

        config: the image's config, in Base64.
        """
        store.checked(name, f"{REPOSITORY}:{TAG}")
        content = base64.b64decode(config)
        layers = [store.digest_of(diff_id) for diff_id in json.loads(content)["rootfs"]["diff_ids"]]
        if not all(layers):
            raise StoreError(f"a layer of {name} is missing. Run `pulumi up` again")

        size_files = {size_file_of(layer) for layer in layers if layer}
        self.engine_bytes += sum(bytes_in(size_file) for size_file in size_files)
        store.require_room(self.engine_bytes)

        manifest = {
            "schemaVersion": 2,
            "mediaType": store.MANIFEST_TYPE,
            "config": descriptor("config.v1+json", store.add_bytes(content)),
            "layers": [descriptor("layer.v1.tar+gzip", layer) for layer in layers if layer],
        }
        digest = store.add_bytes(json.dumps(manifest).encode())
        store.mark_used(digest)
        store.link(name, digest)
        for size_file in size_files:
            size_file.unlink(missing_ok=True)
        return {}


def size_file_of(layer: str) -> Path:
    """The file with the bytes that the engine will need for a new layer. A resumed upload counts it too."""
    return store.ROOT / "partial" / f"{layer}.size"


def bytes_in(size_file: Path) -> int:
    """Returns the number in a layer's size file, or 0 if another upload has already counted that layer."""
    try:
        return int(size_file.read_text() or 0)
    except FileNotFoundError:
        return 0


def use_image(name: str) -> bool:
    """Returns whether the store has a complete image. If so, marks it as used, which delays its deletion."""
    digest = store.digest_of(name)
    if not (digest and store.has_image(digest)):
        return False
    store.mark_used(digest)
    return True


def fetch_deployed(names: Sequence[str]) -> None:
    """Copies from other managers those of these images that the swarm already runs. That avoids a rebuild,
    which could have a different digest."""
    if deployed := [image for image in images_in_use() if image.name in names]:
        # Most uploads do not need the HTTP client, which is slow to load.
        from images.sync import fetch_all

        fetch_all(deployed)


def descriptor(kind: str, digest: str) -> Json:
    size = os.path.getsize(store.blob_path(digest))
    return {"mediaType": f"application/vnd.oci.image.{kind}", "digest": digest, "size": size}


def respond(response: Json) -> None:
    print(json.dumps(response), flush=True)


def main() -> None:
    """Handles an image upload: reads one JSON request from each line of stdin, and prints the response. An
    alarm ends the process if the client stays silent for too long."""
    store.keep_files("image store")
    with open(sys.stdin.fileno(), "rb") as source:
        upload = Upload(source)
        handlers: dict[str, Callable[..., Json]] = {
            "lacks-images": upload.lacks_images,
            "lacks-layers": upload.lacks_layers,
            "layer": upload.layer,
            "image": upload.image,
        }

        signal.alarm(REQUEST_SECONDS)
        for line in source:
            signal.alarm(REQUEST_SECONDS)
            request = json.loads(line)
            respond(handlers[request.pop("action")](**request))


if __name__ == "__main__":
    try:
        main()
    except (EngineError, EOFError, OSError, StoreError, zlib.error) as error:
        sys.exit(str(error))
