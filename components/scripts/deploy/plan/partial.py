"""Plans new tasks for some services of a running stack, from its live release instead of a compose file."""

from collections.abc import Mapping
from dataclasses import replace

from deploy.model.facts import Facts
from deploy.model.logins import registry_of
from deploy.plan.actions import with_changing_dependencies
from deploy.plan.operations import Action, Condition, Plan, Role, ServicePlan
from deploy.plan.order import extra_seconds
from deploy.plan.releases import is_one_off
from model.health import is_failing
from model.releases import ServiceRecord
from model.service import Service
from model.spec import ServiceSpec
from model.swarm import Swarm
from model.traefik import routes_of, token_in


def plan_partial(
    stack: str,
    swarm: Swarm,
    facts: Facts,
    records: Mapping[str, ServiceRecord],
    specs: Mapping[str, ServiceSpec],
) -> Plan:
    """specs: those of the services that change. The other servers are watched, and one-offs are left out."""
    running = swarm.services_of(stack)
    services = {}
    for name, service in running.items():
        if is_one_off(service):
            continue
        planned = changed(service, specs[name]) if name in specs else kept(swarm, service)
        if record := records.get(name):
            planned = replace(
                planned,
                needs={
                    other: Condition.STARTED for other in record.needs if other in specs and name in specs
                },
                is_built=record.is_built,
                role=Role[record.role],
                behind=frozenset(record.behind),
            )
        services[name] = replace(planned, has_listened=facts.listening.get(name))

    serving = (service.spec for service in services.values() if service.is_expected_to_serve)
    return Plan(
        is_partial=True,
        services=with_changing_dependencies(stack, services),
        unpruned={name: service.spec for name, service in running.items() if name not in services},
        routes=[route for spec in serving for route in routes_of(spec, token_in(spec))],
        extra_seconds=extra_seconds(swarm, services, []),
    )


def changed(service: Service, spec: ServiceSpec) -> ServicePlan:
    if spec == service.spec.forced():
        return ServicePlan(spec, Action.RESTART, service.lifecycle, is_forced=True, gets_login=False)

    has_moved = registry_of(spec.template.image) != registry_of(service.spec.template.image)
    return ServicePlan(spec, Action.RESTART, service.lifecycle, is_new_version=True, gets_login=has_moved)


def kept(swarm: Swarm, service: Service) -> ServicePlan:
    was_failing = is_failing(swarm, service, service.lifecycle)
    return ServicePlan(service.spec, Action.KEEP, service.lifecycle, is_skipped=True, was_failing=was_failing)
