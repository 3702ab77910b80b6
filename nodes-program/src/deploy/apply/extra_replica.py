"""Gives a service one more replica for a moment. The swarm starts the extra task on the node with the fewest
replicas, and scales down on the node with the most:
https://github.com/moby/swarmkit/blob/master/manager/orchestrator/replicated/services.go
"""

import json
import time
from collections.abc import Callable

from client.inspect import poll_stack
from client.update import update_service
from deploy.console import Console
from files.advice import unchecked
from files.archives import describe_archives
from files.deletion import save_on_nodes
from files.scan_targets import scan_targets_of
from model.health import STEADY_SECONDS
from model.service import Service
from model.spec import ServiceSpec
from model.spread import occupied_node_ids
from model.swarm import Swarm
from shared.engine import EngineError
from shared.progress import WAIT_SECONDS, wait_until
from shared.service_labels import EXTRA_REPLICA_LABEL

PAUSE_SECONDS = 0.2


class SpreadError(Exception):
    """Says why a replica could not be moved."""


def with_extra_replica(spec: ServiceSpec) -> ServiceSpec:
    """Returns the spec with one more replica, and with a label that stores the original settings."""
    original = {"replicas": spec.replicas, "placement": spec.template.body.get("Placement")}
    return spec.with_replicas(spec.replicas + 1).with_labels({EXTRA_REPLICA_LABEL: json.dumps(original)})


def without_extra_replica(spec: ServiceSpec) -> ServiceSpec:
    """Returns the spec with the replica count and placement from before `with_extra_replica`. Keeps a replica
    count that was set by hand in the meantime."""
    labels = dict(spec.labels)
    if EXTRA_REPLICA_LABEL not in labels:
        return spec

    original = json.loads(labels.pop(EXTRA_REPLICA_LABEL))
    if spec.replicas == original["replicas"] + 1:
        spec = spec.with_replicas(original["replicas"])
    return spec.changed(Labels=labels).with_template(spec.template.changed(Placement=original["placement"]))


class ExtraReplica:
    def __init__(self, console: Console, name: str) -> None:
        self.console = console
        self.who = console.who
        self.name = name

    def poll(self) -> tuple[Swarm, Service]:
        """Pauses briefly, and returns the current state of the stack and of the service."""
        time.sleep(PAUSE_SECONDS)
        swarm, _ = poll_stack(self.who, self.console.stack)
        if self.name not in swarm.services:
            raise SpreadError("the service was removed")
        return swarm, swarm.services[self.name]

    def add(self, seconds: float, before_poll: Callable[[], None]) -> None:
        """Scales up, and waits until the extra task is healthy and has kept running like a release's task."""
        earlier = {task.id for task in self.poll()[1].tasks}
        spec = update_service(self.who, self.name, with_extra_replica)
        steady_seconds = max(STEADY_SECONDS, spec.monitor_seconds)
        running_since: dict[str, float] = {}

        def is_healthy() -> bool:
            """Returns whether the extra task has run long enough. Raises SpreadError if the task failed."""
            before_poll()
            swarm, service = self.poll()
            tasks = [task for task in service.tasks if task.id not in earlier]
            for task in tasks:
                if task.has_no_node or (task.has_exited and not task.is_cancelled):
                    node = swarm.node(task.node_id)
                    place = f" on {node.title}" if node else ""
                    error = task.error if self.console.knows_secrets else task.public_error
                    raise SpreadError(f"an extra task has failed{place} ({error or 'exit status 0'})")

            now = time.monotonic()
            ages = [now - running_since.setdefault(task.id, now) for task in tasks if task.is_running]
            return bool(ages) and min(ages) >= steady_seconds and not service.waiting_tasks

        seconds += steady_seconds + spec.template.first_check_seconds
        if not wait_until(self.who, seconds, f"an extra task of {self.name} to be healthy", is_healthy):
            raise SpreadError("an extra task has not become healthy in time")

    def remove(self) -> None:
        """Scales down, and waits until the surplus task has stopped."""
        swarm, service = self.poll()
        replicas = without_extra_replica(service.spec).replicas
        running = sum(task.is_running for task in service.replicas)

        # The extra task is not running, so make sure that the swarm removes that task and not a healthy task.
        if 0 < running <= replicas < service.spec.replicas:
            self.evict_extra_task(swarm, service)
        update_service(self.who, self.name, without_extra_replica)

        def has_stopped() -> bool:
            """Returns whether the surplus task has stopped. Scales down again if the swarm still has too many
            tasks."""
            swarm, service = self.poll()
            if len(service.live_tasks) > service.spec.replicas:
                # The swarm fails to remove a task that changes its state during the update.
                update_service(self.who, self.name, without_extra_replica)
                return False
            return all(task.is_wanted for task in swarm.active_tasks(service))

        seconds = WAIT_SECONDS + service.spec.template.stop_seconds
        if not wait_until(self.who, seconds, f"the surplus task of {self.name} to stop", has_stopped):
            raise SpreadError("the surplus task has not stopped in time")

    def evict_extra_task(self, swarm: Swarm, service: Service) -> None:
        """Restricts the service's placement, so that an unhealthy extra task loses its node. When the swarm
        scales down, it first removes a task without a node. It would otherwise keep the extra task, which is
        alone on its node, and remove a healthy task. The healthy tasks keep running, because their nodes
        still meet the constraints."""
        occupied = occupied_node_ids(service)
        exclusions = [f"node.id!={node.id}" for node in swarm.nodes if node.id not in occupied]
        constraints = [*service.spec.template.constraints, *exclusions]
        placement = {**service.spec.template.placement, "Constraints": constraints, "MaxReplicas": 1}
        update_service(
            self.who, self.name, lambda spec: spec.with_template(spec.template.changed(Placement=placement))
        )

        def is_unscheduled() -> bool:
            tasks = self.poll()[1].replicas
            return all(task.node_id in occupied or task.has_no_node for task in tasks)

        what = f"the extra task of {self.name} to leave its node"
        wait_until(self.who, WAIT_SECONDS, what, is_unscheduled)


def remove_extra_replicas(console: Console, swarm: Swarm, is_quick: bool = False) -> None:
    """Removes the extra replicas that a killed deployment has left. Call this with the stack's lock.

    is_quick: whether a replica stays if its files cannot be saved within a few seconds."""
    for name, service in swarm.services_of(console.stack).items():
        if EXTRA_REPLICA_LABEL not in service.spec.labels:
            continue
        console.say(f"removes the extra replica of {name} that an interrupted deployment has left")
        try:
            archive_container_files(console, swarm, service, is_quick)
            ExtraReplica(console, name).remove()
        except (EngineError, SpreadError) as error:
            console.warn(
                f"{name} may still have an extra replica: {error}. The next deployment tries again"
                " to remove it"
            )


def archive_container_files(console: Console, swarm: Swarm, service: Service, is_quick: bool) -> None:
    """Archives what the containers have written since the interruption, as scaling down deletes some."""
    scans = save_on_nodes(scan_targets_of(swarm, [service]), is_quick)
    warnings, errors = describe_archives(scans)
    for warning in warnings:
        console.warn(warning)
    if problems := [*errors, *unchecked(scan for scan in scans if scan.is_incomplete)]:
        raise SpreadError("; ".join(problems))
