"""Surrounds the restart of this manager's engine by docker-api.sh, which drains no node.

Arguments: the node's name, and `before` or `after`. `before` prints the input that `after` reads on stdin.
"""

import json
import sys
from typing import TypedDict

from checks.sites import await_urls, working_urls
from client.inspect import inspect_swarm, local_node_id
from drain.prepare import await_one_offs
from drain.tasks import running_counts, warn_of_stopped, why_not_running
from drain.written_files import save_files_on
from model.health import task_counts
from model.service import Service
from model.swarm import Swarm
from shared.engine import EngineError
from shared.progress import WAIT_SECONDS, fail, wait_until

# The limit for each of three waits: for one-offs, for tasks, and for sites.
SECONDS = 5 * WAIT_SECONDS


class Before(TypedDict):
    # The services that ran on this node, and how many tasks each of them ran in all.
    running: dict[str, int]
    # The IDs of the tasks that the restart ends.
    tasks: list[str]
    urls: list[str]


def prepare(who: str) -> Before:
    """Waits for one-offs, which the restart would kill, and saves the files that it would delete."""
    node_id = local_node_id()
    first = "the Docker API needs a restart of the engine, which ends all tasks like a drain, but:"
    if one_offs := await_one_offs(who, [node_id], SECONDS):
        fail(who, "\n".join([first, *one_offs, "Then run 'pulumi up' again"]))
    if reasons := save_files_on(who, node_id):
        last = (
            "Stacks are deployed only after this step, so add a label with 'docker service update"
            " --label-add' on a manager. Then run 'pulumi up' again"
        )
        fail(who, "\n".join([first, *reasons, last]))

    swarm = inspect_swarm(who)
    tasks = (task for service in swarm.services.values() for task in service.tasks)
    return {
        "running": running_counts(swarm, node_id),
        "tasks": [task.id for task in tasks if task.node_id == node_id and task.is_running],
        "urls": working_urls(swarm),
    }


def worse_off(swarm: Swarm, before: Before) -> list[Service]:
    """Returns the services with fewer tasks than before, and those for which the swarm has not yet noticed
    the restart."""

    def is_worse_off(service: Service) -> bool:
        running, wanted = task_counts(swarm, service)
        is_outdated = any(task.is_running and task.id in before["tasks"] for task in service.tasks)
        return is_outdated or running < min(before["running"][service.name], wanted)

    services = (swarm.services[name] for name in sorted(before["running"].keys() & swarm.services.keys()))
    return list(filter(is_worse_off, services))


def confirm(who: str, before: Before) -> None:
    """Fails unless the services and the sites work again, so that the next manager is not restarted."""

    def restarting() -> list[Service]:
        return [service for service in worse_off(inspect_swarm(who), before) if not service.stopped_replicas]

    wait_until(who, SECONDS, "its services to run again", lambda: not restarting())
    services = worse_off(inspect_swarm(who), before)
    for service in services:
        if service.stopped_replicas:
            warn_of_stopped(who, service, "the restart of Docker")

    problems = [
        f"{service.name} lacks tasks ({why_not_running(service)})"
        for service in services
        if not service.stopped_replicas
    ] or [f"{url} fails" for url in await_urls(who, before["urls"], SECONDS)]
    if problems:
        fail(
            who,
            f"its engine was restarted for the Docker API, and since then {'; '.join(problems)}. Follow the"
            " advice of 'digitalocean-swarm status', then run 'pulumi up' again",
        )


def main(who: str, step: str) -> None:
    try:
        if step == "before":
            print(json.dumps(prepare(who)))
        else:
            confirm(who, json.load(sys.stdin))
    except EngineError as error:
        fail(who, str(error))


main(*sys.argv[1:])
