"""Checks that all kinds of backups are taken on schedule."""

import re
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from itertools import compress, takewhile
from typing import Optional

from backups import BackupError
from backups.audit import can_be_listed
from backups.bucket import SHORT_SECONDS, Bucket
from backups.ownership import AFTER_A_LOSS, damages_in, loss_in, loss_text
from backups.results import Results
from backups.settings import Settings, load_settings
from checks.violation import Rule, Violation
from client.parse import iso_time, parse_time
from client.timers import has_volume_backups, is_overdue, timer_of
from model.backups import OFF, Target, backup_targets
from model.swarm import Swarm
from model.volume_templates import is_template
from shared.engine import Json

MISSED = {
    "backup": "the last two scheduled backups were missed",
    "snapshots": "the last two scheduled runs did not take a snapshot of each volume",
}
AFTER_DAMAGE = (
    "`digitalocean-swarm volumes backups` lists the remaining backups. Make sure that the bucket has no"
    " expiry rule. Then run `digitalocean-swarm volumes backup`, which ends this report"
)
END_OF_SHRINKAGE = "Otherwise run `digitalocean-swarm volumes backup`, which ends this report"


def overdue_backups(swarm: Swarm) -> Iterator[Violation]:
    """Reports swarm backups and snapshots whose last success, according to the node labels, is too old.
    Reports at once that autolock makes every backup of the swarm fail."""
    if swarm.has_autolock and timer_of("backup").exists():
        yield Violation(
            Rule.BACKUP,
            "swarm",
            "the swarm's state is not backed up, because Docker cannot restore a swarm that has autolock",
            "Run `docker swarm update --autolock=false` on a manager, or remove the setting `backup`",
        )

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
    # A description of each repository in the bucket that was set aside.
    damages: Sequence[str] = ()
    # How much the data has shrunk before its last backup, and what to do about that.
    shrinkage: Optional[tuple[str, str]] = None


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
        settings = load_settings()
        bucket = Bucket(settings.storage, SHORT_SECONDS)
        owner, plan = cache.read(bucket, ["owner", "plan"])
        results = cache.read(bucket, [f"results/{target.key}" for target in targets])
        # Alerts save these requests, and learn of a single lost backup from the next backup.
        gone = targets if not owner else [] if may_cache else unlisted(settings, bucket, targets, results)
    except BackupError as failure:
        return states + [BackupState(target, "unknown", error=str(failure)) for target in targets]

    # Describe any backups that have disappeared from the bucket.
    loss, damages = loss_in(bucket.storage, owner), damages_in(owner)
    if gone and not loss:
        names = ", ".join(target.name for target in gone)
        loss = loss_text(bucket.storage, f"the last backup of {names} is gone or damaged")

    # A volume's next backup is due counting from its last attempt, or from when it was first scheduled.
    times = [
        max(result.get("time", 0), plan.get("since", {}).get(target.key, plan.get("time", 0)))
        for target, result in zip(targets, results)
    ]
    overdue = set(takewhile(lambda since: is_overdue("volume-backups", since, swarm.now), sorted(set(times))))

    for target, result, since in zip(targets, results, times):
        error, public_error = result.get("error", ""), public_error_in(result)
        if target in gone or (loss and not result):
            states.append(BackupState(target, "lost", "", error, "", loss, public_error, damages))
            continue
        last_good_time = result.get("good", 0)
        state = (
            "failed" if error else "overdue" if since in overdue else "good" if last_good_time else "pending"
        )
        if last_good_time and not error and "warning" not in result:
            # LEGACY: version 0.6.0 has recorded a time before the backup's, with which `--at` would miss it.
            last_good_time = result["time"]
        last, warning = iso_time(last_good_time), result.get("warning", "")
        states.append(
            BackupState(
                target, state, last, error, warning, loss, public_error, damages, shrinkage_in(result)
            )
        )

    # Cache only good results, so that the next call reads each problem again.
    good_keys = [f"results/{backup.target.key}" for backup in states if backup.state == "good"]
    plan_keys = [] if overdue else ["plan"]
    cache.keep([] if loss else [*([] if damages else ["owner"]), *plan_keys, *good_keys])
    return states


def public_error_in(result: Json) -> str:
    """Returns the error of a backup's result without the output of programs, which may contain file names."""
    error: str = result.get("error", "")
    public_error: str = result.get("public_error", "")
    # LEGACY: versions up to 0.11.0 store only the whole error, and keep an earlier result's `public_error`.
    if public_error and error.startswith(public_error):
        return public_error
    return re.sub(r"(exited with -?\d+|local copy failed): .*", r"\1", error, flags=re.DOTALL)


def shrinkage_in(result: Json) -> Optional[tuple[str, str]]:
    """Returns the problem and its fix if the data has lost most of its size before its last good backup."""
    shrinkage = result.get("shrinkage", {})
    # LEGACY: versions up to 0.12.0 keep the `shrinkage` of an earlier result.
    is_current = shrinkage and shrinkage.get("time", 0) >= result.get("good", 0)
    return (shrinkage.get("what", ""), shrinkage.get("fix", "")) if is_current else None


def unlisted(
    settings: Settings, bucket: Bucket, targets: Sequence[Target], results: Sequence[Json]
) -> list[Target]:
    """Returns the data that has had a good backup, which restic can no longer list. A volume name with a
    template has no repository, and is skipped."""

    def is_unlisted(target: Target, result: Json) -> bool:
        has_backup = bool(result.get("good")) and not is_template(target.name)
        return has_backup and not can_be_listed(settings, bucket, target.key, result)

    with ThreadPoolExecutor(8) as pool:
        return list(compress(targets, pool.map(is_unlisted, targets, results)))


def failed_volume_backups(states: Sequence[BackupState]) -> Iterator[Violation]:
    """Reports the volume backups that have failed, are overdue, are lost or cannot be checked, and the
    data that has lost most of its size."""
    fix = "`digitalocean-swarm volumes backup` takes a backup now, and shows any error"
    for error in {backup.error for backup in states if backup.state == "unknown"}:
        yield Violation(Rule.BACKUP, "bucket", f"the backups of volumes cannot be checked: {error}", fix)

    for loss in {backup.loss for backup in states if backup.loss}:
        yield Violation(Rule.BACKUP, "bucket", loss, AFTER_A_LOSS)

    if damages := sorted({damage for backup in states for damage in backup.damages}):
        yield Violation(Rule.BACKUP, "repositories", "; ".join(damages), AFTER_DAMAGE)

    for backup in states:
        if backup.shrinkage:
            what, advice = backup.shrinkage
            yield Violation(Rule.BACKUP, backup.target.name, what, f"{advice}. {END_OF_SHRINKAGE}")
        if backup.state in ("failed", "overdue") or (backup.state == "lost" and backup.error):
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
