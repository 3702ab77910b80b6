"""Checks in the bucket of `volumeBackups` whether data that is new to the swarm has existed before."""

import re
from dataclasses import replace

from backups import BackupError
from backups.history import read_history
from client.timers import has_volume_backups
from deploy.model.facts import Facts
from deploy.model.request import Request
from deploy.plan.folders import has_volume
from deploy.plan.operations import Plan
from model.swarm import Swarm
from model.volume_templates import pattern_of


def with_bucket_facts(who: str, request: Request, swarm: Swarm, facts: Facts, plan: Plan) -> Facts:
    """Returns `facts` with those of the stack's new volumes and paths that the backup bucket knows from
    earlier, or with the error that prevented reading the bucket."""
    # The local folder of a new service may have been a volume in an earlier swarm.
    folders = {
        request.scoped(mount["key"])
        for mount in request.uploaded
        if request.scoped(mount["service"]) not in swarm.services
        and not has_volume(request, swarm, mount["key"])
    }
    names = (plan.new_data | folders) - swarm.may_be_deleted
    if not (names and has_volume_backups()):
        return facts

    def matching(stored: str) -> list[str]:
        """Returns the names that match a name in the bucket. A template can match several volumes."""
        return [name for name in names if re.match(pattern_of(name, swarm.nodes[0], None), stored)]

    try:
        history = read_history(who, lambda stored: bool(matching(stored)) and not swarm.nodes_with(stored))
    except (BackupError, OSError) as error:
        return replace(facts, bucket_error=str(error))

    remembered = frozenset(
        name
        for stored in history.names
        if history.is_off(stored) or any(snapshot.size for snapshot in history.of(stored))
        for name in matching(stored)
    )
    return replace(facts, in_bucket=remembered, bucket_error="; ".join(history.errors))
