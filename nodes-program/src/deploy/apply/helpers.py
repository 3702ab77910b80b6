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
    """Runs temporary global services, and returns the tasks of each that have exited in time. Each entry of
    `helpers` has the spec whose image and constraints to use, and further container settings. `what` names
    the wait in progress messages."""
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
    exited: dict[str, dict[str, Task]] = {service_id: {} for service_id in specs}

    def have_exited() -> bool:
        """Collects the exited tasks, and returns whether each helper has exited on all its nodes."""
        before_poll()
        monitor.pause_and_poll()
        for service in monitor.services.values():
            exited.get(service.id, {}).update(
                {task.node_id: task for task in service.tasks if task.has_exited}
            )

        return all(
            node.id in exited[service_id]
            for service_id, spec in specs.items()
            for node in monitor.swarm.fitting(spec.template.constraints)
            if node.takes_tasks
        )

    if specs:
        wait_until(client.who, client.request.seconds, what, have_exited)

    for service_id in specs:
        client.call("DELETE", f"/services/{service_id}")
    return [list(tasks.values()) for tasks in exited.values()]
