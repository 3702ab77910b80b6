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
from backups.plan import BackupPlan, make_plan, publish_plan
from backups.settings import Settings
from backups.sources import containers, sources_of
from client.parse import parse_time
from data.history import deletions
from model.hashing import hash_of
from model.mounts import ANONYMOUS
from model.swarm import Swarm
from shared.engine import ask

# On a manager: a hash of the last plan that it has handled.
HANDLED = RUNTIME / "handled"
# On a worker: its data that a plan has covered, and the time of the last plan that it has handled.
FIRST_BACKUPS = FOLDER / "first-backups.json"


@contextmanager
def changed_plan(who: str, settings: Settings, swarm: Swarm) -> Iterator[Optional[BackupPlan]]:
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
def awaited_plan(bucket: Bucket) -> Iterator[Optional[BackupPlan]]:
    """Yields the managers' backup plan if this worker has new data, and has not handled that plan yet.
    Otherwise yields None. Data is new until the worker has handled a plan that was made after the data
    appeared, and in which all of the worker's data is ready for a backup."""
    planned_data, handled_time = json.loads(FIRST_BACKUPS.read_text()) if FIRST_BACKUPS.exists() else ([], 0)
    new_data = {identity: since for identity, since in local_data() if identity not in planned_data}
    if not new_data:
        yield None
        return

    plan = BackupPlan.parse(bucket.read("plan"))
    yield plan if plan.time != handled_time else None

    # After the `with` block: once all local data is ready, the data that predates the plan is no longer new.
    if not any(target.name in plan.unready and sources_of(target) for target in plan.local_targets()):
        planned_data += [identity for identity, since in new_data.items() if since < plan.time]
    save_json(FIRST_BACKUPS, [planned_data, plan.time])


def local_data() -> Iterator[tuple[str, float]]:
    """Yields an identifier and a Unix time for each piece of data on this node, except anonymous volumes.

    For a volume: "NAME CREATION_DATE", and its creation time.
    For a container's writable mount: the volume's name or the host path, and the container's start time.
    """
    for volume in ask("GET", "/volumes")["Volumes"] or []:
        if (created := volume.get("CreatedAt")) and not ANONYMOUS.fullmatch(volume["Name"]):
            yield f"{volume['Name']} {created}", datetime.strptime(created, "%Y-%m-%dT%H:%M:%S%z").timestamp()
    for container in containers():
        for name in container.written if container.status != "created" else ():
            if not ANONYMOUS.fullmatch(name):
                yield name, parse_time(container.started_at)


def without_backup(bucket: Bucket, plan: BackupPlan) -> list[str]:
    """Returns the keys of this node's data that is ready, and whose backup has never been tried."""
    targets = [
        target for target in plan.local_targets() if target.is_used and target.name not in plan.unready
    ]

    deleted = bucket.read("deleted") if targets else {}
    results = ((target, bucket.read(f"results/{target.key}")) for target in targets)
    # A result has the time of the last attempt (`time`) and of the last success (`good`). A result from
    # before the user deleted the data does not count.
    return [
        target.key
        for target, result in results
        if result.get("time" if result.get("error") else "good", 0) <= deleted.get(target.name, 0)
    ]
