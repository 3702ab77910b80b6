"""Adds the readiness check to a plan, after it has tried whether the images can run it."""

from collections.abc import Callable

from deploy.apply.client import StackClient
from deploy.apply.helpers import run_helpers
from deploy.apply.monitor import Monitor
from deploy.plan.operations import Plan
from deploy.plan.readiness import SHELL, candidates, with_readiness_checks
from model.service import State
from model.swarm import Swarm


def add_readiness_checks(
    client: StackClient, swarm: Swarm, plan: Plan, before_poll: Callable[[], None]
) -> Plan:
    if not client.request.readiness_check:
        return plan

    specs = [service.spec for service in candidates(plan)]
    tasks = (task for service in swarm.services_of(client.request.name).values() for task in service.tasks)
    with_shell = {
        task.template.image for task in tasks if task.template.readiness_ports and task.state is State.RUNNING
    }
    unknown = {spec.template.image: spec for spec in specs if spec.template.image not in with_shell}
    if unknown:
        client.console.say(f"pulls the image of {', '.join(spec.name for spec in unknown.values())}")
        helpers = [(spec, {"Command": [SHELL, "-c", "true"]}) for spec in unknown.values()]
        monitor = Monitor(client.who, client.request.name)
        results = run_helpers(client, monitor, helpers, "the nodes to pull the images", before_poll)
        # The deployment reports an image that cannot be pulled.
        with_shell |= {
            image
            for image, tried in zip(unknown, results)
            if any(task.state is State.COMPLETE or task.lacks_its_image for task in tried)
        }
    return with_readiness_checks(
        plan, swarm, {spec.name for spec in specs if spec.template.image in with_shell}
    )
