"""Removes network aliases (short names) from running services with a rolling update. The services may belong
to other stacks.

That is a deployment's only change to another stack, and it happens only while no other deployment runs.
"""

from collections import defaultdict
from collections.abc import Sequence
from functools import partial

from client.update import restore_service, update_service
from deploy.apply.client import StackClient
from deploy.apply.evidence import lines_of
from deploy.apply.failures import FailureDetector
from deploy.apply.monitor import Monitor
from deploy.apply.report import explain
from deploy.plan.operations import Action, AliasRemoval, ServicePlan
from deploy.plan.order import extra_seconds
from model.health import is_failing
from model.service import Service
from model.spec import ServiceSpec
from model.swarm import Swarm
from shared.progress import wait_until


def remove_aliases(client: StackClient, swarm: Swarm, removals: Sequence[AliasRemoval]) -> None:
    """Removes the aliases, and rolls a service back if its update fails. The caller must ensure that no other
    deployment is running."""
    by_service: dict[str, list[AliasRemoval]] = defaultdict(list)
    for removal in removals:
        by_service[removal.service].append(removal)

    for name, service_removals in sorted(by_service.items()):
        aliases = " and ".join(f"`{removal.name}` on {removal.network}" for removal in service_removals)
        client.console.say(
            f"plan: restart {name} without the alias {aliases}, because two stacks use that alias"
        )
        service = swarm.services[name]
        errors = restart_without_aliases(client, swarm, service, service_removals)
        if not errors:
            continue
        restore_service(client.who, service.spec)
        text = f"{name} could not be restarted without the alias {aliases}, and was rolled back"
        if any(removal.is_required for removal in service_removals):
            client.console.fail("\n".join([f"{text}. Repair that service, and try again.", *errors]))
        client.console.warn(f"{text}: {errors[0]}")


def restart_without_aliases(
    client: StackClient, swarm: Swarm, service: Service, removals: Sequence[AliasRemoval]
) -> list[str]:
    """Updates a service to remove its aliases, and returns the errors. If the service was already failing,
    the update counts as successful as soon as the old tasks have stopped."""
    name = service.name
    seconds = client.request.seconds
    monitor = Monitor(client.who, service.spec.stack)
    current = monitor.services[name]
    was_failing = is_failing(monitor.swarm, current, current.lifecycle)
    old_tasks = {task.id for task in monitor.swarm.active_tasks(current)}
    update_service(client.who, name, partial(without_aliases, swarm, removals))
    plan = ServicePlan(current.spec, Action.RESTART, current.lifecycle)
    monitor.watch([plan])
    timeout = seconds + extra_seconds(swarm, {name: plan}, [])

    def have_old_tasks_stopped() -> bool:
        latest = monitor.services.get(name)
        return not latest or old_tasks.isdisjoint(task.id for task in monitor.swarm.active_tasks(latest))

    def poll() -> bool:
        monitor.pause_and_poll()
        return have_old_tasks_stopped()

    if was_failing:
        is_done = wait_until(client.who, timeout, f"the tasks of {name} to stop", poll)
        return [] if is_done else [f"{name} still has a task with the alias."]

    detector = FailureDetector(monitor, timeout)
    while not (poll() and monitor.health(name).is_final):
        if failures := detector.check_and_resume(client.console.say, [name]):
            return lines_of(client.console, explain(client.console, monitor, failures, seconds))
    return []


def without_aliases(swarm: Swarm, removals: Sequence[AliasRemoval], spec: ServiceSpec) -> ServiceSpec:
    for removal in removals:
        spec = spec.without_aliases(swarm.networks[removal.network].id, [removal.name])
    return spec
