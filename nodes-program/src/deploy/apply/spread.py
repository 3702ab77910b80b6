"""Spreads the replicas that a deployment has replaced over the nodes.

In a `start-first` update, the scheduler still counts the old task when it places the new task. Replicas that
had a node each can therefore end on the same node.
"""

from collections.abc import Callable

from checks.spread import allows_extra_replica, replicas_on_one_node
from client.inspect import inspect_swarm
from deploy.apply.extra_replica import ExtraReplica, SpreadError
from deploy.console import Console
from deploy.plan.operations import Action, Plan
from files.across_nodes import scan_nodes
from files.advice import unchecked
from files.scan import scan_thoroughly
from files.scan_targets import scan_targets_of
from model.service import Service
from model.spread import occupied_node_ids, spare_nodes
from model.swarm import Swarm
from shared.engine import EngineError
from shared.service_labels import IGNORE_FILES_LABEL
from shared.words import printable


def spread_replicas(
    console: Console, plan: Plan, stack: Swarm, seconds: float, before_poll: Callable[[], None]
) -> None:
    """Spreads the services that allow it, and warns of the other services whose replicas share one node.

    Call this only once the release is recorded. Scaling overwrites a service's PreviousSpec, so a failed
    deployment could not return to that spec, and only the release records protect the previous image.

    stack: the latest poll of the stack. before_poll: a callback that may exit the script."""
    for name, service in sorted(stack.services.items()):
        if not spare_nodes(stack, service):
            continue

        planned = plan.services.get(name)
        is_replaced = planned is not None and (planned.action is Action.RESTART or planned.is_unverified)
        try:
            if is_replaced and allows_extra_replica(service.spec):
                spread_service(console, name, seconds, before_poll)
            else:
                swarm, current = inspect_service(console, name)
                for warning in replicas_on_one_node(swarm, [current]):
                    console.warn(f"{warning.what}. {warning.fix}")
        except (EngineError, SpreadError) as error:
            console.warn(
                f"replicas of {name} share a node, and could not be spread: {error}. Once the cause is fixed,"
                f" run `digitalocean-swarm restart {name}`"
            )


def inspect_service(console: Console, name: str) -> tuple[Swarm, Service]:
    """Returns the whole swarm and one service. Unlike a poll of the stack, the result shows how much room
    other stacks take."""
    swarm = inspect_swarm(console.who, console.stack)
    if name not in swarm.services:
        raise SpreadError("the service was removed")
    return swarm, swarm.services[name]


def spread_service(console: Console, name: str, seconds: float, before_poll: Callable[[], None]) -> None:
    """Moves one replica at a time, for as long as each move adds a node."""
    swarm, service = inspect_service(console, name)
    while spare_nodes(swarm, service):
        console.say(f"spreads {name} over more nodes, and waits for an extra task to be healthy")
        require_no_written_files(swarm, service)
        node_count = len(occupied_node_ids(service))

        extra = ExtraReplica(console, name)
        try:
            extra.add(seconds, before_poll)
        finally:
            extra.remove()

        swarm, service = inspect_service(console, name)
        if len(occupied_node_ids(service)) <= node_count:
            raise SpreadError(
                "the swarm has not chosen another node. It avoids a node for five minutes after tasks have"
                " failed there"
            )
        console.say(f"{name} now runs on {len(occupied_node_ids(service))} nodes")


def require_no_written_files(swarm: Swarm, service: Service) -> None:
    """Raises SpreadError if a service's containers may have data outside volumes. Scaling down also deletes a
    replica's stopped containers, from which users can still recover files."""
    scans = scan_nodes(scan_targets_of(swarm, [service]), scan_thoroughly)
    if finding := next((finding for scan in scans for finding in scan.findings), None):
        raise SpreadError(
            printable(
                f"moving a replica could delete a container with {finding.kind.value} ({finding.path})."
                f" If these files do not matter, add `{IGNORE_FILES_LABEL}: {finding.place}` to the"
                " service's `deploy.labels`"
            )
        )
    if problems := list(unchecked(scan for scan in scans if scan.is_incomplete)):
        raise SpreadError(f"moving a replica would delete containers, but {'; '.join(problems)}")
