"""Chooses the containers whose files matter. The manager does that, and their nodes then read them."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Optional

from model.mounts import has_disposable_label, is_global_agent
from model.service import Lifecycle, Service, State, Task
from model.spec import ServiceSpec
from model.swarm import Swarm
from model.visible_names import key_of
from shared.service_labels import CALLER_LABEL


@dataclass(frozen=True)
class ScanTarget:
    """A container, and what the swarm knows of it."""

    container: str
    node_id: str
    node: str
    service: str
    # The service's name in its compose file. Empty for a service outside stacks.
    key: str
    # The paths whose files may be lost.
    ignored: Sequence[str]
    is_live: bool
    # After how many further tasks of its replica the swarm deletes it. None if the swarm keeps all tasks.
    tasks_left: Optional[int]
    # The paths at which the service has volumes now.
    mounted: Sequence[str] = ()
    keeps_files: bool = True
    # LEGACY: whether a release is about to replace a container that version 0.13.0 or older has deployed.
    predates_upgrade: bool = False

    @property
    def is_in_stack(self) -> bool:
        """Whether the service has a compose file. Otherwise only its anonymous volumes are searched."""
        return bool(self.key)

    @property
    def skipped(self) -> Sequence[str]:
        return self.ignored if self.keeps_files else ["/"]


def has_no_data(spec: ServiceSpec) -> bool:
    """Returns whether a service's files may be lost, in its volumes and outside them."""
    return has_disposable_label(spec.body) or is_global_agent(spec.body)


def keeps_files(service: Service) -> bool:
    return service.lifecycle is not Lifecycle.ONE_OFF and not has_no_data(service.spec)


def mounted_paths(spec: ServiceSpec) -> list[str]:
    return [mount.path for mount in spec.template.mounts if mount.source]


def latest_containers_of(swarm: Swarm, services: Iterable[Service]) -> set[str]:
    """Returns the IDs of these services' containers that no other container has replaced."""
    return {
        task.container_id
        for service in services
        for task in (*swarm.latest_containers(service), *swarm.stranded_tasks(service))
    }


def scan_targets_of(swarm: Swarm, services: Iterable[Service]) -> list[ScanTarget]:
    """Returns the running and stopped containers of these services, to be searched for files outside volumes.
    Each service's newest container comes first. Omits runs of jobs, tasks that are being removed, and tasks
    whose node has left the swarm."""
    return [
        ScanTarget(
            task.container_id,
            node.id,
            node.name or node.hostname,
            service.name,
            key_of(service.name, service.spec.stack) if service.spec.stack else "",
            service.spec.ignored_paths,
            is_live=task.has_process and task.is_wanted,
            tasks_left=tasks_left(swarm, service, task),
            mounted=mounted_paths(service.spec),
            keeps_files=keeps_files(service),
        )
        for service in services
        if not service.spec.is_run
        for task in reversed(service.tasks)
        if task.has_container
        and task.desired_state is not State.REMOVE
        and (node := swarm.node(task.node_id))
    ]


def all_scan_targets(swarm: Swarm) -> list[ScanTarget]:
    """Returns the containers of all services, except the temporary services that call a node."""
    services = (service for service in swarm.services.values() if CALLER_LABEL not in service.spec.labels)
    return scan_targets_of(swarm, services)


def tasks_left(swarm: Swarm, service: Service, task: Task) -> Optional[int]:
    """Returns after how many further tasks of its replica the swarm deletes a task, or None for never:
    https://github.com/moby/swarmkit/blob/master/manager/orchestrator/taskreaper/task_reaper.go"""
    attempts = (service.spec.template.body.get("RestartPolicy") or {}).get("MaxAttempts")
    limit: int = attempts + 1 if attempts else swarm.task_history
    newer = sum(
        other.replica == task.replica and other.created_at > task.created_at for other in service.tasks
    )
    return None if limit < 0 else max(1, limit - newer)
