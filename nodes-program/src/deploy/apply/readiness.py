"""Adds the readiness check to a plan, after it has tried whether the images can run it."""

from collections.abc import Callable
from dataclasses import replace

from deploy.apply.client import StackClient
from deploy.apply.monitor import Monitor
from deploy.apply.pulls import pull_images
from deploy.plan.operations import Plan, Pulls
from deploy.plan.readiness import SHELL, candidates, with_readiness_checks
from model.service import State
from model.swarm import Swarm


def add_readiness_checks(
    client: StackClient, swarm: Swarm, plan: Plan, before_poll: Callable[[], None]
) -> Plan:
    """Returns the plan with a health check that waits for the routed ports, for each service that needs such
    a check. The check needs a shell, so each new image is first pulled and tested for a shell."""
    if not client.request.readiness_check:
        return plan

    specs = [service.spec for service in candidates(plan)]
    tasks = (task for service in swarm.services_of(client.request.name).values() for task in service.tasks)
    with_shell = {
        task.template.image for task in tasks if task.template.readiness_ports and task.state is State.RUNNING
    }
    if unknown := [spec for spec in specs if spec.template.image not in with_shell]:
        monitor = Monitor(client.who, client.request.name)
        plan = replace(plan, pulls=pull_images(client, monitor, unknown, [SHELL, "-c", "true"], before_poll))

    checked = {spec.name for spec in specs if not lacks_shell(spec.template.image, plan.pulls)}
    return with_readiness_checks(plan, swarm, checked)


def lacks_shell(image: str, pulls: Pulls) -> bool:
    """Returns whether the test tasks in `pulls` show that an image has no shell. Only a task in the state
    `failed` has had its image, and could not run the shell. A task that was rejected, or has not finished,
    shows nothing about the image."""
    states = {task.state for (pulled, _), task in pulls.items() if pulled == image and task}
    return State.FAILED in states and State.COMPLETE not in states
