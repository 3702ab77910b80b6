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
from concurrent.futures import Future
from dataclasses import dataclass, replace
from pathlib import Path
from threading import Thread

from backups import BackupError
from backups.copies import LocalCopy, unmount_below
from backups.job_runs import JOB_RETRIES
from backups.journal import Journal, holding_back_commands
from backups.sources import Container, writers_of
from shared.engine import EngineError, ask

MIB = 2**20
# The copy must leave this much of the disk to the applications.
SPARE_BYTES = 256 * MIB
# The limit for the part of a copy that is made before the pause.
FILL_SECONDS = 4 * 3600
# How long a copy may take to stop after its deadline.
STOP_SECONDS = 2


def staging_folder(journal: Journal) -> Path:
    """Returns the folder for local copies, and records it, so that `release` deletes it."""
    journal.staging = str(Path(ask("GET", "/info")["DockerRootDir"], "volume-backups"))
    journal.save()
    return Path(journal.staging)


@dataclass(frozen=True)
class Pause:
    journal: Journal
    # The volumes and host paths whose writers are paused.
    names: Sequence[str]
    copies: Sequence[LocalCopy]
    # The longest allowed pause, in seconds.
    limit: int
    # What a user can do if the copy is too large or too slow.
    advice: str

    @property
    def slow_copy_message(self) -> str:
        return f"a copy takes more than {self.limit} s. Raise `volumeBackups.maxPauseSeconds`. {self.advice}"

    def prepare(self) -> None:
        """Copies what needs no pause. Fails if the copies do not fit on the disk, or if the pause would be
        too long."""
        staging = Path(self.journal.staging)
        needed = sum(copy.needed_bytes() for copy in self.copies) + SPARE_BYTES
        free = shutil.disk_usage(staging.parent).free
        if needed > free:
            raise BackupError(
                f"the backup's local copy needs {needed // MIB} MiB, and {staging.parent} has {free // MIB}"
                f" MiB free, so nothing was paused. Free some space on that disk. {self.advice}"
            )

        self.journal.announce(f"measuring {', '.join(self.names)}")
        staging.mkdir(0o700, exist_ok=True)
        for copy in self.copies:
            copy.fill(time.monotonic() + FILL_SECONDS)

        # A trial without a pause predicts the time, and fills the page cache. The first may find it cold.
        if not any(self.trial_finishes_in_time() for _ in range(2)):
            raise BackupError(f"nothing was paused, because {self.slow_copy_message}")

    def trial_finishes_in_time(self) -> bool:
        try:
            self.update_copies(time.monotonic() + self.limit)
        except subprocess.TimeoutExpired:
            return False
        finally:
            self.discard_updates()
        return True

    def copy_with_retries(self, repeats_for_jobs: bool = True) -> float:
        """Finishes the copies while the containers that write to the data are paused. Returns the length of
        the pause in seconds. The caller must delete the copies.

        The copy is repeated if the container of `run SERVICE COMMAND` starts or ends meanwhile.
        repeats_for_jobs: whether the same applies to a job.
        """
        retries = JOB_RETRIES
        with holding_back_commands():
            while True:
                writers = writers_of(self.names)
                try:
                    return self.copy(writers)
                except subprocess.TimeoutExpired as timeout:
                    raise BackupError(f"the pause was ended, because {self.slow_copy_message}") from timeout
                except (BackupError, EngineError):
                    changed = writers ^ writers_of(self.names)
                    is_expected = all(run.is_run and (repeats_for_jobs or not run.job) for run in changed)
                    if not (retries and changed and is_expected):
                        raise

                retries -= 1
                self.discard_updates()

    def copy(self, writers: Collection[Container]) -> float:
        """Pauses the writers, updates the copies, and resumes the writers. Returns the length of the pause
        in seconds."""
        self.journal.paused = [writer.id for writer in writers if writer.status == "running"]
        self.journal.announce(f"copying {', '.join(self.names)}")

        began = time.monotonic()
        try:
            for container in self.journal.paused:
                pause_container(container, began + self.limit)
            error = self.update_copies(began + self.limit)
            # The copy is consistent only if the writers are still paused, and no new writer has started.
            expected_writers = {
                replace(writer, status="paused") if writer.has_process else writer for writer in writers
            }
            require_no_writes(self.names, expected_writers)
        finally:
            resume_containers(self.journal)

        if error:
            failure = "the backup's local copy failed"
            raise BackupError(f"{failure}: {error}", failure)
        return time.monotonic() - began

    def update_copies(self, deadline: float) -> str:
        """Returns the first error, if any. Raises TimeoutExpired at the deadline, or BackupError shortly
        after it if the disk hangs."""
        errors: Future[list[str]] = Future()

        def update() -> None:
            try:
                errors.set_result([copy.update(deadline) for copy in self.copies])
            except Exception as error:
                errors.set_exception(error)

        # Nothing can interrupt a system call that waits for the disk, so another thread makes the calls.
        thread = Thread(target=update, daemon=True)
        thread.start()
        thread.join(deadline - time.monotonic() + STOP_SECONDS)
        if thread.is_alive():
            raise BackupError(f"the disk did not respond in time, and {self.slow_copy_message}")
        return next(filter(None, errors.result()), "")

    def discard_updates(self) -> None:
        for copy in self.copies:
            copy.discard_update()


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
        unmount_below(Path(journal.staging))
        shutil.rmtree(journal.staging)


def release(journal: Journal) -> None:
    """Resumes the containers that a backup has paused, and deletes the backup's local copies."""
    try:
        resume_containers(journal)
    finally:
        delete_copies(journal)
