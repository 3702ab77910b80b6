"""Reports where data is, and how many tasks each service runs. Changes nothing."""

from collections.abc import Sequence

from checks.backups import BackupState, volume_backups
from cli.dialog import COMMAND, reply
from data.contents import read_origins, spare_copies
from data.inventory import take_inventory
from model import records
from model.backups import global_data_without_backups
from model.copy import CopyState
from model.health import task_counts
from model.service import Service
from model.swarm import Node, Swarm
from model.volume_templates import is_template, patterns_of
from shared.engine import Json

# The values of `state` in the output of `volumes --json`.
REPORTED_STATES = {
    CopyState.CURRENT: "current",
    CopyState.LOCKED: "held",
    CopyState.INCOMPLETE: "incomplete",
    CopyState.MOVED: "old",
    CopyState.ABANDONED: "old",
}


def inspect_data() -> None:
    swarm = take_inventory(COMMAND).swarm
    reply(describe_data(swarm, volume_backups(swarm)))


def describe_data(swarm: Swarm, backups: Sequence[BackupState]) -> Json:
    """Returns the report for the command `volumes`: each copy of a volume or path with the state of its
    backup, the data that is missing or not backed up, and the services."""
    backup_fields = {
        (backup.target.hostname, backup.target.name): {
            "backup": {"state": backup.state, "last": backup.last, "warning": backup.warning}
        }
        for backup in backups
    }
    copies_left_by_restores = spare_copies(swarm, read_origins(COMMAND)) if backups else {}
    copies = [
        describe_copy(swarm, node, name)
        | backup_fields.get((node.hostname, name), {})
        | ({"spare": copies_left_by_restores[name]} if name in copies_left_by_restores else {})
        for node in swarm.nodes
        for name, copy in node.copies.items()
        if not copy.is_in_memory and not records.is_disposable(swarm, name)
    ]
    return {
        "copies": sorted(copies, key=lambda copy: (copy["name"], copy["hostname"])),
        "missed": [
            {"name": name, "services": [service.name for service in waiting]}
            for (name, copy), waiting in records.missing_data(swarm).items()
            if not copy.is_in_memory
        ],
        "notBackedUp": [
            {"name": name, "service": service.name}
            for _, service in sorted(swarm.services.items())
            for name in global_data_without_backups(swarm, service.spec)
        ],
        "services": [describe_service(swarm, service) for _, service in sorted(swarm.services.items())],
    }


def describe_copy(swarm: Swarm, node: Node, name: str) -> Json:
    """Returns the report's entry for one node's copy of a volume or path."""
    writers = records.writers_on(swarm, node, name)
    specs = [swarm.services[writer].spec for writer in writers]
    state = node.copies[name].state
    return {
        "name": name,
        "hostname": node.hostname,
        "nodeId": node.id,
        "services": writers,
        "state": REPORTED_STATES[state],
        **({"isAbandoned": True} if state is CopyState.ABANDONED else {}),
        "isPinned": all(spec.is_pinned or spec.mode.is_global for spec in specs),
        "outlivesNode": node.is_persistent(name),
        "holdsNode": name in records.protected_data(swarm, node),
        "mayBeDeleted": swarm.consents.cover_copy(name, node.hostname),
        **({"patterns": patterns_of(swarm, node, name)} if is_template(name) else {}),
    }


def describe_service(swarm: Swarm, service: Service) -> Json:
    running, desired = task_counts(swarm, service)
    return {"name": service.name, "running": running, "desired": desired}
