"""Decides whether a service is a server or a one-off, and sets its restart and update policy to match.

1. The compose file decides if it can: applications/stack/compose/translate/release.ts.
2. Otherwise the tasks decide. A task that passes a health check means a server. A task that exits with 0
   during a deployment means a one-off. The result is stored in a label of the service, and ends with a
   change of its command, unless the service is set not to restart.
3. A server is always restarted, unless the file has a `deploy.restart_policy`.
4. A one-off is never killed by a health check, and is not restarted after it has exited with 0.
"""

from deploy.model.facts import Facts
from deploy.model.request import Release, Request
from model.one_offs import has_completed_by_itself
from model.service import Lifecycle
from model.spec import Restart, ServiceSpec
from model.swarm import Swarm
from shared.service_labels import EXPLICIT_RESTART_LABEL, LIFECYCLE_LABEL


def decide(request: Request, swarm: Swarm, facts: Facts, key: str, spec: ServiceSpec) -> Lifecycle:
    """Decides whether a service is a long-running server or a one-off, or whether that is still unknown. The
    compose file takes precedence over the behaviour of earlier tasks.

    key: the service's name in the compose file."""
    release = request.release_of(key)
    running = swarm.services.get(spec.name)
    if "lifecycle" in release:
        return Lifecycle(release["lifecycle"])

    stays_exited = spec.template.restart is not Restart.ANY
    if running is None:
        is_one_off = stays_exited and spec.name in facts.failed_one_offs
    elif running.lifecycle is Lifecycle.SERVER:
        # A service that no longer has its health check must be classified again.
        return Lifecycle.SERVER if spec.template.has_health_check else Lifecycle.UNDECIDED
    elif running.lifecycle is Lifecycle.UNDECIDED:
        is_one_off = stays_exited and has_completed_by_itself(swarm, running, request.seconds)
    elif swarm.active_tasks(running) and spec.name not in facts.unfinished | facts.unproven:
        # It has outlasted a successful deployment, so it was taken for a one-off by mistake.
        is_one_off = False
    else:
        is_one_off = stays_exited or spec.template.command == running.spec.template.command
    return Lifecycle.ONE_OFF if is_one_off else Lifecycle.UNDECIDED


def with_lifecycle(spec: ServiceSpec, lifecycle: Lifecycle, release: Release) -> ServiceSpec:
    """Returns the spec with the restart policy, health check and labels that suit its lifecycle. A one-off
    loses its health check, and by default is not restarted after a success. A long-running service is always
    restarted, unless the compose file has a restart policy.

    release: the service's compose settings that Docker's spec lacks."""
    template = spec.template
    is_explicit = bool(release.get("has_restart_policy"))
    labels = {LIFECYCLE_LABEL: lifecycle.value}

    if lifecycle is Lifecycle.ONE_OFF:
        template = template.with_container(Healthcheck={"Test": ["NONE"]})
        if not spec.mode.is_job:
            # Without FailureAction "continue", the swarm would treat the one-off's exit as a failed update.
            spec = spec.changed(
                UpdateConfig={"Parallelism": 1, **spec.update_config, "FailureAction": "continue"}
            )
            if should_disable_restarts(spec, release):
                template = template.with_restart(Restart.NONE)
            elif template.restart is Restart.ANY and not is_explicit:
                template = template.with_restart(Restart.ON_FAILURE)
    elif is_explicit and not template.always_restarts:
        labels[EXPLICIT_RESTART_LABEL] = "true"
    elif not template.always_restarts and (lifecycle is Lifecycle.SERVER or template.has_health_check):
        # A service with a health check will be classified as a server. Set a server's restart policy now,
        # because changing the policy later would restart the tasks.
        template = template.with_restart(Restart.ANY)
    return spec.with_template(template).with_labels(labels)


def should_disable_restarts(spec: ServiceSpec, release: Release) -> bool:
    """Returns whether to turn off restarts for a one-off, so that it is not retried if it fails while no
    deployment is watching. A one-off with a bind mount keeps its restarts: its task fails on a node that
    lacks the host path, and only a restart lets the swarm try another node."""
    return bool(release.get("once")) and not any(mount.kind == "bind" for mount in spec.template.mounts)
