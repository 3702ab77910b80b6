"""The hosts' part of `volumes backup`, `volumes backups` and `volumes restore`. Workers run it too."""

import json
import re
import subprocess
import time
from collections.abc import Iterator, Sequence
from dataclasses import asdict

from backups.bucket import Bucket
from backups.history import BackupHistory, is_unverified, read_history
from backups.journal import Journal
from backups.ownership import end_loss, keep_ownership
from backups.plan import BackupPlan, make_plan, publish_plan, read_plan
from backups.restic import Repository
from backups.restore import Swap, restore, swap_all
from backups.settings import load_settings
from cli.dialog import COMMAND, begin_changes, reply
from client.parse import iso_time
from data.contents import RESTORED, add_incomplete_jobs, read_outcomes, record_origin
from data.inventory import take_inventory
from model.backups import name_in_key, original_key, repository_number
from model.incomplete_jobs import UNKNOWN_JOB, find_incomplete_jobs, outcomes_for
from model.mounts import overlaps
from model.snapshots import Snapshot, shrinkages
from shared.engine import Json

UNIT = "digitalocean-swarm-volume-backups.service"
# The CLI gives up on a script that is silent for long, so an unchanged step is repeated.
REPEAT_SECONDS = 60


def publish() -> None:
    """Writes the backup plan to the bucket, and sends the CLI the hostnames of the nodes with data to back
    up."""
    settings = load_settings()
    keep_ownership(settings)
    plan = make_plan(COMMAND, take_inventory(COMMAND).swarm)
    publish_plan(COMMAND, Bucket(settings.storage), plan)
    reply({"hostnames": sorted({target.hostname for target in plan.targets})})


def report_loss() -> None:
    reply({"loss": end_loss(load_settings())})


def back_up(may_wait: bool) -> None:
    """Backs up this node's data through the systemd unit of scheduled backups, which has the time limit and
    the clean-up. Reports the result to the CLI.

    may_wait: if a backup is already running, only waits for its end, so that the CLI can try again.
    """
    load_settings()
    if may_wait and Journal.load().step:
        reply({"progress": "waiting for the backup that is running"})
        run_backup_unit()
        reply({"wasBusy": True})
        return

    has_succeeded = run_backup_unit()
    reply({"hasSucceeded": has_succeeded, "lines": Journal.load().lines})


def run_backup_unit() -> bool:
    """Starts the backup's systemd unit, and sends its progress to the CLI until the unit ends. Returns
    whether the unit has succeeded."""
    process = subprocess.Popen(["systemctl", "start", UNIT], stderr=subprocess.DEVNULL)
    reported, reported_at = "", time.monotonic()
    while process.poll() is None:
        activity = Journal.load().step
        if activity and (activity != reported or time.monotonic() - reported_at > REPEAT_SECONDS):
            reply({"progress": activity})
            reported, reported_at = activity, time.monotonic()
        time.sleep(0.2)
    return process.returncode == 0


def list_backups(names: Sequence[str], prefix: str) -> None:
    """Sends the CLI the backups of these volumes and paths, including parent and child paths. If `names` is
    empty, sends the backups of all data.

    prefix: another cluster's prefix in the bucket, or empty for this cluster.
    """
    history = read_history(
        COMMAND, lambda stored: not names or any(overlaps(stored, name) for name in names), prefix
    )

    storage = load_settings().with_prefix(prefix).storage
    gaps = [
        {
            "name": name_in_key(gap.key),
            "copy": f"data/{original_key(gap.key)}",
            "earliest": iso_time(gap.earliest),
            "latest": iso_time(gap.latest),
            "message": gap.message,
        }
        for repository in history.repositories.values()
        for gap in repository.gaps
    ]
    reply(
        {
            "prefix": storage.prefix,
            "backups": sorted(describe_backups(history), key=lambda backup: (backup["name"], backup["time"])),
            "gaps": gaps,
            "errors": history.errors,
            "off": list(filter(history.is_off, history.names)),
            "deleted": [
                name
                for name in history.names
                if not (history.of(name) or history.has_gap(name) or history.is_off(name))
            ],
            "retired": retired_names(history, read_plan(Bucket(storage))),
        }
    )


def describe_backups(history: BackupHistory) -> Iterator[Json]:
    """Yields each backup as `Backup` in commands/verbs/volumes/backups.ts describes it."""
    copies: dict[str, list[Snapshot]] = {}
    for key in sorted(history.repositories, key=repository_number):
        copies.setdefault(original_key(key), []).extend(history.repositories[key].snapshots)

    for key, repository in history.repositories.items():
        before_shrinking = [before for before, _ in shrinkages(copies[original_key(key)])]
        for snapshot in repository.snapshots:
            yield {
                "name": name_in_key(key),
                "time": iso_time(snapshot.time),
                "size": snapshot.size,
                "node": snapshot.node,
                "id": snapshot.id[:8],
                "repository": f"data/{key}",
                "copy": f"data/{original_key(key)}",
                "isIncomplete": snapshot.is_incomplete,
                "isUnverified": is_unverified(snapshot),
                "doubts": snapshot.incomplete_jobs,
                "isSpare": snapshot.is_spare,
                "isBeforeShrinking": snapshot in before_shrinking,
            }


def retired_names(history: BackupHistory, plan: BackupPlan) -> list[str]:
    """Returns the data that the cluster no longer had when it last published its plan, and whose backups
    had worked until the end."""

    def is_retired(name: str) -> bool:
        is_planned = any(
            name == target.name or any(re.match(pattern, name) for pattern in target.patterns)
            for target in plan.targets
        )
        results = [repository.result for repository in history.repositories_of(name)]
        return not is_planned and all(result.get("good") and not result.get("error") for result in results)

    return list(filter(is_retired, history.names)) if plan.time else []


def fetch(backup: Json, name: str, prefix: str, without: Sequence[str], accepts_damage: bool = False) -> None:
    """Restores a backup into the volume or path `name`, and sends the CLI the progress and the damage.

    without: the folders of the backup to leave out.
    accepts_damage: whether to restore the readable files of a damaged backup.
    """

    def progress(done: int) -> None:
        # Unlike `reply`, this raises an error if the CLI has exited, which stops the restore.
        percent = min(100, 100 * max(0, done) // max(1, backup["size"]))
        print(json.dumps({"progress": f"restoring {name}: {percent} %"}), flush=True)

    repository = Repository(load_settings().with_prefix(prefix), backup["repository"], backup["size"])
    damage = restore(repository, backup["id"], name, without, progress, accepts_damage)
    reply({"damage": asdict(damage)} if damage else {})


def swap(swaps: Sequence[Json]) -> None:
    swap_all([Swap(**entry) for entry in swaps])
    reply({})


def record_origins(origins: Sequence[Json]) -> None:
    """Stores in swarm labels which volumes and paths a restore has filled. Sends the CLI the jobs whose
    output was marked as incomplete before the restore.

    Each entry of `origins` has the data's `name`, and may have these keys:
    doubts: the jobs whose output may be incomplete in the restored files.
    spare: describes a copy that the restore leaves under another name.
    isPending: the files are not in place yet, so only the jobs are recorded.
    """
    outcomes = read_outcomes(COMMAND)
    former_jobs = {
        entry["name"]: find_incomplete_jobs(outcomes_for(outcomes, entry["name"])) for entry in origins
    }

    begin_changes()
    for entry in origins:
        incomplete_jobs = entry.get("doubts", [])
        if incomplete_jobs and "spare" in entry:
            # Under another name, other jobs will write to the data.
            incomplete_jobs = [UNKNOWN_JOB]
        if entry.get("isPending"):
            add_incomplete_jobs(COMMAND, entry["name"], incomplete_jobs)
        else:
            record_origin(COMMAND, entry["name"], entry.get("spare", RESTORED), incomplete_jobs)
    reply({"formerDoubts": former_jobs})
