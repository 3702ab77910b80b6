"""Tells each node which data it has."""

import time
from dataclasses import asdict

from backups.bucket import Bucket
from backups.settings import BackupError
from data.inventory import take_inventory
from model.backups import OFF, Target, backup_targets
from shared.engine import EngineError, Json, ask
from shared.progress import WAIT_SECONDS, say

# A plan counts as current if it is this much older than the start of the backup, as clocks may differ.
SKEW_SECONDS = 30
POLL_SECONDS = 3


def publish_plan(who: str, bucket: Bucket) -> Json:
    """Runs on a manager. `since` says when each copy was first due for a backup."""
    swarm = take_inventory(who).swarm
    targets = [target for target in backup_targets(swarm) if target.mode != OFF]
    known = bucket.read("plan").get("since", {})
    since = {target.key: known.get(target.key, swarm.now) for target in targets}
    plan = {"time": swarm.now, "targets": list(map(asdict, targets)), "since": since}
    bucket.write("plan", plan)
    return plan


def own_targets(who: str, bucket: Bucket) -> tuple[list[Target], bool]:
    """Returns this node's data, and whether that list comes from the swarm itself."""
    info, plan = ask("GET", "/info"), None
    if info["Swarm"]["ControlAvailable"]:
        try:
            plan = publish_plan(who, bucket)
        except EngineError as error:
            say(who, f"warning: the swarm does not respond: {error}")
    targets = (Target(**entry) for entry in (plan or await_plan(who, bucket))["targets"])
    return [target for target in targets if target.hostname == info["Name"]], plan is not None


def await_plan(who: str, bucket: Bucket) -> Json:
    """Falls back to the last plan, so that backups continue while the managers are down."""
    began = time.time()
    while (plan := bucket.read("plan")).get("time", 0) < began - SKEW_SECONDS:
        if time.time() - began > WAIT_SECONDS:
            say(who, f"waited {WAIT_SECONDS} s for a manager to publish the list of data")
            break
        time.sleep(POLL_SECONDS)
    if not plan:
        raise BackupError("no manager has published the list of data: run `digitalocean-swarm status`")
    return plan
