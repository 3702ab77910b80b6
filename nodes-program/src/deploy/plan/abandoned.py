"""Keeps services from silently starting on a stale copy: a copy that is abandoned, was moved away, or is
incomplete.

copies.py and placement.py avoid stale copies where they can. This module judges their result:

- A service that already uses a stale copy gets a warning, so that a hotfix is never blocked.
- A service whose constraints select the copy gets a warning that names the current copy too.
- A service that cannot be pinned to the data, such as a global service or a spread reader, gets a warning.
- Otherwise the deployment is refused.
- The deployment is also refused if a service would start empty while only stale copies are left, unless
  `deleteData` covers the data.
"""

import shlex
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from typing import Optional

from deploy.model.facts import Facts
from deploy.plan.copies import is_per_node, keeps_access, nodes_in_use, selects_stale_copy
from deploy.plan.drafts import Draft
from deploy.plan.operations import PlanWarning
from deploy.plan.placement import Placement
from deploy.plan.placement_checks import MOVE, start_empty_advice
from model.abandoned import known_abandoned
from model.copy import CopyState
from model.mounts import is_path
from model.swarm import Node, Swarm, titles
from model.volume import Volume
from shared.words import file_name, to_file

VOLUMES = "digitalocean-swarm volumes"


@dataclass(frozen=True)
class StaleCopies:
    swarm: Swarm
    drafts: Sequence[Draft]
    facts: Facts
    placement: Placement

    def refusals(self, awaited: Collection[str]) -> Iterator[str]:
        """Yields an error for each stale copy that stands in a service's way.

        awaited: the missing data that the stack waits for. A stale copy may be all that is left of that data,
        so each such copy is reported."""
        for draft, volume in self.volumes_with_stale_copies():
            if not self.is_bound(draft, volume.name):
                continue
            if volume.name in awaited:
                nodes = volume.stale_nodes
            else:
                reached = self.stale_nodes_in_reach(draft, volume)
                refused = [node for node in reached if not self.warning_for(draft, volume, node)]
                nodes = refused if reached else self.last_copies(draft, volume)
            yield from (self.error_for(draft, volume, node) for node in nodes)

    def warnings(self) -> Iterator[PlanWarning]:
        for draft, volume in self.volumes_with_stale_copies():
            for node in self.stale_nodes_in_reach(draft, volume):
                if text := self.warning_for(draft, volume, node):
                    yield PlanWarning(text, draft.name, is_in_preview=True)
        yield from self.removed_path_warnings()

    def removed_path_warnings(self) -> Iterator[PlanWarning]:
        """Warns of the abandoned host paths whose data labels `volumes remove` has removed. That command
        leaves the files, and the user may or may not have emptied the folder."""
        for node in self.swarm.nodes:
            paths = set(filter(is_path, known_abandoned(node))) - node.copies.keys()
            for draft in (draft for draft in self.drafts if draft.needs_scheduling):
                for path in sorted(paths & draft.spec.data):
                    if node in self.possible_nodes(draft, path):
                        yield PlanWarning(
                            f"{draft.name} may start in the folder {path} on {node.title}, which had an"
                            " abandoned copy. Unless you have emptied that folder, its files may be outdated",
                            draft.name,
                            is_in_preview=True,
                        )

    def is_bound(self, draft: Draft, name: str) -> bool:
        """Returns whether a replicated service stores data in the volume or path `name`, or is pinned to
        it."""
        is_written = name in draft.spec.data and draft.spec.may_be_pinned
        return is_written or name in self.placement.specs[draft.key].pins

    def volumes_with_stale_copies(self) -> Iterator[tuple[Draft, Volume]]:
        """Yields each service with each volume or path that it mounts, if a copy is stale."""
        stale = {
            name for node in self.swarm.nodes for name, copy in node.copies.items() if not copy.is_current
        }
        for draft in (draft for draft in self.drafts if not draft.needs_no_rerun):
            yield from ((draft, Volume(self.swarm, name)) for name in sorted(draft.spec.mounted & stale))

    def stale_nodes_in_reach(self, draft: Draft, volume: Volume) -> list[Node]:
        nodes = self.possible_nodes(draft, volume.name)
        return [node for node in volume.stale_nodes if node in nodes]

    def possible_nodes(self, draft: Draft, name: str) -> Sequence[Node]:
        """Returns the nodes on which a service may use the volume or path `name` after this deployment."""
        if draft.key in self.placement.nodes:
            return [self.placement.nodes[draft.key]]
        if not draft.needs_scheduling:
            return nodes_in_use(self.swarm, draft, name)

        # The deployment is planned again once the nodes have been searched for the path.
        is_undecided = name in self.placement.paths_to_search and name not in self.facts.paths
        if is_undecided or draft.key in self.placement.refused:
            return []
        return self.swarm.fitting(draft.spec.user_constraints)

    def last_copies(self, draft: Draft, volume: Volume) -> list[Node]:
        """Returns the nodes of the stale copies, if no current copy is left, and the service would start
        empty without the user's consent."""
        name = volume.name
        if volume.current_nodes or volume.is_given_up:
            return []
        search = self.facts.searches.get(name)
        if search and (search.is_remote or search.found_on - {node.id for node in volume.stale_nodes}):
            return []
        if not draft.needs_scheduling or nodes_in_use(self.swarm, draft, name):
            return []
        if not is_per_node(name):
            return volume.stale_nodes
        # On a node that the constraints exclude, the same path may be another service's data.
        return [node for node in volume.stale_nodes if node.meets(draft.spec.user_constraints)]

    def warning_for(self, draft: Draft, volume: Volume, node: Node) -> Optional[str]:
        """Returns the warning for a service that may use the stale copy on `node`, or None if the service
        must not use that copy."""
        name = volume.name
        copy = f"{describe_copy(volume, node)} on {node.title}"
        current = (
            f"The current copy is on {titles(volume.current_nodes)}"
            if volume.current_nodes
            else "No node has a current copy"
        )

        if node in (*nodes_in_use(self.swarm, draft, name), *self.swarm.nodes_written(name)):
            return f"{draft.name} uses {copy}, whose files may be outdated. {current}"
        if any(selects_stale_copy(self.swarm, other, name, node) for other in self.drafts):
            is_replaced = bool(volume.current_nodes) and name in draft.spec.data
            effect = ". This deployment abandons the current copy" if is_replaced else ""
            return (
                f"{draft.name} starts on {copy}, because placement constraints select that node. The files"
                f" of that copy may be outdated. {current}{effect}"
            )
        if self.could_already_reach(draft, name, node) or not self.is_bound(draft, name):
            return f"{draft.name} may start a task on {copy}. {removal_advice(name, node)}"
        return None

    def could_already_reach(self, draft: Draft, name: str, node: Node) -> bool:
        """Returns whether the swarm could start a task on `node` even without this deployment."""
        before = draft.running.spec if draft.running else None
        if before is None or not keeps_access(draft, name) or not node.meets(before.template.constraints):
            return False
        return not draft.needs_scheduling or (before.replicas > 0 and draft.key not in self.placement.nodes)

    def error_for(self, draft: Draft, volume: Volume, node: Node) -> str:
        """Returns the error for the stale copy on a node, with a command for each way forward."""
        name = volume.name
        quoted = shlex.quote(name)
        is_complete = not node.has(name, CopyState.INCOMPLETE)
        lines = [f"{node.title} has {describe_copy(volume, node)}. No service starts on that copy by itself."]

        if volume.current_nodes:
            lines.append(
                f"The current copy is on {titles(volume.current_nodes)}. Exclude {node.title} with a"
                " placement constraint, or delete that node's copy."
            )
        else:
            lines.append("No node has a current copy. Do one of the following, and deploy again.")
            if is_complete:
                lines.append(
                    f"To use that copy, although its files may be outdated: {MOVE} {quoted} {node.hostname}"
                )
            lines += self.replacement_advice(draft, volume, node)

        if is_complete:
            archive = file_name(f"{node.hostname}/{name}") + ".tar"
            lines.append(
                f"To save that copy: {VOLUMES} export {quoted} --from {node.hostname} {to_file(archive)}"
            )
        return "\n    ".join([*lines, removal_advice(name, node)])

    def replacement_advice(self, draft: Draft, volume: Volume, stale_node: Node) -> Iterator[str]:
        """Yields how to start on a backup, on an archive, or without data."""
        quoted = shlex.quote(volume.name)
        available = self.swarm.available_nodes(draft.spec.user_constraints)
        free_nodes = (node for node in available if node not in volume.stale_nodes)
        target = self.placement.nodes.get(draft.key) or next(free_nodes, stale_node)
        # Only an incomplete or moved copy may be overwritten, and no copy may become the empty volume.
        is_occupied = target in volume.stale_nodes
        is_protected = is_occupied and target not in volume.leftover_nodes
        first = f"delete the copy on {target.title}, and run" if is_protected else "run"

        yield f"To use a backup, run: {VOLUMES} restore {quoted} {target.hostname}"
        yield f"To use an archive, {first}: {VOLUMES} import {quoted} {target.hostname} <data.tar"
        if not is_occupied:
            yield f"{start_empty_advice(self.swarm, volume.name)}."
        elif volume.missing_ids:
            yield f"{start_empty_advice(self.swarm, volume.name)}, and delete the copy on {target.title}."
        else:
            yield f"To start without that data, delete the copy on {target.title}."


def describe_copy(volume: Volume, node: Node) -> str:
    kind = "an incomplete" if node.has(volume.name, CopyState.INCOMPLETE) else "an abandoned"
    return f"{kind} copy of {volume.name}"


def removal_advice(name: str, node: Node) -> str:
    removal = "empty that folder on the node, and run" if is_path(name) else "run"
    return f"To delete that copy, {removal}: {VOLUMES} remove {shlex.quote(name)} --from {node.hostname}"
