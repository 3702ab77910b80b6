"""Shortens the time between an old task's stop and its successor's start, by pulling the image beforehand."""

from collections.abc import Callable, Mapping, Sequence

from deploy.apply.client import StackClient
from deploy.apply.helpers import run_helpers
from deploy.apply.monitor import Monitor
from deploy.apply.report import explain_pull
from deploy.plan.operations import Plan, ServicePlan
from model.service import Lifecycle, Service, State
from model.spec import ServiceSpec


def interrupted(plan: Plan, running: Mapping[str, Service]) -> list[tuple[ServiceSpec, ServicePlan]]:
    """Returns the running services that stop before their successors start, each with its successor."""
    return [
        (old.spec, new)
        for new in plan.services.values()
        if new.action.changes_tasks and new.spec.replicas and new.lifecycle is not Lifecycle.ONE_OFF
        for name in (new.name, *plan.removals)
        if (old := running.get(name)) and old.is_running
        if (not new.spec.starts_first if name == new.name else old.spec.data & new.spec.data)
    ]


def pull_images(
    client: StackClient, monitor: Monitor, specs: Sequence[ServiceSpec], before_poll: Callable[[], None]
) -> list[str]:
    """Pulls each service's image on the nodes that may run it. Returns an error for an image that none of
    them could pull. A task with a command that does not exist pulls its image, and runs nothing of it."""
    specs = list({(spec.template.image, *spec.template.constraints): spec for spec in specs}.values())
    for spec in specs:
        client.console.say(f"pulls the image of {spec.name}")
    helpers = [(spec, {"Command": ["/dev/null/pull"]}) for spec in specs]
    results = run_helpers(client, monitor, helpers, "the nodes to pull the images", before_poll)

    errors = []
    for spec, tasks in zip(specs, results):
        if all(task.state is State.REJECTED for task in tasks):
            limit = client.request.setting("timeoutSeconds")
            reason = tasks[0].error if tasks else f"no node has finished within `{limit}`"
            errors.append(f"{spec.name} was not stopped, because its new image could not be pulled: {reason}")
            errors += [
                f"  {explain_pull(client.console, monitor, task)}"
                for task in tasks[:1]
                if task.lacks_its_image
            ]
    return errors
