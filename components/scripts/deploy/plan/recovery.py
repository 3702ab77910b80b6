"""Refuses to start a service without the data that Pulumi's state or the bucket remembers."""

import shlex
from collections.abc import Collection, Iterator, Sequence

from deploy.model.facts import Facts
from deploy.plan.drafts import Draft
from deploy.plan.obstacles import give_up
from deploy.plan.operations import Notice
from deploy.plan.placement import Placement
from model.backups import DUMP_RECIPE, OFF, mode_of
from model.labels import HERE, key_of
from model.mounts import is_path
from model.swarm import Swarm
from model.volume_templates import is_template


def new_data(swarm: Swarm, drafts: Sequence[Draft], facts: Facts) -> frozenset[str]:
    """Returns the data that would start empty, and of which neither the swarm nor the state knows."""
    names = {name for draft in drafts if draft.spec.replicas for name in draft.spec.data}
    found = {name for name, search in facts.searches.items() if search.found_on or search.is_remote}
    return frozenset(
        name
        for name in names - found - facts.before_recovery
        if not is_known(swarm, name) and not any(user.node_ids for user in swarm.writers(name))
    )


def lost_data(swarm: Swarm, drafts: Sequence[Draft], facts: Facts) -> dict[str, Draft]:
    """Returns the earlier data that no node has, each with a service that needs it."""
    return {
        name: draft
        for draft in drafts
        for name in sorted(draft.spec.data & (facts.before_recovery | facts.in_bucket))
        if draft.spec.replicas and not is_known(swarm, name)
        if name in facts.in_bucket or not is_on_block_volume(swarm, draft, name)
    }


def is_known(swarm: Swarm, name: str) -> bool:
    # A service that is pinned to lost data already waits for it. obstacles.py reports that.
    return bool(swarm.holders(name)) or any(name in user.spec.pins for user in swarm.users(name))


def is_on_block_volume(swarm: Swarm, draft: Draft, name: str) -> bool:
    # A path on a block volume has survived, but a single task must know on which node.
    nodes = [node for node in swarm.fitting(draft.spec.own_constraints) if node.is_persistent(name)]
    return is_path(name) and 0 < len(nodes) <= draft.spec.replicas


def recovery_refusals(
    swarm: Swarm, drafts: Sequence[Draft], facts: Facts, lost: dict[str, Draft], placement: Placement
) -> Iterator[str]:
    for name, draft in lost.items():
        if name in swarm.may_be_deleted:
            continue
        # The import must be told the node, because the swarm does not know the service's constraints yet.
        nodes = placement.locations.get(name) or swarm.fitting(draft.spec.own_constraints)
        target = f" {nodes[0].hostname}" if nodes and len(swarm.nodes) > 1 else ""
        word = shlex.quote(name)
        why = (
            "which the bucket of `volumeBackups` remembers"
            if name in facts.in_bucket
            else "which it had before the swarm was recovered"
        )
        lines = [f"services.{draft.key}: waits for {name}, {why}, and which no node has now."]
        if mode_of([other.spec for other in drafts if name in other.spec.data], name) == OFF:
            lines.append(f"Its backups are `off`, so load its dump: {DUMP_RECIPE}. Or import it:")
        else:
            lines.append("Restore its backup or import it, then run `pulumi up` again:")
            lines.append(
                "  digitalocean-swarm volumes restore" + ("" if is_template(name) else f" {word}{target}")
            )
        lines.append(f"  digitalocean-swarm volumes import {word}{target} <data.tar")
        if name not in facts.in_bucket:
            lines.append("If its old droplet still exists, power that on, and export the data first:")
            lines.append(f"  digitalocean-swarm volumes export --stop --from DROPLET {word} >data.tar")
        if is_path(name):
            lines.append(
                f"If a node has it, run 'docker node update --label-add {key_of(name)}={HERE} HOSTNAME'."
            )
        yield "\n    ".join([*lines, f"{give_up(name)} for one `pulumi up`. That deletes no backup"])


def unchecked_data(names: Collection[str], facts: Facts) -> Iterator[str]:
    if names and facts.bucket_error:
        yield (
            f"{', '.join(sorted(names))} would start empty, and the bucket cannot be checked for earlier"
            f" backups: {facts.bucket_error}. Run `pulumi up` again when the bucket works. If the data is"
            " new, you can instead add it to the cluster's deleteData for one `pulumi up`"
        )


def recovery_warnings(swarm: Swarm, lost: dict[str, Draft]) -> Iterator[Notice]:
    for name in sorted(lost.keys() & swarm.may_be_deleted):
        yield Notice(f"{name} is listed in deleteData, so it starts empty")
