"""Places services so that every task that mounts a local volume runs on the node that has the volume.

1. copies.py finds the node whose copy of a volume each service must use, and decides which services need no
   pin (a placement constraint that ties a service to that node).
2. groups.py groups the services that share volumes.
3. placement_checks.py tests whether a group can run on one node. If not, the deployment is refused, unless it
   changes none of the group's services. In that case the services stay as they are, with a warning.
4. This file chooses a node for a group whose volumes are all new, and pins each group to its node.
"""

from collections import Counter, defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Optional

from deploy.model.facts import Facts
from deploy.model.request import Request
from deploy.plan.copies import CopyFinder, Location, Requirement
from deploy.plan.drafts import Draft
from deploy.plan.groups import Group, groups_of
from deploy.plan.operations import DataLabel, PlanWarning
from deploy.plan.placement_checks import PlacementChecks, copy_in_progress_errors
from model.capacity import Capacity
from model.copy import IN_MEMORY_ID
from model.labels import PINNED_LABEL
from model.mounts import is_path
from model.records import occupied_capacity, with_pins
from model.service import Lifecycle, Service
from model.spec import ServiceSpec
from model.swarm import Node, Swarm
from model.volume import Volume


@dataclass
class Placement:
    # The spec of each service, including the constraints that pin it to its data, keyed by compose service
    # name.
    specs: dict[str, ServiceSpec]
    # The node of each pinned service, keyed by compose service name.
    nodes: dict[str, Node] = field(default_factory=dict)
    # The compose names of unchanged services that may be unable to run, for example because the node with
    # their data is down.
    blocked: set[str] = field(default_factory=set)
    # The compose names of the services whose placement is refused.
    refused: set[str] = field(default_factory=set)
    # For each compose name: the volumes and paths that some of the service's spread replicas lack.
    spread: dict[str, Sequence[str]] = field(default_factory=dict)
    data_labels: list[DataLabel] = field(default_factory=list)
    locations: dict[str, list[Node]] = field(default_factory=lambda: defaultdict(list))
    paths_to_search: set[str] = field(default_factory=set)
    refusals: list[str] = field(default_factory=list)
    warnings: list[PlanWarning] = field(default_factory=list)


def place(request: Request, swarm: Swarm, drafts: Sequence[Draft], facts: Facts) -> Placement:
    """Chooses a node for each service with local data, and returns specs that are constrained to those
    nodes."""
    finder = CopyFinder(request, swarm, drafts, facts.searches)
    requirements = [finder.requirement(draft) for draft in drafts]
    specs = {draft.name: draft.spec for draft in drafts}
    checks = PlacementChecks(request, swarm, facts.searches, specs, staying_services(request, swarm, drafts))
    capacity = usage_before_placement(swarm, requirements)
    scheduler = Scheduler(request, swarm, drafts, checks, capacity, finder.shared_tmpfs, facts)

    # Groups whose volumes already exist are placed first, so that groups with new volumes go to the nodes
    # that have room left.
    for group in sorted(groups_of(swarm, requirements), key=lambda group: not group.nodes):
        scheduler.place(group)

    for draft in drafts:
        scheduler.result.refusals += checks.start_first_errors(draft, scheduler.result.nodes.get(draft.key))

    scheduler.remove_old_tmpfs_labels()
    scheduler.result.warnings += [warning for requirement in requirements for warning in requirement.warnings]
    scheduler.result.spread = {
        requirement.draft.key: requirement.spread for requirement in requirements if requirement.spread
    }
    return scheduler.result


def staying_services(request: Request, swarm: Swarm, drafts: Sequence[Draft]) -> list[Service]:
    """Returns the services that take up room on their nodes, and will not release it in this deployment."""
    unedited = {draft.name for draft in drafts if not draft.needs_scheduling}
    return [
        service
        for name, service in swarm.services.items()
        if service.spec.needs_room and service.lifecycle is not Lifecycle.ONE_OFF
        if name in unedited or service.spec.stack not in (request.name, *request.removed_stacks)
    ]


def usage_before_placement(swarm: Swarm, requirements: Sequence[Requirement]) -> Capacity:
    """Returns the resources in use on each node, without the services that are about to be assigned a node. A
    service of this stack whose nodes are certain counts with its new spec, even if it does not run yet."""
    certain = [
        (spec, nodes)
        for spec in (requirement.draft.spec for requirement in requirements if not requirement.locations)
        if len(nodes := swarm.fitting(spec.template.constraints)) == 1 or spec.mode.is_global
    ]

    pinned = {requirement.draft.name for requirement in requirements if requirement.locations}
    capacity = occupied_capacity(swarm, pinned | {spec.name for spec, _ in certain})
    for spec, nodes in certain:
        for node in nodes:
            capacity.add([spec], node.id)
    return capacity


class Scheduler:
    """Assigns groups of services to nodes one at a time, and tracks the volumes and resources assigned to
    each node."""

    def __init__(
        self,
        request: Request,
        swarm: Swarm,
        drafts: Sequence[Draft],
        checks: PlacementChecks,
        capacity: Capacity,
        shared_tmpfs: set[str],
        facts: Facts,
    ) -> None:
        """Starts with no service assigned to a node.

        capacity: the resources in use on each node.
        shared_tmpfs: the names of the tmpfs volumes that services share."""
        self.services = request.compose["services"]
        self.node_ids_by_path = facts.paths
        self.files_to_copy = [files.source for files in facts.shadowed]
        self.swarm = swarm
        self.checks = checks
        self.shared_tmpfs = shared_tmpfs
        self.result = Placement(
            {
                draft.key: with_current_placement(draft) if draft.needs_no_rerun else draft.spec
                for draft in drafts
            }
        )
        self.capacity = capacity
        # The copy IDs that this plan has assigned, keyed by volume name and then by node.
        self.copy_ids: dict[str, dict[Node, str]] = defaultdict(dict)

    def place(self, group: Group) -> None:
        """Assigns a group of services that share volumes to one node, or reports why that is impossible. A
        volume that prevents the placement starts empty if it is a tmpfs or if `deleteData` covers it."""
        self.result.refusals += copy_in_progress_errors(self.swarm, group)
        problems = self.checks.problems_of(group)

        # A service that has neither tasks nor pins stays as it is, and must not block the other services.
        idle = [member for member in group.members if is_idle_and_unpinned(member.draft)]
        if problems and idle and len(idle) < len(group.members):
            self.keep_placement_and_warn(Group(idle), [problem.text for problem in problems])
            for rest in groups_of(self.swarm, [member for member in group.members if member not in idle]):
                self.place(rest)
            return

        emptied: set[str] = set()
        while given_up := [
            problem.location
            for problem in problems
            if problem.location and self.may_start_empty(problem.location)
        ]:
            emptied |= {location.name for location in given_up} - self.shared_tmpfs
            group = group.without(given_up)
            problems = self.checks.problems_of(group)

        # A problem refuses the deployment only if the deployment changes one of these services.
        if problems and any(draft.needs_scheduling for draft in group.drafts):
            self.result.refusals += [problem.text for problem in problems]
            self.result.refused.update(draft.key for draft in group.drafts)
        elif problems:
            self.keep_placement_and_warn(group, [problem.text for problem in problems])
        elif node := next(iter(group.nodes), None) or self.choose_node(group):
            self.pin(group, node)
            # A service that returns to a stale copy does not start empty. abandoned.py reports that.
            emptied = {name for name in emptied if not node.has_stale_copy(name)}

        self.result.warnings += [
            PlanWarning(f"{name} is listed in deleteData, so it starts empty") for name in sorted(emptied)
        ]

    def may_start_empty(self, location: Location) -> bool:
        name = location.name
        if name in self.shared_tmpfs:
            return True
        if location.node:
            return self.swarm.consents.cover_copy(name, location.node.hostname)
        volume = Volume(self.swarm, name)
        return volume.is_loss_given_up if volume.missing_ids else volume.is_given_up

    def keep_placement_and_warn(self, group: Group, reasons: Sequence[str]) -> None:
        """Keeps the current placement of unchanged services that cannot be placed, and warns with
        `reasons`."""
        names = ", ".join(draft.name for draft in group.drafts)
        self.result.warnings += [
            PlanWarning(f"{reason}. This deployment leaves {names} unchanged") for reason in reasons
        ]

        for draft in group.drafts:
            self.result.specs[draft.key] = with_current_placement(draft)
            self.result.blocked.add(draft.key)
            for task in draft.running.live_tasks if draft.running else []:
                self.capacity.add([draft.spec.with_replicas(1)], task.node_id)

    def choose_node(self, group: Group) -> Optional[Node]:
        """Returns the node for a group whose volumes are all new, or None to let the swarm's scheduler
        choose."""
        if not any(draft.spec.replicas for draft in group.drafts):
            return None

        specs = group.concurrent_specs
        names = {location.name for location in group.locations}
        nodes = self.checks.with_room(group, self.checks.nodes_allowed_for_all(group))
        # If only nodes with a stale copy are available, abandoned.py refuses the deployment.
        others = [node for node in nodes if not any(map(node.has_stale_copy, names))]
        nodes = self.narrow_to_nodes_with_paths(
            group, others if any(node.takes_tasks for node in others) else nodes
        )

        # A volume is created beside the container whose files it gets.
        origins = {source.node_id for source in self.files_to_copy if source.volume in names}
        nodes = [node for node in nodes if node.id in origins] or nodes

        # A group that shares only tmpfs volumes has no data on disk, so its services stay on their current
        # node.
        has_disk_data = any(location.name not in self.shared_tmpfs for location in group.locations)
        running = (draft.running for draft in group.drafts if draft.running and not has_disk_data)
        tasks = Counter(node_id for service in running for node_id in service.node_ids)
        usable = [node for node in self.capacity.with_room(specs, nodes) if node.takes_tasks]
        most_tasks = max((tasks[node.id] for node in usable), default=0)
        return self.capacity.node_for_data(
            specs, [node for node in usable if tasks[node.id] == most_tasks] or nodes
        )

    def narrow_to_nodes_with_paths(self, group: Group, nodes: Sequence[Node]) -> Sequence[Node]:
        """Narrows the candidate `nodes` for a group of services that mount new host paths. Prefers nodes with
        those paths on a block volume. Otherwise requests a search for the paths, and uses its results if
        there are any. An empty result leaves the choice to the swarm's scheduler."""
        paths = [location.name for location in group.locations if is_path(location.name)]
        active = [node for node in nodes if node.takes_tasks] or nodes
        if not paths or len(active) == 1:
            return nodes
        if persistent := [node for node in active if all(map(node.is_persistent, paths))]:
            return persistent

        has_hooks_or_jobs = any(
            self.services[draft.key].get("pre_start") or draft.spec.defines_job for draft in group.drafts
        )
        has_stale_copy = any(
            node.has_stale_copy(location.name) for node in self.swarm.nodes for location in group.locations
        )
        is_single_task = sum(draft.spec.replicas for draft in group.drafts) == 1
        if is_single_task and not (has_hooks_or_jobs or has_stale_copy):
            # For a single task, let the swarm try nodes until it finds the path. The service is pinned once
            # its task is running.
            return []

        self.result.paths_to_search.update(paths)
        with_all_paths = [
            node for node in active if all(node.id in self.node_ids_by_path.get(path, ()) for path in paths)
        ]
        # If no node has the host paths but the services also mount volumes, pin the services to a node
        # anyway. Otherwise their failing tasks would create those volumes on several nodes.
        return with_all_paths or (nodes if len(paths) < len(group.locations) else [])

    def pin(self, group: Group, node: Node) -> None:
        """Constrains a group's services to `node`, and warns if that puts all replicas of a service on one
        node."""
        for location in group.locations:
            self.label_copy(location, node)

        self.capacity.add(group.concurrent_specs, node.id)
        for member in group.members:
            draft = member.draft
            names = [location.name for location in member.locations]
            self.result.specs[draft.key] = with_pins(
                draft.spec, node, {name: self.copy_ids[name][node] for name in names}
            )
            self.result.nodes[draft.key] = node

            before = draft.running.spec if draft.running else None
            was_warned = before is not None and before.replicas > 1 and before.is_pinned
            if draft.spec.replicas > 1 and len(self.swarm.nodes) > 1 and not was_warned:
                self.result.warnings.append(
                    PlanWarning(
                        f"all {draft.spec.replicas} replicas of {draft.name} run on {node.title}, which has"
                        f" {', '.join(names)}. A drain or a failure of that node stops them all. To spread"
                        " the replicas, keep their files on NFS or in object storage"
                    )
                )

    def label_copy(self, location: Location, node: Node) -> None:
        """Plans the node label which says that `node` has a volume or path, unless the label exists.

        The label's value (the copy ID) tells apart volumes of the same name on different nodes. Also
        remembers the node and that value for the services' constraints."""
        name = location.name
        if node in self.copy_ids[name]:
            return

        self.result.locations[name].append(node)
        copy_id = node.copy_id(name)
        if copy_id is None:
            copy_id = (
                IN_MEMORY_ID
                if name in self.shared_tmpfs
                else Volume(self.swarm, name).unused_id(node, self.copy_ids[name].values())
            )
            self.result.data_labels.append(DataLabel(node, name, copy_id, is_new=location.node is None))
            self.capacity.new_volumes[node.id] += 1

        self.copy_ids[name][node] = copy_id

    def remove_old_tmpfs_labels(self) -> None:
        """Removes the outdated node labels of tmpfs volumes that are now placed on another node."""
        for name in sorted(self.shared_tmpfs & self.copy_ids.keys()):
            stale = (node for node in self.swarm.nodes_with(name) if node not in self.copy_ids[name])
            self.result.data_labels += [DataLabel(node, name, None) for node in stale]


def is_idle_and_unpinned(draft: Draft) -> bool:
    """Returns whether a deployed service has no pins, and has no replicas before and after the deployment."""
    if draft.running is None or draft.spec.defines_job:
        return False
    before = draft.running.spec
    return draft.spec.replicas == before.replicas == 0 and not before.is_pinned


def with_current_placement(draft: Draft) -> ServiceSpec:
    """Returns a service's desired spec, plus the constraints and the label with which earlier deployments
    tied the running service to the node of its data."""
    if draft.running is None:
        return draft.spec
    before = draft.running.spec
    pins = [text for text in before.template.constraints if text not in before.user_constraints]
    constraints = list(dict.fromkeys([*draft.spec.template.constraints, *pins]))
    labels = {PINNED_LABEL: before.pinned_to} if before.pinned_to else {}
    return draft.spec.with_constraints(constraints).with_labels(labels)
