"""A lease says which services a `volumes` command has stopped, so that another process can start them again
if the command's script dies. It is a label of the swarm, which backups/leases.py writes and removes."""

import json
import shlex
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, fields
from typing import Optional

from model.labels import LEASE_LABEL

# The inode number of each volume's or path's folder on one node. None for a missing folder.
Inodes = Mapping[str, Optional[int]]


@dataclass
class Lease:
    # The ID of the manager on which the command's script runs.
    manager_id: str
    # The IDs of the copies that the command may lock, by node ID and then by volume or path.
    copy_ids: Mapping[str, Mapping[str, str]]
    # The services that have to run again afterwards.
    servers: Sequence[str] = ()
    # The constraints that the command adds to stop a service, by service.
    constraints: Mapping[str, Sequence[str]] = field(default_factory=dict)
    # The services that keep running, but need new tasks afterwards.
    readers: Sequence[str] = ()
    # The volumes and paths that a restore replaces, by node ID. Empty if the restore takes a single step.
    replaced: Mapping[str, Sequence[str]] = field(default_factory=dict)
    # The inodes of that data and of the data inside it before the restore, by node ID.
    inodes: Mapping[str, Inodes] = field(default_factory=dict)
    # Whether the restore has ended after only some of its steps.
    is_half_replaced: bool = False

    def finds_half_replaced(self, inodes: Mapping[str, Inodes]) -> bool:
        """Returns whether these current inodes show that only some steps of the restore have happened. A
        restore exchanges each folder, and then moves the folders of other data back into it."""
        are_exchanged = set()
        for node_id, former_inodes in self.inodes.items():
            for name, former in former_inodes.items():
                current = inodes[node_id][name]
                is_replaced = name in self.replaced[node_id]
                if current != former and (current is None or not is_replaced):
                    return True
                if is_replaced:
                    are_exchanged.add(current != former)
        return len(are_exchanged) > 1


def parse_leases(labels: Mapping[str, str]) -> dict[str, Lease]:
    """Returns the leases among the swarm's labels, by label."""
    # The CLI that wrote a lease may be newer than this script.
    known = {entry.name for entry in fields(Lease)}
    return {
        key: Lease(**{name: value for name, value in json.loads(text).items() if name in known})
        for key, text in labels.items()
        if key.startswith(LEASE_LABEL)
    }


def half_replaced_data(labels: Mapping[str, str]) -> frozenset[str]:
    """Returns the volumes and paths that an interrupted restore has left locked. labels: the swarm's."""
    leases = (lease for lease in parse_leases(labels).values() if lease.is_half_replaced)
    return frozenset(name for lease in leases for names in lease.copy_ids.values() for name in names)


def how_to_unlock(name: str, hostname: str, is_half_replaced: bool) -> str:
    """Returns the advice for a locked volume or path."""
    command = f"`digitalocean-swarm volumes move {shlex.quote(name)} {hostname}`"
    if is_half_replaced:
        return (
            "Run the same `volumes restore` command again. To start the services on the files as they are,"
            f" run {command}"
        )
    return (
        "The services start again within two minutes after the `volumes` command has ended. If they do not,"
        f" run {command}"
    )
