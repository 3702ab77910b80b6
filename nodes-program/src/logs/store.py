"""The folder with a node's kept logs. It is in Docker's data root, because a link cannot leave its disk."""

import fcntl
import gzip
import os
import shutil
import time
from collections import defaultdict
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import NamedTuple

FOLDER = "digitalocean-swarm-logs"
MOST_BYTES = 500 * 2**20
DISK_SHARE = 10
BLOCK_BYTES = 4096
DAY = 24 * 3600


class Origin(NamedTuple):
    """The start of each file's name. remove-stack.sh relies on the first field."""

    stack: str
    # For a job's run, the job.
    service: str
    # The slot and the start of the ID, as in Docker's prefix of each line.
    task: str
    # When its container was created, in Unix time.
    created: str


def origin_of(file: Path) -> Origin:
    return Origin(*file.name.split(",")[: len(Origin._fields)])


class Store:
    def __init__(self, docker_root: str) -> None:
        self.root = Path(docker_root, FOLDER)
        # The files that Docker still has.
        self.linked = self.root / "linked"
        # The files that it has deleted, before and after their compression.
        self.plain = self.root / "plain"
        self.compressed = self.root / "compressed"
        # An empty file for each service, with the time up to which its lines were deleted.
        self.trimmed = self.root / "trimmed"
        self.temporary = self.root / "temporary"
        # An empty folder, with the time since which this node keeps logs.
        self.began = self.root / "began"

    def create(self) -> None:
        for folder in (self.root, self.linked, self.plain, self.compressed, self.trimmed, self.began):
            folder.mkdir(mode=0o700, exist_ok=True)

    @contextmanager
    def locked(self) -> Iterator[None]:
        """Locks the store during the `with` block. remove-stack.sh takes this lock too, because it would miss
        a file that is being moved."""
        folder = os.open(self.root, os.O_RDONLY)
        try:
            fcntl.flock(folder, fcntl.LOCK_EX)
            yield
        finally:
            os.close(folder)

    def link(self, file: Path, origin: Origin) -> None:
        """Hard-links a log file into the store, under a name made of its origin and its inode number."""

        def name_for(path: Path) -> Path:
            return self.linked / ",".join((*origin, str(path.stat().st_ino)))

        if not name_for(file).exists():
            # Docker may rotate the file at any moment, so the name comes from the link itself.
            self.temporary.unlink(missing_ok=True)
            os.link(file, self.temporary)
            self.temporary.rename(name_for(self.temporary))
            self.temporary.unlink(missing_ok=True)

    def take_over(self) -> int:
        """Moves the log files that Docker has deleted to the folder of files to compress, and returns their
        total size in bytes. Docker has deleted a file if the store's hard link is its only remaining link."""
        size = 0
        for file, status in files_in(self.linked):
            if status.st_nlink == 1:
                # Another file of the task may get the same inode.
                file.rename(self.plain / f"{file.name},{status.st_mtime_ns}")
                size += status.st_size
        return size

    def compress(self, seconds: float) -> None:
        """Compresses the log files that Docker has deleted, smallest first, for about `seconds`."""
        deadline = time.monotonic() + seconds
        for file, status in sorted(files_in(self.plain), key=lambda entry: entry[1].st_size):
            if time.monotonic() > deadline:
                return

            # After a crash, it may be a link to a log.
            self.temporary.unlink(missing_ok=True)
            try:
                with file.open("rb") as source, self.temporary.open("wb") as target:
                    with gzip.GzipFile("", "wb", 1, target) as packed:
                        shutil.copyfileobj(source, packed)
                    target.flush()
                    os.fsync(target)
                os.utime(self.temporary, ns=(status.st_atime_ns, status.st_mtime_ns))
                self.temporary.rename(self.compressed / file.name)
                file.unlink()
            finally:
                self.temporary.unlink(missing_ok=True)

    def trim(self, days: int, most_bytes: int = MOST_BYTES) -> int:
        """Deletes the logs that are older than `days`. While the store exceeds its size limit, also deletes
        the oldest file of the service with the most logs. Returns that limit in bytes."""
        # For each (stack, service): the modification time, size and path of each log file.
        files: dict[tuple[str, ...], list[tuple[float, int, Path]]] = defaultdict(list)
        for file, status in (*files_in(self.plain), *files_in(self.compressed)):
            files[origin_of(file)[:2]].append((status.st_mtime, status.st_size + BLOCK_BYTES, file))
        sizes = {
            service: sum(size for _, size, _ in service_files) for service, service_files in files.items()
        }
        limit = min(most_bytes, (shutil.disk_usage(self.root).free + sum(sizes.values())) // DISK_SHARE)
        deleted_until: dict[tuple[str, ...], float] = {}

        def delete_oldest(service: tuple[str, ...]) -> None:
            deleted_until[service], size, file = files[service].pop()
            file.unlink(missing_ok=True)
            sizes[service] -= size

        for service, service_files in files.items():
            service_files.sort(reverse=True)
            while service_files and service_files[-1][0] < time.time() - days * DAY:
                delete_oldest(service)
        while sum(sizes.values()) > limit:
            delete_oldest(max(sizes, key=sizes.__getitem__))

        # A mark needs space, so it comes last.
        for service, until in deleted_until.items():
            self.mark_trimmed(service, until)
        return limit

    def mark_trimmed(self, service: Sequence[str], until: float) -> None:
        """Saves the time up to which a service's logs were deleted, as the modification time of an empty
        file.

        service: the stack's name and the service's name.
        """
        # The name has the format of a log file's name, STACK,SERVICE,TASK,CREATED, with two empty fields.
        marker = self.trimmed / ",".join((*service, "", ""))
        if not marker.exists() or marker.stat().st_mtime < until:
            marker.touch()
            os.utime(marker, (until, until))


def files_in(folder: Path) -> Iterator[tuple[Path, os.stat_result]]:
    for file in folder.iterdir():
        with suppress(FileNotFoundError):
            yield file, file.stat()
