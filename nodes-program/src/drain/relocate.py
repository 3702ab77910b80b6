"""Moves services off paused nodes with a forced update, which starts each new task before the old stops."""

import time
from collections.abc import Collection, Sequence

from client.inspect import inspect_swarm
from client.update import update_service
from drain.tasks import why_not_running
from model.capacity import Capacity
from model.health import MOST_REJECTIONS, STEADY_SECONDS, crash_loop_failures, max_tasks_per_replica
from model.service import Lifecycle, Service
from model.spec import Mode, ServiceSpec
from model.swarm import Node, Swarm
from shared.progress import WAIT_SECONDS, say, wait_until

PAUSE_SECONDS = 0.5


def services_to_relocate(swarm: Swarm, node_ids: Collection[str]) -> list[Service]:
    """Returns the services to move before these nodes are drained: those that run only on these nodes, have
    the update order `start-first`, have no data, and fit on other nodes."""
    capacity, chosen = Capacity(swarm.services.values()), []
    for _, service in sorted(swarm.services.items()):
        spec = service.spec
        if spec.mode is not Mode.REPLICATED or not spec.starts_first or spec.is_pinned or spec.data:
            continue
        # A move would repeat a one-off, and cannot succeed for a service that keeps crashing.
        if service.lifecycle is Lifecycle.ONE_OFF or crash_loop_failures(swarm, service):
            continue

        current_node_ids = {task.node_id for task in swarm.active_tasks(service) if task.is_running}
        fitting = swarm.fitting(spec.template.constraints)
        other_nodes = [node for node in fitting if node.takes_tasks and node.id not in node_ids]
        would_lose_all_tasks = bool(current_node_ids) and current_node_ids <= set(node_ids)
        if would_lose_all_tasks and try_reserve_replicas(capacity, spec, other_nodes):
            chosen.append(service)
    return chosen


def try_reserve_replicas(capacity: Capacity, spec: ServiceSpec, nodes: Sequence[Node]) -> bool:
    """Reserves room for a service's replicas on these nodes, and returns whether there is room for all."""
    replica = [spec.with_replicas(1)]
    for _ in range(spec.replicas):
        nodes_with_room = capacity.with_room(replica, nodes)
        if not nodes_with_room:
            return False
        capacity.add(replica, nodes_with_room[0].id)
    return True


class Relocation:
    """The move of one service."""

    def __init__(
        self, who: str, service: Service, node_ids: Collection[str], forced_spec: ServiceSpec
    ) -> None:
        """node_ids: the nodes that the service must leave.
        forced_spec: the spec of the forced update that has started the move."""
        self.who = who
        self.service_before_move = self.service = service
        self.node_ids = node_ids
        self.running_since: dict[str, float] = {}
        # How many tasks have run on other nodes for STEADY_SECONDS.
        self.moved_task_count = 0
        self.forced_spec = forced_spec

    @classmethod
    def start(cls, who: str, service: Service, node_ids: Collection[str]) -> "Relocation":
        """Starts the move with a forced update."""
        return cls(who, service, node_ids, update_service(who, service.id, ServiceSpec.forced))

    def observe(self, service: Service) -> None:
        """Counts the tasks that run steadily on other nodes, and resumes an update that the swarm has paused.

        service: the latest state of the service that is being moved.
        """
        self.service, now = service, time.monotonic()
        running = [task for task in service.tasks if task.is_running and task.node_id not in self.node_ids]
        self.moved_task_count = sum(
            now - self.running_since.setdefault(task.id, now) >= STEADY_SECONDS for task in running
        )

        # The swarm pauses an update at the first exit, even if the next attempt succeeds.
        if service.update.is_paused and self.moved_task_count and not service.waiting_tasks:
            # Sending the unchanged spec resumes the update.
            update_service(self.who, service.id, lambda spec: spec)

    @property
    def is_done(self) -> bool:
        return self.moved_task_count >= self.service.spec.replicas

    @property
    def has_failed(self) -> bool:
        """Whether the swarm has rolled the update back, or the new tasks of a replica keep failing."""
        earlier_task_ids = {task.id for task in self.service_before_move.tasks}
        failed = (task for task in self.service.tasks if task.has_failed and task.id not in earlier_task_ids)
        is_rolled_back = self.service.spec.template.force_count < self.forced_spec.template.force_count
        return is_rolled_back or max_tasks_per_replica(failed) >= MOST_REJECTIONS

    def undo(self) -> None:
        """Reverts the forced update by restoring the service's ForceUpdate counter, and waits until the swarm
        has stopped the new tasks. The old tasks that still run are kept."""
        count = next(task.template.force_count for task in self.service_before_move.tasks if task.is_running)
        update_service(self.who, self.service.id, lambda spec: spec.with_force_count(count))

        def is_undone() -> bool:
            service = inspect_swarm(self.who).services.get(self.service.name)
            return service is None or all(task.template.force_count == count for task in service.live_tasks)

        wait_until(self.who, WAIT_SECONDS, f"the new tasks of {self.service.name} to stop", is_undone)


def relocate(who: str, services: Sequence[Service], node_ids: Collection[str], seconds: int) -> list[str]:
    """Moves services off these nodes. If a service's new tasks keep failing, or none runs in time, undoes
    that service's update. Returns a message for each such service. One new task is enough to keep a service
    up, so a slow update is not a failure."""
    names = ", ".join(service.name for service in services)
    say(who, f"starts {names} on other nodes first")
    moves = [Relocation.start(who, service, node_ids) for service in services]

    def poll_moves() -> bool:
        """Inspects the services, and returns whether every move has finished or failed."""
        time.sleep(PAUSE_SECONDS)
        current = inspect_swarm(who).services
        moves[:] = [move for move in moves if move.service.name in current]
        for move in moves:
            move.observe(current[move.service.name])
        return all(move.is_done or move.has_failed for move in moves)

    seconds += int(max(service.spec.template.first_check_seconds for service in services))
    wait_until(who, seconds, f"{names} to run on other nodes", poll_moves)

    failed = [move for move in moves if not move.is_done and (move.has_failed or not move.moved_task_count)]
    for move in failed:
        move.undo()
    return [
        f"the service {move.service.name} could not be started on another node"
        f" ({why_not_running(move.service)})"
        for move in failed
    ]
