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
from model.upgrade import with_upgrade_time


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
    """Returns the plan for one service: its final spec, what happens to its tasks, and how it is checked.

    draft: the desired service, paired with the running service.
    needs: the services that must be ready first.
    sites: tells which services are databases, and which call each other."""
    running = draft.running
    spec = with_upgrade_time(placement.specs[draft.key], running, is_new_version=not draft.has_same_version)
    lifecycle = draft.lifecycle
    if spec.defines_job:
        # The job was placed with the one replica that a run has.
        spec = spec.with_replicas(0)

    misplaced = misplaced_task_ids(swarm, spec, running, placement.nodes.get(draft.key))
    action = choose_action(facts, draft, spec, bool(misplaced))

    # A service that was broken before, and that no deployment has changed, must not fail this deployment.
    was_failing = draft.key in placement.blocked or (
        action is Action.KEEP
        and lifecycle is not Lifecycle.ONE_OFF
        and draft.name not in facts.unproven
        and running is not None
        and is_failing(swarm, running, lifecycle)
    )
    is_retried = running is not None and action is Action.RESTART and needs_retry(facts, draft, running)
    unscheduled = choose_pending_task_handling(swarm, spec, running, action)

    return ServicePlan(
        spec,
        action,
        lifecycle,
        needs,
        is_new_version=not draft.has_same_version,
        is_forced=is_retried or unscheduled is Unscheduled.REPLACE,
        is_skipped=action is Action.AWAIT_EARLIER_RUN or unscheduled is Unscheduled.SKIP_UPDATE,
        runs_once=bool(request.release_of(draft.key).get("once")),
        may_be_one_off=action.changes_tasks and may_be_one_off(spec, lifecycle, running),
        gets_login=running is None or not draft.has_same_version or keeps_tasks_with_new_login(running, spec),
        was_failing=was_failing,
        is_unverified=draft.name in facts.unproven,
        has_listened=facts.listening.get(draft.name),
        open_ports=facts.open_ports.get(draft.name, ()),
        is_built=sites.is_built(draft),
        may_be_worker=sites.may_be_worker(draft),
        role=sites.role_of(draft),
        is_application=sites.is_application(draft),
        depends_only_on_migration=sites.depends_only_on_migration(draft),
        behind=sites.behind(draft),
        misplaced=misplaced,
    )


def choose_action(facts: Facts, draft: Draft, spec: ServiceSpec, is_on_wrong_node: bool) -> Action:
    """Decides whether to create, restart, scale or keep a service. If an earlier deployment started a
    one-off and did not see its result, the action is to wait for that run.

    spec: the service's final spec."""
    running = draft.running
    if running is None:
        return Action.CREATE
    if has_unchecked_earlier_run(facts, draft, running):
        return Action.AWAIT_EARLIER_RUN
    if (
        not draft.has_same_version
        or spec.mode.is_job
        or is_on_wrong_node
        or needs_retry(facts, draft, running)
    ):
        return Action.RESTART
    return Action.KEEP if spec.replicas == running.spec.replicas else Action.SCALE


def has_unchecked_earlier_run(facts: Facts, draft: Draft, running: Service) -> bool:
    """Returns whether an earlier deployment started this one-off, and did not see its result."""
    return draft.needs_no_rerun and (draft.name in facts.unfinished or not running.has_completed)


def needs_retry(facts: Facts, draft: Draft, running: Service) -> bool:
    """Returns whether a service has a stopped replica that the swarm no longer restarts, and that this
    deployment should start again."""
    stopped = running.stopped_replicas if draft.spec.replicas and not draft.spec.mode.is_job else []
    # A long-running service is restarted whatever its exit status was.
    if draft.lifecycle is Lifecycle.SERVER:
        return bool(stopped)
    # A one-off, or a service never confirmed as healthy, is rerun unless it exited with 0.
    unfinished = [task for task in stopped if task.state is not State.COMPLETE]
    if draft.lifecycle is Lifecycle.ONE_OFF or draft.name in facts.unproven:
        return bool(unfinished)
    # Any other service is rerun only if it was stopped without failing, for example by a drain.
    return any(not task.has_failed for task in unfinished)


def choose_pending_task_handling(
    swarm: Swarm, spec: ServiceSpec, running: Optional[Service], action: Action
) -> Unscheduled:
    """Decides how to update an unchanged or scaled service that has a task waiting for a node.

    Docker's scheduler forgets a waiting task after an update that keeps the task. So the result is to replace
    the task, to skip the update, or NOT_AFFECTED for a normal update."""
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


def misplaced_task_ids(
    swarm: Swarm, spec: ServiceSpec, running: Optional[Service], node: Optional[Node]
) -> frozenset[str]:
    """Returns the IDs of the tasks whose node does not meet the service's new constraints.

    node: the node that the service must run on because of its data, if any."""
    if running is None or spec.mode.is_job or spec.template.constraints == running.spec.template.constraints:
        return frozenset()
    # A task that has no node yet has an empty node ID.
    allowed = {"", *(other.id for other in ([node] if node else swarm.fitting(spec.user_constraints)))}
    return frozenset(task.id for task in running.replicas if task.is_wanted and task.node_id not in allowed)


def keeps_tasks_with_new_login(running: Service, spec: ServiceSpec) -> bool:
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
    """Returns the plans, noting which other changing services each changing service may depend on.

    The failure detector uses this to decide whether a dependency may have caused a crash."""
    changing = [
        service for service in services.values() if service.action.changes_tasks and service.spec.replicas
    ]

    result = dict(services)
    for service in changing:
        others = [other for other in changing if other is not service]
        mentioned = mentioned_names(stack, service)
        likely = {other.name for other in others if is_likely_dependency(service, other, mentioned)}
        possible = {other.name for other in others if may_accept_connections(other)}
        result[service.name] = replace(
            service, has_changing_dependency=bool(likely), may_need=frozenset(likely | possible)
        )
    return result


def mentioned_names(stack: str, service: ServicePlan) -> set[str]:
    """Returns the possible service names in a service's `depends_on`, command and environment."""
    template = service.spec.template
    words = re.findall(r"[\w-]+", " ".join([*template.command, *template.environment]))
    return {*service.needs, *words, *(f"{stack}_{word}" for word in words)}


def is_likely_dependency(service: ServicePlan, other: ServicePlan, mentioned: set[str]) -> bool:
    """Returns whether `service` mentions `other`, or `other` looks like a migration or a database."""
    if other.spec.is_hook_or_helper:
        return False
    return (
        other.name in mentioned
        or other.lifecycle is Lifecycle.ONE_OFF
        or bool(other.spec.data - service.spec.mounted)
    )


def may_accept_connections(service: ServicePlan) -> bool:
    return service.has_listened is not False or service.spec.has_health_check
