"""Plans a deployment. The plan refuses a deployment that would newly violate a rule, and only warns about
violations that already exist in the swarm."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from deploy.model import compose
from deploy.model.facts import Facts
from deploy.model.request import Request
from deploy.plan.abandoned import abandoned_refusals
from deploy.plan.actions import plan_service, with_changing_dependencies
from deploy.plan.aliases import isolate, plan_isolation
from deploy.plan.conflicts import conflicts, other_owner_errors, volume_label_warnings
from deploy.plan.continuity import continuity_refusals, continuity_warnings
from deploy.plan.drafts import Draft, draft_services, settings_warnings, written_specs
from deploy.plan.folders import folder_refusals, keep_volumes
from deploy.plan.hold import hold_warnings, keep_hold, without_one_offs
from deploy.plan.networks import plan_networks
from deploy.plan.operations import Action, Condition, KeptHold, Needs, Plan, ServicePlan, with_dependencies
from deploy.plan.order import extra_seconds, plan_dependencies
from deploy.plan.ownership import check_data_shared_across_stacks, ownership_refusals
from deploy.plan.placement import Placement, place
from deploy.plan.pre_start import has_pending_hooks, has_run_other_hooks, plan_hooks
from deploy.plan.recovery import (
    lost_data,
    new_data,
    recovery_refusals,
    recovery_warnings,
    unreadable_bucket_errors,
)
from deploy.plan.routes import label_warnings, removed_definition_errors, route_refusals
from deploy.plan.shadowed import label_refusals, plan_copies, sources_to_read
from deploy.plan.sites import Sites
from deploy.plan.traefik_labels import publish, token_of
from deploy.plan.versions import resolve
from model.service import Lifecycle
from model.spec import ServiceSpec
from model.swarm import Swarm
from model.traefik import routes_of
from model.visible_names import running_visible_names, visible_names_of
from release.record import pre_start_of
from shared.service_labels import HELPER_OF_LABEL, PRE_START_LABEL, PRE_START_PENDING_LABEL


def plan_deployment(
    request: Request, swarm: Swarm, facts: Facts, fallback: Sequence[ServiceSpec] = ()
) -> Plan:
    """Returns everything that a deployment will do, with its warnings and the errors that refuse it.

    facts: what was read from the registries, the nodes and earlier deployments.
    fallback: the specs that a rollback restores, if they differ from the running specs."""
    foreign = list(other_owner_errors(request, swarm))
    if foreign:
        return Plan(refusals=foreign)

    # Translate the compose file into service specs, with image digests.
    request, kept_volumes = keep_volumes(
        request, swarm, (facts.before_recovery | facts.in_bucket) - swarm.may_be_deleted
    )
    resolved = resolve(request, swarm, facts.lookups)
    facts = replace(facts, lookups=resolved.lookups)
    written = written_specs(request, resolved.file)

    existing = [*running_visible_names(swarm), *facts.claimed_names]
    # Stacks that this `pulumi up` removes are ignored, because such a stack may be this stack under its
    # former name.
    others = [names for names in existing if names.stack not in (request.name, *request.removed_stacks)]
    isolated = isolate(request, swarm, written, others)
    published = publish(swarm, isolated, existing) if swarm.ingress else isolated

    # Keep an earlier rollback in effect, and compare the specs with the running services.
    hold = KeptHold()
    if facts.live and facts.live.hold.versions:
        hold, published = keep_hold(request, swarm, facts.live, published)

    drafts = draft_services(request, swarm, published, facts)
    visible_names = [visible_names_of(swarm, draft.spec, draft.accepts_requests) for draft in drafts]
    running = [names for names in existing if names.stack == request.name]
    isolation = plan_isolation(request, swarm, visible_names, running, others)

    # Choose the nodes, the order and each service's action.
    placement = place(request, swarm, drafts, facts)
    needs, cycles = plan_dependencies(request)
    services = plan_services(request, swarm, facts, resolved.file, drafts, placement, needs, hold)

    specs = [*fallback, *(service.spec for service in swarm.services.values())]
    networks = plan_networks(
        request, swarm, frozenset(id_ for spec in specs for id_ in spec.template.networks)
    )
    shared = [
        check_data_shared_across_stacks(swarm, draft, placement.nodes[draft.key])
        for draft in drafts
        if draft.key in placement.nodes
    ]

    # Find the services to remove.
    unplanned = [
        service.spec for name, service in swarm.services_of(request.name).items() if name not in services
    ]
    removals = sorted(
        spec.name
        for spec in unplanned
        if (request.prune or spec.is_hook_or_helper) and spec.name not in hold.steps
    )
    serving = [
        draft for draft in drafts if draft.name in services and services[draft.name].is_expected_to_serve
    ]

    # Find the volumes that are lost, are new, or need files from running containers.
    lost = lost_data(swarm, drafts, facts)
    new = new_data(swarm, drafts, facts)
    copies, uncopied = plan_copies(swarm, facts.shadowed, placement)

    refusals = [
        *recovery_refusals(swarm, drafts, facts, lost, placement),
        *abandoned_refusals(swarm, drafts, facts, placement, lost.keys() - swarm.may_be_deleted),
        *unreadable_bucket_errors(new - swarm.may_be_deleted, facts),
        *resolved.refusals,
        *route_refusals(request, swarm, written, others),
        *removed_definition_errors(request, visible_names, running, others),
        *isolation.refusals,
        *conflicts(request, swarm, drafts),
        *networks.refusals,
        *continuity_refusals(request, swarm, drafts),
        *folder_refusals(request, swarm, lost.keys() - swarm.may_be_deleted),
        *ownership_refusals(request, swarm, drafts, facts.claims),
        *(refusal for refusals, _ in shared for refusal in refusals),
        *placement.refusals,
        *label_refusals(drafts),
        *uncopied,
        *blocked_one_offs(request, swarm, services, placement),
    ]

    warnings = [
        *(hold_warnings(request, facts.live, hold) if facts.live else ()),
        *recovery_warnings(swarm, lost),
        *resolved.warnings,
        *cycles,
        *kept_volumes,
        *isolation.warnings,
        *label_warnings(swarm, written),
        *volume_label_warnings(request, swarm, drafts),
        *(
            warning
            for draft in drafts
            if draft.name in services
            for warning in (*settings_warnings(draft, services[draft.name].role), *continuity_warnings(draft))
        ),
        *(warning for _, warnings in shared for warning in warnings),
        *placement.warnings,
    ]
    return Plan(
        refusals=list(dict.fromkeys(refusals)),
        warnings=warnings,
        hold=hold,
        services=services,
        removals=removals,
        unpruned={spec.name: spec for spec in unplanned if spec.name not in removals},
        running_one_offs=running_one_offs(request, swarm, services),
        contents=resolved.contents,
        networks_to_remove=networks.to_remove,
        networks_to_create=networks.to_create,
        data_labels=placement.data_labels,
        locations=dict(placement.locations),
        paths_to_search=frozenset(placement.paths_to_search),
        sources_to_read=[source for source in sources_to_read(swarm, drafts) if source.service in services],
        copies=copies,
        new_data=new,
        waits_for_data=bool(lost.keys() - swarm.may_be_deleted),
        alias_removals=isolation.removals,
        visible_names=visible_names,
        routes=[
            route for draft in serving for route in routes_of(draft.spec, token_of(swarm, written[draft.key]))
        ],
        extra_seconds=extra_seconds(swarm, services, removals),
    )


def plan_services(
    request: Request,
    swarm: Swarm,
    facts: Facts,
    file: compose.File,
    drafts: Sequence[Draft],
    placement: Placement,
    needs: Mapping[str, Needs],
    hold: KeptHold,
) -> Mapping[str, ServicePlan]:
    """Returns the plan of each service, preceded by the plans of its `pre_start` hooks.

    needs: each service's dependencies.
    hold: what stays rolled back. Its `steps` are the migrations and hooks that must not run."""
    sites = Sites(request, drafts, needs)
    services = {}
    for draft in drafts:
        service = plan_service(request, swarm, facts, draft, placement, needs[draft.name], sites)
        if file["services"][draft.key].get("pre_start"):
            service = replace(service, spec=service.spec.with_labels({PRE_START_LABEL: "true"}))

        # Hooks that only have to run again wait until the node with the service's data is back.
        begun = frozenset() if draft.key in placement.blocked else facts.begun_steps
        must_wait = service.spec.replicas == 0 or bool({draft.name, pre_start_of(draft.name)} & hold.steps)
        if has_pending_hooks(file, begun, draft) and must_wait:
            # A held service is meant to run without its hooks.
            pending = "held" if service.spec.replicas else "true"
            service = replace(service, spec=service.spec.with_labels({PRE_START_PENDING_LABEL: pending}))
        elif has_pending_hooks(file, begun, draft):
            has_other_files = has_run_other_hooks(begun, draft.spec) and service.spec.mounted
            if has_other_files and not service.is_new_version:
                # Its tasks may have loaded the files that the other version's hooks wrote.
                service = replace(service, action=Action.RESTART, is_forced=True, is_skipped=False)
            hooks = plan_hooks(request, swarm, file, facts.lookups, draft.key, service)
            services.update({hook.name: hook for hook in hooks})
            service = replace(service, needs={hooks[-1].name: Condition.COMPLETED})
        services[service.name] = service
    return with_changing_dependencies(request.name, without_one_offs(services, hold))


def running_one_offs(
    request: Request, swarm: Swarm, services: Mapping[str, ServicePlan]
) -> Mapping[str, frozenset[str]]:
    """Maps each running one-off, such as a migration, to the services that must not change until it exits:
    the one-off itself, the service that it belongs to, and its dependencies."""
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
    only wait until the deployment times out.

    A one-off is a service that runs once, such as a migration."""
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
