"""The store's folder. `blobs` has files by their digest. `names` has a link to a blob for each
REPOSITORY:TAG, and for each layer's diff ID: engines compress a layer differently, but its diff ID is equal.
"""

import fcntl
import hashlib
import io
import json
import os
import re
import shutil
import time
from collections.abc import Iterable, Iterator
from contextlib import suppress
from io import BufferedIOBase
from pathlib import Path
from typing import Optional

from images import DIGEST, REPOSITORY, TAG, StoreError
from shared.engine import Json
from shared.locks import try_lock
from shared.progress import WAIT_SECONDS, wait_until

ROOT = Path(os.environ.get("IMAGE_STORE_ROOT", "/var/lib/digitalocean-swarm-images"))
MANIFEST_TYPE = "application/vnd.oci.image.manifest.v1+json"
CHUNK_BYTES = 2**20
# What the store leaves free on its disk.
SPARE_BYTES = 512 * 2**20


def is_installed() -> bool:
    return ROOT.exists()


def checked(text: str, pattern: str) -> str:
    if not re.fullmatch(pattern, text):
        raise StoreError(f"{text[:100]!r} is not a valid name")
    return text


def blob_path(digest: str) -> Path:
    return ROOT / "blobs" / checked(digest, DIGEST)


def name_path(name: str) -> Path:
    return ROOT / "names" / checked(name, f"{DIGEST}|{REPOSITORY}:{TAG}")


def digest_of(name: str) -> Optional[str]:
    return name_path(name).readlink().name if name_path(name).exists() else None


def link(name: str, digest: str) -> None:
    """Points a name at a blob, by replacing the name's symbolic link atomically."""
    new = ROOT / "partial" / f"link-{os.getpid()}"
    new.unlink(missing_ok=True)
    new.symlink_to(blob_path(digest))
    new.replace(name_path(name))


def read_json(digest: str) -> Json:
    return dict(json.loads(blob_path(digest).read_bytes()))


def parts_of(image: str) -> list[Json]:
    """Returns the descriptors of a manifest's config and layers."""
    manifest = read_json(image)
    return [manifest["config"], *manifest["layers"]]


def has_part(part: Json) -> bool:
    path = blob_path(part["digest"])
    return path.exists() and path.stat().st_size == part["size"]


def has_image(digest: str) -> bool:
    """Returns whether the store has the manifest with this digest, and the manifest's config and layers."""
    try:
        # A larger blob is a layer, which must not be read into memory.
        return blob_path(digest).stat().st_size < CHUNK_BYTES and all(map(has_part, parts_of(digest)))
    except (FileNotFoundError, KeyError, ValueError):
        return False


def mark_used(image: str) -> None:
    """Sets the modification time of an image's blobs to now. A blob is deleted some time after its last
    use."""
    with suppress(FileNotFoundError):
        for digest in (image, *(part["digest"] for part in parts_of(image))):
            with suppress(FileNotFoundError):
                os.utime(blob_path(digest))


def require_room(size: int) -> None:
    """Fails if writing `size` bytes would leave less than SPARE_BYTES free on the image store's disk."""
    free = shutil.disk_usage(ROOT).free
    if size + SPARE_BYTES > free:
        raise StoreError(
            f"the manager's disk has {free // 2**20} MiB free, and would need {(size + SPARE_BYTES) // 2**20}"
            " MiB to store and unpack the image. Make the image smaller, or free some space: see"
            ' "Disk space" in docs/services.md'
        )


def hash_of(stream: BufferedIOBase) -> tuple[str, int]:
    """Returns the digest and the size of the rest of a stream."""
    sha = hashlib.sha256()
    size = 0
    while chunk := stream.read(CHUNK_BYTES):
        sha.update(chunk)
        size += len(chunk)
    return f"sha256:{sha.hexdigest()}", size


def chunks_of(stream: BufferedIOBase, size: int) -> Iterator[bytes]:
    """Yields the next `size` bytes of a stream in chunks, and fails if the stream ends early."""
    while size > 0:
        chunk = stream.read1(min(size, CHUNK_BYTES))
        if not chunk:
            raise StoreError("the connection was closed during an image transfer. Run `pulumi up` again")
        size -= len(chunk)
        yield chunk


class PartialBlob:
    """A blob that is being received. What has arrived survives an interruption."""

    def __init__(self, digest: str, path: Path, file: io.BufferedRandom) -> None:
        self.digest = digest
        self.path = path
        self.file = file
        self.size = file.seek(0, os.SEEK_END)

    @classmethod
    def open(cls, digest: str) -> "PartialBlob":
        """Opens and locks the blob's partial file, or a new file if another process is using that file."""
        path = ROOT / "partial" / blob_path(digest).name
        file = path.open("a+b")
        if not try_lock(file.fileno(), fcntl.LOCK_EX) or not path.exists():
            # Another process is receiving the same blob, or has just finished.
            file.close()
            path = path.with_name(f"{digest}-{time.time_ns()}")
            file = path.open("x+b")
        return cls(digest, path, file)

    def complete(self, chunks: Iterable[bytes], resumes: bool = False) -> None:
        """Writes the chunks to the partial file, and moves the file into the store. If the hash is wrong,
        deletes the file and fails.

        resumes: whether to append to the bytes of an earlier transfer, instead of starting again.
        """
        with self.file:
            if not resumes:
                self.file.truncate(0)
            for chunk in chunks:
                require_room(len(chunk))
                self.file.write(chunk)
            self.file.flush()

            self.file.seek(0)
            if hash_of(self.file)[0] != self.digest:
                self.path.unlink()
                raise StoreError(f"{self.digest} has arrived damaged. Run `pulumi up` again")

            os.fchmod(self.file.fileno(), 0o640)
            os.fsync(self.file.fileno())
            self.path.replace(blob_path(self.digest))


def add_bytes(content: bytes) -> str:
    digest = f"sha256:{hashlib.sha256(content).hexdigest()}"
    PartialBlob.open(digest).complete([content])
    return digest


def keep_files(who: str) -> None:
    """Keeps `delete_unused` from deleting anything until this process exits."""
    folder = os.open(ROOT, os.O_RDONLY)
    wait_until(who, WAIT_SECONDS, "the image store's clean-up", lambda: try_lock(folder, fcntl.LOCK_SH))


def delete_unused(since: float) -> None:
    """Deletes the blobs that were last used before `since`, and their names. Does nothing while another
    process has locked the store."""
    folder = os.open(ROOT, os.O_RDONLY)
    try:
        if try_lock(folder, fcntl.LOCK_EX):
            for path in [*ROOT.glob("blobs/*"), *ROOT.glob("partial/*")]:
                if path.lstat().st_mtime < since:
                    path.unlink()
            for path in (ROOT / "names").iterdir():
                if not path.exists():
                    path.unlink()
    finally:
        os.close(folder)
