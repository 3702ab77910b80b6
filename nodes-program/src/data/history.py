"""Records in labels of the swarm which data is new and which was deleted. Only volume backups need that."""

import json
from collections.abc import Collection

from client.timers import has_volume_backups
from model.labels import DELETED_LABEL, UNDEPLOYED_LABEL
from shared.progress import retry
from shared.settings import label_swarm
from shared.swarm import labels_of, look_at_swarm


def swarm_labels_with_prefix(who: str, prefix: str) -> dict[str, str]:
    """Returns the swarm's labels that start with a prefix, keyed by the rest of their keys."""
    labels = labels_of(retry(who, look_at_swarm)["Spec"])
    return {key.removeprefix(prefix): value for key, value in labels.items() if key.startswith(prefix)}


def undeployed_data(who: str) -> set[str]:
    return {
        name
        for names in swarm_labels_with_prefix(who, UNDEPLOYED_LABEL).values()
        for name in json.loads(names)
    }


def record_new_data(who: str, stack: str, names: Collection[str]) -> None:
    """Adds volumes and paths to the stack's list of data that no successful deployment has used yet."""
    if names and has_volume_backups():
        earlier = json.loads(swarm_labels_with_prefix(who, UNDEPLOYED_LABEL).get(stack, "[]"))
        label_swarm(who, {UNDEPLOYED_LABEL + stack: json.dumps(sorted({*earlier, *names}))})


def record_deployment(who: str, stack: str) -> None:
    """Clears the stack's list of new data after a successful deployment."""
    if has_volume_backups():
        label_swarm(who, {UNDEPLOYED_LABEL + stack: None})


def deletions(who: str) -> dict[str, float]:
    return {name: float(moment) for name, moment in swarm_labels_with_prefix(who, DELETED_LABEL).items()}
