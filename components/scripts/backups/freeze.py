"""Makes a consistent local copy of data, by pausing its writers. The copy is what a crash would leave.

The copy is uploaded after the pause. A copy without a pause is not enough: PostgreSQL starts on such a copy,
but has wrong rows. A second pass of restic or rsync misses writes through mmap, which may change no
timestamp.
"""

import os
import shutil
import subprocess
import time
from collections.abc import Collection, Sequence
from dataclasses import replace
from pathlib import Path

from backups import BackupError
from backups.journal import Journal
from backups.sources import Container, Source, disk_usage, writers_of
from model.backups import BACKUP_LABEL, DUMP_RECIPE
from shared.engine import EngineError, ask

MIB = 2**20
# The copy must leave this much of the disk to the applications.
SPARE_BYTES = 256 * MIB
ALTERNATIVES_ADVICE = (
    f"If files are only added, give the volume the label `{BACKUP_LABEL}: live`. For a large database,"
    f" set that label to `off`, and back up a dump: {DUMP_RECIPE}"
)


def slow_copy_message(limit: int) -> str:
    return f"a copy takes more than {limit} s. Raise `volumeBackups.maxPauseSeconds`. {ALTERNATIVES_ADVICE}"


def prepare_copy(journal: Journal, group: Sequence[Source], limit: int) -> list[Path]:
    """Checks that a copy fits on the disk, and takes at most `limit` seconds. Returns the path to which each
    source is to be copied."""
    names, root = [source.name for source in group], Path(ask("GET", "/info")["DockerRootDir"])
    needed, free = (
        sum(disk_usage(source.path) for source in group) + SPARE_BYTES,
        shutil.disk_usage(root).free,
    )
    if needed > free:
        raise BackupError(
            f"the backup's local copy needs {needed // MIB} MiB, and {root} has {free // MIB} MiB free, so"
            f" nothing was paused. Free some space on that disk. {ALTERNATIVES_ADVICE}"
        )

    journal.staging = str(root / "volume-backups")
    journal.announce(f"measuring {', '.join(names)}")
    copies = [Path(journal.staging, str(i), source.path.name) for i, source in enumerate(group)]

    # A trial without a pause predicts the time, and fills the page cache. The first may find the cache cold.
    if not any(trial_copy_finishes_in_time(journal, group, copies, limit) for _ in range(2)):
        raise BackupError(f"nothing was paused, because {slow_copy_message(limit)}")
    return copies


def copy_in_pause_with_retries(
    journal: Journal, group: Sequence[Source], copies: Sequence[Path], limit: int, retries: int
) -> float:
    """Copies each source in `group` to its path in `copies`, while the containers that write to it are
    paused. Returns the length of the pause in seconds. The caller must delete the copies.

    limit: the longest allowed pause, in seconds.
    retries: how often the copy is repeated if a job starts or ends during the copy.
    """
    names = [source.name for source in group]
    while True:
        writers = writers_of(names)
        try:
            return copy_in_pause(journal, group, copies, writers, limit)
        except subprocess.TimeoutExpired as timeout:
            raise BackupError(f"the pause was ended, because {slow_copy_message(limit)}") from timeout
        except (BackupError, EngineError):
            changed = writers ^ writers_of(names)
            have_only_jobs_changed = bool(changed) and all(container.job for container in changed)
            if not (retries and have_only_jobs_changed):
                raise

        retries -= 1
        delete_copies(journal)


def copy_in_pause(
    journal: Journal,
    group: Sequence[Source],
    destinations: Sequence[Path],
    writers: Collection[Container],
    limit: int,
) -> float:
    """Pauses the writers for at most `limit` seconds, copies each source to its path in `destinations`,
    and resumes the writers. Returns the length of the pause in seconds."""
    names = [source.name for source in group]
    journal.paused = [writer.id for writer in writers if writer.status == "running"]
    journal.announce(f"copying {', '.join(names)}")

    began = time.monotonic()
    try:
        for container in journal.paused:
            pause_container(container, began + limit)
        error = copy_sources(group, destinations, began + limit)
        # The copy is consistent only if the writers are still paused, and no new writer has started.
        expected_writers = {
            replace(writer, status="paused") if writer.has_process else writer for writer in writers
        }
        require_no_writes(names, expected_writers)
    finally:
        resume_containers(journal)

    if error:
        failure = "the backup's local copy failed"
        raise BackupError(f"{failure}: {error}", failure)
    return time.monotonic() - began


def pause_container(container_id: str, deadline: float) -> None:
    """Pauses a container. Retries until the deadline, because on a busy node runc may give up before the
    kernel has frozen all processes."""
    while True:
        try:
            ask("POST", f"/containers/{container_id}/pause")
            return
        except EngineError as error:
            if "unable to freeze" not in str(error) or time.monotonic() > deadline:
                raise


def trial_copy_finishes_in_time(
    journal: Journal, group: Sequence[Source], copies: Sequence[Path], limit: int
) -> bool:
    """Makes a trial copy without pausing anything, and returns whether it finished within `limit` seconds."""
    try:
        copy_sources(group, copies, time.monotonic() + limit)
    except subprocess.TimeoutExpired:
        return False
    finally:
        delete_copies(journal)
    return True


def copy_sources(group: Sequence[Source], copies: Sequence[Path], deadline: float) -> str:
    """Copies each source to its path in `copies`. Returns the first error, if any. Raises TimeoutExpired at
    the deadline, even if the disk hangs."""
    errors = []
    for source, target in zip(group, copies):
        target.parent.mkdir(0o700, parents=True)
        command = ["cp", "--archive", "--reflink=auto", str(source.path), str(target)]
        process = subprocess.Popen(command, stderr=subprocess.PIPE, text=True, errors="replace")
        try:
            stderr = process.communicate(timeout=deadline - time.monotonic())[1]
        finally:
            process.kill()
        if process.returncode:
            errors.append(stderr.partition("\n")[0] or f"cp exited with {process.returncode}")
    return next(iter(errors), "")


def require_no_writes(names: Sequence[str], before: Collection[Container]) -> None:
    """Fails if a container that writes to this data has started or stopped since `before` was listed. That
    can happen during a pause, because Docker resumes a paused container to stop it.

    names: the volumes and host paths that were copied.
    """
    current = writers_of(names)
    changed = [writer for writer in current if writer not in before]
    changed += [writer for writer in before if writer.has_process and writer not in current]
    if changed:
        raise BackupError(
            f"{changed[0].name} was started or stopped during the copy, so the copy was discarded. Run"
            " `digitalocean-swarm volumes backup`"
        )


def resume_containers(journal: Journal) -> None:
    """Unpauses the containers that the journal lists as paused. Fails if a container stays paused."""
    errors = {}
    for container_id in journal.paused:
        try:
            ask("POST", f"/containers/{container_id}/unpause")
        except EngineError as error:
            errors[container_id] = error

    # The engine also refuses for a container that has been stopped or removed.
    still_paused = ask("GET", "/containers/json", filters='{"status":["paused"]}') if errors else []
    journal.paused = [entry["Id"] for entry in still_paused if entry["Id"] in errors]
    for container_id in journal.paused:
        raise BackupError(
            f"a container is still paused ({errors[container_id]}). Run `docker unpause {container_id}`"
        )


def delete_copies(journal: Journal) -> None:
    if os.path.exists(journal.staging):
        shutil.rmtree(journal.staging)


def release(journal: Journal) -> None:
    """Resumes the containers that a backup has paused, and deletes the backup's local copies."""
    try:
        resume_containers(journal)
    finally:
        delete_copies(journal)
