"""Prepares a deployment: inspects the swarm, computes the plan, and reserves what the plan needs."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from alerts.stacks import expect_stack, has_alerts
from backups.history import record_deletions
from data.contents import record_use
from data.history import record_new_data
from data.inventory import Inventory, take_inventory
from deploy.apply.aliases import remove_aliases
from deploy.apply.client import StackClient
from deploy.apply.data_labels import pin_running_services, save_data_labels
from deploy.apply.jobs import with_job_problems
from deploy.apply.locks import DeploymentLock, SwarmLock, claim, claims_of_others, placement_lock
from deploy.apply.readiness import add_readiness_checks
from deploy.apply.recovery import find_templated, track_recovery
from deploy.deployment import specs_of
from deploy.inspect.anonymous_volumes import specs_to_check
from deploy.inspect.backups import with_bucket_facts
from deploy.inspect.images import look_up_tags, read_images, with_images_of_nodes
from deploy.inspect.losses import Losses, affected_in_other_stacks, find_losses
from deploy.inspect.shadowed import read_shadowed_files
from deploy.inspect.silent_registries import silent_registry_refusals
from deploy.inspect.swarm import inspect_for_plan, specs_of_runs
from deploy.inspect.userland_proxy import read_userland_proxies
from deploy.inspect.volumes import search_paths, search_volumes
from deploy.model.facts import Facts, ImageConfig
from deploy.model.request import Request
from deploy.plan.external import volumes_to_search
from deploy.plan.health_checks import with_health_checks
from deploy.plan.operations import Plan
from deploy.plan.planner import plan_deployment
from deploy.plan.versions import tags_to_look_up
from model.published import published_ports
from model.service import Service
from model.spec import ServiceSpec
from model.swarm import Swarm
from model.volume import not_given_up
from nodes.listening import observe_and_save_listening, open_ports_of
from nodes.task import START_SECONDS
from release.history import read_releases

# How long a deployment waits for a node whose answer only decides about a warning.
ADVICE_SECONDS = 5


class Prepared(NamedTuple):
    """A plan that is ready to run, with the inputs from which it was made."""

    swarm: Swarm
    facts: Facts
    plan: Plan
    images: Mapping[str, ImageConfig]
    losses: Losses


class Planned(NamedTuple):
    """A plan that the swarm can run, before its images are read."""

    inventory: Inventory
    swarm: Swarm
    facts: Facts
    plan: Plan
    losses: Losses


def prepare(client: StackClient, lock: DeploymentLock, swarm_lock: SwarmLock, initial: Facts) -> Prepared:
    """Plans the deployment, and reserves its volumes and names, so that concurrent deployments of other
    stacks see them. Exits the script with an error if the plan refuses the stack.

    initial: the result of `read_initial_facts`."""
    stack = client.request.name
    # The plan keeps the networks of these specs.
    fallback = [*(lock.inherited or {}).values(), *specs_of_runs(client.who)]
    with placement_lock(client.console, client.request.seconds):
        inventory, swarm, facts, plan, losses = inspect_and_plan(client, initial, fallback)
        if not plan.alias_removals:
            reserve(client.who, stack, inventory, swarm, plan)

    # Aliases that conflict with another stack are removed while no other deployment runs. The swarm may
    # change during the wait for that lock, and the removal changes it again.
    if plan.alias_removals:
        with swarm_lock.alone():
            _, swarm, _, plan, _ = inspect_and_plan(client, initial, fallback)
            remove_aliases(client, swarm, plan.alias_removals)
            inventory, swarm, facts, plan, losses = inspect_and_plan(client, initial, fallback)
            reserve(client.who, stack, inventory, swarm, plan)

    images = read_planned_images(client.request, swarm, plan)
    return Prepared(swarm, facts, complete_plan(client, lock, swarm, plan, images), images, losses)


def read_initial_facts(
    client: StackClient, running: Mapping[str, Service], before_recovery: frozenset[str]
) -> Facts:
    """Returns the facts that are read only once, and without the placement lock, because registries and
    nodes may be slow to respond."""
    request = client.request
    return Facts(
        before_recovery=before_recovery,
        is_recovery=track_recovery(client.who, request, bool(running)),
        lookups=look_up_tags(tags_to_look_up(request, running), request.registries),
        listening=observe_and_save_listening(client.who, running.values()),
        open_ports=open_ports_of(running.values()),
    )


def inspect_and_plan(client: StackClient, initial: Facts, fallback: Sequence[ServiceSpec]) -> Planned:
    """Inspects the swarm and plans the deployment. Exits the script with an error if the plan refuses the
    stack."""
    who = client.who
    request = client.request
    inventory = take_inventory(who, request.name)
    find_templated(inventory, initial.before_recovery)
    swarm = inspect_for_plan(who, inventory.swarm, request)
    facts = with_current_facts(client, swarm, initial)

    # Only a plan shows which backups, host paths, files and engines matter. Each reader looks up what the
    # latest plan calls for, and new facts lead to a new plan.
    plan = plan_deployment(request, swarm, facts, fallback)
    for read_facts in (with_bucket_facts, with_host_paths, with_shadowed_files, with_userland_proxies):
        new_facts = read_facts(who, request, swarm, facts, plan)
        if new_facts != facts:
            facts = new_facts
            plan = plan_deployment(request, swarm, facts, fallback)

    if plan.waits_for_data and has_alerts():
        expect_stack(who, swarm, request.name)
    plan = with_job_problems(plan, swarm, facts.is_recovery)
    refuse(client, plan.refusals or silent_registry_refusals(request, swarm, plan, facts.lookups))

    others = affected_in_other_stacks(who, request, swarm, plan)
    losses = find_losses(swarm, plan, may_refuse=not facts.is_recovery, is_quick=False, others=others)
    refuse(client, losses.refusals(request))
    return Planned(inventory, swarm, facts, plan, losses)


def refuse(client: StackClient, refusals: Sequence[str]) -> None:
    """Exits the script with an error if there are any refusals."""
    if refusals:
        reasons = "".join(f"\n  - {refusal}" for refusal in refusals)
        client.console.fail(f"the swarm cannot run this stack, and nothing was changed:{reasons}")


def with_current_facts(client: StackClient, swarm: Swarm, initial: Facts) -> Facts:
    """Adds the facts that other deployments may change, and that are therefore read under a lock."""
    request = client.request
    searches = search_volumes(client.who, request, swarm, volumes_to_search(request, swarm))
    claims, claimed_names, claimed_ports = claims_of_others()
    newest_first = reversed(read_releases(client.who, request.name))
    return replace(
        initial,
        **vars(client.attempt.read()),
        live=next(newest_first, None),
        previous=next(newest_first, None),
        searches=searches,
        claims=claims,
        claimed_names=claimed_names,
        claimed_ports=claimed_ports,
    )


def with_host_paths(who: str, request: Request, swarm: Swarm, facts: Facts, plan: Plan) -> Facts:
    """Adds the nodes that have the host paths whose location the plan does not know."""
    if plan.refusals or not plan.paths_to_search:
        return facts
    return replace(facts, paths=search_paths(who, request, swarm, plan.paths_to_search))


def with_shadowed_files(_who: str, _request: Request, swarm: Swarm, facts: Facts, plan: Plan) -> Facts:
    """Adds the files in running containers that the plan's new mounts would hide."""
    shadowed = [] if plan.refusals else read_shadowed_files(swarm, plan)
    return replace(facts, shadowed=shadowed) if shadowed else facts


def with_userland_proxies(_who: str, _request: Request, _swarm: Swarm, facts: Facts, plan: Plan) -> Facts:
    """Adds whether the nodes that would publish many ports run Docker's userland proxy."""
    check = plan.port_check
    seconds = START_SECONDS if check.may_refuse else ADVICE_SECONDS
    return replace(facts, userland_proxies=read_userland_proxies(check.nodes_to_ask, seconds))


def reserve(who: str, stack: str, inventory: Inventory, swarm: Swarm, plan: Plan) -> None:
    """Reserves the plan's volumes, network names and ports against other deployments, and records in the
    swarm which node has each volume."""
    running = swarm.services_of(stack)

    # Include the running specs, because a rollback may restore them.
    specs = [old.spec for old in running.values()] + [new.spec for new in plan.services.values()]
    ports = [published_ports(new.spec) for new in plan.services.values() if new.spec.has_ports]
    claim({name for spec in specs for name in spec.owned}, plan.visible_names, ports)
    # Pin the running services to their nodes before changing them. A rollback then restores specs that
    # include the pins, so the services stay on the nodes that have their data.
    pin_running_services(inventory, stack)
    new = plan.new_data | {label.name for label in plan.data_labels if label.is_new and label.copy_id}
    record_new_data(who, stack, new)
    record_use(who, {name for spec in specs for name in spec.data})
    record_deletions(who, new - not_given_up(swarm, new))
    save_data_labels(inventory.note_returns(plan.locations), plan.data_labels)


def read_planned_images(request: Request, swarm: Swarm, plan: Plan) -> Mapping[str, ImageConfig]:
    """Reads the images of the plan's new versions, from their registries or else from the nodes."""
    new_versions = (service.spec for service in plan.services.values() if service.is_new_version)
    specs = [*specs_to_check(plan), *new_versions]
    images = read_images((spec.template.image for spec in specs), request.registries)
    return with_images_of_nodes(images, swarm, specs)


def complete_plan(
    client: StackClient, lock: DeploymentLock, swarm: Swarm, plan: Plan, images: Mapping[str, ImageConfig]
) -> Plan:
    """Adds the health checks and readiness checks, which depend on the images."""
    plan = with_health_checks(plan, swarm, images)
    fallback = lock.inherited or specs_of(swarm.services_of(client.request.name))
    return add_readiness_checks(client, swarm, plan, lambda: lock.hand_over_if_requested(fallback))
