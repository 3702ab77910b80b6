"""Counts the HEALTHCHECK of an image like one in the compose file, and adapts when Docker runs a check.

- A new task passes its first check sooner. By default Docker waits for a whole `interval`.
- A database is not killed while it initializes its volume. Its next task would skip the rest.
"""

from collections.abc import Mapping
from dataclasses import replace
from typing import Optional

from deploy.model.facts import ImageConfig
from deploy.plan.operations import Plan, Role, ServicePlan
from deploy.plan.outages import with_update_order
from model.service import Lifecycle
from model.spec import NANOSECONDS, ServiceSpec, TaskTemplate
from model.swarm import Swarm
from shared.service_labels import IMAGE_CHECK_LABEL

START_INTERVAL_VERSION = 25
# The extra nanosecond tells these values from those that a compose file has set.
START_INTERVAL = NANOSECONDS + 1
# It outlasts the deployment, which leaves a new database running. The first check that passes ends it.
INITIALIZATION_PERIOD = 24 * 3600 * NANOSECONDS + 1
DEFAULT_INTERVAL = 30 * NANOSECONDS


def with_health_checks(plan: Plan, swarm: Swarm, images: Mapping[str, ImageConfig]) -> Plan:
    """Returns the plan with health checks that run early, and that give a new database time to initialize.
    Only services that get a new version are changed, so that no task restarts for this alone."""
    has_start_interval = has_start_intervals(swarm)
    dependencies = {name for service in plan.services.values() for name in service.needs}
    new_data = {label.name for label in plan.data_labels if label.is_new}

    def with_adapted_check(service: ServicePlan) -> ServicePlan:
        """Returns a service's plan with adjusted health check timing: an early first check where that is
        safe, and a long start period for a database with a new volume. A service without a check is
        unchanged."""
        spec = service.spec
        running = swarm.services.get(service.name)
        image = images[spec.template.image]
        test = (spec.template.container.get("Healthcheck") or {}).get("Test")
        if test == ["NONE"] or not (test or image.has_health_check):
            return service

        spec = spec if test else with_image_check(spec, service.lifecycle)
        kept_data = (running.spec.data if running else frozenset()) - new_data
        initializes = service.role is Role.DATABASE and not spec.data <= kept_data
        # A new database first runs a temporary server, which an early check would find.
        is_early = not ((initializes or running is None) and service.name in dependencies)

        if has_start_interval and is_early:
            spec = spec.with_template(with_early_check(spec.template, image))
        if initializes:
            spec = spec.with_template(with_time_to_initialize(spec.template, image, has_start_interval))
        return replace(service, spec=spec)

    adapted = {
        name: with_adapted_check(service) for name, service in plan.services.items() if service.is_new_version
    }
    return replace(plan, services={**plan.services, **adapted})


def has_start_intervals(swarm: Swarm) -> bool:
    return all(node.engine_version[:2] >= str(START_INTERVAL_VERSION) for node in swarm.nodes)


def with_image_check(spec: ServiceSpec, lifecycle: Lifecycle) -> ServiceSpec:
    return with_update_order(spec.with_labels({IMAGE_CHECK_LABEL: "true"}), lifecycle)


def effective_check(template: TaskTemplate, image: ImageConfig) -> Mapping[str, int]:
    """Returns the durations of a service's health check, with those of its image as defaults."""
    written = template.container.get("Healthcheck") or {}
    return {**image.durations, **{key: value for key, value in written.items() if value}}


def with_durations(template: TaskTemplate, **durations: Optional[int]) -> TaskTemplate:
    return template.with_container(Healthcheck={**(template.container.get("Healthcheck") or {}), **durations})


def with_early_check(template: TaskTemplate, image: ImageConfig) -> TaskTemplate:
    """Returns the template with a health check that runs every second while the task starts, unless the check
    already has a start interval or is as frequent."""
    check = effective_check(template, image)
    interval = check.get("Interval") or DEFAULT_INTERVAL
    if check.get("StartInterval") or interval <= START_INTERVAL:
        return template
    # Docker uses the start interval only in the start period, in which failures do not count.
    period = check.get("StartPeriod") or interval
    return with_durations(template, StartInterval=START_INTERVAL, StartPeriod=period)


def with_time_to_initialize(
    template: TaskTemplate, image: ImageConfig, has_start_interval: bool
) -> TaskTemplate:
    """Returns the template with a long start period, so that Docker does not kill an initializing
    database."""
    check = effective_check(template, image)
    if has_start_interval and not check.get("StartPeriod") and not check.get("StartInterval"):
        # Otherwise the start period would make Docker run the check every 5 seconds.
        template = with_durations(template, StartInterval=check.get("Interval") or DEFAULT_INTERVAL)
    return with_durations(template, StartPeriod=INITIALIZATION_PERIOD)


def with_written_timing(running: TaskTemplate, written: TaskTemplate) -> TaskTemplate:
    """Undoes a deployment's adjustments to a running health check, by taking the start interval and start
    period from `written`, the compose file's template. The adjustments are recognized by their special
    values."""
    check, wanted = (template.container.get("Healthcheck") or {} for template in (running, written))
    if check.get("StartInterval") != START_INTERVAL and check.get("StartPeriod") != INITIALIZATION_PERIOD:
        return running
    return with_durations(
        running, StartInterval=wanted.get("StartInterval"), StartPeriod=wanted.get("StartPeriod")
    )
