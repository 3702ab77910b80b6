"""Finds the data that needs its first backup. A timer asks every few minutes, so a node uses the bucket only
after something has changed: a manager's list of data, or a worker's volumes and paths."""

import json
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime
from typing import Optional

from backups.bucket import Bucket
from backups.journal import FOLDER, RUNTIME, save_json
from backups.ownership import keep_ownership
from backups.plan import BackupPlan, make_plan, publish_plan, read_plan
from backups.settings import Settings
from backups.sources import containers, sources_of
from client.parse import parse_time
from data.history import deletions
from model.assets import is_asset_volume
from model.hashing import hash_of
from model.mounts import ANONYMOUS
from model.swarm import Swarm
from shared.engine import ask

# On a manager: a hash of the last plan that it has handled.
HANDLED = RUNTIME / "handled"
# On a worker: its data that a plan has covered, and the time of the last plan that it has handled.
FIRST_BACKUPS = FOLDER / "first-backups.json"


@contextmanager
def handling_plan_as_manager(who: str, settings: Settings, swarm: Swarm) -> Iterator[Optional[BackupPlan]]:
    """Publishes and yields the backup plan if it has changed since this manager last handled a plan.
    Otherwise yields None. The plan counts as handled once the `with` block has succeeded."""
    plan = make_plan(who, swarm)
    # A new mount that is not data needs a new plan too, because its worker waits for one.
    mounted = sorted({name for service in swarm.services.values() for name in service.spec.mounted})
    plan_hash = hash_of([repr(plan.targets), plan.unready, plan.off, mounted, deletions(who)])
    if HANDLED.exists() and HANDLED.read_text() == plan_hash:
        yield None
        return

    keep_ownership(settings)
    publish_plan(who, Bucket(settings.storage), plan)
    yield plan
    HANDLED.write_text(plan_hash)


@contextmanager
def handling_plan_as_worker(bucket: Bucket) -> Iterator[Optional[BackupPlan]]:
    """Yields the managers' backup plan if this worker has new data, and has not handled that plan yet.
    Otherwise yields None. A volume or path is new until the file FIRST_BACKUPS lists it.

    After the `with` block, saves in that file the plan's time, and the new data that the plan has covered.
    """
    covered_data, handled_plan_time = (
        json.loads(FIRST_BACKUPS.read_text()) if FIRST_BACKUPS.exists() else ([], 0)
    )
    new_data = {
        identity: appeared_at
        for identity, appeared_at in local_data_with_times()
        if identity not in covered_data
    }
    if not new_data:
        yield None
        return

    plan = read_plan(bucket)
    yield plan if plan.time != handled_plan_time else None

    # The plan covers the data that is older than the plan. While a deployment or job has yet to fill any
    # local data, everything stays new, so that the worker also reads the next plan.
    has_unready_data = any(
        target.name in plan.unready and sources_of(target) for target in plan.local_targets()
    )
    if not has_unready_data:
        covered_data += [identity for identity, appeared_at in new_data.items() if appeared_at < plan.time]
    save_json(FIRST_BACKUPS, [covered_data, plan.time])


def local_data_with_times() -> Iterator[tuple[str, float]]:
    """Yields an identifier and a Unix time for each piece of data on this node, except anonymous volumes
    and asset volumes.

    For a volume: "NAME CREATION_DATE", and its creation time.
    For a container's writable mount: the volume's name or the host path, and the container's start time.
    """
    for volume in ask("GET", "/volumes")["Volumes"] or []:
        may_be_data = not (ANONYMOUS.fullmatch(volume["Name"]) or is_asset_volume(volume["Name"]))
        if may_be_data and (created := volume.get("CreatedAt")):
            yield f"{volume['Name']} {created}", datetime.strptime(created, "%Y-%m-%dT%H:%M:%S%z").timestamp()
    for container in containers():
        for name in container.written if container.status != "created" else ():
            if not ANONYMOUS.fullmatch(name):
                yield name, parse_time(container.started_at)


def keys_without_backup(bucket: Bucket, plan: BackupPlan) -> list[str]:
    """Returns the keys of this node's data that is ready, and whose backup has never been tried."""
    ready_targets = [
        target for target in plan.local_targets() if target.is_used and target.name not in plan.unready
    ]

    deletion_times = bucket.read("deleted") if ready_targets else {}
    results = ((target, bucket.read(f"results/{target.key}")) for target in ready_targets)
    # A result has the time of the last attempt (`time`) and of the last success (`good`). A result from
    # before the user deleted the data does not count.
    return [
        target.key
        for target, result in results
        if result.get("time" if result.get("error") else "good", 0) <= deletion_times.get(target.name, 0)
    ]
