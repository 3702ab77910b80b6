"""Makes services release their ports and volumes before other tasks get them. An old and a new task never
write to the same volume or path at once, unless the compose file sets `start-first`."""

from collections.abc import Callable, Mapping, Sequence
from typing import Optional

from client.update import update_service
from deploy.apply.client import StackClient
from deploy.apply.monitor import Monitor
from deploy.plan.order import may_overlap_new_task
from model.service import Lifecycle
from model.spec import Scale, ServiceSpec
from shared.engine import EngineError
from shared.progress import wait_until


def free_volumes_and_ports(
    client: StackClient,
    monitor: Monitor,
    takers: Sequence[ServiceSpec],
    final: Mapping[str, ServiceSpec],
    seconds: float,
) -> None:
    """Frees the volumes and published ports that new tasks need: stops the services that write to those
    volumes, and removes those ports from the services that publish them. takers: the specs that are about to
    get new tasks. final: each service's spec at the end of the deployment; removed services are absent."""
    ports = frozenset(port.name for spec in takers for port in spec.ports)
    data = frozenset(name for spec in takers for name in spec.data)
    replaced = {spec.name: spec for spec in takers}
    data_to_release: dict[str, frozenset[str]] = {}
    unpublished: dict[str, frozenset[str]] = {}

    for name, service in monitor.services.items():
        final_spec = final.get(name)
        ports_to_free = (ports & port_names(service.spec)) - port_names(final_spec)
        # Mounts that are labelled as disposable may be shared, so the service is not stopped to release them.
        data_to_release[name] = (
            data - (final_spec.mounted if final_spec else frozenset()) - service.spec.disposable
        )
        if name in replaced and may_overlap_new_task(service.spec, replaced[name]):
            data_to_release[name] |= service.spec.data & replaced[name].data
        volumes_to_free = service.spec.data & volumes_written_by(monitor, name) & data_to_release[name]
        if service.lifecycle is not Lifecycle.ONE_OFF and (ports_to_free or volumes_to_free):
            client.console.say(f"takes {', '.join(sorted(ports_to_free | volumes_to_free))} from {name}")
            update_service(
                client.who,
                name,
                lambda spec: (spec.stopped(Scale.STOPPED) if volumes_to_free else spec).without_ports(
                    ports_to_free
                ),
            )
            unpublished[name] = ports_to_free

    def wait(what: str, is_released: Callable[[], bool]) -> bool:
        """Polls until `is_released` is true. Returns False after a timeout."""

        def poll() -> bool:
            monitor.poll()
            return is_released()

        return is_released() or bool(wait_until(client.who, seconds, what, poll))

    def are_volumes_released() -> bool:
        return not any(volumes_written_by(monitor, name) & names for name, names in data_to_release.items())

    def are_ports_released() -> bool:
        return not any(allocated_ports(monitor, name) & names for name, names in unpublished.items())

    if not wait("old tasks to release their volumes", are_volumes_released):
        raise EngineError(
            0,
            f"A task that writes to {', '.join(sorted(data))} has not stopped. Check `digitalocean-swarm"
            " status`, and try again when the task has stopped.",
        )
    if not wait("the swarm to release ports", are_ports_released):
        raise EngineError(
            0,
            f"The swarm has not released one of the ports {', '.join(sorted(ports))}. Check with"
            " `digitalocean-swarm status` that the swarm has a leader, and try again.",
        )


def volumes_written_by(monitor: Monitor, name: str) -> frozenset[str]:
    """Returns the volumes and paths that a service's running containers write to. Those containers may have
    an older spec than the service."""
    tasks = monitor.swarm.active_tasks(monitor.services[name]) if name in monitor.services else []
    return frozenset(written for task in tasks for written in task.template.written)


def allocated_ports(monitor: Monitor, name: str) -> frozenset[str]:
    """Returns the ports that the swarm has allocated to a service. The swarm releases a port some time after
    an update has removed it from the spec, and until then refuses any other service that publishes it."""
    service = monitor.services.get(name)
    return frozenset(port.name for port in service.ports) if service else frozenset()


def port_names(spec: Optional[ServiceSpec]) -> frozenset[str]:
    return frozenset(port.name for port in spec.ports) if spec else frozenset()
