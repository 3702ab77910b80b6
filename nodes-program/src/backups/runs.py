"""The runs that a node's timers start: scheduled backups, first backups, repetitions, and the clean-up."""

import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager

from backups.bucket import Bucket
from backups.first import handling_plan_as_manager, handling_plan_as_worker, keys_without_backup
from backups.freeze import release
from backups.journal import STARTED, Journal, try_lock_journal
from backups.ownership import keep_ownership
from backups.plan import current_plan, make_plan, publish_plan, read_plan, swarm_if_manager
from backups.retries import ALL, DELAYS, Retries
from backups.set_up import try_writing
from backups.settings import load_settings
from backups.take import ERRORS, Run, public_message_of
from model.mounts import overlaps
from model.swarm import Swarm

INTERRUPTED = "it was interrupted. Run `digitalocean-swarm volumes backup`"
# How long after a scheduled backup a worker may still be repeating it.
RETRY_SECONDS = 2 * sum(DELAYS)


def back_up_all_data(node: str) -> None:
    """Backs up all data of this node, and exits with status 1 if any backup has failed."""
    # The time limit of the other unit bounds this wait.
    try_lock_journal(may_wait=True)
    STARTED.touch()
    with journalled_run(node, Retries([ALL])) as run:
        require_writes(run)
        run.take_all(*current_plan(node, run.bucket))
    sys.exit(bool(run.errors))


def catch_up(node: str) -> None:
    """Repeats the backups that have failed, or else backs up the data that has no backup yet. Does nothing
    while another backup is running."""
    if not try_lock_journal(may_wait=False):
        return

    if (retries := Retries.load()).is_due:
        repeat_failed_backups(node, retries)
    else:
        back_up_new_data(node, retries)


def back_up_new_data(node: str, retries: Retries) -> None:
    settings, swarm = load_settings(), swarm_if_manager(node)
    bucket = Bucket(settings.storage)
    # A manager makes the backup plan, and a worker reads it from the bucket. None means that nothing is new.
    handling_plan = (
        handling_plan_as_manager(node, settings, swarm) if swarm else handling_plan_as_worker(bucket)
    )
    with handling_plan as plan:
        # A failure that the bucket could not record leaves data without a result, but that data is not new.
        keys = [key for key in keys_without_backup(bucket, plan) if key not in retries.keys] if plan else []
        if plan and keys:
            keep_ownership(settings)
            with journalled_run(node, Retries([*retries.keys, *keys])) as run:
                run.take_all(plan, is_trusted=swarm is not None, only=keys)

    if swarm and STARTED.exists() and time.time() - STARTED.stat().st_mtime < RETRY_SECONDS:
        keep_plan_current(node, swarm)


def keep_plan_current(node: str, swarm: Swarm) -> None:
    """Publishes the plan again if a job writes to a worker's data. A worker that repeats a backup with an
    outdated plan must mark the job's output as incomplete."""
    settings, plan = load_settings(), make_plan(node, swarm)
    workers = {member.hostname for member in swarm.nodes if not member.is_manager}
    names = [target.name for target in plan.targets if target.hostname in workers]
    if any(overlaps(written, name) for job in plan.jobs for written in job.data for name in names):
        keep_ownership(settings)
        publish_plan(node, Bucket(settings.storage), plan)


def repeat_failed_backups(node: str, retries: Retries) -> None:
    retries.count += 1
    with journalled_run(node, retries) as run:
        require_writes(run)
        swarm = swarm_if_manager(node)
        # Managers publish no plan for this run, so a worker does not wait for one.
        stored = None if swarm else read_plan(run.bucket)
        plan, is_trusted = (stored, False) if stored and stored.time else current_plan(node, run.bucket)
        keys = [target.key for target in plan.local_targets() if {ALL, target.key} & set(retries.keys)]
        retries.save(keys)
        run.take_all(plan, is_trusted, only=keys)
    sys.exit(bool(run.errors))


def require_writes(run: Run) -> None:
    """Fails unless this cluster may write to the bucket and delete in it. A node without data would
    otherwise not notice a refusal."""
    keep_ownership(run.settings, run.bucket)
    try_writing(run.node, run.bucket)


@contextmanager
def journalled_run(node: str, retries: Retries) -> Iterator[Run]:
    """Cleans up after the previous backup, and yields a new run. If the `with` block fails, saves the error
    in the journal on this node's disk, where `status` and the alerts find it, and exits.

    retries: what to repeat if the run ends now.
    """
    journal = Journal.load()
    release(journal)
    run = Run(node, load_settings(), Journal(paths=journal.paths, unreported=journal.unreported), retries)

    try:
        run.journal.announce("starting")
        retries.save(retries.keys)
        yield run
        run.journal.unreported = ""
    except ERRORS as error:
        run.journal.unreported = public_message_of(error)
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
    run = Run(node, load_settings(), journal, Retries.load())
    run.log(f"error: the backup failed: {INTERRUPTED}")
    journal.unreported = INTERRUPTED
    journal.announce("")

    # systemd ends a clean-up that waits as long as a backup does.
    run.bucket = Bucket(run.settings.storage)
    run.errors = dict.fromkeys(journal.pending, INTERRUPTED)
    run.unfinished.update(run.errors)
    for key in run.errors:
        run.report(key)
    if run.errors:
        journal.unreported = ""
        journal.save()
