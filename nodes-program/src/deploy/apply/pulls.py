"""Pulls images on the nodes that may run a service, and explains why a node has not got its image."""

from collections.abc import Callable, Iterator, Sequence

from deploy.apply.client import StackClient
from deploy.apply.helpers import run_helpers
from deploy.apply.monitor import Monitor
from deploy.apply.report import explain_pull
from deploy.console import Console
from deploy.inspect.silent_registries import how_to_avoid_nodes
from deploy.model.logins import registry_of
from deploy.plan.operations import Pulls
from images import PREFIX
from model.service import State
from model.spec import ServiceSpec


def pull_images(
    client: StackClient,
    monitor: Monitor,
    specs: Sequence[ServiceSpec],
    command: Sequence[str],
    before_poll: Callable[[], None],
) -> Pulls:
    """Pulls each service's image by running `command` in it, on every available node that may run the
    service. Returns the exited tasks by image and node ID, with None for a task that has timed out."""
    specs = list({(spec.template.image, *spec.template.constraints): spec for spec in specs}.values())
    for spec in specs:
        client.console.say(f"pulls the image of {spec.name}")

    helpers = [(spec, {"Command": command}) for spec in specs]
    results = run_helpers(client, monitor, helpers, "the nodes to pull the images", before_poll)
    return {
        (spec.template.image, node.id): next((task for task in tasks if task.node_id == node.id), None)
        for spec, tasks in zip(specs, results)
        for node in monitor.swarm.available_nodes(spec.template.constraints)
    }


def pull_errors(console: Console, monitor: Monitor, spec: ServiceSpec, pulls: Pulls) -> Iterator[str]:
    """Yields the lines of an error, unless every available node that may run a service has its image. Docker
    rejects a task after a failed pull only if the node does not have the image already."""
    nodes = monitor.swarm.available_nodes(spec.template.constraints)
    tasks = {node: pulls.get((spec.template.image, node.id)) for node in nodes}
    if not tasks:
        yield (
            f"{spec.name} was not stopped, because there is no suitable node for its new task. Compare its"
            " `deploy.placement.constraints` with the active nodes in `digitalocean-swarm status`."
        )

    failed = {node: task for node, task in tasks.items() if task is None or task.state is State.REJECTED}
    if not failed:
        return

    image = spec.template.image
    source = "the cluster's image store" if image.startswith(PREFIX) else f"the registry {registry_of(image)}"
    timeout = f"the pull from {source} has not finished within `{console.setting('timeoutSeconds')}`"
    for node, task in failed.items():
        yield (
            f"{spec.name} was not stopped, because its new image could not be pulled on {node.title}:"
            f" {task.error if task else timeout}"
        )
    if rejected := next(filter(None, failed.values()), None):
        yield f"  {explain_pull(console, monitor, rejected)}"

    yield "  Try again when the image can be pulled."
    if len(failed) < len(tasks):
        yield f"  {how_to_avoid_nodes(list(failed))}."
