"""Gives the old and the new version of a service each other's scripts and styles, before a new task starts.

Both versions get their files at once, so the rollback of a failed deployment has nothing to copy. A failure
is only a warning as long as each version still serves its own files.
"""

import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial
from typing import Union

from deploy.apply.client import StackClient
from deploy.apply.helpers import run_helpers
from deploy.apply.interruptions import NO_COMMAND
from deploy.apply.monitor import Monitor
from deploy.plan.assets import Exchange, plan_exchanges
from deploy.plan.operations import Kind, Plan
from files.assets import Folder, Gaps, exchange_files
from model.spec import ServiceSpec
from nodes import NodeError
from nodes.call import call_on_nodes
from shared.engine import EngineError
from shared.service_labels import ASSETS_LABEL

# How long a node has to start a call, and then to respond. A rollback cannot stop the deployment meanwhile.
CALL_SECONDS = 20
# The limit for each step of a command such as `rollback`, which may have to repair a broken site.
URGENT_SECONDS = 8

# By node ID.
Results = Mapping[str, Union[Gaps, NodeError]]


class SlowPullError(Exception):
    """Ends the wait for the images."""


def share_assets(
    client: StackClient,
    monitor: Monitor,
    plan: Plan,
    fallback: Mapping[str, ServiceSpec],
    before_poll: Callable[[], None],
) -> list[str]:
    """Prepares the asset volumes on all nodes that need them. Returns an error for each volume of a new
    version that may be incomplete. A rollback goes on with a warning instead.

    fallback: the specs that a rollback restores."""
    exchanges = list(plan_exchanges(plan, monitor.swarm, fallback))
    if not exchanges:
        return []

    is_urgent = plan.kind is not Kind.UP
    seconds = URGENT_SECONDS if is_urgent else CALL_SECONDS
    client.console.say(f"prepares the assets of {', '.join(sorted({entry.service for entry in exchanges}))}")
    results = exchange_on_nodes(exchanges, {node.id for entry in exchanges for node in entry.nodes}, seconds)

    lacking = {
        node_id: result.without_image
        for node_id, result in results.items()
        if isinstance(result, Gaps) and result.without_image
    }
    # A rollback that has stopped a running deployment waits for no pull.
    if lacking and plan.kind is not Kind.TAKEOVER:
        versions = {volume: spec for entry in exchanges for volume, spec in entry.versions.items()}
        specs = [
            versions[volume].with_constraints([f"node.id=={node_id}"])
            for node_id, volumes in lacking.items()
            for volume in versions.keys() & volumes
        ]
        # The pull counts towards the deployment's timeout, so a slow node must not use that up.
        pull(client, monitor, specs, URGENT_SECONDS if is_urgent else client.request.seconds / 3, before_poll)
        results = {**results, **exchange_on_nodes(exchanges, set(lacking), seconds)}

    before_poll()
    for warning in dict.fromkeys(text for entry in exchanges for text in warnings_of(entry, results)):
        client.console.warn(warning)

    errors = [text for entry in exchanges for text in incomplete_volumes_of(entry, results)]
    for error in errors if is_urgent else ():
        client.console.warn(error)
    return [] if is_urgent else errors


def incomplete_volumes_of(exchange: Exchange, results: Results) -> Iterator[str]:
    new_volume = next(iter(exchange.versions))
    for node in exchange.nodes:
        result = results[node.id]
        if isinstance(result, Gaps) and new_volume in result.incomplete:
            yield (
                f"{exchange.service} may have only a part of its files in {exchange.folder} on {node.title},"
                f" and they could not be copied again: {result.incomplete[new_volume]}. Make room for two"
                " copies of that folder on the node's disk, and deploy again"
            )


def exchange_on_nodes(exchanges: Sequence[Exchange], node_ids: set[str], seconds: float) -> Results:
    """Calls each node once, for all its folders."""

    def folders_on(node_id: str) -> list[Folder]:
        return [
            Folder(
                entry.service,
                entry.folder,
                {volume: spec.template.image for volume, spec in entry.versions.items()},
            )
            for entry in exchanges
            if any(node.id == node_id for node in entry.nodes)
        ]

    calls = {node_id: partial(exchange_files, folders_on(node_id)) for node_id in node_ids}
    return call_on_nodes(calls, seconds, seconds)


def pull(
    client: StackClient,
    monitor: Monitor,
    specs: Sequence[ServiceSpec],
    seconds: float,
    before_poll: Callable[[], None],
) -> None:
    """Pulls the images of `specs` in tasks, which can use the stack's logins. The clean-up of the deployment
    removes a task that is too slow."""
    deadline = time.monotonic() + seconds

    def give_up_if_late() -> None:
        before_poll()
        if time.monotonic() > deadline:
            raise SlowPullError(f"their pull has not finished within {seconds:.0f} s")

    helpers = [(spec, {"Command": NO_COMMAND}) for spec in specs]
    try:
        run_helpers(client, monitor, helpers, "the nodes to pull the images with the assets", give_up_if_late)
    except (EngineError, SlowPullError) as error:
        client.console.say(f"continues without the images that have the assets: {error}")


def warnings_of(exchange: Exchange, results: Results) -> Iterator[str]:
    """Yields warnings about the nodes that have not exchanged all files, and about an empty folder."""
    new_volume, *old_volumes = exchange.versions
    for node in exchange.nodes:
        result = results[node.id]
        if isinstance(result, NodeError):
            reason = str(result)
        elif missing := [name for name in exchange.versions if name in result.without_image]:
            reason = f"the node has not pulled {exchange.versions[missing[0]].template.image}"
        else:
            reason = "; ".join(result.incomplete[name] for name in old_volumes if name in result.incomplete)

        if reason and len(exchange.versions) > 1:
            yield (
                f"the old and the new version of {exchange.service} may lack each other's assets on"
                f" {node.title}: {reason}. Visitors may have to reload their pages"
            )
        if isinstance(result, Gaps) and new_volume in result.empty:
            yield (
                f"the image of {exchange.service} has no files in {exchange.folder}. Build the assets into"
                f" that folder, or correct the label `{ASSETS_LABEL}`"
            )
