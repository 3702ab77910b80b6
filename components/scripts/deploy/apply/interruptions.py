"""Prepares for the time between an old task's stop and its successor's start: pulls the images beforehand,
and has the proxy respond with 503 instead of 404. Both use temporary services, which the clean-up removes."""

from collections.abc import Callable, Mapping, Sequence

from deploy.apply.client import StackClient
from deploy.apply.monitor import Monitor
from deploy.apply.report import explain_pull
from deploy.inspect.volumes import NO_IMAGE
from deploy.model.logins import auth_header
from deploy.plan.operations import Plan, ServicePlan
from model.hashing import hash_of
from model.service import Lifecycle, Service, State, Task
from model.spec import ServiceSpec
from model.traefik import (
    CHECK_HEADER,
    HTTP_MIDDLEWARE,
    HTTP_ROUTER,
    INGRESS_NETWORK,
    Name,
    is_enabled,
    objects_of,
    option,
    priority_of,
    with_objects,
)
from shared.engine import Json
from shared.progress import wait_until
from shared.service_labels import INGRESS_LABEL, OWNER_LABEL, STACK_LABEL, STEP_LABEL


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


def temporary(client: StackClient, mode: Json, template: Json) -> ServiceSpec:
    labels = {STACK_LABEL: client.request.name, OWNER_LABEL: client.request.owner, STEP_LABEL: ""}
    return ServiceSpec({"Labels": labels, "Mode": mode, "TaskTemplate": template})


def hold_routes(client: StackClient, specs: Sequence[ServiceSpec]) -> None:
    """Traefik drops the routes of a service without a task, unless it routes to the service's virtual IP. So
    a service of that kind gets a copy of each router, which has a lower priority and rejects all requests."""
    routers = [
        options
        for spec in specs
        if is_enabled(spec) and not spec.label(INGRESS_LABEL)
        for name, options in objects_of(spec).items()
        if name.kind == HTTP_ROUTER
        and option(options, "rule")
        and CHECK_HEADER not in option(options, "rule")
    ]
    if not routers:
        return
    own = f"unavailable-{hash_of([client.request.name, routers])}"
    objects = {
        Name(HTTP_MIDDLEWARE, own): {
            "ipAllowList.sourceRange": "0.0.0.0/32",
            "ipAllowList.rejectStatusCode": "503",
        },
        Name("http.services", own): {"loadBalancer.server.port": "80"},
    }
    for i, options in enumerate(routers):
        # Traefik takes a priority of 0 for the default.
        priority = str(priority_of(options) - 1 or -1)
        objects[Name(HTTP_ROUTER, f"{own}-{i}")] = {
            "rule": option(options, "rule"),
            "priority": priority,
            "middlewares": own,
            "service": own,
        }
    template = {"ContainerSpec": {"Image": NO_IMAGE}, "Networks": [{"Target": INGRESS_NETWORK}]}
    spec = with_objects(temporary(client, {"Replicated": {"Replicas": 0}}, template), objects)
    spec = spec.with_labels({"traefik.enable": "true", "traefik.swarm.lbswarm": "true"})
    # Traefik sees a virtual IP only if the spec names that mode.
    client.call("POST", "/services/create", spec.changed(EndpointSpec={"Mode": "vip"}).body)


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
        puller = temporary(client, {"Global": {}}, template)
        pulls[client.call("POST", "/services/create", puller.body, login)["ID"]] = spec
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
            reason = tasks[0].error if tasks else "no node has finished within `timeoutSeconds`"
            errors.append(f"{spec.name} was not stopped, because its new image could not be pulled: {reason}")
            errors += [f"  {explain_pull(monitor, task)}" for task in tasks[:1] if task.lacks_its_image]
    return errors
