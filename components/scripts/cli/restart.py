"""The manager's part of the command `restart`. It runs to its end even if the command is interrupted.

A restart changes only the spec's ForceUpdate counter, which deployments keep and do not compare.
"""

import fcntl
import os
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import asdict

from cli.dialog import COMMAND, Refusal, keep_waiting, read_line, reply
from client.inspect import inspect_swarm
from client.listening import record_listening
from client.update import restore_service, update_service
from deploy.apply.failures import Failure, FailureDetector, Reason
from deploy.apply.monitor import Monitor
from deploy.apply.report import REASONS, most_relevant_task, reason_of_service, reason_of_task
from deploy.plan.operations import Action, ServicePlan
from deploy.plan.order import extra_seconds
from files.subjects import subjects_of
from model.service import Lifecycle, Service
from model.spec import ServiceSpec
from model.swarm import Swarm
from shared.locks import try_lock
from shared.progress import wait_until

# How long the new tasks may take to become healthy, as by a stack's default `timeoutSeconds`.
HEALTHY_SECONDS = 600


def restart(name: str) -> None:
    swarm = inspect_swarm(COMMAND)
    if name not in swarm.services:
        raise Refusal(f"{name} has just been removed")
    service = swarm.services[name]
    lock_stack(service.spec.stack)
    if obstacle := next(obstacles(swarm, service), ""):
        raise Refusal(f"{name} was not restarted: {obstacle}")
    reply({"containers": [asdict(subject) for subject in subjects_of(swarm, [service]) if subject.is_live]})
    if read_line() != "go":
        return

    monitor = Monitor(COMMAND, service.spec.stack)
    old = monitor.services[name]
    has_listened = record_listening(COMMAND, [old]).get(name)
    spec = update_service(COMMAND, service.id, ServiceSpec.forced)
    plan = ServicePlan(spec, Action.RESTART, service.lifecycle, is_forced=True, has_listened=has_listened)
    monitor.watch([plan])
    seconds = HEALTHY_SECONDS + int(extra_seconds(swarm, {name: plan}, []))
    order = "start-first" if spec.starts_first else "stop-first"
    reply({"progress": f"restarting {name} ({order}), and waiting up to {seconds} s until it is healthy"})
    detector = FailureDetector(monitor, seconds)
    while not monitor.health(name).is_final:
        if failures := detector.check_and_resume(lambda line: reply({"progress": line}), [name]):
            cause = cause_of(monitor, failures[0], seconds)
            reply({"error": f"{cause}. {keep_old_tasks(monitor, old)}"})
            return
        keep_waiting()
        monitor.pause_and_poll()
    reply({"hasHealthCheck": spec.has_health_check})


def lock_stack(stack: str) -> None:
    """Makes deployments of the stack wait until this script exits. See deploy/apply/locks.py."""
    # The folder is missing if the stack was never deployed through this manager.
    with suppress(FileNotFoundError):
        if stack and not try_lock(os.open(f"swarm-stacks/{stack}", os.O_RDONLY), fcntl.LOCK_SH):
            raise Refusal(f"the stack {stack} is being deployed. Try again when that has finished")


def obstacles(swarm: Swarm, service: Service) -> Iterator[str]:
    """Yields the reasons why a restart would do nothing, or leave the service worse off."""
    name, spec = service.name, service.spec
    nodes = [node for node in swarm.fitting(spec.template.constraints) if node.takes_tasks]
    if spec.defines_job or service.lifecycle is Lifecycle.ONE_OFF:
        yield f"it is a job or a one-off. `digitalocean-swarm run {name}` runs it"
    if not spec.stack:
        yield f"it belongs to no stack. Run `docker service update --force {name}` on a manager"
    if not service.wanted:
        yield "it is scaled to 0. Set its `deploy.replicas`, and run `pulumi up`"
    if not nodes:
        yield "no node could start its new tasks. `digitalocean-swarm status` says why"
    if spec.data and not spec.is_pinned and len(nodes) > 1:
        yield "it could start on a node without its data. Give it a constraint for the node that has the data"
    if any(task.is_running and task.template.container != spec.template.container for task in service.tasks):
        yield "its last update is unfinished, so the new tasks would run another version. Run `pulumi up`"


def cause_of(monitor: Monitor, failure: Failure, seconds: int) -> str:
    """Quotes no log, because only a deployment knows the secrets to mask."""
    name = failure.service
    if failure.reason is Reason.REMOVED:
        raise Refusal(f"{name} was removed during its restart")
    task = most_relevant_task(monitor, failure)
    why = reason_of_task(monitor, name, task) if task else reason_of_service(monitor, name)
    what = (
        f"is not healthy after {seconds} s" if failure.reason is Reason.TIMEOUT else REASONS[failure.reason]
    )
    return f"{name} {what}: {task.public_error if task and task.error else why}"


def keep_old_tasks(monitor: Monitor, old: Service) -> str:
    """Cancels the restart if an old task still runs. Otherwise that would only be a second restart."""
    logs = f"`digitalocean-swarm logs {old.name}` shows its output"
    if not any(task.is_running and old.is_current(task) for task in monitor.services[old.name].tasks):
        return logs
    restore_service(COMMAND, old.spec)

    def has_ended() -> bool:
        monitor.pause_and_poll()
        update = monitor.services.get(old.name, old).update
        return update.is_over or update.is_paused

    wait_until(COMMAND, 60, "the swarm to cancel the restart", has_ended)
    return f"The restart was cancelled, and the remaining old tasks keep running. {logs}"
