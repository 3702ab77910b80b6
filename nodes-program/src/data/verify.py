"""Compares the data labels of a host with what the host has reported about its disk.

A label stays if the host still has the copy. The label of a lost copy is removed, so that the copy's services
wait. If the host cannot tell, its copy gets an ID that no service requires. The services then wait until the
user selects that copy, and the label still keeps the droplet from being deleted.

Only the labels change here, and only in memory.
"""

import re
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, field
from enum import Enum, auto
from functools import partial

from data.inventory import Inventory
from data.on_disk import data_here
from model.copy import ORIGINAL_ID, Copy, CopyState
from model.disk_report import DiskReport
from model.labels import ABANDONED_LABEL, IMPORTED_LABEL
from model.mounts import is_on_device, is_path, mounts_of
from model.records import is_created_on_any_node, is_disposable
from model.service import Service
from model.swarm import Node, Swarm
from model.volume import Volume
from model.volume_templates import is_template, patterns_of
from nodes import NodeError
from nodes.call import call_on_node
from shared.progress import say


class Presence(Enum):
    # The copy is there, or its label promises no files on the node's own disk.
    KEPT = auto()
    LOST = auto()
    UNKNOWN = auto()


@dataclass
class Verification:
    inventory: Inventory
    # Returns whether a job has ever been started.
    has_run: Callable[[Service], bool]
    # The nodes that have lost a current copy, by the name of the volume or path.
    losses: dict[str, list[Node]] = field(default_factory=dict)

    @property
    def swarm(self) -> Swarm:
        return self.inventory.swarm

    def inherit_labels(self, node: Node, old_entry: Node, report: DiskReport) -> None:
        """Gives a host that has a new node ID the labels of its old node entry, for the copies that the host
        has brought back."""
        node = self.inventory.current(node)
        names = [name for name in old_entry.copies if not self.is_settled(node, name)]
        presences = {name: self.presence_after_rejoin(node, old_entry, name, report) for name in names}

        # The node can confirm a loss. It cannot tell who has created what it has, or whether an empty folder
        # has always been empty.
        unknown = [name for name in names if presences[name] is Presence.UNKNOWN and name not in report.empty]
        for name, presence in self.presences_on_disk(node, unknown).items():
            if presence is Presence.LOST or not (is_path(name) or is_created_on_any_node(self.swarm, name)):
                presences[name] = presence

        if marks := old_entry.labels.get(ABANDONED_LABEL):
            self.inventory.label(node, ABANDONED_LABEL, marks)
        for name, presence in presences.items():
            copy = old_entry.copies[name]
            if presence is Presence.LOST:
                self.note_loss(node, name, copy)
                continue
            self.keep(node, name, copy, presence)
            if imported := old_entry.labels.get(IMPORTED_LABEL + name):
                self.inventory.label(node, IMPORTED_LABEL + name, imported)

    def is_settled(self, node: Node, name: str) -> bool:
        """Returns whether a node has a label that is newer than the label of its host's old entry. That
        happens after an interruption, when both entries are in the swarm."""
        copy = node.copies.get(name)
        return copy is not None and (
            copy.state is not CopyState.CURRENT or copy.id in Volume(self.swarm, name).required_ids
        )

    def presence_after_rejoin(self, node: Node, old_entry: Node, name: str, report: DiskReport) -> Presence:
        """Returns what a report says of a copy that the host had as `old_entry`."""
        if not self.promises_files(node, name, old_entry.copies[name]):
            return Presence.KEPT
        if not report.is_complete:
            is_found = bool(self.matching(node, name, report.found))
            is_trusted = is_path(name) or not is_created_on_any_node(self.swarm, name)
            return Presence.KEPT if is_found and is_trusted else Presence.UNKNOWN

        # A rebuilt droplet has neither its lists nor any data, but `cloudInit` creates its folders again.
        with_files = report.found - report.empty - report.new
        is_same_disk = bool(report.written) or any(
            other in with_files and not node.is_persistent(other) for other in old_entry.copies
        )
        if is_path(name) and name in report.empty:
            return Presence.KEPT if is_same_disk else Presence.UNKNOWN
        if self.matching(node, name, report.existing - report.new):
            return Presence.KEPT
        if is_same_disk and self.may_be_uncreated(name):
            return Presence.KEPT

        if is_path(name) and is_template(name):
            # Only the paths of recent tasks were searched for.
            return Presence.KEPT if is_same_disk else Presence.UNKNOWN
        return Presence.UNKNOWN if is_path(name) and name not in report.missing else Presence.LOST

    def check_own_labels(self, node: Node, report: DiskReport) -> None:
        """Removes the labels of the copies that a node has lost while it kept its node ID. The report may be
        older than a label, because a `pulumi up` may fail after the join. So the node must confirm a loss."""
        node = self.inventory.current(node)
        absent = [
            name
            for name, copy in node.copies.items()
            if report.is_complete and self.promises_files(node, name, copy)
            if not self.matching(node, name, report.existing)
            if not is_path(name) or (name in report.missing and not is_template(name))
            if not any(user.runs_on(node.id) for user in self.swarm.users(name))
            if not self.may_be_uncreated(name)
        ]
        for name, presence in self.presences_on_disk(node, absent).items():
            if presence is Presence.LOST:
                self.inventory.set_copies(node, {name: None}).label(node, IMPORTED_LABEL + name, None)
                self.note_loss(node, name, node.copies[name])
            else:
                self.keep(node, name, node.copies[name], presence)

    def promises_files(self, node: Node, name: str, copy: Copy) -> bool:
        """Returns whether a label says that a volume or path is on the node's disk, so that a service would
        start empty without it. A service with a path on a block volume is pinned by its node's name."""
        mounts = [mount for user in self.swarm.users(name) for mount in mounts_of(user.spec.body)]
        return not (
            copy.is_in_memory
            or copy.state is CopyState.INCOMPLETE
            or is_disposable(self.swarm, name)
            or (is_path(name) and node.is_persistent(name))
            or any(mount.get("Source") == name and is_on_device(mount) for mount in mounts)
        )

    def may_be_uncreated(self, name: str) -> bool:
        """Returns whether a volume's label is only there for a job's first run, which creates the volume."""
        users = self.swarm.users(name)
        jobs = [user for user in users if user.spec.defines_job]
        has_tasks = any(user.tasks or user.spec.replicas for user in users)
        return bool(jobs) and not has_tasks and not any(map(self.has_run, jobs))

    def matching(self, node: Node, name: str, names_on_disk: Collection[str]) -> list[str]:
        """Returns the names on a disk for which a label stands. A template stands for several names."""
        if not is_template(name):
            return [name] if name in names_on_disk else []
        patterns = patterns_of(self.swarm, node, name).values()
        return [other for other in names_on_disk if any(re.match(pattern, other) for pattern in patterns)]

    def presences_on_disk(self, node: Node, names: Collection[str]) -> Mapping[str, Presence]:
        """Calls a node to find out which of these volumes and paths it has now."""
        if not names:
            return {}
        try:
            existing = call_on_node(node.id, partial(data_here, sorted(filter(is_path, names))))
        except NodeError as error:
            say(self.inventory.who, f"could not search {node.title} for {', '.join(names)}: {error}")
            return dict.fromkeys(names, Presence.UNKNOWN)
        return {
            name: Presence.KEPT if self.matching(node, name, existing) else Presence.LOST for name in names
        }

    def note_loss(self, node: Node, name: str, copy: Copy) -> None:
        """Adds a copy to `losses`, unless the copy was outdated and unused."""
        if copy.is_current or copy.id in Volume(self.swarm, name).required_ids:
            self.losses.setdefault(name, []).append(node)

    def keep(self, node: Node, name: str, copy: Copy, presence: Presence) -> None:
        """Labels a node with a copy that is not known to be lost."""
        volume = Volume(self.swarm, name)
        if presence is Presence.UNKNOWN and copy.id in volume.required_ids:
            copy = Copy(volume.unused_id(node, [ORIGINAL_ID]))
            say(
                self.inventory.who,
                f"warning: it is unknown whether {node.title} still has the data of {name}. Check the files"
                " on that node before you select its copy",
            )
        self.inventory.set_copies(node, {name: copy})
