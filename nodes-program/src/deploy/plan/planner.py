"""Plans a deployment. The plan refuses a deployment that would newly violate a rule, and only warns about
violations that already exist in the swarm."""

from collections.abc import Iterator, Mapping, Sequence

from deploy.model.facts import Facts
from deploy.model.request import Request
from deploy.plan.abandoned import StaleCopies
from deploy.plan.assets import asset_label_refusals
from deploy.plan.conflicts import conflicts, other_owner_errors, volume_label_warnings
from deploy.plan.continuity import continuity_refusals
from deploy.plan.decisions import Decisions, decide
from deploy.plan.drafts import settings_warnings
from deploy.plan.folders import folder_refusals
from deploy.plan.hold import hold_warnings
from deploy.plan.moved_mounts import moved_mount_refusals, moved_mount_warnings
from deploy.plan.operations import (
    Condition,
    Plan,
    PlanWarning,
    ServicePlan,
    with_dependencies,
)
from deploy.plan.order import extra_seconds
from deploy.plan.ownership import check_data_shared_across_stacks, ownership_refusals
from deploy.plan.placement import Placement
from deploy.plan.port_limit import check_port_limit
from deploy.plan.recovery import (
    recovery_refusals,
    recovery_warnings,
    unreadable_bucket_errors,
)
from deploy.plan.replicas import ReplicaRules
from deploy.plan.routes import label_warnings, removed_definition_errors, route_refusals
from deploy.plan.shadowed import label_refusals, sources_to_read
from deploy.plan.traefik_labels import token_of
from model.service import Lifecycle
from model.spec import ServiceSpec
from model.swarm import Swarm
from model.traefik import Route, routes_of
from shared.service_labels import HELPER_OF_LABEL

# The refusals and the warnings of each service.
SharedDataChecks = list[tuple[list[str], list[PlanWarning]]]


def plan_deployment(
    request: Request, swarm: Swarm, facts: Facts, fallback: Sequence[ServiceSpec] = ()
) -> Plan:
    """Returns everything that a deployment will do, with its warnings and the errors that refuse it.

    facts: what was read from the registries, the nodes and earlier deployments.
    fallback: the specs that a rollback restores, if they differ from the running specs."""
    foreign = list(other_owner_errors(request, swarm))
    if foreign:
        return Plan(refusals=foreign)

    decided = decide(request, swarm, facts, fallback)
    services = decided.services
    placement = decided.placement
    removals, unpruned = plan_removals(decided)
    shared_data = check_shared_data(decided)
    port_check = check_port_limit(decided)
    return Plan(
        refusals=[*dict.fromkeys(refusals_of(decided, shared_data)), *port_check.refusals],
        refusals_in_preview=[*volume_refusals(decided), *asset_label_refusals(decided.written)],
        warnings=[*warnings_of(decided, shared_data), *port_check.warnings],
        hold=decided.hold,
        services=services,
        removals=removals,
        unpruned=unpruned,
        running_one_offs=running_one_offs(request, swarm, services),
        contents=decided.resolved.contents,
        networks_to_remove=decided.networks.to_remove,
        networks_to_create=decided.networks.to_create,
        data_labels=placement.data_labels,
        locations=dict(placement.locations),
        paths_to_search=frozenset(placement.paths_to_search),
        sources_to_read=[
            source for source in sources_to_read(swarm, decided.drafts) if source.service in services
        ],
        port_check=port_check,
        copies=decided.copies,
        new_data=decided.new,
        waits_for_data=bool(decided.data_to_restore),
        alias_removals=decided.isolation.removals,
        visible_names=decided.names.planned,
        routes=routes_to_check(decided),
        extra_seconds=extra_seconds(swarm, services, removals),
    )


def refusals_of(decided: Decisions, shared_data: SharedDataChecks) -> Iterator[str]:
    """Yields the errors that refuse the deployment, in the order in which they are printed."""
    request = decided.request
    swarm = decided.swarm
    facts = decided.facts
    drafts = decided.drafts
    names = decided.names
    placement = decided.placement

    yield from recovery_refusals(swarm, drafts, facts, decided.lost, placement)
    yield from StaleCopies(swarm, drafts, facts, placement).refusals(decided.data_to_restore)
    yield from unreadable_bucket_errors(swarm, decided.new, facts)
    yield from decided.resolved.refusals
    yield from route_refusals(request, swarm, decided.written, names.others)
    yield from removed_definition_errors(request, names.planned, names.running, names.others)
    yield from decided.isolation.refusals
    yield from conflicts(request, swarm, drafts, placement.blocked)
    yield from decided.networks.refusals
    yield from decided.encryption.refusals
    yield from volume_refusals(decided)
    yield from folder_refusals(request, swarm, decided.data_to_restore)
    yield from ownership_refusals(request, swarm, drafts, facts.claims)
    for refusals, _ in shared_data:
        yield from refusals
    yield from placement.refusals
    yield from label_refusals(drafts)
    yield from asset_label_refusals(decided.written)
    yield from decided.copy_refusals
    yield from blocked_one_offs(request, swarm, decided.services, placement)


def volume_refusals(decided: Decisions) -> Iterator[str]:
    """Yields the errors for the edits that would separate a service from its data, or damage that data."""
    yield from continuity_refusals(decided.request, decided.swarm, decided.drafts)
    yield from moved_mount_refusals(decided)
    yield from ReplicaRules(decided).refusals()


def warnings_of(decided: Decisions, shared_data: SharedDataChecks) -> Iterator[PlanWarning]:
    """Yields the deployment's warnings, in the order in which they are printed."""
    request = decided.request
    swarm = decided.swarm

    if decided.facts.live:
        yield from hold_warnings(request, decided.facts.live, decided.hold)
    yield from recovery_warnings(swarm, decided.facts, decided.lost, decided.new)
    yield from StaleCopies(swarm, decided.drafts, decided.facts, decided.placement).warnings()
    yield from decided.resolved.warnings
    yield from decided.cycle_warnings
    yield from decided.kept_volume_warnings
    yield from decided.isolation.warnings
    yield from decided.encryption.warnings
    yield from label_warnings(swarm, decided.written)
    yield from volume_label_warnings(request, swarm, decided.drafts)
    for draft in decided.planned_drafts:
        yield from settings_warnings(draft, decided.services[draft.name].role)
    yield from moved_mount_warnings(decided)
    yield from ReplicaRules(decided).warnings()
    for _, warnings in shared_data:
        yield from warnings
    yield from decided.placement.warnings


def check_shared_data(decided: Decisions) -> SharedDataChecks:
    """Returns each placed service's refusals and warnings about data that another stack uses too."""
    nodes = decided.placement.nodes
    return [
        check_data_shared_across_stacks(decided.swarm, draft, nodes[draft.key])
        for draft in decided.drafts
        if draft.key in nodes
    ]


def plan_removals(decided: Decisions) -> tuple[list[str], dict[str, ServiceSpec]]:
    """Divides the running services without a plan into the names to remove and the specs that stay."""
    running = decided.swarm.services_of(decided.request.name)
    unplanned = [service.spec for name, service in running.items() if name not in decided.services]
    removals = sorted(
        spec.name
        for spec in unplanned
        if (decided.request.prune or spec.is_hook_or_helper) and spec.name not in decided.hold.steps
    )
    return removals, {spec.name: spec for spec in unplanned if spec.name not in removals}


def routes_to_check(decided: Decisions) -> list[Route]:
    """Returns the routes that must respond after the deployment."""
    return [
        route
        for draft in decided.planned_drafts
        if decided.services[draft.name].is_expected_to_serve
        for route in routes_of(draft.spec, token_of(decided.swarm, decided.written[draft.key]))
    ]


def running_one_offs(
    request: Request, swarm: Swarm, services: Mapping[str, ServicePlan]
) -> Mapping[str, frozenset[str]]:
    """Maps each running one-off to the services that must not change until it exits: the one-off itself, the
    service that it belongs to, and its dependencies."""
    blocked_by_one_off = {}
    for name, service in swarm.services_of(request.name).items():
        lifecycle = services[name].lifecycle if name in services else service.lifecycle
        if lifecycle is service.lifecycle is Lifecycle.ONE_OFF and swarm.active_tasks(service):
            parent = (
                [request.scoped(service.spec.label(HELPER_OF_LABEL))]
                if service.spec.is_hook_or_helper
                else []
            )
            blocked_by_one_off[name] = with_dependencies([name, *parent], services)
    return blocked_by_one_off


def blocked_one_offs(
    request: Request, swarm: Swarm, services: Mapping[str, ServicePlan], placement: Placement
) -> Iterator[str]:
    """Refuses each one-off that depends on a service whose node is unavailable, because the one-off would
    only wait until the deployment times out."""
    blocked = {request.scoped(key) for key in placement.blocked}
    for service in services.values():
        if service.lifecycle is Lifecycle.ONE_OFF and service.action.changes_tasks and service.spec.replicas:
            for name, condition in service.needs.items():
                other = swarm.services.get(name)
                if (
                    name in blocked
                    and condition is Condition.HEALTHY
                    and other
                    and not swarm.active_tasks(other)
                ):
                    yield (
                        f"{service.name} needs {name} to be healthy, but {name} cannot run while the"
                        " node with its data is not available. Bring that node back, or leave"
                        f" {service.name} unchanged until then"
                    )
