"""Decides whether a service is a server or a one-off, and sets its restart and update policy to match.

1. The compose file decides if it can: components/stack/compose/translate/release.ts.
2. Otherwise the tasks decide. A task that passes a health check means a server. A task that exits with 0
   during a deployment means a one-off. The result is stored in a label of the service.
3. A server is always restarted, unless the file has a `deploy.restart_policy`.
4. A one-off is never killed by a health check, and is not restarted after it has exited with 0.
"""

from typing import Optional

from deploy.model.request import Release
from model.service import Lifecycle, Service
from model.spec import Restart, ServiceSpec
from shared.service_labels import EXPLICIT_RESTART_LABEL, LIFECYCLE_LABEL


def decide(release: Release, spec: ServiceSpec, running: Optional[Service]) -> Lifecycle:
    if "lifecycle" in release:
        return Lifecycle(release["lifecycle"])
    if running is None:
        return Lifecycle.UNDECIDED
    if running.lifecycle is Lifecycle.SERVER and not spec.template.has_health_check:
        # The service was classified as a server because of its health check. The compose file no longer has
        # that check, so the service must be classified again.
        return Lifecycle.UNDECIDED
    return running.lifecycle


def with_lifecycle(spec: ServiceSpec, lifecycle: Lifecycle, release: Release) -> ServiceSpec:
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
            if has_one_try(spec, release):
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


def has_one_try(spec: ServiceSpec, release: Release) -> bool:
    """Returns whether to turn off restarts for a one-off, so that it is not retried if it fails while no
    deployment is watching. A one-off with a bind mount keeps its restarts: its task fails on a node that
    lacks the host path, and only a restart lets the swarm try another node."""
    return bool(release.get("once")) and not any(mount.kind == "bind" for mount in spec.template.mounts)


def may_be_one_off(spec: ServiceSpec, lifecycle: Lifecycle, running: Optional[Service]) -> bool:
    """Returns whether a service that is set to always restart may still turn out to be a one-off, by exiting
    with status 0. False for a service that the swarm has already been restarting, such as a queue worker that
    exits regularly."""
    is_worker = (
        running is not None and not running.may_exit and any(task.has_container for task in running.tasks)
    )
    return lifecycle is Lifecycle.UNDECIDED and spec.template.restart is Restart.ANY and not is_worker
