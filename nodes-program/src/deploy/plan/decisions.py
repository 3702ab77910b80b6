"""Makes a deployment's decisions: the specs, nodes, order and action of its services, and its networks.
planner.py checks these decisions against the rules."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from deploy.model import compose
from deploy.model.facts import Facts
from deploy.model.request import Request
from deploy.plan.actions import plan_service, with_changing_dependencies
from deploy.plan.aliases import IsolationPlan, isolate, plan_isolation
from deploy.plan.assets import with_asset_volumes
from deploy.plan.drafts import Draft, draft_services, written_specs
from deploy.plan.encryption import EncryptionCheck, check_encryption
from deploy.plan.folders import keep_volumes
from deploy.plan.hold import keep_hold, without_one_offs
from deploy.plan.networks import NetworkPlan, plan_networks
from deploy.plan.operations import Action, Condition, KeptHold, Needs, PlanWarning, ServicePlan
from deploy.plan.order import plan_dependencies
from deploy.plan.placement import Placement, place
from deploy.plan.pre_start import has_pending_hooks, has_run_other_hooks, plan_hooks
from deploy.plan.recovery import (
    lost_data,
    new_data,
)
from deploy.plan.shadowed import plan_copies
from deploy.plan.sites import Sites
from deploy.plan.traefik_labels import publish
from deploy.plan.versions import Resolved, resolve
from model.shadowed import Source
from model.spec import ServiceSpec
from model.swarm import Swarm
from model.visible_names import VisibleNames, running_visible_names, visible_names_of
from model.volume import not_given_up
from release.record import pre_start_of
from shared.service_labels import PRE_START_LABEL, PRE_START_PENDING_LABEL


@dataclass(frozen=True)
class Names:
    """The network aliases and Traefik names that a deployment has to consider."""

    planned: Sequence[VisibleNames]
    # The names of this stack's running services.
    running: Sequence[VisibleNames]
    # The names that other stacks use or have reserved.
    others: Sequence[VisibleNames]


@dataclass(frozen=True)
class Decisions:
    # The request in which local folders that were volumes before are still volumes.
    request: Request
    swarm: Swarm
    # The facts with the digests that the services will run.
    facts: Facts
    resolved: Resolved
    # The specs as the compose file defines them, by compose service name.
    written: Mapping[str, ServiceSpec]
    hold: KeptHold
    drafts: Sequence[Draft]
    names: Names
    isolation: IsolationPlan
    placement: Placement
    services: Mapping[str, ServicePlan]
    networks: NetworkPlan
    encryption: EncryptionCheck
    # The volumes and paths that the swarm has had and no node has now, each with a service that needs it.
    lost: dict[str, Draft]
    # The volumes and paths that would start empty.
    new: frozenset[str]
    # The container paths whose files are copied into new volumes, and the errors that prevent other copies.
    copies: Sequence[Source]
    copy_refusals: Sequence[str]
    cycle_warnings: Sequence[PlanWarning]
    kept_volume_warnings: Sequence[PlanWarning]

    @property
    def data_to_restore(self) -> frozenset[str]:
        """The lost volumes and paths that `deleteData` does not cover."""
        return not_given_up(self.swarm, self.lost)

    @property
    def planned_drafts(self) -> list[Draft]:
        """The drafts without the one-offs that a rollback keeps from running."""
        return [draft for draft in self.drafts if draft.name in self.services]


def decide(request: Request, swarm: Swarm, facts: Facts, fallback: Sequence[ServiceSpec]) -> Decisions:
    # Translate the compose file into service specs, with image digests.
    request, kept_volumes = keep_volumes(
        request, swarm, not_given_up(swarm, facts.before_recovery | facts.in_bucket)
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
    published = {key: with_asset_volumes(spec, spec.asset_folders) for key, spec in published.items()}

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
    copies, copy_refusals = plan_copies(swarm, facts.shadowed, placement)
    return Decisions(
        request=request,
        swarm=swarm,
        facts=facts,
        resolved=resolved,
        written=written,
        hold=hold,
        drafts=drafts,
        names=Names(visible_names, running, others),
        isolation=isolation,
        placement=placement,
        services=services,
        networks=networks,
        encryption=check_encryption(request, swarm, facts.is_recovery),
        lost=lost_data(swarm, drafts, facts),
        new=new_data(swarm, drafts, facts),
        copies=copies,
        copy_refusals=copy_refusals,
        cycle_warnings=cycles,
        kept_volume_warnings=kept_volumes,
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
    hold: what stays rolled back. Its `steps` are the one-offs and hooks that must not run."""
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
