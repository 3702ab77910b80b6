"""Refuses to start a service in a recovered swarm without the data that it had before."""

import shlex
from collections.abc import Iterator, Sequence

from deploy.model.facts import Facts
from deploy.plan.drafts import Draft
from deploy.plan.obstacles import give_up
from deploy.plan.operations import Notice
from deploy.plan.placement import Placement
from model.labels import HERE, key_of
from model.mounts import is_path
from model.swarm import Swarm


def lost_data(swarm: Swarm, drafts: Sequence[Draft], facts: Facts) -> dict[str, Draft]:
    """Returns the data from before the recovery that no node has, each with a service that needs it."""
    return {
        name: draft
        for draft in drafts
        for name in sorted(draft.spec.data & facts.before_recovery)
        if draft.spec.replicas and not is_accounted_for(swarm, draft, name)
    }


def is_accounted_for(swarm: Swarm, draft: Draft, name: str) -> bool:
    # A service that is pinned to lost data already waits for it. obstacles.py reports that.
    if swarm.holders(name) or any(name in user.spec.pins for user in swarm.users(name)):
        return True
    # A path on a block volume has survived, but a single task must know on which node.
    nodes = [node for node in swarm.fitting(draft.spec.own_constraints) if node.is_persistent(name)]
    return is_path(name) and 0 < len(nodes) <= draft.spec.replicas


def recovery_refusals(swarm: Swarm, lost: dict[str, Draft], placement: Placement) -> Iterator[str]:
    for name, draft in lost.items():
        if name in swarm.may_be_deleted:
            continue
        # The import must be told the node, because the swarm does not know the service's constraints yet.
        nodes = placement.locations.get(name) or swarm.fitting(draft.spec.own_constraints)
        target = f" {nodes[0].hostname}" if nodes and len(swarm.nodes) > 1 else ""
        by_hand = f"If a node has it, run 'docker node update --label-add {key_of(name)}={HERE} HOSTNAME'. "
        yield (
            f"services.{draft.key}: waits for {name}, which it had before the swarm was recovered, and which"
            " no node has now. Restore its backup or import it, then run `pulumi up` again:\n"
            f"      digitalocean-swarm volumes restore {shlex.quote(name)}{target}\n"
            f"      digitalocean-swarm volumes import {shlex.quote(name)}{target} <data.tar\n"
            "    If its old droplet still exists, power that on, and export the data first:\n"
            f"      digitalocean-swarm volumes export --stop --from DROPLET {shlex.quote(name)} >data.tar\n"
            f"    {by_hand if is_path(name) else ''}{give_up(name)}"
        )


def recovery_warnings(swarm: Swarm, lost: dict[str, Draft]) -> Iterator[Notice]:
    for name in sorted(lost.keys() & swarm.may_be_deleted):
        yield Notice(f"{name} is listed in deleteData, so it starts empty")
