"""Checks that all kinds of backups are taken on schedule."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import takewhile

from backups import BackupError
from backups.bucket import SHORT_SECONDS, Bucket
from backups.ownership import AFTER_A_LOSS, loss_in, loss_text
from backups.results import Results
from backups.settings import load_settings
from checks.violation import Rule, Violation
from client.parse import iso_time, parse_time
from client.timers import has_volume_backups, is_overdue
from model.backups import OFF, Target, backup_targets
from model.swarm import Swarm
from model.volume_templates import is_template
from shared.engine import Json

MISSED = {
    "backup": "the last two scheduled backups were missed",
    "snapshots": "the last two scheduled runs did not take a snapshot of each volume",
}


def overdue_backups(swarm: Swarm) -> Iterator[Violation]:
    """Reports swarm backups and snapshots whose last success, according to the node labels, is too old."""
    for kind, missed in MISSED.items():
        # Each label has the ISO time of the node's last success.
        times = (node.labels.get(f"digitalocean-swarm.{kind}", "") for node in swarm.nodes)
        last = max((text for text in times if re.fullmatch(r"[-\d]{10}T[:.\d]{8,}Z", text)), default="")
        if is_overdue(kind, parse_time(last) if last else 0, swarm.now):
            state = f"the last success was at {last}" if last else "no success is recorded"
            fix = f"`journalctl -u digitalocean-swarm-{kind}` on the managers shows the reason"
            yield Violation(Rule.BACKUP, "swarm", f"{missed}: {state}", fix)


@dataclass(frozen=True)
class BackupState:
    target: Target
    # `good`, `pending` until the first backup, `failed`, `overdue`, `lost`, `off`, or `unknown`.
    state: str
    # The ISO time of the last good backup, if there is one.
    last: str = ""
    error: str = ""
    # Why a job's files in the last backup may be incomplete.
    warning: str = ""
    # What the bucket has lost. A newer backup may be good all the same.
    loss: str = ""
    # The start of `error`, without the output of programs.
    public_error: str = ""


def volume_backups(swarm: Swarm, may_cache: bool = False) -> list[BackupState]:
    """Returns the state of each volume's backups. Compares the swarm's data with the results in the bucket,
    so data that no node backs up is noticed. `may_cache` allows results from an earlier call, to save
    requests."""
    if not has_volume_backups():
        return []

    all_targets = list(backup_targets(swarm))
    targets = [target for target in all_targets if target.mode != OFF]
    states = [BackupState(target, OFF) for target in all_targets if target.mode == OFF]
    cache = Results(swarm.now, may_cache)

    try:
        bucket = Bucket(load_settings().storage, SHORT_SECONDS)
        owner, plan = cache.read(bucket, ["owner", "plan"])
        results = cache.read(bucket, [f"results/{target.key}" for target in targets])
        # Alerts save this request, and learn of a single lost repository from the next backup.
        gone = (
            targets
            if not owner
            else []
            if may_cache
            else targets_with_lost_repository(bucket, targets, results)
        )
    except BackupError as failure:
        return states + [BackupState(target, "unknown", error=str(failure)) for target in targets]

    # Describe any backups that have disappeared from the bucket.
    loss = loss_in(bucket.storage, owner)
    if gone and not loss:
        loss = loss_text(bucket.storage, f"those of {', '.join(target.name for target in gone)} are gone")

    # A volume's next backup is due counting from its last attempt, or from when it was first scheduled.
    times = [
        max(result.get("time", 0), plan.get("since", {}).get(target.key, plan.get("time", 0)))
        for target, result in zip(targets, results)
    ]
    overdue = set(takewhile(lambda since: is_overdue("volume-backups", since, swarm.now), sorted(set(times))))

    for target, result, since in zip(targets, results, times):
        if target in gone or (loss and not result):
            states.append(BackupState(target, "lost", loss=loss))
            continue
        error = result.get("error", "")
        last_good_time = result.get("good", 0)
        state = (
            "failed" if error else "overdue" if since in overdue else "good" if last_good_time else "pending"
        )
        if last_good_time and not error and "warning" not in result:
            # Version 0.6.0 has recorded a time before the backup's, with which `--at` would miss it.
            last_good_time = result["time"]
        warning = result.get("warning", "")
        states.append(
            BackupState(
                target, state, iso_time(last_good_time), error, warning, loss, public_error_in(result)
            )
        )

    # Cache only good results, so that the next call reads each problem again.
    good_keys = [f"results/{backup.target.key}" for backup in states if backup.state == "good"]
    cache.keep([] if loss else ["owner", *good_keys] if overdue else ["owner", "plan", *good_keys])
    return states


def public_error_in(result: Json) -> str:
    """Returns the error of a backup's result without the output of programs, which may contain file names."""
    error: str = result.get("error", "")
    public_error: str = result.get("public_error", "")
    # Versions up to 0.11.0 store only the whole error, and keep the `public_error` of an earlier result.
    if public_error and error.startswith(public_error):
        return public_error
    return re.sub(r"(exited with -?\d+|local copy failed): .*", r"\1", error, flags=re.DOTALL)


def targets_with_lost_repository(
    bucket: Bucket, targets: Sequence[Target], results: Sequence[Json]
) -> list[Target]:
    """Returns the volumes that have had a good backup, but whose restic repository is no longer in the
    bucket. A volume name with a template has no repository, and is skipped."""
    saved = [
        target
        for target, result in zip(targets, results)
        if result.get("good") and not is_template(target.name)
    ]
    keys = bucket.repositories() if saved else []
    return [target for target in saved if target.key not in keys]


def failed_volume_backups(states: Sequence[BackupState]) -> Iterator[Violation]:
    """Reports the volume backups that have failed, are overdue, are lost or cannot be checked."""
    fix = "`digitalocean-swarm volumes backup` takes a backup now, and shows any error"
    for error in {backup.error for backup in states if backup.state == "unknown"}:
        yield Violation(Rule.BACKUP, "bucket", f"the backups of volumes cannot be checked: {error}", fix)

    for loss in {backup.loss for backup in states if backup.loss}:
        yield Violation(Rule.BACKUP, "bucket", loss, AFTER_A_LOSS)

    for backup in states:
        if backup.state in ("failed", "overdue"):
            what = f"the backup of {backup.target.name} on {backup.target.hostname}"
            problem = (
                f"failed: {backup.error}" if backup.error else "is overdue: two scheduled runs were missed"
            )
            last = f"Its last good backup is from {backup.last}" if backup.last else "It has no good backup"
            yield Violation(
                Rule.BACKUP,
                backup.target.name,
                f"{what} {problem}",
                f"{last}. {fix}",
                public_what=f"{what} failed: {backup.public_error}" if backup.error else "",
            )
