"""The command line has the node's name, and then `set-up`, `clean-up`, `first`, or nothing to back up all."""

import sys
from collections.abc import Iterator
from contextlib import contextmanager

from backups import BackupError, WrongPassword
from backups.bucket import Bucket
from backups.first import (
    FIRST_BACKUPS,
    HANDLED,
    handling_plan_as_manager,
    handling_plan_as_worker,
    keys_without_backup,
)
from backups.freeze import release
from backups.journal import STARTED, Journal, try_lock_journal
from backups.ownership import keep_ownership, owner_to_set_up
from backups.plan import current_plan, swarm_if_manager
from backups.restic import Repository
from backups.results import CACHE
from backups.settings import Settings, is_set_up_for, load_settings, parse_settings
from backups.take import ERRORS, Run
from shared.progress import fail

OLDEST_RESTIC = (0, 14)
INTERRUPTED = "it was interrupted. Run `digitalocean-swarm volumes backup`"


def main() -> None:
    """Runs the backup action that the command line names after the node's name. The default action backs up
    all of the node's data."""
    node, *action = sys.argv[1:]
    try:
        if action == ["set-up"]:
            set_up(node, parse_settings(sys.stdin.read()))
        elif action == ["clean-up"]:
            clean_up(node)
        elif action == ["first"]:
            back_up_new_data(node)
        else:
            back_up_all_data(node)
    except ERRORS as error:
        fail(node, f"volumeBackups: {error}")


def set_up(node: str, settings: Settings) -> None:
    """Checks that this node can write to the bucket and has the right restic password, using an empty test
    repository (`probe`). Then records this cluster as the owner of the bucket's prefix."""
    probe, bucket = Repository(settings, "probe"), Bucket(settings.storage)
    if probe.version < OLDEST_RESTIC:
        raise BackupError("this node's restic is too old: use Debian 12, Ubuntu 24.04 or a newer `image`")
    owner = owner_to_set_up(settings, is_set_up_for(settings))

    # restic would create a missing bucket, retry a refusal for minutes, and ignore a failed deletion.
    bucket.write(f"probe-{node}", {})
    bucket.delete(f"probe-{node}")

    try:
        if not probe.exists:
            # After a loss, backups fill the bucket again without the probe. Listing an existing
            # repository fails with a wrong password, before a new probe could accept that password.
            repositories = (Repository(settings, f"data/{key}") for key in bucket.repositories())
            if existing := next((repository for repository in repositories if repository.exists), None):
                existing.snapshots()
            probe.run("init")
        probe.run("list", "keys")
    except WrongPassword as error:
        raise BackupError(
            f"the backups under {settings.storage.prefix} have another password, which cannot be changed."
            " Set that password again, or set another `volumeBackups.prefix` for the new password"
        ) from error

    if bucket.read("owner") != owner:
        bucket.write("owner", owner)
    # These files describe the bucket and the prefix that were set before.
    for file in (CACHE, FIRST_BACKUPS, HANDLED):
        file.unlink(missing_ok=True)


def back_up_all_data(node: str) -> None:
    """Backs up all data of this node, and exits with status 1 if any backup has failed."""
    # The time limit of the other unit bounds this wait.
    try_lock_journal(may_wait=True)
    STARTED.touch()
    with journalled_run(node) as run:
        keep_ownership(run.settings)
        run.take_all(*current_plan(node, run.bucket))
    sys.exit(bool(run.errors))


def back_up_new_data(node: str) -> None:
    """Backs up the data of this node that has no backup yet. Does nothing while another backup is running."""
    if not try_lock_journal(may_wait=False):
        return

    settings, swarm = load_settings(), swarm_if_manager(node)
    bucket = Bucket(settings.storage)
    # A manager makes the backup plan, and a worker reads it from the bucket. None means that nothing is new.
    handling_plan = (
        handling_plan_as_manager(node, settings, swarm) if swarm else handling_plan_as_worker(bucket)
    )
    with handling_plan as plan:
        if plan and (keys := keys_without_backup(bucket, plan)):
            keep_ownership(settings)
            with journalled_run(node) as run:
                run.take_all(plan, is_trusted=swarm is not None, only=keys)


@contextmanager
def journalled_run(node: str) -> Iterator[Run]:
    """Cleans up after the previous backup, and yields a new run. If the `with` block fails, saves the error
    in the journal on this node's disk, where `status` finds it, and exits."""
    journal = Journal.load()
    release(journal)
    run = Run(node, load_settings(), Journal(paths=journal.paths, unreported=journal.unreported))

    try:
        run.journal.announce("starting")
        yield run
        run.journal.unreported = ""
    except ERRORS as error:
        run.journal.unreported = str(error)
        run.log(f"error: {error}")

    run.journal.announce("")
    if run.journal.unreported:
        sys.exit(1)


def clean_up(node: str) -> None:
    """Resumes the containers of a backup that was killed, deletes its copies, and reports it."""
    if not try_lock_journal(may_wait=False):
        return

    journal = Journal.load()
    release(journal)
    # A backup that ends normally clears its current step.
    if not journal.step:
        return

    # Save the error on the disk first, in case the bucket is unreachable.
    run = Run(node, load_settings(), journal)
    run.log(f"error: the backup failed: {INTERRUPTED}")
    journal.unreported = INTERRUPTED
    journal.announce("")

    run.errors = dict.fromkeys(journal.pending, INTERRUPTED)
    for key in run.errors:
        run.report(key)
    if run.errors:
        journal.unreported = ""
        journal.save()
