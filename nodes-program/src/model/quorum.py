"""The managers' Raft group. The swarm can be changed only while more than half of its members are reachable.
shared/quorum.sh applies the same rule on a host that restarts its own engine."""

from collections.abc import Sequence
from dataclasses import dataclass

from model.swarm import Node

# The advice for a problem that may need a restart. A message may be read hours later, so only `status`
# advises the restart itself, after it has checked the quorum.
ASK_STATUS = "`digitalocean-swarm status`, which shows how to fix that without risking the quorum"
REMOVE_VOTER = f'Run {ASK_STATUS}. On your own hosts, see "more manager addresses" in docs/troubleshooting.md'


@dataclass(frozen=True)
class Quorum:
    managers: Sequence[Node]
    # The addresses of members that are not nodes. A manager that is removed right after its demotion can
    # rejoin the group, and only a new leader removes it. It counts as unreachable, as its droplet is deleted.
    removed: Sequence[str] = ()

    @property
    def voters(self) -> int:
        return len(self.managers) + len(self.removed)

    @property
    def reachable(self) -> int:
        return sum(node.reachability == "reachable" for node in self.managers)

    @property
    def may_fail(self) -> int:
        """How many more managers can fail. Negative if the quorum is lost."""
        return self.reachable - (self.voters // 2 + 1)

    @property
    def allows_restart(self) -> bool:
        """Whether a manager may be restarted. One or two managers never have a quorum during a restart, so
        there it is enough that all are reachable."""
        return self.may_fail > 0 or self.reachable == self.voters

    def holds_without(self, node: Node) -> bool:
        """Returns whether the swarm keeps its leader while a node is repaired. Only the managers that work
        count, because any other manager may be repaired at the same time."""
        others = sum(manager.works and manager.id != node.id for manager in self.managers)
        return not node.reachability or 2 * others > self.voters

    def allows_removal(self, node_id: str) -> bool:
        rest = Quorum([node for node in self.managers if node.id != node_id], self.removed)
        return rest.may_fail >= 0 or rest.reachable == rest.voters

    @property
    def removed_voters(self) -> list[str]:
        return [f"the removed manager at {at} still counts toward the quorum" for at in self.removed]
