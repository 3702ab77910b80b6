"""Shortens the time between an old task's stop and its successor's start, by pulling the image beforehand."""

from collections.abc import Callable, Mapping, Sequence

from deploy.apply.client import StackClient
from deploy.apply.monitor import Monitor
from deploy.apply.report import explain_pull
from deploy.model.logins import auth_header
from deploy.plan.operations import Plan, ServicePlan
from model.service import Lifecycle, Service, State, Task
from model.spec import ServiceSpec
from shared.progress import wait_until
from shared.service_labels import OWNER_LABEL, STACK_LABEL, STEP_LABEL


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
    pulls: dict[str, ServiceSpec] = {}
    for spec in {(spec.template.image, *spec.template.constraints): spec for spec in specs}.values():
        template = {
            "ContainerSpec": {"Image": spec.template.image, "Command": ["/dev/null/pull"]},
            "Placement": {"Constraints": spec.template.constraints},
            "RestartPolicy": {"Condition": "none"},
        }
        login = auth_header(spec.template.image, client.request.registries)
        client.console.say(f"pulls the image of {spec.name}")
        labels = {STACK_LABEL: client.request.name, OWNER_LABEL: client.request.owner, STEP_LABEL: ""}
        puller = {"Labels": labels, "Mode": {"Global": {}}, "TaskTemplate": template}
        pulls[client.call("POST", "/services/create", puller, login)["ID"]] = spec
    ended: dict[str, dict[str, Task]] = {key: {} for key in pulls}

    def have_ended() -> bool:
        before_poll()
        monitor.pause_and_poll()
        for service in monitor.services.values():
            ended.get(service.id, {}).update(
                {task.node_id: task for task in service.tasks if task.has_exited}
            )
        return all(
            node.id in ended[key]
            for key, spec in pulls.items()
            for node in monitor.swarm.fitting(spec.template.constraints)
            if node.takes_tasks
        )

    if pulls:
        wait_until(client.who, client.request.seconds, "the nodes to pull the images", have_ended)
    errors = []
    for key, spec in pulls.items():
        client.call("DELETE", f"/services/{key}")
        tasks = list(ended[key].values())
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
