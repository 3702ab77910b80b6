"""Finds the nodes that need an image from a registry that does not respond. Docker's pull has no time limit,
so a deployment would otherwise wait for all of `timeoutSeconds`."""

from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor, wait
from functools import partial

from client.inspect import local_node_id
from deploy.inspect.images import local_configs, look_up_tag, look_up_tags
from deploy.model.facts import Lookup
from deploy.model.logins import registry_of
from deploy.model.request import Request
from deploy.plan.operations import Action, Plan, ServicePlan
from images import PREFIX
from model.spec import ServiceSpec
from model.swarm import Node, Swarm
from nodes import NodeError
from nodes.call import call_on_nodes

# How long another node waits for a registry that has not responded to the manager.
RESPONSE_SECONDS = 10
# For that node's task to start, and again for its result.
CALL_SECONDS = 15


def silent_registry_refusals(
    request: Request, swarm: Swarm, plan: Plan, lookups: Mapping[str, Lookup]
) -> list[str]:
    """Returns an error for each service whose new tasks may have to wait for a registry that does not
    respond. `lookups` has the tags that were already looked up."""
    specs = [service.spec for service in plan.services.values() if starts_tasks(service, swarm)]
    return list(silent_registry_errors(request, swarm, plan, specs, lookups))


def starts_tasks(service: ServicePlan, swarm: Swarm) -> bool:
    if service.action is Action.SCALE:
        return service.spec.replicas > swarm.services[service.name].spec.replicas
    return service.action.changes_tasks and service.spec.replicas > 0


def silent_registry_errors(
    request: Request, swarm: Swarm, plan: Plan, specs: Sequence[ServiceSpec], lookups: Mapping[str, Lookup]
) -> Iterator[str]:
    """Yields an error for each of `specs` that may run on a node which lacks its image, and gets no response
    from the image's registry. One such node is enough, because the swarm does not move a task that pulls."""
    specs = [spec for spec in specs if not spec.template.image.startswith(PREFIX)]
    needed = {(spec.template.image, node.id) for spec in specs for node in nodes_for(swarm, plan, spec)}
    tasks = (task for service in swarm.services.values() for task in service.tasks)
    unconfirmed = needed - {(task.template.image, task.node_id) for task in tasks if task.is_running}

    errors = errors_of_silent_registries(request, {image for image, _ in unconfirmed}, lookups)
    stuck = stuck_pulls({(image, node_id) for image, node_id in unconfirmed if registry_of(image) in errors})

    for spec in specs:
        image = spec.template.image
        nodes = nodes_for(swarm, plan, spec)
        if lacking := [node for node in nodes if (image, node.id) in stuck]:
            other_way = f". {how_to_avoid_nodes(lacking)}" if len(lacking) < len(nodes) else ""
            yield (
                f"{spec.name} needs {image.partition('@')[0]} on {', '.join(node.title for node in lacking)},"
                f" but {errors[registry_of(image)]}. Try again when the registry responds{other_way}"
            )


def nodes_for(swarm: Swarm, plan: Plan, spec: ServiceSpec) -> list[Node]:
    """Returns the nodes that may get a service's new tasks. No node has the label of a new volume yet."""
    planned = {node.id for name in spec.pins for node in plan.locations.get(name, ())}
    return swarm.available_nodes(spec.template.constraints) or [
        node for node in swarm.available_nodes(spec.user_constraints) if node.id in planned
    ]


def how_to_avoid_nodes(nodes: Sequence[Node]) -> str:
    pauses = " && ".join(f"docker node update --availability pause {node.hostname}" for node in nodes)
    return (
        "To use only the nodes that have the image, give the service a placement constraint. Or run"
        f" `{pauses}` on a manager, try again, and then set the availability back to `active`"
    )


def errors_of_silent_registries(
    request: Request, images: set[str], lookups: Mapping[str, Lookup]
) -> dict[str, str]:
    """Returns the error of each registry that does not respond to this manager, by its host. Looks up one
    image of each registry that `lookups` says nothing about."""
    known = {registry_of(tag) for tag in lookups}
    samples = {registry_of(image): image for image in images if registry_of(image) not in known}
    results = {**lookups, **look_up_tags(samples.values(), request.registries)}
    return {registry_of(tag): lookup.error for tag, lookup in results.items() if lookup.is_unanswered}


def stuck_pulls(pulls: set[tuple[str, str]]) -> set[tuple[str, str]]:
    """Returns the pairs of an image and a node ID in which the node neither has the image nor reaches its
    registry. The registries have not responded to this manager. A node that does not answer is left out."""
    images_by_node: dict[str, list[str]] = {}
    for image, node_id in sorted(pulls):
        images_by_node.setdefault(node_id, []).append(image)
    if not images_by_node:
        return set()

    local_images = images_by_node.pop(local_node_id(), [])
    calls = {node_id: partial(unavailable_images, images) for node_id, images in images_by_node.items()}
    results = call_on_nodes(calls, CALL_SECONDS, CALL_SECONDS)
    results[local_node_id()] = missing_images(local_images)

    return {
        (image, node_id)
        for node_id, images in results.items()
        if not isinstance(images, NodeError)
        for image in images
    }


def missing_images(images: Sequence[str]) -> list[str]:
    return sorted(set(images) - local_configs(images).keys())


def unavailable_images(images: Sequence[str]) -> list[str]:
    """Returns the images that this node lacks, and whose registries do not respond to this node. The lookups
    need no login, because a refusal is a response too."""
    pool = ThreadPoolExecutor(len(images))
    lookups = {image: pool.submit(look_up_tag, image, {}) for image in missing_images(images)}
    wait(lookups.values(), RESPONSE_SECONDS)
    pool.shutdown(wait=False)
    return [image for image, lookup in lookups.items() if not lookup.done() or lookup.result().is_unanswered]
