"""Runs restic, with only the options that version 0.14 has."""

import json
import os
import re
import subprocess
import time
from collections.abc import Callable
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

CACHE = "/var/cache/digitalocean-swarm-restic"
# restic waits forever for a storage that hangs. Each call gets this long, and a second for each MB of data.
BASE_SECONDS = int(os.environ.get("RESTIC_SECONDS", "900"))
POLL_SECONDS = 0.1
# The tag of a snapshot that has passed all checks, and of one that may have only a part of a job's output.
GOOD, INCOMPLETE = "good", "incomplete"
# The tags for `Snapshot.incomplete_jobs`, each followed by the name of a job, and for `Snapshot.is_spare`.
INCOMPLETE_JOB, SPARE = "doubt=", "spare"
# restic's exit status for a snapshot that lacks some files.
FILES_SKIPPED = 3
WRONG_PASSWORD = (
    "wrong password: these backups were made with another `volumeBackups.password`. To read them with"
    " `--prefix`, first set that password and an unused `volumeBackups.prefix`, and run `pulumi up`."
    " Afterwards, set the password and the prefix back to their current values"
)


@dataclass(frozen=True)
class Repository:
    settings: Settings
    # The repository's folder below the prefix.
    folder: str
    size: int = 0
    seconds: int = BASE_SECONDS

    def run(self, *args: str, cwd: Optional[Path] = None, poll: Callable[[], None] = lambda: None) -> str:
        """Runs restic on this repository, and returns its stdout. Raises BackupError if restic fails or times
        out. The timeout grows by a second for each MB of data.

        poll: is called regularly while restic runs, and can stop restic by raising an error.
        """
        seconds, began = self.seconds + self.size // 10**6, time.monotonic()
        pipe = subprocess.PIPE
        with subprocess.Popen(
            # Spaces documents no paging for version 2 of the listing.
            ["restic", "--option", "s3.list-objects-v1=true", *args],
            cwd=cwd,
            env=self.environment,
            stdin=subprocess.DEVNULL,
            stdout=pipe,
            stderr=pipe,
            text=True,
            errors="replace",
        ) as process:
            try:
                while time.monotonic() - began < seconds:
                    try:
                        output, errors = process.communicate(timeout=POLL_SECONDS)
                    except subprocess.TimeoutExpired:
                        poll()
                        continue
                    status = process.returncode
                    if status and "wrong password" in errors:
                        raise WrongPassword(WRONG_PASSWORD)
                    is_harmless = status == FILES_SKIPPED and only_lacks_deleted_files(errors)
                    if status and not is_harmless:
                        failure = f"`restic {args[0]}` exited with {status}"
                        raise BackupError(f"{failure}: {cause_in(errors)}", failure)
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

    def open(self) -> None:
        """Creates the repository, or removes the locks of backups that were killed."""
        self.run("unlock" if self.exists else "init")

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
        # Version 0.7.0 did not name the job.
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
