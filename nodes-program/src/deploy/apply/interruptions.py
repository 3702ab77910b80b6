"""Ensures that a task is stopped only once every node that may get its replacement has the image."""

from collections.abc import Callable, Iterator, Mapping

from deploy.apply.client import StackClient
from deploy.apply.handover import port_names
from deploy.apply.monitor import Monitor
from deploy.apply.pulls import pull_errors, pull_images
from deploy.inspect.silent_registries import silent_registry_errors
from deploy.plan.operations import Action, Kind, Plan
from model.service import Lifecycle, Service

# A task with a command that does not exist pulls its image, and runs nothing of that image.
NO_COMMAND = ["/dev/null/pull"]


def services_with_downtime(plan: Plan, services: Mapping[str, Service]) -> Iterator[str]:
    """Yields the names of the services whose new tasks start only after a running task has stopped serving.
    In any other update, the old task keeps serving if the pull fails."""
    yield from (source.service for source in plan.copies)

    final = {**plan.unpruned, **{name: service.spec for name, service in plan.services.items()}}
    changing = {
        name: service
        for name, service in plan.services.items()
        if service.action.changes_tasks and service.spec.replicas
    }

    for name, old in services.items():
        if not old.is_running or old.lifecycle is Lifecycle.ONE_OFF:
            continue
        new = changing.get(name)
        if new and new.action is Action.RESTART and (new.misplaced or not new.spec.starts_first):
            yield name

        # handover.py takes these volumes and ports from the old service before another service gets them.
        data = old.spec.data - (final[name].mounted if name in final else frozenset())
        ports = port_names(old.spec) - port_names(final.get(name))
        for successor in changing.values():
            if data & successor.spec.data or ports & port_names(successor.spec):
                yield from changing.keys() & {name, successor.name}


def pull_before_stopping(
    client: StackClient, monitor: Monitor, plan: Plan, before_poll: Callable[[], None]
) -> list[str]:
    """Pulls the images of the services whose old tasks stop first, and returns an error for each failed pull.
    An unchanged image is pulled too, because the new task may start on another node."""
    specs = [plan.services[name].spec for name in sorted(set(services_with_downtime(plan, monitor.services)))]
    running = {(task.template.image, task.node_id): task for task in monitor.tasks() if task.is_running}
    earlier_pulls = {**plan.pulls, **running}
    unchecked = [
        spec
        for spec in specs
        if any(
            (spec.template.image, node.id) not in earlier_pulls
            for node in monitor.swarm.available_nodes(spec.template.constraints)
        )
    ]

    # The plan of `up` is refused earlier if a registry does not respond.
    if plan.kind is not Kind.UP and (
        errors := list(silent_registry_errors(client.request, monitor.swarm, plan, unchecked, {}))
    ):
        return [f"{error}." for error in errors]

    pulls = {**pull_images(client, monitor, unchecked, NO_COMMAND, before_poll), **earlier_pulls}
    return [line for spec in specs for line in pull_errors(client.console, monitor, spec, pulls)]
