"""Stops the services that use a volume or path while the CLI copies it, and starts them again afterwards."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass

from data.labels import HELD
from data.pins import change_service, pinned
from data.survey import Survey, tasks_of_services
from deploy.inspect.parse import parse_services
from deploy.model.service import Lifecycle, Service
from deploy.model.spec import Mode, Scale, ServiceSpec
from shared.engine import Json
from shared.service_labels import LIFECYCLE_LABEL
from volumes.group import Group, live_tasks, would_run_again
from volumes.records import listed, set_records

# How long a container may take to stop, beyond its `stop_grace_period`.
STOP_SECONDS = 120


@dataclass
class Hold:
    # The message for the CLI: the services that are being stopped, how many seconds they may take to stop,
    # and the one-offs that were scaled to 0.
    announcement: Json
    # Whether the data stays on its original node, in which case the node's labels are restored afterwards.
    stays: bool = True


@contextmanager
def held(survey: Survey, group: Group) -> Iterator[Hold]:
    """Stops a group's services by changing the node's data labels so that they no longer match the services'
    constraints. When the `with` block exits, even with an error, restores the labels and restarts the
    services, unless the data has moved to another node."""
    completed = prepare(survey, group)
    grace = max((service.spec.template.stop_seconds for service in group.due), default=0)
    stopped = [service.name for service in group.due]
    hold = Hold({"stopped": stopped, "seconds": int(grace) + STOP_SECONDS, "completed": completed})
    try:
        set_records(survey, group.node, {name: f"{HELD}{mark}" for name, mark in group.marks.items()})
        yield hold
    finally:
        if hold.stays:
            set_records(survey, group.node, group.marks)
            restart(survey, group.due)


def prepare(survey: Survey, group: Group) -> list[str]:
    """Pins a group's services, so that a change of the node's data labels will stop them. Returns the
    completed one-offs, which it scales to 0 so that they do not run again."""
    completed = [service.name for service in group.services if would_run_again(group, service)]
    survey.save()
    for service in group.services:
        pin(survey, group, service, service.name in completed)
    return completed


def pin(survey: Survey, group: Group, service: Service, is_completed: bool) -> None:
    """Pins a service to the group's node, which restarts no task because the node already meets the
    constraint. Scales a completed one-off to 0 in the same update."""

    def changed(body: Json) -> Json:
        spec = without_tasks(ServiceSpec(body)).body if is_completed else body
        return pinned(survey, spec, listed(survey, group.node)) if group.lacks_pin(service) else spec

    change_service(survey, entry_of(survey, service), changed)


def without_tasks(spec: ServiceSpec) -> ServiceSpec:
    if spec.mode is Mode.REPLICATED_JOB:
        settings = {**spec.body["Mode"][spec.mode.value], "TotalCompletions": 0}
        return spec.changed(Mode={spec.mode.value: settings})
    return spec.with_labels({LIFECYCLE_LABEL: Lifecycle.ONE_OFF.value}).stopped(Scale.COMPLETED)


def restart(survey: Survey, services: Sequence[Service]) -> None:
    """Forces an update of the services that the swarm does not restart automatically, such as those with
    `restart: "no"`."""

    def forced(spec: Json) -> Json:
        task = spec["TaskTemplate"]
        return {**spec, "TaskTemplate": {**task, "ForceUpdate": task.get("ForceUpdate", 0) + 1}}

    for service in poll(survey, services):
        if not service.spec.template.always_restarts and len(live_tasks(service)) < service.spec.replicas:
            change_service(survey, entry_of(survey, service), forced)


def poll(survey: Survey, services: Sequence[Service]) -> list[Service]:
    """Returns these services again, with their current tasks from the engine."""
    tasks = tasks_of_services(survey.who, [service.id for service in services])
    return list(parse_services([entry_of(survey, service) for service in services], tasks).values())


def entry_of(survey: Survey, service: Service) -> Json:
    return next(entry for entry in survey.services if entry["ID"] == service.id)
