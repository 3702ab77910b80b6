"""The manager's part of the command `restart`. It runs to its end even if the command is interrupted.

A restart changes only the spec's ForceUpdate counter, which deployments keep and do not compare.
"""

from collections.abc import Iterator, Sequence

from cli.dialog import COMMAND, Refusal, reply
from cli.stack import LiveStack, being_changed, in_folder_of, inspect_stack, is_locked, relaying_progress
from client.inspect import inspect_swarm
from client.update import restore_service
from deploy.apply.locks import DeploymentLock
from deploy.apply.monitor import Monitor
from deploy.plan.partial import plan_restart
from files.across_nodes import scan_nodes
from files.advice import unchecked, warnings_of
from files.scan import scan_thoroughly
from files.scan_targets import scan_targets_of
from model.one_offs import is_one_off
from model.service import Service
from model.swarm import Swarm
from release.attempt import is_rejected
from release.record import Settings
from shared.progress import wait_until

# The default of `timeoutSeconds`.
DEFAULT_SECONDS = 600


def restart(name: str, address: str, http_ranges: Sequence[Sequence[int]], force: bool) -> None:
    """Restarts the service `name` while its stack is locked, and sends the result to the CLI.

    address, http_ranges: the public address and the port ranges for HTTP checks. They apply only if no
    release has saved the stack's settings.
    force: whether to restart even if files outside named volumes would be lost."""
    defaults = Settings(COMMAND, DEFAULT_SECONDS, address, http_ranges, setting_prefix="")
    stack_name = require_restartable_service(inspect_swarm(COMMAND), name).spec.stack
    with in_folder_of(stack_name), relaying_progress():
        if is_locked():
            raise being_changed(stack_name)
        lock = inspect_stack(stack_name, defaults).lock()
        # A deployment may have ended before the lock was taken.
        stack = inspect_stack(stack_name, defaults)
        service = require_restartable_service(stack.swarm, name)

        if not force:
            refuse_to_drop_files(stack.swarm, service)

        stack = stack.begin_changes(defaults)
        error = replace_tasks(stack, lock, stack.swarm.services.get(name, service))
        reply({"error": error, "hasHealthCheck": service.spec.waits_until_ready})


def refuse_to_drop_files(swarm: Swarm, service: Service) -> None:
    """Raises a Refusal if a restart may lose files. Unlike `docker compose restart`, a swarm replaces the
    containers and their anonymous volumes."""
    targets = [target for target in scan_targets_of(swarm, [service]) if target.is_live]
    scans = scan_nodes(targets, scan_thoroughly)
    incomplete = [scan for scan in scans if scan.is_incomplete]
    lines = [f"  {warning.what}.\n    {warning.fix}." for warning in warnings_of(scans)]
    if lines or incomplete:
        heading = f"{service.name} was not restarted, because it {'would' if lines else 'might'} lose files."
        how_to_force = (
            f"To restart anyway and lose the files, run `digitalocean-swarm restart --force {service.name}`"
        )
        raise Refusal(
            "\n".join([heading, *lines, *(f"  {line}." for line in unchecked(incomplete)), how_to_force])
        )
    for line in unchecked(scans):
        reply({"progress": f"note: {line}"})


def require_restartable_service(swarm: Swarm, name: str) -> Service:
    """Returns the service with this name, or raises a Refusal that says why it cannot be restarted."""
    if name not in swarm.services:
        raise Refusal(f"{name} has just been removed. To bring the service back, deploy its stack")
    if is_one_off(swarm.services[name]) and is_rejected(COMMAND, swarm.services[name].spec):
        raise Refusal(
            f"{name} was not restarted: it is a one-off of a release that failed or was rolled back."
            " Deploy a fixed version"
        )
    if reason := next(reasons_not_to_restart(swarm, swarm.services[name]), ""):
        raise Refusal(f"{name} was not restarted: {reason}")
    return swarm.services[name]


def replace_tasks(stack: LiveStack, lock: DeploymentLock, service: Service) -> str:
    """Replaces a service's tasks, and checks them as a deployment does. Returns an empty string on success,
    and otherwise an error message. If the new tasks fail, any remaining old tasks are kept."""
    name = service.name
    spec = service.spec
    plan = plan_restart(stack.swarm, stack.facts, spec)
    seconds = stack.request.seconds + int(plan.extra_seconds)
    order = "start-first" if spec.starts_first else "stop-first"
    reply({"progress": f"restarting {name} ({order}), and waiting up to {seconds} s until it is healthy"})

    outcome = stack.run(lock, plan, {})
    if not outcome.error:
        return ""
    if outcome.is_live:
        logs = f"`digitalocean-swarm logs {spec.stack}` may show why"
        return f"{name} has restarted, but a URL of its stack still fails. {logs}"
    return f"the restart of {name} has failed. {cancel_restart_and_explain(service)}"


def reasons_not_to_restart(swarm: Swarm, service: Service) -> Iterator[str]:
    """Yields the reasons why a restart would do nothing, or leave the service worse off."""
    name = service.name
    spec = service.spec
    nodes = [node for node in swarm.fitting(spec.template.constraints) if node.takes_tasks]
    if spec.defines_job or is_one_off(service):
        yield f"it is a job or a one-off. Use `digitalocean-swarm run {name}` instead"
    if not spec.stack:
        yield f"it belongs to no stack. Run `docker service update --force {name}` on a manager"
    if not service.wanted:
        yield "it is scaled to 0. Set its `deploy.replicas`, and deploy"
    if not nodes:
        yield "no node could start its new tasks. `digitalocean-swarm status` says why"
    if spec.data and spec.may_be_pinned and not spec.is_pinned and len(nodes) > 1:
        yield (
            "the service could start without its data on another node. Add a placement constraint for the"
            " node that has the data"
        )
    if any(task.is_running and task.template.container != spec.template.container for task in service.tasks):
        yield (
            "its last update is unfinished, so the new tasks would run a different version. Deploy the"
            " stack first"
        )


def cancel_restart_and_explain(old: Service) -> str:
    """Cancels a failed restart if an old task still runs, and returns the end of the error message. Without
    an old task, cancelling would only restart the service again."""
    monitor = Monitor(COMMAND, old.spec.stack)
    if old.name not in monitor.services:
        return "The service was removed meanwhile"

    logs = f"`digitalocean-swarm logs {old.name}` shows the service's output"
    if not any(task.is_running and old.is_current(task) for task in monitor.services[old.name].tasks):
        return logs
    restore_service(COMMAND, old.spec)

    def has_ended() -> bool:
        monitor.pause_and_poll()
        update = monitor.services.get(old.name, old).update
        return update.is_over or update.is_paused

    wait_until(COMMAND, 60, "the swarm to cancel the restart", has_ended)
    return f"The restart was cancelled, and the remaining old tasks keep running. {logs}"
