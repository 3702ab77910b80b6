"""A service that exists in the swarm, with its tasks."""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from enum import Enum
from functools import cached_property
from typing import Optional

from model.mounts import is_path
from model.spec import Mode, Port, Restart, ServiceSpec, TaskTemplate
from shared.service_labels import LIFECYCLE_LABEL

# A service without the lifecycle label counts as a one-off if it completed within this many seconds.
ONE_OFF_SECONDS = 60


class State(Enum):
    """https://docs.docker.com/engine/swarm/how-swarm-mode-works/swarm-task-states/"""

    NEW = "new"
    ALLOCATED = "allocated"
    PENDING = "pending"
    ASSIGNED = "assigned"
    ACCEPTED = "accepted"
    PREPARING = "preparing"
    READY = "ready"
    STARTING = "starting"
    RUNNING = "running"
    COMPLETE = "complete"
    SHUTDOWN = "shutdown"
    FAILED = "failed"
    REJECTED = "rejected"
    REMOVE = "remove"
    ORPHANED = "orphaned"


class UpdateState(Enum):
    NONE = ""
    UPDATING = "updating"
    PAUSED = "paused"
    COMPLETED = "completed"
    ROLLBACK_STARTED = "rollback_started"
    ROLLBACK_PAUSED = "rollback_paused"
    ROLLBACK_COMPLETED = "rollback_completed"

    @property
    def is_paused(self) -> bool:
        return self in (UpdateState.PAUSED, UpdateState.ROLLBACK_PAUSED)

    @property
    def is_over(self) -> bool:
        return self in (UpdateState.NONE, UpdateState.COMPLETED, UpdateState.ROLLBACK_COMPLETED)


class Lifecycle(Enum):
    # A long-running service. Any exit is a failure, even with status 0.
    SERVER = "server"
    # A service that is finished once it exits with status 0, such as a migration.
    ONE_OFF = "one-off"
    # Neither the compose file nor the service's tasks have shown whether the service is a server or a
    # one-off.
    UNDECIDED = "undecided"


@dataclass(frozen=True)
class Task:
    id: str
    # Empty until the task has been assigned to a node.
    node_id: str
    # Identifies the replica that the task belongs to: the task's slot, or its node if the service is global.
    replica: str
    template: TaskTemplate
    state: State
    desired_state: State
    # Unix times.
    created_at: float = 0
    state_since: float = 0
    error: str = ""
    # Empty until the task's node has created the container.
    container_id: str = ""
    job_iteration: Optional[int] = None
    exit_code: int = 0
    # The ID of the container's first process on its node, while it runs.
    pid: int = 0

    @property
    def has_container(self) -> bool:
        return bool(self.container_id)

    @property
    def is_unhealthy(self) -> bool:
        """Whether the task was stopped by its health check."""
        return "unhealthy container" in self.error

    @property
    def is_wanted(self) -> bool:
        return self.desired_state not in (State.SHUTDOWN, State.REMOVE, State.ORPHANED)

    @property
    def is_live(self) -> bool:
        """Whether the task runs, or is about to."""
        return self.is_wanted and not self.has_ended

    @property
    def has_ended(self) -> bool:
        return self.has_exited or self.state in (State.SHUTDOWN, State.REMOVE, State.ORPHANED)

    @property
    def is_running(self) -> bool:
        """Whether both the task's state and its desired state are `running`. A task with a health check
        counts only after it has passed the check. A job's task never counts, because its desired state is
        `complete`."""
        return self.state is self.desired_state is State.RUNNING

    @property
    def has_process(self) -> bool:
        """Whether the swarm lists the task's container as starting or running. On a dead node, that state is
        never updated."""
        return self.state in (State.STARTING, State.RUNNING)

    @property
    def has_failed(self) -> bool:
        return self.state in (State.FAILED, State.REJECTED)

    @property
    def is_evicted(self) -> bool:
        """Whether the swarm has rejected the task because a label of its node changed, as when a volume is
        moved or copied: https://github.com/moby/swarmkit/tree/master/manager/orchestrator/constraintenforcer
        """
        return self.error == "assigned node no longer meets constraints"

    @property
    def is_cancelled(self) -> bool:
        """Whether the engine has failed the task by mistake. It cancels the creation of a container when the
        task's desired state changes, as in each stop-first update, and Docker 29 does not always retry."""
        return self.has_failed and self.error.endswith("context canceled")

    @property
    def has_exited(self) -> bool:
        """Whether the task has failed or completed, as opposed to being shut down by the swarm."""
        return self.has_failed or self.state is State.COMPLETE

    @property
    def has_no_node(self) -> bool:
        """Whether the scheduler has found no node for the task."""
        return self.state is State.PENDING and bool(self.error)

    @property
    def public_error(self) -> str:
        """The error without the details that could quote a command or a mount's password."""
        safe_part = re.search(
            r"non-zero exit \(\d+\)(: dockerexec: unhealthy container)?|no suitable node.*", self.error
        )
        if safe_part:
            return safe_part[0]
        return "its image was not pulled" if self.lacks_its_image else "its task has failed"

    @property
    def lacks_its_image(self) -> bool:
        """Whether the node has rejected the task because the image could not be pulled."""
        # Since Docker 29.7, the task has the error of the pull instead.
        pattern = "No such image|pull access denied|unauthorized|denied:|failed to resolve reference"
        return self.state is State.REJECTED and bool(re.search(pattern, self.error))

    @property
    def lacks_a_path(self) -> bool:
        # The engine has no error code for a missing bind source, so this matches the message.
        return "bind source path does not exist" in self.error


@dataclass(frozen=True)
class Service:
    id: str
    spec: ServiceSpec
    # The service's tasks, oldest first. The swarm retains only the last few tasks of each replica.
    tasks: Sequence[Task] = ()
    update: UpdateState = UpdateState.NONE
    job_iteration: Optional[int] = None
    # The service's published ports, including those whose numbers Docker has assigned.
    ports: Sequence[Port] = ()
    updated_at: float = 0

    @property
    def name(self) -> str:
        return self.spec.name

    @cached_property
    def replicas(self) -> Sequence[Task]:
        """One task for each replica: the newest task that should run, or the replica's last task if the swarm
        will not replace it."""
        # Skip the tasks of a job's earlier runs, and of replicas that were scaled away.
        tasks = [
            task
            for task in self.tasks
            if task.job_iteration == self.job_iteration and task.desired_state is not State.REMOVE
        ]
        newest = {task.replica: task for task in tasks}
        stopped = {replica: task for replica, task in newest.items() if self.may_stay_stopped(task)}
        should_run = {task.replica: task for task in tasks if task.is_wanted}
        return list({**stopped, **should_run}.values())

    @property
    def live_tasks(self) -> Sequence[Task]:
        return [task for task in self.replicas if task.is_live]

    @property
    def waiting_tasks(self) -> Sequence[Task]:
        """The tasks that should run, and do not run yet."""
        return [task for task in self.live_tasks if task.state is not State.RUNNING]

    @property
    def is_running(self) -> bool:
        return any(task.is_running for task in self.tasks)

    def runs_on(self, node_id: str) -> bool:
        return any(task.state is State.RUNNING and task.node_id == node_id for task in self.tasks)

    def may_stay_stopped(self, last: Task) -> bool:
        """Returns whether `last`, a replica's newest task, has ended or been told to stop, and the service's
        restart policy does not guarantee a replacement task."""
        if self.spec.template.always_restarts and not self.spec.mode.is_job:
            return False
        is_stopped_replica = self.spec.mode is Mode.REPLICATED and not last.is_wanted
        return last.has_exited or is_stopped_replica

    @property
    def wanted(self) -> int:
        """The desired number of replicas. A global service needs one for each node on which the swarm has
        placed it, and at least one, except after it has completed and was scaled down ("parked")."""
        if self.spec.mode.is_global and not self.spec.is_parked:
            return max(1, len(self.replicas))
        return self.spec.replicas

    def is_current(self, task: Task, spec: Optional[ServiceSpec] = None) -> bool:
        """Returns whether a task runs the container settings of `spec`, which defaults to the service's
        current spec."""
        desired = (spec or self.spec).template.body
        keys = ("ContainerSpec", "ForceUpdate")
        return all((task.template.body.get(key) or None) == (desired.get(key) or None) for key in keys)

    @property
    def may_exit(self) -> bool:
        """Whether a task of this service may exit with status 0 without being restarted by the swarm."""
        return self.spec.mode.is_job or self.spec.template.restart is not Restart.ANY

    def is_serving(self, task: Task, lifecycle: Lifecycle) -> bool:
        """Returns whether a task of the current version is running, or has completed as expected."""
        is_done = task.state is State.COMPLETE and self.may_exit and lifecycle is not Lifecycle.SERVER
        return self.is_current(task) and (task.is_running or is_done)

    def is_started(self, lifecycle: Lifecycle) -> bool:
        return sum(self.is_serving(task, lifecycle) for task in self.replicas) >= self.wanted

    @property
    def has_completed(self) -> bool:
        """Whether all replicas of the current version have exited with 0, and are not started again.

        A one-off that was scaled to 0 after its run ("parked") counts too."""
        done = [task for task in self.replicas if task.state is State.COMPLETE and self.is_current(task)]
        return self.spec.is_parked or (self.may_exit and len(done) >= self.wanted > 0)

    @property
    def stopped_replicas(self) -> Sequence[Task]:
        """The last task of each replica that the swarm has stopped restarting."""
        lacks_replicas = sum(task.is_wanted for task in self.replicas) < self.wanted
        return [task for task in self.replicas if lacks_replicas and not task.is_wanted]

    @property
    def has_unscheduled_task(self) -> bool:
        return any(task.is_wanted and not task.node_id for task in self.replicas)

    @property
    def node_ids(self) -> Sequence[str]:
        """The nodes on which the service's containers run, or else the node of its last container."""
        running = [task.node_id for task in self.tasks if task.has_process and task.is_wanted]
        return running or [task.node_id for task in self.tasks if task.has_container][-1:]

    def is_stopped_and_never_mounted(self, name: str) -> bool:
        """Returns whether the service is scaled to 0, and its spec mounts the volume or path `name`, but none
        of its containers ever did. A host path counts as used if the service is tied to a node by name."""
        spec = self.spec
        is_scaled_to_zero = spec.replicas == 0
        is_in_spec = name in spec.mounted
        # A service is tied to a node by name only because it uses a path on that node's block volume.
        is_path_on_fixed_node = bool(spec.pinned_to) and is_path(name)
        if not is_scaled_to_zero or not is_in_spec or is_path_on_fixed_node:
            return False

        past_mounts = (mount for task in self.tasks if task.has_container for mount in task.template.mounts)
        return all(mount.name != name for mount in past_mounts)

    def exited_predecessor(self, task: Task) -> Optional[Task]:
        """Returns the task that `task` has replaced, if that task had the same settings and has exited by
        itself."""
        replica_tasks = [other for other in self.tasks if other.replica == task.replica]
        position = replica_tasks.index(task)
        if position == 0:
            return None

        previous = replica_tasks[position - 1]
        was_ended_by_docker = previous.is_evicted or previous.is_cancelled
        has_exited_by_itself = previous.has_exited and not was_ended_by_docker
        return previous if has_exited_by_itself and previous.template == task.template else None

    @property
    def has_passed_health_check(self) -> bool:
        return any(task.is_running and task.template.has_health_check for task in self.tasks)

    @cached_property
    def lifecycle(self) -> Lifecycle:
        """Whether the service is a server, is a one-off, or could be either. This is judged from its mode,
        labels, ports and past tasks, without the compose file."""
        spec = self.spec
        label = self.spec.label(LIFECYCLE_LABEL)
        if spec.mode.is_job or spec.is_hook_or_helper or label == Lifecycle.ONE_OFF.value:
            return Lifecycle.ONE_OFF
        # Without a lifecycle label, FailureAction "continue" identifies a one-off: a deployment sets that
        # action only on a service whose completion other services wait for.
        if not label and self.may_exit and spec.update_config.get("FailureAction") == "continue":
            return Lifecycle.ONE_OFF
        if label == Lifecycle.SERVER.value or spec.has_clients or self.has_passed_health_check:
            return Lifecycle.SERVER
        return Lifecycle.ONE_OFF if not label and self.has_completed_quickly else Lifecycle.UNDECIDED

    @property
    def is_compose_one_off(self) -> bool:
        """Whether the service is a compose file's one-off. Job definitions, job runs, hooks and a
        deployment's temporary services do not count."""
        spec = self.spec
        return self.lifecycle is Lifecycle.ONE_OFF and not (
            spec.defines_job or spec.is_run or spec.is_hook_or_helper
        )

    @property
    def has_completed_quickly(self) -> bool:
        """Whether the service completed quickly, as a script would. A service with a health check never
        counts, because it may be a server."""
        is_quick = all(task.state_since - task.created_at < ONE_OFF_SECONDS for task in self.replicas)
        return self.has_completed and is_quick and not self.spec.template.has_health_check
