"""Determines which services each service waits for, and how much time the services' settings add to a
deployment."""

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Optional

from deploy.model.request import Request
from deploy.plan.operations import Condition, Needs, PlanWarning, ServicePlan
from model.spec import NANOSECONDS, Mode, ServiceSpec
from model.swarm import Swarm

# The maximum number of seconds by which the services' settings can extend `timeoutSeconds`.
# applications/stack/deploy-command.ts includes this in the script's time limit.
MOST_EXTRA_SECONDS = 3600
# The swarm starts a new task after a minute, even if the old one has not stopped:
# https://github.com/moby/swarmkit/blob/v2.0.0/manager/orchestrator/restart/restart.go
SWARM_WAITS_SECONDS = 55


def plan_dependencies(request: Request) -> tuple[Mapping[str, Needs], Sequence[PlanWarning]]:
    """Returns the dependencies of each service, by name. Services in a dependency cycle start together, once
    all their dependencies outside the cycle are ready.

    Also returns a warning for each cycle."""
    graph = {key: request.release_of(key).get("depends_on", {}) for key in request.compose["services"]}
    needs = {}
    warnings = []
    for cycle in components(graph):
        members = set(cycle)
        outside = {other: when for key in cycle for other, when in graph[key].items() if other not in members}
        for key in cycle:
            conditions = {other: graph[key].get(other, when) for other, when in outside.items()}
            needs[request.scoped(key)] = {
                request.scoped(other): Condition(when) for other, when in conditions.items()
            }
        if len(cycle) > 1 or cycle[0] in graph[cycle[0]]:
            warnings.append(
                PlanWarning(
                    f"the `depends_on` of {', '.join(cycle)} form a cycle, so these services start"
                    " together. To start them in order, remove one of the dependencies",
                    is_advice=True,
                )
            )
    return needs, warnings


def components(graph: Mapping[str, Iterable[str]]) -> list[list[str]]:
    """Returns the graph's strongly connected components, using Kosaraju's algorithm. Each component is listed
    after the components that it has edges to."""
    reverse: dict[str, list[str]] = {key: [] for key in graph}
    for key, others in graph.items():
        for other in others:
            reverse[other].append(key)

    seen: set[str] = set()
    finished = [key for root in graph for key in post_order(reverse, root, seen)]
    seen.clear()
    groups = (sorted(post_order(graph, root, seen)) for root in reversed(finished))
    return [component for component in groups if component]


def post_order(graph: Mapping[str, Iterable[str]], root: str, seen: set[str]) -> Iterator[str]:
    """Yields, in post-order, the keys that are reachable from `root` and not yet in `seen`, and adds them to
    `seen`."""
    stack = [] if root in seen else [(root, iter(graph[root]))]
    seen.add(root)
    while stack:
        key, others = stack[-1]
        other = next((other for other in others if other not in seen), None)
        if other is None:
            stack.pop()
            yield key
        else:
            seen.add(other)
            stack.append((other, iter(graph[other])))


def extra_seconds(swarm: Swarm, services: Mapping[str, ServicePlan], removals: Sequence[str]) -> float:
    """Adds up the delays that the services' settings cause, along the longest chain of dependencies. Also
    adds the stop time of each service that must stop before a new task may write to its volumes, because the
    whole deployment waits during such a stop."""
    finish_times: dict[str, float] = {}
    stop_seconds = 0.0
    for [name] in components({name: service.needs for name, service in services.items()}):
        service = services[name]
        running = swarm.services.get(name)
        delay = configured_delay_seconds(service.spec, running.spec if running else None, len(swarm.nodes))
        start = max((finish_times[other] for other in service.needs), default=0)
        finish_times[name] = start + (delay if service.action.changes_tasks else 0)
        if running and service.action.changes_tasks and must_stop_to_free_data(running.spec, service.spec):
            stop_seconds += running.spec.template.stop_seconds

    removal = max((swarm.services[name].spec.template.stop_seconds for name in removals), default=0)
    return min(max(finish_times.values(), default=0) + stop_seconds + removal, MOST_EXTRA_SECONDS)


def must_stop_to_free_data(before: ServiceSpec, after: ServiceSpec) -> bool:
    """Returns whether a service may have to stop before a new task may write to its volumes. See
    apply/handover.py."""
    return bool(before.data if may_overlap_new_task(before, after) else before.data - after.mounted)


def may_overlap_new_task(before: ServiceSpec, after: ServiceSpec) -> bool:
    """Returns whether the swarm might start a new task while the old one is still stopping."""
    old, new = (spec.template.changed(Placement=None) for spec in (before, after))
    is_replaced = before.mode is Mode.REPLICATED and old != new
    return is_replaced and before.template.stop_seconds > SWARM_WAITS_SECONDS and not after.starts_first


def configured_delay_seconds(spec: ServiceSpec, before: Optional[ServiceSpec], nodes: int) -> float:
    """Returns how many seconds the service's settings, such as delays and grace periods, can add to an update
    in which no task fails.

    before: the running spec, or None for a new service.
    nodes: the number of nodes in the swarm."""
    starting = spec.template.first_check_seconds
    if before is None:
        return starting + spec.monitor_seconds
    tasks = max(1, nodes if spec.mode.is_global else spec.replicas)
    batches = math.ceil(tasks / (spec.update_config.get("Parallelism", 1) or tasks))
    delay = float(spec.update_config.get("Delay", 0)) / NANOSECONDS
    return batches * (before.template.stop_seconds + starting + delay) + spec.monitor_seconds
