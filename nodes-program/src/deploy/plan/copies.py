"""Decides which node a service must run on to find its data. Several nodes can each have a volume or host
path of the same name; each of these is called a copy. This module chooses the copy that a service uses.

Some mounts never pin a service to a node: those of global and disposable services, volumes with network
drivers, and volumes that no service writes to and no node has. A service is also left unpinned if its
placement settings spread it over several nodes, which replicas.py judges, or if its replicas already have
data on several nodes. A problem that already exists in the swarm causes only a warning, so that it never
blocks a hotfix.

Services that share a host path run on one node, unless their constraints keep them apart. Each service then
uses its own node's folder. A service that only reads a path moves to the writer's node when it next changes.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import Optional

from deploy.model.facts import VolumeSearch
from deploy.model.request import Request
from deploy.plan.drafts import Draft
from deploy.plan.operations import PlanWarning
from model.capacity import Capacity
from model.copy import CopyState
from model.mounts import DISPOSABLE_LABEL, is_path
from model.service import Lifecycle, Service
from model.swarm import Node, Swarm, titles
from model.volume import Volume

IF_A_CACHE = f"If the data is a cache, give the volume or the service the label {DISPOSABLE_LABEL}=true"


class Whereabouts(Enum):
    FOUND = auto()
    # No node has the volume yet. The first task creates it.
    NEW = auto()
    # Services are pinned to the volume, but its node has left the swarm.
    LOST = auto()
    # Several nodes have the volume, and nothing says which copy is the right one.
    AMBIGUOUS = auto()
    # The volume is external, and no node has it.
    MISSING = auto()


@dataclass(frozen=True)
class Location:
    """Where a service finds a volume or path."""

    name: str
    whereabouts: Whereabouts
    # The node that has the volume or path. Set only if `whereabouts` is FOUND.
    node: Optional[Node] = None

    @property
    def is_in_memory(self) -> bool:
        copy = self.node.copies.get(self.name) if self.node else None
        return copy is not None and copy.is_in_memory


@dataclass(frozen=True)
class Requirement:
    """The volumes and host paths that a service needs on its node, and which node has each of them."""

    draft: Draft
    locations: Sequence[Location]
    warnings: Sequence[PlanWarning] = ()
    # The volumes and paths that some replicas lack, because the placement settings spread the service.
    spread: Sequence[str] = ()


def is_per_node(name: str) -> bool:
    """Returns whether a name may refer to different data on each node. That is true of a host path, and of a
    volume name with a placeholder such as `{{.Task.Slot}}`."""
    return is_path(name) or "{{" in name


def keeps_access(draft: Draft, name: str) -> bool:
    """Returns whether the running service mounts the volume or path `name`, and does not begin to write to it
    with this deployment."""
    before = draft.running.spec if draft.running else None
    return before is not None and name in (before.data if name in draft.spec.data else before.mounted)


def nodes_in_use(swarm: Swarm, draft: Draft, name: str) -> Sequence[Node]:
    """Returns the nodes on which a service already uses the volume or path `name` as it will from now on."""
    return swarm.nodes_used(draft.running, name) if draft.running and keeps_access(draft, name) else []


def selects_stale_copy(swarm: Swarm, draft: Draft, name: str, node: Node) -> bool:
    """Returns whether a service's constraints select the stale copy on `node`, by allowing no other node.
    Constraints cannot select an incomplete copy, or a copy that was abandoned in an earlier swarm."""
    constraints = draft.spec.user_constraints
    is_selectable = bool(node.copy_id(name)) or node.has(name, CopyState.MOVED)
    is_user = name in draft.spec.mounted and draft.spec.may_be_pinned
    return is_selectable and is_user and bool(constraints) and list(swarm.fitting(constraints)) == [node]


@dataclass
class CopyFinder:
    request: Request
    swarm: Swarm
    drafts: Sequence[Draft]
    searches: Mapping[str, VolumeSearch]
    # The volumes and paths in which some replicated service stores data.
    names_with_data: set[str] = field(init=False)
    # The volumes and paths that are labelled as disposable (safe to lose), and contain no service's data.
    disposable: set[str] = field(init=False)
    # The tmpfs volumes that two services share.
    shared_tmpfs: set[str] = field(init=False)
    # The volumes and paths that only unpinned services write to.
    written_by_unpinned: set[str] = field(init=False)

    def __post_init__(self) -> None:
        """Classifies the volumes and host paths: those with data, those that are safe to lose, shared tmpfs
        volumes, and those written only by services that may run on several nodes."""
        specs = [draft.spec for draft in self.drafts if not draft.spec.mode.is_global]
        others = [service.spec for service in self.swarm.services.values() if self.is_in_other_stack(service)]
        self.names_with_data = {name for spec in specs + others if spec.may_be_pinned for name in spec.data}
        labelled_disposable = {name for spec in specs for name in spec.disposable}
        self.disposable = labelled_disposable - self.names_with_data

        mounts = Counter(name for spec in specs for name in spec.in_memory)
        self.shared_tmpfs = {name for name, count in mounts.items() if count > 1}

        unpinned = {draft.name for draft in self.drafts if self.reason_to_spread(draft)}
        self.written_by_unpinned = {name for spec in specs if spec.name in unpinned for name in spec.data}
        self.written_by_unpinned -= {
            name for spec in specs if spec.name not in unpinned for name in spec.data
        }

    def is_in_other_stack(self, service: Service) -> bool:
        return service.spec.stack != self.request.name

    def requirement(self, draft: Draft) -> Requirement:
        """Returns the volumes and host paths that a service needs on its node, and where each of them is.

        A mount with local data is left out, with a warning, if it cannot tie the service to one node. For
        example, the service's replicas may be spread over several nodes.

        draft: the service's desired spec, and the running service if there is one."""
        names = self.node_bound_mounts(draft)
        reason = self.reason_to_spread(draft) if names else ""
        if reason:
            spread = [name for name in names if self.is_spread(draft) and self.is_single_copy(draft, name)]
            others = [name for name in names if name not in spread]
            return Requirement(
                draft, (), [self.unpinned_warning(draft, others, reason)] if others else [], spread
            )

        locations = []
        warnings = []
        for name in names:
            reason = self.reason_not_to_pin(draft, name)
            if reason:
                warnings.append(self.unpinned_warning(draft, [name], reason))
            else:
                locations.append(self.locate_copy(draft, name))

        locations, exemptions = self.without_unreachable_copies(draft, locations)
        return Requirement(draft, locations, [*warnings, *exemptions])

    def node_bound_mounts(self, draft: Draft) -> Sequence[str]:
        """Returns the names of the mounts that may tie a service to one node: its volumes and host paths with
        local data, and the tmpfs volumes that it shares. Empty for a global service, and for a one-off that
        will not run again."""
        spec = draft.spec
        if spec.mode.is_global or draft.needs_no_rerun:
            return []
        mounted = spec.mounted if spec.may_be_pinned else frozenset()
        names = {name for name in mounted if self.is_local_data(draft, name)}
        return sorted(names | (spec.in_memory & self.shared_tmpfs))

    def is_local_data(self, draft: Draft, name: str) -> bool:
        """Returns whether the volume or path `name` has files that the service finds only on certain
        nodes."""
        search = self.searches.get(name)
        if name in self.disposable or (search and search.is_remote):
            return False
        if name in draft.spec.data or self.is_pinned_to(draft, name):
            return True
        if is_per_node(name):
            # A path that the service only reads may be a network file system, so it pins the service only if
            # another service writes to it. An unchanged service is left where it runs.
            return is_path(name) and name in self.names_with_data and draft.needs_scheduling
        # An external volume is local data if some node that the service may run on lacks it.
        if search:
            return not {node.id for node in self.allowed_nodes(draft)} <= search.found_on
        has_one_location = (
            bool(self.swarm.nodes_with(name)) and len(Volume(self.swarm, name).current_nodes) < 2
        )
        return name in self.names_with_data or has_one_location

    def reason_to_spread(self, draft: Draft) -> str:
        """Returns why a service with local volumes is not constrained to a single node, or an empty string if
        it should be constrained."""
        if self.is_spread(draft):
            return "the service's placement settings spread it over the nodes"
        if draft.spec.replicas > 1 and any(self.is_scattered(draft, name) for name in draft.spec.data):
            return "the service has several replicas, and there are copies on several nodes"
        return ""

    def is_spread(self, draft: Draft) -> bool:
        """Returns whether a service's placement settings keep it from being pinned. A preference has no
        effect while only one node suits the service. The service is pinned then, and stays pinned."""
        spec = draft.spec
        before = draft.running.spec if draft.running else None
        stays_pinned = before is not None and before.is_pinned and before.should_be_spread
        has_choice = len(self.allowed_nodes(draft)) > 1 and not stays_pinned
        return spec.needs_several_nodes or (spec.should_be_spread and has_choice)

    def is_single_copy(self, draft: Draft, name: str) -> bool:
        """Returns whether all replicas of a service are meant to find the same files on a disk under `name`.
        A reader cannot expect that if the writers are spread."""
        is_split = name in self.written_by_unpinned and name not in draft.spec.data
        return not ("{{" in name or name in self.shared_tmpfs or is_split)

    def is_scattered(self, draft: Draft, name: str) -> bool:
        """Returns whether several nodes have the volume or path `name`, and the service cannot be assigned to
        one of them. That is so if the service already writes to it without a node constraint, or if there is
        no single node on which it is written."""
        if len(self.candidates_for(draft, name)) < 2 or self.is_pinned_to(draft, name):
            return False
        has_written = draft.running is not None and name in draft.running.spec.data
        is_selected = len(self.selected_nodes(name)) == 1
        return has_written or not (is_selected or len(self.swarm.nodes_written(name)) == 1)

    def reason_not_to_pin(self, draft: Draft, name: str) -> str:
        """Returns why a service is not constrained to the node that has the volume or path `name`, or an
        empty string if it should be constrained."""
        if name in draft.spec.data:
            # The service writes to it. A name with `{{` is a template, which can differ for each task.
            is_location_unknown = "{{" in name or (
                is_path(name)
                and self.locate_copy(draft, name).node is None
                and (keeps_access(draft, name) or self.is_persistent_on_several_nodes(draft, name))
            )
            may_have_several_copies = (
                is_location_unknown
                and draft.spec.replicas > 1
                and not self.is_persistent_on_one_node(draft, name)
            )
            return (
                "the service has several replicas, and each may have its own copy"
                if may_have_several_copies
                else ""
            )

        # The service only reads it, and cannot follow writers that run on several nodes.
        is_split = len(self.swarm.nodes_written(name)) > 1 and self.locate_copy(draft, name).node is None
        if (name in self.written_by_unpinned or is_split) and not self.is_pinned_to(draft, name):
            return "the services that write to that data may run on several nodes"
        return ""

    def is_persistent_on_one_node(self, draft: Draft, name: str) -> bool:
        return is_path(name) and sum(node.is_persistent(name) for node in self.allowed_nodes(draft)) == 1

    def is_persistent_on_several_nodes(self, draft: Draft, name: str) -> bool:
        return sum(node.is_persistent(name) for node in self.allowed_nodes(draft)) > 1

    def unpinned_warning(self, draft: Draft, names: Sequence[str], reason: str) -> PlanWarning:
        """Returns the warning that a service may run on nodes that lack its volumes or paths `names`."""
        nodes_by_name = {name: Volume(self.swarm, name).current_nodes for name in names}
        copies = "".join(f" {name} is on {titles(nodes)}." for name, nodes in nodes_by_name.items() if nodes)
        return PlanWarning(
            f"services.{draft.key} is not pinned to {', '.join(names)}, because {reason}. Each node has its"
            f" own copy, which begins empty.{copies} To share the files, use NFS. Or keep the writers on one"
            f" node: deploy them with one replica, and then scale up without spreading them. {IF_A_CACHE}",
            draft.name,
        )

    def locate_copy(self, draft: Draft, name: str) -> Location:
        """Returns the node whose volume or path `name` the service must use, or why there is no such node."""
        before = draft.running.spec if draft.running else None
        in_use = self.swarm.nodes_written(name)
        # A service that only reads the data follows the services that write it.
        if name not in draft.spec.data and len(in_use) == 1:
            return found_on(name, in_use[0])
        # A service that is already constrained to the data's node stays there.
        if draft.running and self.is_pinned_to(draft, name):
            nodes = self.swarm.nodes_used(draft.running, name)
            if not nodes:
                return Location(name, Whereabouts.LOST)
            # A reader of a stale copy chooses again when it begins to write.
            if keeps_access(draft, name) or not nodes[0].has_stale_copy(name):
                return found_on(name, nodes[0])

        candidates = self.candidates_for(draft, name) or self.nodes_found_by_search(name)
        if candidates:
            last_used = self.swarm.nodes_used(draft.running, name) if draft.running else []
            return self.choose_copy(
                draft, name, candidates, last_used if before and name in before.data else []
            )
        # No node has it. It is lost if a service still requires it, missing if it is external, or else new.
        if Volume(self.swarm, name).required_ids:
            return Location(name, Whereabouts.LOST)
        return Location(name, Whereabouts.MISSING if name in self.searches else Whereabouts.NEW)

    def candidates_for(self, draft: Draft, name: str) -> Sequence[Node]:
        """Returns the nodes whose copy a service may use. An abandoned copy counts only if it is in use, or
        if constraints select it. abandoned.py warns of such a copy."""
        volume = Volume(self.swarm, name)
        used = nodes_in_use(self.swarm, draft, name)
        return [
            node
            for node in self.swarm.nodes_with(name)
            if not node.has_stale_copy(name)
            or volume.is_in_use_on(node)
            or node in used
            or any(selects_stale_copy(self.swarm, other, name, node) for other in self.drafts)
        ]

    def selected_nodes(self, name: str) -> Sequence[Node]:
        """Returns the nodes whose abandoned copy the constraints of a writer select."""
        return [
            node
            for node in self.swarm.nodes_with(name)
            if node.has_stale_copy(name)
            and any(
                name in draft.spec.data and selects_stale_copy(self.swarm, draft, name, node)
                for draft in self.drafts
            )
        ]

    def choose_copy(
        self, draft: Draft, name: str, candidates: Sequence[Node], last_used: Sequence[Node]
    ) -> Location:
        """Chooses the node whose volume or path `name` the service will use. The first criterion that leaves
        exactly one node decides.

        candidates: the nodes that have `name`.
        last_used: the nodes on which the service has written to `name`."""
        fitting = [node for node in candidates if node in self.allowed_nodes(draft)]
        in_use, *others = Volume(self.swarm, name).by_preference(fitting)
        selected = [node for node in self.selected_nodes(name) if node in fitting]
        used_before = [node for node in last_used if node in candidates]
        if name not in draft.spec.data and len(in_use) > 1:
            return Location(name, Whereabouts.AMBIGUOUS)

        for nodes in (used_before, in_use, selected, *others, candidates):
            if len(nodes) == 1:
                return found_on(name, nodes[0])

        if used_before or not fitting:
            return found_on(name, (used_before or candidates)[0])
        return Location(name, Whereabouts.AMBIGUOUS)

    def without_unreachable_copies(
        self, draft: Draft, locations: Sequence[Location]
    ) -> tuple[list[Location], list[PlanWarning]]:
        """Removes from `locations` each volume or path that is on a node where the service cannot run, if the
        service may do without that node's data: for example, it already uses a volume of that name on another
        node. Returns the remaining entries, and a warning for each removed entry."""
        kept = []
        warnings = []
        main_node = self.main_node_of(draft, locations)
        for location in locations:
            node = location.node
            reason = self.reason_to_stay_apart(draft, node, main_node) if node else ""
            if not node or not reason or not self.may_be_apart(draft, location.name, node):
                kept.append(location)
                continue
            text = f"{draft.name} does not share the copy of {location.name} on {node.title}, {reason}"
            warnings.append(
                PlanWarning(
                    f"{text}. The service sees another copy, which may be empty. If the service needs the"
                    " same files, run it on that node, or use NFS",
                    draft.name,
                )
            )
            if location.name in draft.spec.data:
                kept.append(Location(location.name, Whereabouts.NEW))
        return kept, warnings

    def main_node_of(self, draft: Draft, locations: Sequence[Location]) -> Optional[Node]:
        """Chooses one of the nodes that have a service's volumes and paths. Prefers a node where the service
        already runs, then a node with a volume or path that the service writes to."""
        located = [
            (location.name, location.node)
            for location in locations
            if location.node in self.allowed_nodes(draft)
        ]
        used = draft.running.node_ids if draft.running else []
        # Each pair is (volume or path, node). False sorts first.
        located.sort(key=lambda pair: (not pair[1] or pair[1].id not in used, pair[0] not in draft.spec.data))
        return located[0][1] if located else None

    def reason_to_stay_apart(self, draft: Draft, node: Node, main_node: Optional[Node]) -> str:
        """Returns why a service cannot run on `node`, or an empty string if it can.

        main_node: the node that has the service's other volumes."""
        if node not in self.allowed_nodes(draft):
            return "which its constraints exclude"
        if main_node and main_node is not node:
            return f"because its other volumes are on {main_node.title}"
        if not node.takes_tasks:
            return "which is down or drained"

        is_crowded = draft.lifecycle is not Lifecycle.ONE_OFF and Capacity().shortage_message(
            [draft.spec], node
        )
        return "because its replicas do not fit on one node" if is_crowded else ""

    def may_be_apart(self, draft: Draft, name: str, node: Node) -> bool:
        """Returns whether a service may run elsewhere than on `node`, which has its volume or path `name`.

        It may if it already uses `name` on another node, or in some cases if `name` is a host path or a
        template."""
        running = draft.running
        was_mounted = running is not None and name in running.spec.mounted | running.spec.in_memory
        if (
            running
            and was_mounted
            and any(other is not node for other in self.swarm.nodes_used(running, name))
        ):
            return True
        if not is_per_node(name) or self.is_pinned_to(draft, name):
            return False

        # Each node can have its own data at the same host path, so two services that mount that path need not
        # run on the same node. But if this service takes the path over from a service that is being removed,
        # it must run on the node that has the removed service's data.
        writers = [user for user in self.swarm.writers(name) if user is not running]
        writers_remain = (self.is_in_other_stack(user) or self.is_wanted(user) for user in writers)
        return name not in draft.spec.data or (not was_mounted and any(writers_remain))

    def is_wanted(self, service: Service) -> bool:
        return service.name.removeprefix(f"{self.request.name}_") in self.request.compose["services"]

    def is_pinned_to(self, draft: Draft, name: str) -> bool:
        """Returns whether the running service is constrained to the node with the volume or path `name`."""
        before = draft.running.spec if draft.running else None
        if before is None:
            return False
        # The constraint names either the data (`pins`) or the node itself (`pinned_to`).
        is_data = name in before.data or (name in before.mounted and self.swarm.has_data(name))
        return name in before.pins or (bool(before.pinned_to) and is_path(name) and is_data)

    def nodes_found_by_search(self, name: str) -> Sequence[Node]:
        """Returns the nodes on which the search found an external volume, except for stale copies."""
        search = self.searches.get(name)
        nodes = [node for node in self.swarm.nodes if node.id in search.found_on] if search else []
        return [node for node in nodes if not node.has_stale_copy(name)]

    def allowed_nodes(self, draft: Draft) -> Sequence[Node]:
        return self.swarm.fitting(draft.spec.user_constraints)


def found_on(name: str, node: Node) -> Location:
    return Location(name, Whereabouts.FOUND, node)
