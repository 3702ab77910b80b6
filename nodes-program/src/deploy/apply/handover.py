"""Makes services release their ports and volumes before other tasks get them. An old and a new task never
write to the same volume or path at once, unless the compose file sets `start-first`."""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from typing import Optional

from client.update import update_service
from deploy.apply.client import StackClient
from deploy.apply.monitor import Monitor
from deploy.plan.order import SWARM_WAITS_SECONDS, may_overlap_new_task
from model.service import Lifecycle, Service
from model.spec import Scale, ServiceSpec
from shared.engine import EngineError
from shared.progress import wait_until


class Handover:
    """Frees the volumes and published ports that new tasks need. Each new spec can be sent as soon as its own
    volumes and ports are free, so that one draining task does not hold up unrelated services."""

    def __init__(
        self,
        client: StackClient,
        monitor: Monitor,
        takers: Sequence[ServiceSpec],
        final: Mapping[str, ServiceSpec],
    ) -> None:
        """Stops the services that write to the volumes, and removes the ports from the services that publish
        them. takers: the specs that are about to get new tasks. final: each service's spec at the end of the
        deployment; removed services are absent."""
        self.client = client
        self.monitor = monitor
        self.takers = {spec.name: spec for spec in takers}
        # By service name: the volumes and ports that the service gives up.
        self.released_data: dict[str, frozenset[str]] = {}
        self.released_ports: dict[str, frozenset[str]] = {}
        # The services that were stopped. Scaling one up would make the swarm forget its draining tasks.
        self.stopped: set[str] = set()
        # By taker: its volumes, except those that it is already writing to.
        self.needed_data = {spec.name: spec.data - volumes_in_use(monitor, spec.name) for spec in takers}

        for name, service in monitor.services.items():
            self.release(service, final.get(name))

    def release(self, service: Service, final: Optional[ServiceSpec]) -> None:
        """Makes a service give up what the takers need. final: its spec at the end of the deployment."""
        name = service.name
        data = frozenset(volume for spec in self.takers.values() for volume in spec.data)
        ports = frozenset(port.name for spec in self.takers.values() for port in spec.ports)
        # Mounts that are labelled as disposable may be shared, so the service is not stopped to release them.
        self.released_data[name] = data - (final.mounted if final else frozenset()) - service.spec.disposable
        if service.lifecycle is Lifecycle.ONE_OFF:
            return

        ports_to_free = (ports & port_names(service.spec)) - port_names(final)
        self.released_ports[name] = ports_to_free
        written = service.spec.data & volumes_written_by(self.monitor, name)
        volumes_to_free = written & self.released_data[name]
        if new := self.takers.get(name):
            is_between_tasks = self.is_between_tasks(service, new)
            if is_between_tasks or may_overlap_new_task(service.spec, new):
                volumes_to_free |= written & new.data
            # The swarm has not yet given up waiting for this worker, but forgets that with the next update.
            has_short_stop = service.spec.template.stop_seconds <= SWARM_WAITS_SECONDS
            if is_between_tasks and has_short_stop and not new.takes_requests:
                self.stopped.add(name)
        if volumes_to_free:
            self.stopped.add(name)

        def change(spec: ServiceSpec) -> ServiceSpec:
            return (spec.stopped(Scale.STOPPED) if name in self.stopped else spec).without_ports(
                ports_to_free
            )

        if ports_to_free or volumes_to_free:
            self.client.console.say(f"takes {', '.join(sorted(ports_to_free | volumes_to_free))} from {name}")
        # A second update of a stopped service would make the swarm forget its draining tasks, too.
        if ports_to_free or (name in self.stopped and service.spec.stopped(Scale.STOPPED) != service.spec):
            update_service(self.client.who, name, change)

    def is_between_tasks(self, service: Service, new: ServiceSpec) -> bool:
        """Returns whether a `stop-first` service has only draining tasks. An update would start the new task
        at once, because the swarm waits only for the tasks that this update stops."""
        is_draining = bool(self.monitor.stopping(service.tasks))
        return is_draining and not service.is_running and not new.starts_first

    def is_releasing(self, name: str) -> bool:
        """Returns whether the service `name` was stopped, and still has a container."""
        return name in self.stopped and self.monitor.is_active(name)

    def has_volumes(self, name: str) -> bool:
        """Returns whether the taker `name` may start to write to its volumes."""
        return not self.is_releasing(name) and not any(
            volumes_written_by(self.monitor, other) & released & self.needed_data[name]
            for other, released in self.released_data.items()
        )

    def has_ports(self, name: str) -> bool:
        """Returns whether the swarm has released the ports that the taker `name` publishes."""
        return not any(
            allocated_ports(self.monitor, other) & released & port_names(self.takers[name])
            for other, released in self.released_ports.items()
        )

    def is_done_for(self, name: str) -> bool:
        return self.has_volumes(name) and self.has_ports(name)

    def await_takers(self, names: Collection[str], seconds: float) -> None:
        """Waits until the volumes and ports of all takers in `names` are free."""
        list(self.as_done(names, seconds, lambda: None))

    def as_done(
        self, names: Collection[str], seconds: float, before_poll: Callable[[], None]
    ) -> Iterator[str]:
        """Yields each taker in `names` as soon as its volumes and ports are free. Raises EngineError if none
        becomes free for `seconds`."""
        waiting = list(names)

        def done() -> list[str]:
            return list(filter(self.is_done_for, waiting))

        def poll() -> list[str]:
            before_poll()
            self.monitor.poll()
            return done()

        what = "old tasks to release their volumes and ports"
        while waiting:
            ready = done() or wait_until(self.client.who, seconds, what, poll)
            if not ready:
                raise self.timeout_error(waiting)
            for name in ready:
                waiting.remove(name)
                yield name

    def timeout_error(self, names: Collection[str]) -> EngineError:
        """Returns the error for takers whose volumes or ports have not become free."""
        if waiting := [name for name in sorted(names) if not self.has_volumes(name)]:
            data = sorted({volume for name in waiting for volume in self.takers[name].data})
            task = f"A task that writes to {', '.join(data)}" if data else f"A task of {', '.join(waiting)}"
            return EngineError(
                0,
                f"{task} has not stopped. Check `digitalocean-swarm status`, and try again when the task has"
                " stopped.",
            )

        ports = sorted({port for name in names for port in port_names(self.takers[name])})
        return EngineError(
            0,
            f"The swarm has not released one of the ports {', '.join(ports)}. Check with"
            " `digitalocean-swarm status` that the swarm has a leader, and try again.",
        )


def volumes_in_use(monitor: Monitor, name: str) -> frozenset[str]:
    """Returns the volumes and paths that a service writes to with tasks that are meant to keep running."""
    tasks = monitor.services[name].tasks if name in monitor.services else []
    return frozenset(written for task in tasks if task.is_running for written in task.template.written)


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
