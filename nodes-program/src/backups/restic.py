"""Runs restic, with only the options that version 0.14 has."""

import json
import os
import re
import signal
import subprocess
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Optional

from backups import BackupError, WrongPassword
from backups.bucket import Bucket
from backups.settings import Settings
from client.parse import parse_time
from model.incomplete_jobs import UNKNOWN_JOB
from model.snapshots import Snapshot
from shared.engine import Json
from shared.s3 import LONGEST_PAUSE_SECONDS, RESTIC_RETRY_SECONDS

CACHE = "/var/cache/digitalocean-swarm-restic"
# restic waits forever for a storage that hangs. Each call gets this long, and a second for each MB of data.
BASE_SECONDS = int(os.environ.get("RESTIC_SECONDS", "900"))
POLL_SECONDS = 0.1
# The tag of a snapshot that has passed all checks, and of one that may have only a part of a job's output.
GOOD, INCOMPLETE = "good", "incomplete"
# The tags for `Snapshot.incomplete_jobs`, each followed by the name of a job, and for `Snapshot.is_spare`.
INCOMPLETE_JOB, SPARE = "doubt=", "spare"
# The tag for `Snapshot.is_in_place`.
IN_PLACE = "in-place"
# The tag of a snapshot from its upload until it gets one of the tags above.
UNFINISHED = "unfinished"
# restic's exit status for a snapshot that lacks some files.
FILES_SKIPPED = 3
WRONG_PASSWORD = (
    "wrong password: these backups were made with another `volumeBackups.password`. To read them with"
    " `--prefix`, first set that password and an unused `volumeBackups.prefix`, and run `pulumi up`."
    " Afterwards, set the password and the prefix back to their current values"
)


# If memory runs out, the kernel must kill restic, and not a database.
FIRST_VICTIM = ("choom", "--adjust", "1000", "--")
KILLED = (
    "was killed, most likely because the node ran out of memory. restic needs up to 300 MiB: stop a service"
    " or lower its memory limit, or give the node a larger `size`"
)


class ResticFailed(BackupError):
    """restic has exited with an error, or was stopped because of an error that it had printed."""

    def __init__(self, verb: str, status: int, output: str, errors: str) -> None:
        # The status is 0 if restic was stopped. `output` is its stdout, and `errors` its stderr.
        self.status, self.output, self.errors = status, output, errors
        if status == -signal.SIGKILL or "runtime: out of memory" in errors:
            super().__init__(f"`restic {verb}` {KILLED}")
        else:
            failure = f"`restic {verb}` exited with {status}" if status else f"`restic {verb}` failed"
            super().__init__(f"{failure}: {cause_in(errors)}", failure)


class RepositoryLocked(BackupError):
    """Another restic process is using the repository."""


@dataclass(frozen=True)
class Repository:
    settings: Settings
    # The repository's folder below the prefix.
    folder: str
    size: int = 0
    seconds: int = BASE_SECONDS

    def run(
        self,
        *args: str,
        cwd: Optional[Path] = None,
        poll: Callable[[], None] = lambda: None,
        stop_at: Optional[re.Pattern[str]] = None,
        lock_seconds: float = RESTIC_RETRY_SECONDS,
        on_wait: Callable[[str], None] = lambda _: None,
    ) -> str:
        """Runs restic on this repository, and returns its stdout. Raises BackupError if restic fails or times
        out. The timeout grows by a second for each MB of data.

        poll: is called regularly while restic runs, and can stop restic by raising an error.
        stop_at: stops restic once its stderr matches. restic itself retries a hopeless request for minutes.
        lock_seconds: how long to wait for another process's lock, which restic 0.14 cannot do itself.
        on_wait: is told about that wait.
        """
        began, pause, has_unlocked = time.monotonic(), 1, False
        while True:
            try:
                return self.run_once(args, cwd, poll, stop_at)
            except ResticFailed as error:
                if "repository is already locked" not in error.errors:
                    raise
                if has_unlocked and time.monotonic() - began >= lock_seconds:
                    raise self.locked(error, lock_seconds) from error

            if has_unlocked:
                on_wait(f"waiting up to {lock_seconds:.0f} s for another restic to unlock {self.folder}")
                time.sleep(pause)
                pause = min(2 * pause, LONGEST_PAUSE_SECONDS)
            # This removes only the locks of processes that have ended.
            self.run_once(["unlock"], None, poll, None)
            has_unlocked = True

    def locked(self, error: ResticFailed, seconds: float) -> RepositoryLocked:
        problem = (
            f"waited {seconds:.0f} s for another restic to unlock {self.folder}. Let that restic finish, and"
            " try again. The lock of a restic that was killed ends after 30 minutes"
        )
        holder = "".join(re.findall(r"by (PID \d+ on \S+)", error.errors)[:1])
        return RepositoryLocked(f"{problem}. The lock belongs to {holder}" if holder else problem, problem)

    def run_once(
        self,
        args: Sequence[str],
        cwd: Optional[Path],
        poll: Callable[[], None],
        stop_at: Optional[re.Pattern[str]],
    ) -> str:
        seconds, began = self.seconds + self.size // 10**6, time.monotonic()
        with subprocess.Popen(
            # Spaces documents no paging for version 2 of the listing.
            [*FIRST_VICTIM, "restic", "--option", "s3.list-objects-v1=true", *args],
            cwd=cwd,
            env=self.environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
            errors="replace",
        ) as process:
            try:
                while time.monotonic() - began < seconds:
                    try:
                        output, errors = process.communicate(timeout=POLL_SECONDS)
                    except subprocess.TimeoutExpired as running:
                        if stop_at and stop_at.search(
                            errors := (running.stderr or b"").decode(errors="replace")
                        ):
                            raise ResticFailed(args[0], 0, "", errors) from None
                        poll()
                        continue

                    status = process.returncode
                    if status and "wrong password" in errors:
                        raise WrongPassword(WRONG_PASSWORD)
                    if status and not (status == FILES_SKIPPED and only_lacks_deleted_files(errors)):
                        raise ResticFailed(args[0], status, output, errors)
                    return output
            finally:
                process.kill()
        raise BackupError(f"waited {seconds} s for `restic {args[0]}`: check that the storage responds")

    @property
    def environment(self) -> dict[str, str]:
        storage = self.settings.storage
        return {
            **os.environ,
            "RESTIC_REPOSITORY": f"s3:{storage.endpoint}/{storage.bucket}/{storage.prefix}/{self.folder}",
            "RESTIC_PASSWORD": self.settings.password,
            "RESTIC_CACHE_DIR": CACHE,
            "AWS_ACCESS_KEY_ID": storage.access_key_id,
            "AWS_SECRET_ACCESS_KEY": storage.secret_access_key,
            "AWS_DEFAULT_REGION": storage.region,
            "TZ": "UTC",
            # restic's memory grows with the number of cores that it uses, and /tmp may be in memory.
            "GOMAXPROCS": str(min(2, os.cpu_count() or 1)),
            "TMPDIR": "/var/tmp",
        }

    @property
    def version(self) -> tuple[int, ...]:
        return tuple(map(int, re.findall(r"\d+", self.run("version"))[:2]))

    @property
    def exists(self) -> bool:
        return Bucket(self.settings.storage).has(f"{self.folder}/config")

    def snapshots(self) -> list[Snapshot]:
        """Returns the snapshots, oldest first. Writes nothing, not even a lock."""
        listed = json.loads(self.run("snapshots", "--json", "--no-lock", "--no-cache")) or []
        return sorted(map(parse_snapshot, listed), key=lambda snapshot: snapshot.time)


def parse_snapshot(entry: Json) -> Snapshot:
    """Converts an entry of `restic snapshots --json`, with the values that are stored in its tags."""
    tags = entry.get("tags") or []
    # Tags such as `size=123` become keys and values.
    values = dict(tag.partition("=")[::2] for tag in tags)
    incomplete_jobs = tuple(
        tag.removeprefix(INCOMPLETE_JOB) for tag in tags if tag.startswith(INCOMPLETE_JOB)
    )
    if INCOMPLETE in tags and not incomplete_jobs:
        # LEGACY: version 0.7.0 did not name the job.
        incomplete_jobs = (UNKNOWN_JOB,)

    return Snapshot(
        entry["id"],
        parse_time(entry["time"][:19]),
        entry["hostname"],
        values.get("owner", ""),
        int(values.get("size", 0)),
        is_good=GOOD in tags,
        is_incomplete=INCOMPLETE in tags,
        incomplete_jobs=incomplete_jobs,
        is_spare=SPARE in tags,
        is_in_place=IN_PLACE in tags,
        is_unfinished=UNFINISHED in tags,
    )


def only_lacks_deleted_files(errors: str) -> bool:
    """Returns whether all of restic's errors are about missing files. Before version 0.18, restic fails if a
    file is deleted while it reads the folder."""
    lines = re.findall(r"^error: .*", errors, re.MULTILINE)
    return bool(lines) and all(line.endswith("no such file or directory") for line in lines)


def cause_in(errors: str) -> str:
    """Returns restic's first and last message. The last is often a summary, followed by a stack trace."""
    without_trace = re.sub(r"^\S+\n\t.*:\d+$", "", errors, flags=re.MULTILINE)
    lines = [line.strip()[:300] for line in without_trace.splitlines() if line.strip()]
    return " ".join(dict.fromkeys(lines[:1] + lines[-1:]))
