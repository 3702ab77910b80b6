"""Finds out why a group of services cannot run on the node of its volumes, and suggests a fix."""

import shlex
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Optional

from deploy.model.facts import VolumeSearch
from deploy.model.request import Request
from deploy.plan.copies import Location, Whereabouts
from deploy.plan.drafts import Draft
from deploy.plan.groups import Group
from model.backups import how_to_restore
from model.capacity import Capacity
from model.copy import CopyState, command_to_label
from model.lease import how_to_unlock
from model.mounts import DISPOSABLE_LABEL, is_path
from model.service import Service
from model.spec import ServiceSpec
from model.swarm import Node, Swarm, titles
from model.volume import Volume

MOVE = "digitalocean-swarm volumes move"


@dataclass(frozen=True)
class PlacementProblem:
    text: str
    # The volume, on a specific node, that prevents the services from running. Set only if starting with an
    # empty volume instead would solve the problem.
    location: Optional[Location] = None


@dataclass(frozen=True)
class PlacementChecks:
    request: Request
    swarm: Swarm
    searches: Mapping[str, VolumeSearch]
    # The draft specs of all services of the stack, keyed by service name.
    specs: Mapping[str, ServiceSpec]
    # The services whose tasks keep their reservations and host ports through this deployment.
    staying: Sequence[Service]

    def problems_of(self, group: Group) -> Sequence[PlacementProblem]:
        """Returns the problems from the first check that finds any. Later checks are skipped, because their
        findings may only be side effects of that first problem."""
        checks = (
            self.unlocated_volume_problems,
            self.split_volume_problems,
            self.constraint_problems,
            self.unavailable_node_problems,
            self.oversized_group_problems,
            self.full_node_problems,
        )
        return next(filter(None, (list(check(group)) for check in checks)), [])

    def unlocated_volume_problems(self, group: Group) -> Iterator[PlacementProblem]:
        """Yields a problem for each volume of the group that is lost, is missing, or exists on several
        nodes."""
        for location in group.locations:
            name = location.name
            quoted = shlex.quote(location.name)
            at = f"services.{group.user_of(location).key}"
            if location.whereabouts is Whereabouts.LOST:
                yield PlacementProblem(
                    f"{at}: the node with its {with_noun(name)} is gone, or has lost that data."
                    f" {how_to_restore(self.swarm, name)}. If"
                    " `digitalocean-swarm volumes` lists a copy, choose it with `volumes move`."
                    f" {start_empty_advice(self.swarm, name)}",
                    location,
                )
            elif name in self.searches and location.node is None:
                yield PlacementProblem(self.external_volume_error(name, self.searches[name]))
            elif location.whereabouts is Whereabouts.AMBIGUOUS:
                nodes = Volume(self.swarm, name).current_nodes
                yield PlacementProblem(
                    f"{at}: the {with_noun(name)} exists on {titles(nodes)}. Choose"
                    f" the node with the right copy: {MOVE} {quoted} NODE"
                )

    def external_volume_error(self, name: str, search: VolumeSearch) -> str:
        """Returns the error for an external volume that was found on several nodes, or on no node."""
        volumes = self.request.compose["volumes"].items()
        at = next(
            f"volumes.{key}" for key, declared in volumes if self.request.name_of(key, declared) == name
        )
        add_label = f"run '{command_to_label(name)}' on a manager"
        if search.found_on:
            nodes = titles(node for node in self.swarm.nodes if node.id in search.found_on)
            return (
                f"{at}: is external, and the volume {name} exists on {nodes}. To choose the right node,"
                f" {add_label}. If the volume is a network file system, give its services the label"
                f" {DISPOSABLE_LABEL}=true"
            )

        unsearched = titles(node for node in self.swarm.nodes if node.id in search.unresponsive)
        return (
            f"{at}: is external, but no node has {name}. Remove `external` to begin with an empty volume, or"
            f" bring the files: digitalocean-swarm volumes import {name} <data.tar"
            + (
                f". {unsearched} could not be searched; if the volume is there, {add_label}"
                if unsearched
                else ""
            )
        )

    def split_volume_problems(self, group: Group) -> Iterator[PlacementProblem]:
        """Yields problems if services that must share a node have volumes on different nodes. The message
        suggests moving a volume, or changing the constraints if no node suits all services."""
        if len(group.nodes) < 2:
            return

        # Find the nodes on which all volumes could be gathered. A tmpfs need not be moved.
        on_disk = [
            location.node for location in group.locations if location.node and not location.is_in_memory
        ]
        outsiders = self.services_moved_along(group)
        is_move_needed = len(set(on_disk)) > 1
        allowed = [
            node
            for node in (*(on_disk or group.nodes), *(self.swarm.nodes if is_move_needed else ()))
            if not self.services_barred_from(group, node)
            and all(node.meets(spec.user_constraints) for spec in outsiders)
        ]
        if not allowed and is_move_needed:
            specs = [*(draft.spec for draft in group.drafts), *outsiders]
            constrained = " and ".join(spec.name for spec in specs if spec.user_constraints)
            yield PlacementProblem(
                f"{compose_paths(group.drafts)}: their volumes are on different nodes,"
                f" {titles(group.nodes)}, and no node meets the constraints of {constrained}. Change the"
                " constraints, or give each service its own volume"
            )
            return

        # Prefer an active node that has room.
        target = min(
            allowed or on_disk or group.nodes,
            key=lambda node: (not node.takes_tasks, not self.with_room(group, [node])),
        )
        for location in group.locations:
            if location.node and location.node is not target and location.is_in_memory:
                yield PlacementProblem(
                    f"the tmpfs volume {location.name} is on {location.node.title}", location
                )

        # Report the first service whose own volumes are on different nodes.
        for member in group.members:
            located = [(location, location.node) for location in member.locations if location.node]
            if len({node for _, node in located}) > 1:
                places = ", ".join(f"{location.name} is on {node.title}" for location, node in located)
                location, origin = next((location, node) for location, node in located if node is not target)
                source = f" --from {origin.hostname}" if len(self.swarm.nodes_with(location.name)) > 1 else ""
                yield PlacementProblem(
                    f"services.{member.draft.key}: its volumes are on different nodes: {places}. Bring the"
                    f" volumes together: {MOVE} {shlex.quote(location.name)} {target.hostname}{source}"
                )
                return

        # The remaining case: the services share a new volume, but their existing volumes are on different
        # nodes.
        location = next(location for location in group.locations if location.node not in (None, target))
        yield PlacementProblem(
            f"{compose_paths(group.drafts)}: they share a volume, and their other volumes are on"
            f" {titles(group.nodes)}. Bring the volumes together: {MOVE}"
            f" {shlex.quote(location.name)} {target.hostname}"
        )

    def services_moved_along(self, group: Group) -> Sequence[ServiceSpec]:
        """Returns the other services that `volumes move` would also relocate if it moved this group's
        volumes. A service is included if its running spec pins it to a moved volume. The returned specs have
        the constraints that will apply after this deployment."""
        names = [location.name for location in group.locations]
        pinned: dict[str, ServiceSpec] = {}
        # `names` grows during the loop, because a relocated service takes its other volumes along.
        for name in names:
            for spec in (user.spec for user in self.swarm.users(name) if name in user.spec.pins):
                pinned[spec.name] = spec
                names += [other for other in spec.pins if other not in names]

        members = {draft.name for draft in group.drafts}
        final = (self.specs.get(name, spec) for name, spec in pinned.items() if name not in members)
        # Leave out this stack's services that are no longer in the compose file.
        return [spec for spec in final if spec.stack != self.request.name or spec.name in self.specs]

    def constraint_problems(self, group: Group) -> Iterator[PlacementProblem]:
        """Yields a problem if placement constraints keep a service away from the group's volumes."""
        if not group.nodes and not self.nodes_allowed_for_all(group):
            constrained = [draft for draft in group.drafts if draft.spec.user_constraints]
            # Report the conflict only if several services have constraints. For a single service,
            # conflicts.py already reports that no node meets them.
            if len(constrained) > 1:
                yield PlacementProblem(
                    f"{compose_paths(constrained)}: they share {group.locations[0].name}, and no node meets"
                    " the constraints of all these services. Change the constraints, or give each service"
                    " its own volume"
                )

        for location in group.locations:
            for draft in self.services_barred_from(group, location.node)[:1] if location.node else []:
                owner = (
                    "its"
                    if location.name in draft.spec.mounted
                    else "it shares a volume with a service whose"
                )
                yield PlacementProblem(
                    f"services.{draft.key}: {owner} {with_noun(location.name)} is on {titles(group.nodes)},"
                    f" which its constraints exclude. Revert the constraints, or move the data: {MOVE}"
                    f" {shlex.quote(location.name)} NODE. {start_empty_advice(self.swarm, location.name)}",
                    location,
                )

    def unavailable_node_problems(self, group: Group) -> Iterator[PlacementProblem]:
        """Yields a problem for each volume of the group whose node is down, drained or paused."""
        if not any(draft.spec.replicas for draft in group.drafts):
            return

        changed = [draft for draft in group.drafts if draft.needs_scheduling]
        wait = (
            f". Until then, other services are deployed if you leave {compose_paths(changed)} unchanged"
            if changed
            else ""
        )

        for location in group.locations:
            node = location.node
            at = f"services.{group.user_of(location).key}"
            if node and not node.is_ready:
                yield PlacementProblem(
                    f"{at}: its {with_noun(location.name)} is on {node.title}, which is down. Bring that node"
                    f" back{wait}. If the node is permanently gone, see docs/data.md",
                    location,
                )
            elif node and not node.takes_tasks:
                yield PlacementProblem(
                    f"{at}: its {with_noun(location.name)} is on {node.title}, whose availability is"
                    f" {node.availability.value}. Make that node active, or move the data: {MOVE}"
                    f" {shlex.quote(location.name)} NODE{wait}",
                    location if location.is_in_memory else None,
                )

    def oversized_group_problems(self, group: Group) -> Iterator[PlacementProblem]:
        """Yields a problem if the group's tasks would not fit together even on an empty node."""
        nodes = group.nodes or self.nodes_allowed_for_all(group)
        specs = group.concurrent_specs
        replicas = sum(draft.spec.replicas for draft in group.drafts)
        if nodes and replicas > 1 and not Capacity().with_room(specs, nodes):
            # A service that does not fit even without the others is the one to change.
            too_large = [spec for spec in specs if not Capacity().with_room([spec], nodes)]
            drafts = [draft for draft in group.drafts if draft.spec in too_large] or group.drafts
            yield PlacementProblem(
                f"{compose_paths(drafts)}: the tasks that share {group.locations[0].name} do not fit on one"
                f" node: {Capacity().shortage_message(too_large or specs, nodes[0])}. Run fewer"
                " replicas, remove the host port or lower the reservations, or use an NFS volume"
            )

    def full_node_problems(self, group: Group) -> Iterator[PlacementProblem]:
        """Yields a problem if other services leave no room for the group on any node that it can use."""
        needing_room = [draft for draft in group.drafts if draft.spec.needs_room]
        nodes = [node for node in group.nodes or self.nodes_allowed_for_all(group) if node.takes_tasks]
        if needing_room and nodes and not self.with_room(group, nodes):
            name = group.locations[0].name
            reason = self.usage_by_other_services(group).shortage_message(group.concurrent_specs, nodes[0])
            where = f"which has {name}" if group.nodes else f"or on another node that could get {name}"
            fix = f"move the data: {MOVE} {shlex.quote(name)} NODE" if group.nodes else "add a node"
            yield PlacementProblem(
                f"{compose_paths(needing_room)}: there is no room on {nodes[0].title}, {where}: {reason}."
                f" Change the reservations or the host port, or {fix}"
            )

    def start_first_errors(self, draft: Draft, pinned: Optional[Node]) -> Iterator[str]:
        """Yields an error if a `start-first` update would hang, because the new task needs resources or a
        host port that the old task still uses.

        pinned: the node that the service must run on, if any."""
        spec = draft.spec
        running = draft.running
        if not (running and spec.starts_first and spec.needs_room) or draft.has_same_version:
            return
        # A service that is down or is being scaled down may free enough room.
        if not running.is_running or spec.replicas < running.spec.replicas:
            return

        capacity = Capacity([*self.staying, running])
        nodes = [pinned] if pinned else self.swarm.fitting(spec.user_constraints)
        shortages = [
            capacity.shortage_message([spec.with_replicas(1)], node) for node in nodes if node.takes_tasks
        ]
        # A global service needs room on every node. Any other service needs room on one node.
        if any(shortages) and (spec.mode.is_global or all(shortages)):
            yield (
                f"services.{draft.key}.deploy.update_config.order: is `start-first`, but a new task has no"
                f" room while the old task runs ({max(shortages)}). Set the order to `stop-first`"
            )

    def with_room(self, group: Group, nodes: Sequence[Node]) -> Sequence[Node]:
        specs = [spec for spec in group.concurrent_specs if spec.needs_room]
        return self.usage_by_other_services(group).with_room(specs, nodes) if specs else nodes

    def usage_by_other_services(self, group: Group) -> Capacity:
        members = {draft.name for draft in group.drafts}
        return Capacity(service for service in self.staying if service.name not in members)

    def services_barred_from(self, group: Group, node: Node) -> Sequence[Draft]:
        """Returns the group's services whose constraints exclude `node`."""
        return [
            draft for draft in group.drafts if node not in self.swarm.fitting(draft.spec.user_constraints)
        ]

    def nodes_allowed_for_all(self, group: Group) -> Sequence[Node]:
        constraints = {constraint for draft in group.drafts for constraint in draft.spec.user_constraints}
        return self.swarm.fitting(sorted(constraints))


def copy_in_progress_errors(swarm: Swarm, group: Group) -> Iterator[str]:
    """Yields an error for each volume of the group that a `volumes` command has locked."""
    for location in group.locations:
        if location.node and location.node.has(location.name, CopyState.LOCKED):
            is_half_replaced = location.name in swarm.half_replaced
            state = "is locked by an interrupted restore" if is_half_replaced else "is being copied"
            yield (
                f"services.{group.user_of(location).key}: its {with_noun(location.name)} {state}."
                f" {how_to_unlock(location.name, location.node.hostname, is_half_replaced)}"
            )


def with_noun(name: str) -> str:
    return f"host path {name}" if is_path(name) else f"volume {name}"


def start_empty_advice(swarm: Swarm, name: str) -> str:
    return f"To start without that data, {swarm.consents.advice(name)}"


def compose_paths(drafts: Sequence[Draft]) -> str:
    return ", ".join(f"services.{draft.key}" for draft in drafts)
