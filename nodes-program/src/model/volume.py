"""Answers questions about all copies of one volume or host path."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Optional

from model.copy import ORIGINAL_ID, Copy, CopyState
from model.swarm import Node, Swarm


@dataclass(frozen=True)
class Volume:
    """A volume or host path, with its copies on the swarm's nodes."""

    swarm: Swarm
    name: str

    @cached_property
    def copies(self) -> Mapping[Node, Copy]:
        return {node: node.copies[self.name] for node in self.swarm.nodes if self.name in node.copies}

    @property
    def current_nodes(self) -> list[Node]:
        return [node for node in self.swarm.nodes_with(self.name) if node.copies[self.name].is_current]

    @property
    def stale_nodes(self) -> list[Node]:
        """The nodes whose copy is abandoned, was moved away, or is incomplete."""
        return [node for node, copy in self.copies.items() if not copy.is_current]

    @property
    def leftover_nodes(self) -> list[Node]:
        return [node for node, copy in self.copies.items() if copy.is_leftover]

    @property
    def states(self) -> set[CopyState]:
        return {copy.state for copy in self.copies.values()}

    @property
    def required_ids(self) -> set[str]:
        """The IDs of the copies that services are pinned to."""
        pins = (service.spec.pins for service in self.swarm.services.values())
        return {ids[self.name] for ids in pins if self.name in ids}

    @property
    def missing_ids(self) -> set[str]:
        """The required IDs that no node has."""
        return self.required_ids - {copy.id for copy in self.copies.values()}

    @property
    def awaited_id(self) -> Optional[str]:
        """The ID of the missing copy, if all waiting services require the same copy."""
        return min(self.missing_ids) if len(self.missing_ids) == 1 else None

    @property
    def is_given_up(self) -> bool:
        """Whether `deleteData` covers the copies that services use or wait for, or else the current copies.
        Without any of those, the question is whether the services may start empty."""
        consents = self.swarm.consents
        nodes = self.swarm.nodes_written(self.name) or ([] if self.missing_ids else self.current_nodes)
        if not nodes and not self.missing_ids:
            return self.name in consents.without_later_copies
        return self.is_loss_given_up and all(consents.cover_copy(self.name, node.hostname) for node in nodes)

    @property
    def is_loss_given_up(self) -> bool:
        """Whether `deleteData` covers each missing copy that a service waits for."""
        return all(self.swarm.consents.cover_loss(self.name, copy_id) for copy_id in self.missing_ids)

    def is_in_use_on(self, node: Node) -> bool:
        return node in self.swarm.nodes_written(self.name) or node.copy_id(self.name) in self.required_ids

    def unused_id(self, node: Node, avoided: Collection[str] = ()) -> str:
        """Chooses an ID for a new copy on `node`. No other copy has that ID, and no service requires it.

        avoided: further IDs that must not be chosen."""
        taken = {"", *avoided, *self.required_ids, *(copy.id for copy in self.copies.values())}
        preferred = (ORIGINAL_ID, node.name, node.hostname)
        return next((copy_id for copy_id in preferred if copy_id not in taken), node.id)

    def by_preference(self, nodes: Sequence[Node]) -> list[Sequence[Node]]:
        """Returns four selections of `nodes`, the best first: the nodes whose copy is written to, the node
        with the original copy if that is current, the nodes with a current copy, and all nodes."""
        written = [node for node in nodes if node in self.swarm.nodes_written(self.name)]
        current = [node for node in self.current_nodes if node in nodes]
        original = [node for node in current if node.copies[self.name].is_original]
        return [written, original, current, nodes]


def not_given_up(swarm: Swarm, names: Iterable[str]) -> frozenset[str]:
    """Returns those of these volumes and paths that `deleteData` does not cover."""
    return frozenset(name for name in names if not Volume(swarm, name).is_given_up)
