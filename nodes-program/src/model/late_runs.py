"""Decides which services the late run of a job waits for. A failed run is not repeated, and a run is usually
late because of an outage, after which its database is still starting."""

from model.service import Lifecycle, Service, Task
from model.spec import ServiceSpec
from model.swarm import Swarm

# The timer begins at each full minute. A run that it finds this long after its due time is late.
LATE_SECONDS = 30
# A late run starts after this wait, even if a service is still not ready.
LONGEST_WAIT_SECONDS = 300
# How long a node gets to report its tasks, and a task without a health check to accept connections.
WARM_UP_SECONDS = 30


def awaited_services(swarm: Swarm, job: ServiceSpec) -> list[str]:
    """Returns the names of the servers that a job may need, and that have no ready task. Few jobs list all
    that they need in `depends_on`, so each server in the job's stack or on one of its networks counts."""
    networks = set(job.template.networks)
    return sorted(
        name
        for name, service in swarm.services.items()
        if service.spec.stack == job.stack or networks.intersection(service.spec.template.networks)
        if should_run(service) and not any(is_ready(swarm, service, task) for task in service.tasks)
    )


def should_run(service: Service) -> bool:
    return service.lifecycle is not Lifecycle.ONE_OFF and service.wanted > 0 and not service.has_completed


def is_ready(swarm: Swarm, service: Service, task: Task) -> bool:
    node = swarm.node(task.node_id)
    # After a reboot, the swarm lists the node's former tasks as running until the node has reported on them.
    has_reported = node is not None and node.is_ready and swarm.now - node.updated_at >= WARM_UP_SECONDS
    is_warm = service.spec.has_health_check or swarm.now - task.state_since >= WARM_UP_SECONDS
    return task.is_running and has_reported and is_warm
