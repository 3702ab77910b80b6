"""Decides whether a service is a server or a one-off, and gives it the settings that follow from that.

1. The compose file decides if it can: components/stack/compose/translate/release.ts.
2. Otherwise the service's tasks do. One that passes a health check makes it a server. One that exits with 0
   during a deployment makes it a one-off. The service keeps the result as a label.
3. A server is always restarted, unless the file has a `deploy.restart_policy`.
4. A one-off is never killed by a health check, and is not restarted after it has exited with 0.
"""

from typing import Optional

from deploy.model.request import Release
from deploy.model.service import Lifecycle, Service
from deploy.model.spec import Restart, ServiceSpec
from shared.service_labels import EXPLICIT_RESTART_LABEL, LIFECYCLE_LABEL


def decide(release: Release, spec: ServiceSpec, running: Optional[Service]) -> Lifecycle:
    if "lifecycle" in release:
        return Lifecycle(release["lifecycle"])
    if running is None:
        return Lifecycle.UNDECIDED
    if running.lifecycle is Lifecycle.SERVER and not spec.template.has_health_check:
        # The file no longer has what made it a server.
        return Lifecycle.UNDECIDED
    return running.lifecycle


def with_lifecycle(spec: ServiceSpec, lifecycle: Lifecycle, release: Release) -> ServiceSpec:
    template = spec.template
    is_explicit = bool(release.get("has_restart_policy"))
    labels = {LIFECYCLE_LABEL: lifecycle.value}
    if lifecycle is Lifecycle.ONE_OFF:
        template = template.with_container(Healthcheck={"Test": ["NONE"]})
        if not spec.mode.is_job:
            # The swarm would take the exit for a failed update.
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
        # With a health check it is about to become a server, and another policy would restart it then.
        template = template.with_restart(Restart.ANY)
    return spec.with_template(template).with_labels(labels)


def has_one_try(spec: ServiceSpec, release: Release) -> bool:
    """Returns whether the swarm must not restart a one-off, which may fail while no deployment watches it.
    One with a host path needs restarts, because they find the node that has the path."""
    return bool(release.get("once")) and not any(mount.kind == "bind" for mount in spec.template.mounts)


def may_be_one_off(spec: ServiceSpec, lifecycle: Lifecycle, running: Optional[Service]) -> bool:
    """Returns whether an exit with 0 makes a service a one-off although the swarm would restart it. A worker
    that the swarm has been restarting stays one."""
    is_worker = (
        running is not None and not running.may_exit and any(task.has_container for task in running.tasks)
    )
    return lifecycle is Lifecycle.UNDECIDED and spec.template.restart is Restart.ANY and not is_worker
