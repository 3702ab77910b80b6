"""Counts the HEALTHCHECK of an image like one in the compose file, and lets new tasks pass their first health
check sooner. By default Docker waits for a whole `interval`."""

from collections.abc import Mapping
from dataclasses import replace

from deploy.model.facts import ImageConfig
from deploy.plan.operations import Plan, ServicePlan
from deploy.plan.outages import with_order
from model.service import Lifecycle
from model.spec import NANOSECONDS, ServiceSpec, TaskTemplate
from model.swarm import Swarm
from shared.service_labels import IMAGE_CHECK_LABEL

START_INTERVAL_VERSION = 25
# The extra nanosecond tells this value from one that a compose file has set.
START_INTERVAL = NANOSECONDS + 1
DEFAULT_INTERVAL = 30 * NANOSECONDS


def with_health_checks(plan: Plan, swarm: Swarm, images: Mapping[str, ImageConfig]) -> Plan:
    """Changes only the services that get a new version anyway."""
    has_start_interval = all(node.engine_version[:2] >= str(START_INTERVAL_VERSION) for node in swarm.nodes)
    awaited = {name for service in plan.services.values() for name in service.needs}

    def changed(service: ServicePlan) -> ServicePlan:
        spec, running = service.spec, swarm.services.get(service.name)
        image, test = (
            images[spec.template.image],
            (spec.template.container.get("Healthcheck") or {}).get("Test"),
        )
        if test == ["NONE"] or not (test or image.has_health_check):
            return service
        spec = spec if test else with_image_check(spec, service.lifecycle)
        # On an empty volume, a database first runs a temporary server, which an early check would find.
        has_its_data = running is not None and bool(spec.data) and spec.data <= running.spec.data
        may_initialize = not has_its_data and (service.role.keeps_state or running is None)
        if has_start_interval and not (may_initialize and service.name in awaited):
            spec = spec.with_template(with_early_check(spec.template, image))
        return replace(service, spec=spec)

    new = {name: changed(service) for name, service in plan.services.items() if service.is_new_version}
    return replace(plan, services={**plan.services, **new})


def with_image_check(spec: ServiceSpec, lifecycle: Lifecycle) -> ServiceSpec:
    return with_order(spec.with_labels({IMAGE_CHECK_LABEL: "true"}), lifecycle)


def with_early_check(template: TaskTemplate, image: ImageConfig) -> TaskTemplate:
    own = template.container.get("Healthcheck") or {}
    check = {**image.durations, **{key: value for key, value in own.items() if value}}
    interval = check.get("Interval") or DEFAULT_INTERVAL
    if check.get("StartInterval") or interval <= START_INTERVAL:
        return template
    # Docker uses the start interval only in the start period, in which failures do not count.
    early = {**own, "StartInterval": START_INTERVAL, "StartPeriod": check.get("StartPeriod") or interval}
    return template.with_container(Healthcheck=early)


def without_early_check(running: TaskTemplate, written: TaskTemplate) -> TaskTemplate:
    check, own = (template.container.get("Healthcheck") or {} for template in (running, written))
    if check.get("StartInterval") != START_INTERVAL:
        return running
    return running.with_container(
        Healthcheck={**check, "StartInterval": 0, "StartPeriod": own.get("StartPeriod")}
    )
