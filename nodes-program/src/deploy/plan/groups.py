"""Builds groups of services that share a volume or path, directly or through other services. All services of
a group run on the same node."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property

from deploy.plan.copies import Location, Requirement, Whereabouts, is_per_node
from deploy.plan.drafts import Draft
from model.service import Lifecycle
from model.spec import ServiceSpec
from model.swarm import Node, Swarm


@dataclass(frozen=True)
class Group:
    members: Sequence[Requirement]

    @property
    def drafts(self) -> Sequence[Draft]:
        return [member.draft for member in self.members]

    @property
    def concurrent_specs(self) -> Sequence[ServiceSpec]:
        """The services that need room at the same time. One-offs can run one after another."""
        return [draft.spec for draft in self.drafts if draft.lifecycle is not Lifecycle.ONE_OFF]

    @cached_property
    def locations(self) -> Sequence[Location]:
        return list(dict.fromkeys(location for member in self.members for location in member.locations))

    @property
    def nodes(self) -> Sequence[Node]:
        """The nodes that have the group's volumes and paths."""
        return list(dict.fromkeys(location.node for location in self.locations if location.node))

    def user_of(self, location: Location) -> Draft:
        """Returns the service to name in a message about a volume or path. Among the services that mount it,
        prefers one that this deployment changes."""
        users = [member.draft for member in self.members if location in member.locations]
        return min(
            users, key=lambda draft: (not draft.needs_scheduling, location.name not in draft.spec.data)
        )

    def without(self, given_up: Sequence[Location]) -> "Group":
        """Returns this group of services as it would be if the volumes and paths in `given_up` were abandoned
        and created again, empty."""

        def with_empty_volumes(member: Requirement) -> Requirement:
            """Returns a service's required volumes, with those in `given_up` marked as new and without a
            node."""
            locations = [
                Location(location.name, Whereabouts.NEW) if location in given_up else location
                for location in member.locations
            ]
            return Requirement(member.draft, locations)

        return Group([with_empty_volumes(member) for member in self.members])


def groups_of(swarm: Swarm, requirements: Sequence[Requirement]) -> Iterator[Group]:
    """Yields the groups of services that must run on the same node because they share volumes or paths."""
    # Each service starts in its own group. `leaders` maps a service to its group's key in `members`.
    members = {requirement.draft.key: [requirement] for requirement in requirements if requirement.locations}
    users: dict[Location, list[str]] = defaultdict(list)
    for requirement in requirements:
        for location in requirement.locations:
            users[location].append(requirement.draft.key)

    possible = {key: possible_nodes(swarm, member) for key, [member] in members.items()}
    leaders = {key: key for key in members}

    def merge_groups(first: str, second: str, is_optional: bool) -> None:
        """Merges the groups of two services. An optional merge is skipped if no node suits both groups."""
        small, large = sorted((leaders[first], leaders[second]), key=lambda key: len(members[key]))
        if small == large or (is_optional and not possible[small] & possible[large]):
            return
        possible[large] &= possible[small]
        leaders.update({member.draft.key: large for member in members[small]})
        members[large] += members.pop(small)

    # Handle new host paths last. Services that share a new path are grouped only if they can run on the same
    # node, which depends on their other volumes.
    for location, keys in sorted(users.items(), key=lambda entry: may_differ_per_node(entry[0])):
        for key in keys[1:]:
            merge_groups(key, keys[0], may_differ_per_node(location))

    for group in members.values():
        yield Group(sorted(group, key=lambda member: member.draft.key))


def may_differ_per_node(location: Location) -> bool:
    return location.whereabouts is Whereabouts.NEW and is_per_node(location.name)


def possible_nodes(swarm: Swarm, requirement: Requirement) -> set[Node]:
    located = {location.node for location in requirement.locations if location.node}
    return located or set(swarm.fitting(requirement.draft.spec.user_constraints))
