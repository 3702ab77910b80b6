"""Runs temporary services with the images of a stack's services, once on each node that may run those."""

from collections.abc import Callable, Sequence

from deploy.apply.client import StackClient
from deploy.apply.monitor import Monitor
from deploy.model.logins import auth_header
from model.service import Task
from model.spec import ServiceSpec
from shared.engine import Json
from shared.progress import wait_until
from shared.service_labels import HELPER_OF_LABEL, OWNER_LABEL, STACK_LABEL


def run_helpers(
    client: StackClient,
    monitor: Monitor,
    helpers: Sequence[tuple[ServiceSpec, Json]],
    what: str,
    before_poll: Callable[[], None],
) -> list[list[Task]]:
    """Returns the tasks of each helper that have exited in time. helpers: a service, and the helper's
    container settings."""
    specs: dict[str, ServiceSpec] = {}
    for spec, container in helpers:
        template = {
            "ContainerSpec": {"Image": spec.template.image, **container},
            "Placement": {"Constraints": spec.template.constraints},
            "RestartPolicy": {"Condition": "none"},
        }
        login = auth_header(spec.template.image, client.request.registries)
        labels = {STACK_LABEL: client.request.name, OWNER_LABEL: client.request.owner, HELPER_OF_LABEL: ""}
        body = {"Labels": labels, "Mode": {"Global": {}}, "TaskTemplate": template}
        specs[client.call("POST", "/services/create", body, login)["ID"]] = spec
    exited: dict[str, dict[str, Task]] = {key: {} for key in specs}

    def have_exited() -> bool:
        before_poll()
        monitor.pause_and_poll()
        for service in monitor.services.values():
            exited.get(service.id, {}).update(
                {task.node_id: task for task in service.tasks if task.has_exited}
            )
        return all(
            node.id in exited[key]
            for key, spec in specs.items()
            for node in monitor.swarm.fitting(spec.template.constraints)
            if node.takes_tasks
        )

    if specs:
        wait_until(client.who, client.request.seconds, what, have_exited)
    for key in specs:
        client.call("DELETE", f"/services/{key}")
    return [list(tasks.values()) for tasks in exited.values()]
