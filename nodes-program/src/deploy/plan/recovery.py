"""Refuses to start a service without the data that Pulumi's state or the bucket remembers."""

import shlex
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence

from deploy.model.facts import Facts
from deploy.model.request import Request
from deploy.plan.drafts import Draft
from deploy.plan.operations import PlanWarning
from deploy.plan.placement import Placement
from model.backups import DUMP_RECIPE, OFF, mode_of
from model.consent import CLUSTER_SETTING
from model.copy import command_to_label
from model.mounts import is_path
from model.swarm import Swarm
from model.volume import Volume, not_given_up
from model.volume_templates import is_template
from shared.words import to_file


def is_recovery(request: Request, swarm: Swarm, drafts: Sequence[Draft], facts: Facts) -> bool:
    """Returns whether a deployment brings back a stack that has run before, in another swarm or in another
    Pulumi stack. The swarm then has none of the stack's services, except what a failed attempt has left. But
    Pulumi's state remembers the stack, or the stack's data exists. A swarm that was restored from its own
    state has the services, and `facts.is_recovery` then tells."""
    if facts.is_recovery:
        return True

    running = swarm.services_of(request.name)
    if running and (facts.live or not running.keys() <= facts.unproven):
        return False

    def is_left_from_earlier(name: str) -> bool:
        is_unused = all(user.name in running for user in swarm.users(name))
        return name in facts.before_recovery | facts.in_bucket or (swarm.has_data(name) and is_unused)

    names = (name for draft in drafts for name in draft.spec.data)
    return request.was_deployed or any(map(is_left_from_earlier, names))


def is_as_last_deployed(request: Request, draft: Draft, keys: Sequence[str] = ()) -> bool:
    """Returns whether the last successful deployment gave a service the same volumes, and the same `keys` in
    `deploy`. The running service may differ, because it was changed for a repair, or comes from a backup."""
    services = [file["services"].get(draft.key, {}) for file in request.shown]
    layouts = [(service.get("volumes"), *map(service.get("deploy", {}).get, keys)) for service in services]
    return len(layouts) == 2 and layouts[0] == layouts[1]


def awaited_from_state(drafts: Sequence[Draft], facts: Facts) -> frozenset[str]:
    """Returns the volumes and paths for which a recovery waits, whether or not they have a backup. It waits
    for a global service's data only if the bucket has that data, because such data is often a cache."""
    replicated = (draft.spec for draft in drafts if not draft.spec.mode.is_global)
    return facts.before_recovery & {name for spec in replicated for name in spec.data}


def new_data(swarm: Swarm, drafts: Sequence[Draft], facts: Facts) -> frozenset[str]:
    """Returns the volumes and paths that would start empty, and that neither the swarm nor a recovery
    waits for."""
    names = {name for draft in drafts if draft.spec.replicas for name in draft.spec.data}
    existing = {name for name, search in facts.searches.items() if search.found_on or search.is_remote}
    return frozenset(
        name
        for name in names - existing - awaited_from_state(drafts, facts)
        if not is_on_node_or_pinned(swarm, name) and not any(user.node_ids for user in swarm.writers(name))
    )


def lost_data(swarm: Swarm, drafts: Sequence[Draft], facts: Facts) -> dict[str, Draft]:
    """Returns the volumes and paths that existed before the swarm was recovered, or that the backup bucket
    lists, and that no node has now. Each maps to a service that needs it. A path on a block volume has
    survived, and is left out unless the bucket lists it."""
    remembered = awaited_from_state(drafts, facts) | facts.in_bucket
    return {
        name: draft
        for draft in drafts
        for name in sorted(draft.spec.data & remembered)
        if draft.spec.replicas and not is_on_node_or_pinned(swarm, name)
        if name in facts.in_bucket or not is_on_block_volume(swarm, draft, name)
    }


def is_on_node_or_pinned(swarm: Swarm, name: str) -> bool:
    # A service that is pinned to lost data already waits for it. placement_checks.py reports that.
    return bool(swarm.nodes_with(name) or Volume(swarm, name).required_ids)


def is_on_block_volume(swarm: Swarm, draft: Draft, name: str) -> bool:
    # A path on a block volume has survived, but a single task must know on which node.
    nodes = [node for node in swarm.fitting(draft.spec.user_constraints) if node.is_persistent(name)]
    return is_path(name) and 0 < len(nodes) <= draft.spec.replicas


def recovery_refusals(
    swarm: Swarm, drafts: Sequence[Draft], facts: Facts, lost: dict[str, Draft], placement: Placement
) -> Iterator[str]:
    """Yields a single error that lists the stack's lost volumes and paths, and how to get them back.

    lost: maps each lost volume or path to a service that needs it. Skips what `deleteData` covers."""
    awaited = {name: draft for name, draft in lost.items() if not Volume(swarm, name).is_given_up}
    if not awaited:
        return

    # An import must be told the node, because the swarm does not know the service's constraints yet.
    targets = {}
    for name, draft in awaited.items():
        nodes = placement.locations.get(name) or swarm.fitting(draft.spec.user_constraints)
        targets[name] = f" {nodes[0].hostname}" if nodes and len(swarm.nodes) > 1 else ""

    without_backups = [
        name
        for name in awaited
        if mode_of([draft.spec for draft in drafts if name in draft.spec.data], name) == OFF
    ]
    yield "\n    ".join(
        [*waiting_service_lines(awaited, facts), *recovery_advice(swarm, targets, without_backups, facts)]
    )


def waiting_service_lines(awaited: Mapping[str, Draft], facts: Facts) -> Iterator[str]:
    """Yields the lines of an error that say which lost volumes and paths each service waits for."""
    groups = defaultdict(list)
    for name, draft in awaited.items():
        why = (
            "which the bucket of `volumeBackups` remembers"
            if name in facts.in_bucket
            else "which the service had before the swarm was recovered"
        )
        groups[draft.key, why].append(name)

    for (key, why), names in groups.items():
        yield f"services.{key}: waits for {', '.join(names)}, {why}, and which no node is known to have."


def recovery_advice(
    swarm: Swarm, targets: Mapping[str, str], without_backups: Sequence[str], facts: Facts
) -> Iterator[str]:
    """Yields the lines of an error that say how to restore, import or give up lost data.

    targets: for each volume or path, the command-line argument that names its node, if needed.
    without_backups: the volumes and paths whose backups are turned off."""
    first, *others = targets
    example = "NAME" if others else first
    quoted = shlex.quote(example)

    for name in filter(is_path, targets):
        yield f"If a node has the current files of {name}, and not an old copy, just run this on a manager:"
        yield f"  {command_to_label(name)}"

    for name in without_backups:
        yield f"The backups of {name} are `off`, so load its dump: {DUMP_RECIPE}."

    if len(without_backups) < len(targets):
        yield f"Restore {'all backups' if others else 'its backup'}, then run `pulumi up` again:"
        # Print one command for each node. A command without arguments restores the remaining backups.
        backed_up = [name for name in targets if name not in without_backups]
        named = [name for name in backed_up if not is_template(name) and (targets[name] or not others)]
        for target in dict.fromkeys(targets[name] for name in named):
            words = shlex.join(name for name in named if targets[name] == target)
            yield f"  digitalocean-swarm volumes restore {words}{target}"
        if named != backed_up:
            yield "  digitalocean-swarm volumes restore"

    for target in dict.fromkeys(targets.values()):
        yield f"Or import {', '.join(name for name in targets if targets[name] == target)}:"
        yield f"  digitalocean-swarm volumes import {quoted}{target} <data.tar"

    if targets.keys() - facts.in_bucket:
        yield ("If the old droplet still exists, power it on, and export the data first:")
        yield f"  digitalocean-swarm volumes export --stop --from DROPLET {quoted} {to_file('data.tar')}"

    yield f"To start without that data, {consent_advice(swarm, list(targets))}. That deletes no backup"


def consent_advice(swarm: Swarm, names: Sequence[str]) -> str:
    """Returns the end of a sentence that says how to give up any of these volumes and paths."""
    if len(names) == 1:
        return swarm.consents.advice(names[0])
    entries = ", ".join(shlex.quote(swarm.consents.new_entry(name)) for name in names)
    return f"add its entry to {CLUSTER_SETTING}: {entries}"


def unreadable_bucket_errors(swarm: Swarm, new: Collection[str], facts: Facts) -> Iterator[str]:
    """Yields an error if volumes would start empty while the bucket cannot be searched for their backups."""
    names = sorted(not_given_up(swarm, new))
    if names and facts.bucket_error:
        yield (
            f"{', '.join(names)} would start empty, and the bucket cannot be checked for earlier"
            f" backups: {facts.bucket_error}. Run `pulumi up` again when the bucket works. If the data is"
            f" new, you can instead {consent_advice(swarm, names)}"
        )


def recovery_warnings(
    swarm: Swarm, facts: Facts, lost: dict[str, Draft], new: frozenset[str]
) -> Iterator[PlanWarning]:
    """new: the result of `new_data`."""
    for name in sorted((new & facts.before_recovery) - lost.keys()):
        yield PlanWarning(f"{name} starts empty, because neither a node nor a backup is known to have it")
    for name in sorted(lost.keys() - not_given_up(swarm, lost)):
        yield PlanWarning(f"{name} is listed in deleteData, so it starts empty")
