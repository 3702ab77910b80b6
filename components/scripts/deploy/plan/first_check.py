"""Lets new tasks pass their first health check sooner. By default Docker waits for a whole `interval`."""

from collections.abc import Mapping
from dataclasses import replace

from deploy.model.facts import ImageConfig
from deploy.plan.operations import Plan, ServicePlan
from model.spec import NANOSECONDS, TaskTemplate
from model.swarm import Swarm

START_INTERVAL_VERSION = 25
# The extra nanosecond tells this value from one that a compose file has set.
START_INTERVAL = NANOSECONDS + 1
DEFAULT_INTERVAL = 30 * NANOSECONDS


def with_early_checks(plan: Plan, swarm: Swarm, images: Mapping[str, ImageConfig]) -> Plan:
    """Changes only the services that get a new version anyway."""
    if any(node.engine_version[:2] < str(START_INTERVAL_VERSION) for node in swarm.nodes):
        return plan

    def changed(service: ServicePlan) -> ServicePlan:
        template = service.spec.template
        image, own = images[template.image], template.container.get("Healthcheck") or {}
        check = {**image.durations, **{key: value for key, value in own.items() if value}}
        interval = check.get("Interval") or DEFAULT_INTERVAL
        is_checked = own["Test"] != ["NONE"] if own.get("Test") else image.has_health_check
        if not is_checked or check.get("StartInterval") or interval <= START_INTERVAL:
            return service
        # Docker uses the start interval only in the start period, in which failures do not count.
        early = {**own, "StartInterval": START_INTERVAL, "StartPeriod": check.get("StartPeriod") or interval}
        return replace(service, spec=service.spec.with_template(template.with_container(Healthcheck=early)))

    new = {name: changed(service) for name, service in plan.services.items() if service.is_new_version}
    return replace(plan, services={**plan.services, **new})


def without_early_check(running: TaskTemplate, written: TaskTemplate) -> TaskTemplate:
    check, own = (template.container.get("Healthcheck") or {} for template in (running, written))
    if check.get("StartInterval") != START_INTERVAL:
        return running
    return running.with_container(
        Healthcheck={**check, "StartInterval": 0, "StartPeriod": own.get("StartPeriod")}
    )
