"""Decides whether a service's tasks are created, restarted, scaled or kept, once its spec and its node are
known."""

import re
from collections.abc import Mapping
from dataclasses import replace
from enum import Enum, auto
from typing import Optional

from deploy.model.facts import Facts
from deploy.model.request import Request
from deploy.plan.drafts import Draft
from deploy.plan.operations import Action, Needs, ServicePlan
from deploy.plan.placement import Placement
from deploy.plan.sites import Sites
from model.health import is_failing
from model.one_offs import may_be_one_off
from model.service import Lifecycle, Service, State
from model.spec import ServiceSpec
from model.swarm import Node, Swarm


class Unscheduled(Enum):
    """How to update a service that has a task waiting for a node. Docker's scheduler forgets such a task
    after any update that keeps the task, even a label change. The task then stays pending after its node is
    back. See noSuitableNode in https://github.com/moby/swarmkit/blob/master/manager/scheduler/scheduler.go"""

    NOT_AFFECTED = auto()
    SKIP_UPDATE = auto()
    REPLACE = auto()


def plan_service(
    request: Request,
    swarm: Swarm,
    facts: Facts,
    draft: Draft,
    placement: Placement,
    needs: Needs,
    sites: Sites,
) -> ServicePlan:
    spec, running, lifecycle = placement.specs[draft.key], draft.running, draft.lifecycle
    if spec.defines_job:
        # The job was placed with the one replica that a run has.
        spec = spec.with_replicas(0)
    misplaced = misplaced_tasks(swarm, spec, running, placement.nodes.get(draft.key))
    action = action_of(facts, draft, spec, bool(misplaced))
    was_failing = draft.key in placement.blocked or (
        action is Action.KEEP
        and lifecycle is not Lifecycle.ONE_OFF
        and draft.name not in facts.unproven
        and running is not None
        and is_failing(swarm, running, lifecycle)
    )
    is_retried = running is not None and action is Action.RESTART and needs_another_try(facts, draft, running)
    unscheduled = handle_unscheduled(swarm, spec, running, action)
    return ServicePlan(
        spec,
        action,
        lifecycle,
        needs,
        is_new_version=not draft.is_unchanged,
        is_forced=is_retried or unscheduled is Unscheduled.REPLACE,
        is_skipped=action is Action.ADOPT or unscheduled is Unscheduled.SKIP_UPDATE,
        runs_once=bool(request.release_of(draft.key).get("once")),
        may_be_one_off=action.changes_tasks and may_be_one_off(spec, lifecycle, running),
        gets_login=running is None or not draft.is_unchanged or survives_new_login(running, spec),
        was_failing=was_failing,
        is_unverified=draft.name in facts.unproven,
        has_listened=facts.listening.get(draft.name),
        is_built=sites.is_built(draft),
        role=sites.role_of(draft),
        behind=sites.behind(draft),
        misplaced=misplaced,
    )


def action_of(facts: Facts, draft: Draft, spec: ServiceSpec, is_misplaced: bool) -> Action:
    running = draft.running
    if running is None:
        return Action.CREATE
    if draft.is_settled and (draft.name in facts.unfinished or not running.has_completed):
        return Action.ADOPT
    if not draft.is_unchanged or spec.mode.is_job or is_misplaced or needs_another_try(facts, draft, running):
        return Action.RESTART
    return Action.KEEP if spec.replicas == running.spec.replicas else Action.SCALE


def needs_another_try(facts: Facts, draft: Draft, running: Service) -> bool:
    """Returns whether the swarm has stopped restarting a replica that should run. A replica that exited with
    status 0 is rerun only if the service is known to be a server."""
    stopped = running.stopped_replicas if draft.spec.replicas and not draft.spec.mode.is_job else []
    if draft.lifecycle is Lifecycle.SERVER:
        return bool(stopped)
    unfinished = [task for task in stopped if task.state is not State.COMPLETE]
    if draft.lifecycle is Lifecycle.ONE_OFF or draft.name in facts.unproven:
        return bool(unfinished)
    return any(not task.has_failed for task in unfinished)


def handle_unscheduled(
    swarm: Swarm, spec: ServiceSpec, running: Optional[Service], action: Action
) -> Unscheduled:
    if running is None or action not in (Action.KEEP, Action.SCALE) or not running.has_unscheduled_task:
        return Unscheduled.NOT_AFFECTED
    if spec.template.constraints != running.spec.template.constraints:
        return Unscheduled.NOT_AFFECTED
    # If a suitable node exists but no task is running, replace the pending task: an earlier update may have
    # made Docker's scheduler forget it.
    could_run = any(node.takes_tasks for node in swarm.fitting(spec.template.constraints))
    if not swarm.active_tasks(running) and (could_run or action is Action.SCALE):
        return Unscheduled.REPLACE
    return Unscheduled.SKIP_UPDATE if action is Action.KEEP else Unscheduled.NOT_AFFECTED


def misplaced_tasks(
    swarm: Swarm, spec: ServiceSpec, running: Optional[Service], node: Optional[Node]
) -> frozenset[str]:
    """Returns the IDs of the tasks whose node does not meet the new constraints. node: the node that the
    service is pinned to."""
    if running is None or spec.mode.is_job or spec.template.constraints == running.spec.template.constraints:
        return frozenset()
    allowed = {"", *(other.id for other in ([node] if node else swarm.fitting(spec.user_constraints)))}
    return frozenset(task.id for task in running.replicas if task.is_wanted and task.node_id not in allowed)


def survives_new_login(running: Service, spec: ServiceSpec) -> bool:
    """Returns whether an otherwise unchanged service can get a new registry login without its tasks being
    replaced. The swarm keeps a task if only the login or only the placement settings have changed since the
    task was created, but replaces it if both have. A new login also makes the swarm rerun a completed
    task."""
    return spec.mode.is_job or all(
        task.state is not State.COMPLETE
        and task.template.constraints == spec.template.constraints
        and not task.template.placement.get("Platforms")
        for task in running.replicas
    )


def with_changing_dependencies(stack: str, services: Mapping[str, ServicePlan]) -> Mapping[str, ServicePlan]:
    """A service seems to need those that it names in `depends_on`, its command or its environment, and also
    the stack's migrations and databases. Its image may name any other one that listens on a port."""
    changing = [
        service for service in services.values() if service.action.changes_tasks and service.spec.replicas
    ]

    def with_needs(service: ServicePlan) -> ServicePlan:
        template = service.spec.template
        words = re.findall(r"[\w-]+", " ".join([*template.command, *template.environment]))
        named = {*service.needs, *words, *(f"{stack}_{word}" for word in words)}
        others = [other for other in changing if other is not service]
        needed = {
            other.name
            for other in others
            if other.name in named
            or other.lifecycle is Lifecycle.ONE_OFF
            or other.spec.data - service.spec.mounted
            if not other.spec.is_hook_or_helper
        }
        reachable = {
            other.name for other in others if other.has_listened is not False or other.spec.has_health_check
        }
        return replace(service, has_changing_dependency=bool(needed), may_need=frozenset(needed | reachable))

    return {**services, **{service.name: with_needs(service) for service in changing}}
