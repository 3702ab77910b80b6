"""Downloads a snapshot into a folder, and says which of its files could not be read."""

import json
import re
import shutil
import time
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path

from backups import BackupError
from backups.damaged_files import Failure, failures_in, files_in
from backups.freeze import MIB, SPARE_BYTES
from backups.restic import Repository, ResticFailed
from backups.sources import disk_usage
from backups.space import shortage_message

# The first version of restic that restores the holes of a sparse file.
SPARSE_VERSION = (0, 15)
# The first version that keeps the intact parts of existing files, and that reads a damaged pack blob by blob.
RESUMING_VERSION = (0, 17)
# restic stores a file up to this size as one blob, and checks a blob's hash before it writes the blob.
ONE_BLOB_BYTES = MIB // 2
PROGRESS_SECONDS = 5
READ_ONLY = ("--no-lock", "--no-cache")
INDEX_DAMAGE = re.compile(r"Unknown blob|not found in (index|repository)|<index/\w+>\)?: invalid data")


class DiskFull(BackupError):
    """The download was stopped, because the applications need the rest of the disk."""


def download(
    repository: Repository, snapshot: str, name: str, staging: Path, progress: Callable[[int], None]
) -> list[Failure]:
    """Restores a snapshot into the folder `staging`, and returns the files that could not be restored.
    Continues an earlier download into that folder, if restic can. Fails before the disk becomes full.

    progress: is called regularly with the number of bytes written so far.
    """
    version, flags, size = repository.version, list(READ_ONLY), repository.size
    if version < RESUMING_VERSION and staging.exists():
        shutil.rmtree(staging)
    if version >= SPARSE_VERSION:
        flags.append("--sparse")
    else:
        # An older restic writes sparse files at their full length.
        size = max(size, full_length(repository, snapshot))
    poll = watch_disk(name, size, staging, progress)

    def restore(*options: str) -> list[Failure]:
        try:
            repository.run("restore", snapshot, *flags, *options, "--target", str(staging), poll=poll)
        except ResticFailed as error:
            return readable_rest(repository, name, error)
        return []

    failures = restore("--verify")
    if version < RESUMING_VERSION:
        failures = list(confirmed(failures, staging, restore))
    poll()
    return failures


def full_length(repository: Repository, snapshot: str) -> int:
    """Returns the length of all files of a snapshot, or 0 if restic cannot tell. The restore itself then
    shows what is wrong, and may still return other folders."""
    try:
        output = repository.run("stats", "--json", *READ_ONLY, snapshot, stop_at=re.compile("retrying"))
    except ResticFailed:
        return 0
    return int(json.loads(output)["total_size"])


def watch_disk(name: str, size: int, staging: Path, progress: Callable[[int], None]) -> Callable[[], None]:
    """Checks that a download of `size` bytes fits. Returns the function to call during the download."""
    available = shutil.disk_usage(staging.parent).free + (disk_usage(staging) if staging.exists() else 0)
    if message := shortage_message(name, size, available):
        raise DiskFull(message)

    # The size is an estimate, and the applications use the disk too.
    least_free_bytes, reported_at = min(SPARE_BYTES, (available - size) // 2), time.monotonic()

    def poll() -> None:
        """Stops the restore if the disk is nearly full, and reports the progress."""
        nonlocal reported_at
        free = shutil.disk_usage(staging.parent).free
        if free < least_free_bytes:
            raise disk_full(name)
        if time.monotonic() - reported_at > PROGRESS_SECONDS:
            progress(available - free)
            reported_at = time.monotonic()

    return poll


def disk_full(name: str) -> DiskFull:
    return DiskFull(f"the disk that holds {name} was about to become full. Free some space on that disk")


def readable_rest(repository: Repository, name: str, error: ResticFailed) -> list[Failure]:
    """Returns the files that a failed restore lacks, if it has restored the others. Otherwise raises."""
    if "no space left on device" in error.errors:
        raise disk_full(name) from error

    failures = failures_in(error.errors)
    is_total_loss = any(failure.affects_content and not failure.relative_path for failure in failures)
    # restic verifies the files only after a download without errors, so a failure there is not the backup's.
    if failures and not is_total_loss and "verifying files" not in error.output:
        return failures

    if INDEX_DAMAGE.search(error.errors):
        raise BackupError(f"{error}. {index_advice(repository)}", error.public_message) from error
    raise error


def index_advice(repository: Repository) -> str:
    return (
        "The repository's index is damaged, and restic can rebuild it from the data. Run"
        f" `restic --repo {repository.environment['RESTIC_REPOSITORY']} rebuild-index` with a key that may"
        ' write to the bucket: see "With plain restic" in docs/backups.md'
    )


def confirmed(
    failures: Sequence[Failure], staging: Path, restore: Callable[..., list[Failure]]
) -> Iterator[Failure]:
    """Yields the failures that are real. If a pack ends early, an old restic blames all files of that pack,
    including those that it has restored.

    restore: runs `restic restore` again with further options.
    """
    suspects = {failure.path for failure in failures if failure.cause.startswith("StreamPack")}
    sizes = {path: file.lstat().st_size for path, file in files_in(staging) if path in suspects}
    for failure in failures:
        size = sizes.get(failure.path, 0)
        pattern = re.sub(r"[\\*?\[]", r"\\\g<0>", failure.path)
        # No pattern matches a name that is not UTF-8, so such a file cannot be tried alone.
        if not size or (size > ONE_BLOB_BYTES and ("\ufffd" in pattern or restore("--include", pattern))):
            yield failure
