"""Plans new tasks for some services of a running stack, from its live release instead of a compose file."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from deploy.model.facts import Facts
from deploy.model.logins import registry_of
from deploy.plan.actions import with_changing_dependencies
from deploy.plan.databases import is_application_in_release
from deploy.plan.operations import Action, Condition, Kind, Plan, Role, ServicePlan
from deploy.plan.order import extra_seconds
from model.health import is_failing
from model.one_offs import is_one_off
from model.service import Service
from model.spec import ServiceSpec
from model.swarm import Swarm
from model.traefik import routes_of, token_in


def plan_restart(swarm: Swarm, facts: Facts, spec: ServiceSpec) -> Plan:
    return plan_partial(Kind.RESTART, spec.stack, swarm, facts, {spec.name: spec.forced()})


def plan_partial(
    kind: Kind,
    stack: str,
    swarm: Swarm,
    facts: Facts,
    specs: Mapping[str, ServiceSpec],
    removals: Sequence[str] = (),
) -> Plan:
    """Plans a restart or a rollback, which changes only the services in `specs`. The other long-running
    services are only monitored, and one-offs are left out."""
    running = swarm.services_of(stack)
    records = facts.live.services if facts.live else {}
    services = {}
    for name, service in running.items():
        if is_one_off(service) or name in removals:
            continue
        planned = (
            plan_changed_service(swarm, service, specs[name])
            if name in specs
            else plan_unchanged_service(swarm, service)
        )
        if name not in specs and name in facts.unproven:
            # A deployment has left it as it is, and it may never become healthy.
            planned = replace(planned, was_failing=True)

        # Without a compose file, the dependencies and the role come from the stored release.
        if record := records.get(name):
            planned = replace(
                planned,
                needs={
                    other: Condition.STARTED for other in record.needs if other in specs and name in specs
                },
                is_built=record.is_built,
                role=Role[record.role],
                is_application=is_application_in_release(service.spec, record),
                behind=frozenset(record.behind),
            )
        services[name] = replace(
            planned, has_listened=facts.listening.get(name), open_ports=facts.open_ports.get(name, ())
        )

    serving = (service.spec for service in services.values() if service.is_expected_to_serve)
    return Plan(
        kind=kind,
        removals=removals,
        services=with_changing_dependencies(stack, services),
        unpruned={
            name: service.spec for name, service in running.items() if name not in {*services, *removals}
        },
        routes=[route for spec in serving for route in routes_of(spec, token_in(spec))],
        extra_seconds=extra_seconds(swarm, services, removals),
    )


def plan_changed_service(swarm: Swarm, service: Service, spec: ServiceSpec) -> ServicePlan:
    """Returns the plan that updates a running service to `spec`, by restarting, scaling or relabelling it."""
    # Only the ForceUpdate counter differs, so this is a plain restart.
    if spec == service.spec.forced():
        return ServicePlan(spec, Action.RESTART, service.lifecycle, is_forced=True, gets_login=False)

    if spec.template == service.spec.template and spec.ports == service.spec.ports:
        if spec.replicas != service.spec.replicas:
            return ServicePlan(spec, Action.SCALE, service.lifecycle, gets_login=False)
        return replace(
            plan_unchanged_service(swarm, service),
            spec=spec,
            is_skipped=service.has_unscheduled_task,
            gets_login=False,
        )

    has_new_registry = registry_of(spec.template.image) != registry_of(service.spec.template.image)
    return ServicePlan(
        spec, Action.RESTART, service.lifecycle, is_new_version=True, gets_login=has_new_registry
    )


def plan_unchanged_service(swarm: Swarm, service: Service) -> ServicePlan:
    was_failing = is_failing(swarm, service, service.lifecycle)
    return ServicePlan(service.spec, Action.KEEP, service.lifecycle, is_skipped=True, was_failing=was_failing)
