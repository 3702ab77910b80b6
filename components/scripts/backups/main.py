"""The command line has the node's name, and then `set-up`, `clean-up`, or nothing to take the backups."""

import re
import sys

from backups.bucket import Bucket, require_ownership
from backups.freeze import release
from backups.journal import Journal
from backups.restic import Repository
from backups.settings import BackupError, Settings, load_settings, parse_settings
from backups.take import ERRORS, Run
from shared.progress import fail

OLDEST_RESTIC = (0, 14)
INTERRUPTED = "it was interrupted. Run `digitalocean-swarm volumes backup`"


def main() -> None:
    node, *action = sys.argv[1:]
    try:
        if action == ["set-up"]:
            set_up(parse_settings(sys.stdin.read()))
        elif action == ["clean-up"]:
            clean_up(node)
        else:
            take(node)
    except ERRORS as error:
        fail(node, f"volumeBackups: {error}")


def set_up(settings: Settings) -> None:
    """Proves that this node can use the bucket and the password, and claims the prefix."""
    probe, bucket = Repository(settings, "probe"), Bucket(settings.storage)
    version = probe.run("version").split()[1]
    if tuple(map(int, re.findall(r"\d+", version)[:2])) < OLDEST_RESTIC:
        raise BackupError(f"restic {version} is too old: use Debian 12, Ubuntu 24.04 or a newer `image`")
    require_ownership(settings, may_claim=True)
    try:
        if not probe.exists:
            # restic would create a missing bucket, and retry a refusal for minutes.
            bucket.write("plan", {})
            probe.run("init")
        # This also writes and deletes a lock.
        probe.run("list", "keys")
    except BackupError as error:
        if "wrong password" not in str(error):
            raise
        raise BackupError(
            f"the backups under {settings.storage.prefix} have another password, which cannot be changed."
            " Set that password again, or set another `volumeBackups.prefix` for the new one"
        ) from error
    bucket.write("owner", {"id": settings.owner, "generation": settings.generation})


def take(node: str) -> None:
    journal = Journal.load()
    release(journal)
    run = Run(node, load_settings(), Journal(paths=journal.paths, unreported=journal.unreported))
    try:
        run.journal.announce("starting")
        run.take_all()
        run.journal.unreported = ""
    except ERRORS as error:
        run.journal.unreported = str(error)
        run.log(f"error: {error}")
    run.journal.announce("")
    sys.exit(bool(run.errors or run.journal.unreported))


def clean_up(node: str) -> None:
    """Resumes the containers of a backup that was killed, deletes its copies, and reports it."""
    journal = Journal.load()
    release(journal)
    if not journal.step:
        return
    run = Run(node, load_settings(), journal)
    run.log(f"error: the backup failed: {INTERRUPTED}")
    journal.unreported = INTERRUPTED
    journal.announce("")
    run.errors = dict.fromkeys(journal.pending, INTERRUPTED)
    for key in run.errors:
        run.report(key, 0)
    if run.errors:
        journal.unreported = ""
        journal.save()
