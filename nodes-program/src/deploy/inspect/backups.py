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
from model.volume import not_given_up
from model.volume_templates import pattern_of


def with_bucket_facts(who: str, request: Request, swarm: Swarm, facts: Facts, plan: Plan) -> Facts:
    """Returns `facts` with those of the stack's new volumes and paths that the backup bucket knows from
    earlier, or with the error that prevented reading the bucket."""
    # The local folder of a new service may have been a volume in an earlier swarm.
    folder_volumes = set()
    for mount in request.uploaded:
        # `scoped` adds the stack's prefix to a name from the compose file.
        is_new_service = request.scoped(mount["service"]) not in swarm.services
        if is_new_service and not has_volume(request, swarm, mount["key"]):
            folder_volumes.add(request.scoped(mount["key"]))

    # Data that `deleteData` covers may start empty.
    new_names = not_given_up(swarm, plan.new_data | folder_volumes)
    if not (new_names and has_volume_backups()):
        return facts

    def new_names_matching(name_in_bucket: str) -> list[str]:
        """Returns the names that match a name in the bucket. A template can match several volumes."""
        return [
            name for name in new_names if re.match(pattern_of(name, swarm.nodes[0], None), name_in_bucket)
        ]

    def is_needed_and_on_no_node(name_in_bucket: str) -> bool:
        return bool(new_names_matching(name_in_bucket)) and not swarm.nodes_with(name_in_bucket)

    try:
        history = read_history(who, is_needed_and_on_no_node)
    except (BackupError, OSError) as error:
        return replace(facts, bucket_error=str(error))

    # A volume had data if it has a non-empty backup. It may have had data if its backups were turned off,
    # or cannot be listed.
    existed_before = frozenset(
        name
        for name_in_bucket in history.names
        if history.is_off(name_in_bucket)
        or history.has_gap(name_in_bucket)
        or any(snapshot.size for snapshot in history.of(name_in_bucket))
        for name in new_names_matching(name_in_bucket)
    )
    return replace(facts, in_bucket=existed_before, bucket_error="; ".join(history.errors))
