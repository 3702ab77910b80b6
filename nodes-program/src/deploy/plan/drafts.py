"""Builds a draft spec for each service, and decides whether its running tasks can be kept. Nodes are chosen
later, in placement.py."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Optional

from deploy.model import compose
from deploy.model.facts import Facts
from deploy.model.request import Request
from deploy.plan import lifecycle as lifecycles
from deploy.plan.compare import same_endpoint, same_tasks
from deploy.plan.health_checks import with_image_check, with_written_timing
from deploy.plan.keepalive import with_keepalive, without_default_keepalive
from deploy.plan.operations import PlanWarning, Role
from deploy.plan.outages import with_update_order
from deploy.plan.translate import translate
from deploy.plan.versions import is_redeployed, version_of
from model.service import Lifecycle, Service
from model.spec import Restart, Scale, ServiceSpec
from model.swarm import Swarm
from model.traefik import routed_ports
from model.volume_templates import is_template
from shared.service_labels import (
    EXPLICIT_RESTART_LABEL,
    IMAGE_CHECK_LABEL,
    IMAGE_LABEL,
    NO_SHELL_LABEL,
    OWNER_LABEL,
    REDEPLOY_LABEL,
    SCALE_LABEL,
    SERVICES_LABEL,
    VERSION_LABEL,
)


@dataclass(frozen=True, eq=False)
class Draft:
    """A service as the compose file defines it, before its node is chosen, with the running service."""

    key: str
    # The service's spec, with only the constraints from the compose file. Pins are added later.
    spec: ServiceSpec
    lifecycle: Lifecycle
    running: Optional[Service]
    # Whether the swarm already runs this version of the service, without manual changes. If so, its tasks are
    # kept, even if a newer release of this package would give them different default settings.
    has_same_version: bool
    # Whether a one-off has completed or is still running, and must be left where it is.
    needs_no_rerun: bool

    @property
    def name(self) -> str:
        return self.spec.name

    @property
    def accepts_requests(self) -> bool:
        """Whether the service accepts requests from other services."""
        return self.lifecycle is not Lifecycle.ONE_OFF and not self.needs_no_rerun

    @property
    def needs_scheduling(self) -> bool:
        """Whether the deployment may have to find nodes for tasks of this service: the service is new, is a
        swarm job, or gets another version, replica count or placement."""
        # Neither a service without replicas nor a one-off that will not run again needs a node.
        if self.spec.replicas == 0 or self.needs_no_rerun:
            return False
        if self.running is None or not self.has_same_version or self.spec.mode.is_job:
            return True

        running_spec = self.running.spec
        # A service that only defines a job always has 0 replicas in the swarm.
        is_scaled = self.spec.replicas != running_spec.replicas and not self.spec.defines_job
        return is_scaled or user_placement(self.spec) != user_placement(running_spec)


def user_placement(spec: ServiceSpec) -> tuple[object, ...]:
    """Returns everything that `deploy.placement` sets."""
    return spec.user_constraints, spec.max_per_node, spec.template.placement.get("Preferences") or []


def written_specs(request: Request, file: compose.File) -> Mapping[str, ServiceSpec]:
    """Returns the specs exactly as the compose file defines them, plus their version labels, keyed by compose
    service name."""
    stack_labels = {
        OWNER_LABEL: request.owner,
        REDEPLOY_LABEL: request.redeploy,
        SERVICES_LABEL: " ".join(sorted(file["services"])),
    }
    specs = {}
    for key, service in file["services"].items():
        version_labels = {
            IMAGE_LABEL: request.compose["services"][key]["image"],
            VERSION_LABEL: version_of(file, service),
        }
        specs[key] = translate(request, file, key, service).with_labels({**stack_labels, **version_labels})
    return specs


def draft_services(
    request: Request, swarm: Swarm, specs: Mapping[str, ServiceSpec], facts: Facts
) -> list[Draft]:
    """Returns a draft for each service: its desired spec, and how that compares with the running service. An
    unchanged service keeps its running task template, so that its tasks do not restart."""
    running = swarm.services_of(request.name)
    resets_scale = is_redeployed(request, running)
    network_names = {network.id: name for name, network in swarm.networks.items() if network.is_swarm_scoped}
    drafts = []

    for key, written in specs.items():
        before = running.get(request.scoped(key))
        release = request.release_of(key)
        service = request.compose["services"][key]
        lifecycle = lifecycles.decide(request, swarm, facts, key, written)
        spec = with_manual_scale(written, service, None if resets_scale else before)
        spec = with_update_order(lifecycles.with_lifecycle(spec, lifecycle, release), lifecycle)

        if before is None or not matches_compose_file(before.spec, written, lifecycle, network_names):
            if before is None or not would_restart_for_keepalive(
                before.spec, written, lifecycle, network_names
            ):
                spec = with_keepalive(spec)
            drafts.append(Draft(key, spec, lifecycle, before, has_same_version=False, needs_no_rerun=False))
            continue

        # The service is unchanged. Check whether it is a one-off that need not be started again.
        is_left_running = lifecycle is Lifecycle.ONE_OFF and (
            bool(swarm.active_tasks(before)) or before.name in facts.unfinished
        )
        is_done = lifecycle is not Lifecycle.SERVER and before.has_completed and not spec.mode.is_job

        # Keep what earlier deployments have learned about the image.
        if before.spec.label(NO_SHELL_LABEL):
            spec = spec.with_labels({NO_SHELL_LABEL: "true"})
        if before.spec.label(IMAGE_CHECK_LABEL):
            spec = with_image_check(spec, lifecycle)
        spec = with_update_order(with_running_template(spec, before, lifecycle), lifecycle)

        needs_no_rerun = is_left_running or (
            is_done and spec.user_constraints == before.spec.user_constraints
        )
        drafts.append(
            Draft(key, spec, lifecycle, before, has_same_version=True, needs_no_rerun=needs_no_rerun)
        )
    return drafts


def matches_compose_file(
    running: ServiceSpec, written: ServiceSpec, lifecycle: Lifecycle, networks: Mapping[str, str]
) -> bool:
    """Returns whether the `running` spec matches the spec `written` in the compose file. Ignores the restart
    condition and the health check settings that deployments adjust.

    networks: the networks' names, keyed by ID."""
    # A hash of the compose settings. It is empty if the docker CLI deployed the service.
    running_version = running.label(VERSION_LABEL)
    if running_version and running_version != written.label(VERSION_LABEL):
        return False
    # The service was scaled to 0 after it exited, but must now keep running.
    if running.is_parked and lifecycle is Lifecycle.SERVER:
        return False
    # The generated health check tests a port that no longer has a route.
    if not set(running.template.readiness_ports) <= set(routed_ports(written)):
        return False
    return has_written_tasks(running, written, lifecycle, networks) and same_endpoint(running, written)


def would_restart_for_keepalive(
    running: ServiceSpec, written: ServiceSpec, lifecycle: Lifecycle, networks: Mapping[str, str]
) -> bool:
    """Returns whether the tasks lack the default keepalive time, and would otherwise keep running."""
    lacks_default = without_default_keepalive(running.template, written.template) == running.template
    return lacks_default and has_written_tasks(running, written, lifecycle, networks)


def has_written_tasks(
    running: ServiceSpec, written: ServiceSpec, lifecycle: Lifecycle, networks: Mapping[str, str]
) -> bool:
    """Returns whether the running tasks are as the compose file has them, apart from what deployments add."""
    # Give both templates the same restart condition and health check timing.
    written_template = written.template.with_restart(Restart.ANY)
    running_template = with_written_timing(running.template.with_restart(Restart.ANY), written_template)
    running_template = without_default_keepalive(running_template, written_template)

    # Deployments disable the health check of a one-off, and may add a check where there is none.
    has_health_check = running_template.has_health_check or written_template.has_health_check
    if lifecycle is Lifecycle.ONE_OFF or (running.label(VERSION_LABEL) and not has_health_check):
        running_template = running_template.with_container(Healthcheck=None)
        written_template = written_template.with_container(Healthcheck=None)
    return same_tasks(running_template, written_template, networks)


def with_running_template(spec: ServiceSpec, running: Service, lifecycle: Lifecycle) -> ServiceSpec:
    """Returns `spec` with the running service's task template, so that the swarm keeps the tasks. Exception:
    a long-running service whose replicas the swarm no longer restarts gets the restart policy of `spec`."""
    kept = running.spec.template.changed(Placement=spec.template.placement)
    if lifecycle is Lifecycle.SERVER and running.stopped_replicas:
        kept = kept.changed(RestartPolicy=spec.template.body.get("RestartPolicy"))
    spec = spec.with_template(kept).changed(EndpointSpec=running.spec.body.get("EndpointSpec"))
    return spec.stopped(Scale.COMPLETED) if running.spec.is_parked else spec


def with_manual_scale(spec: ServiceSpec, service: compose.Service, running: Optional[Service]) -> ServiceSpec:
    """Preserves a replica count that was set manually, for example with `docker service scale`, unless the
    current or the previously deployed compose file sets `replicas`."""
    if "replicas" in service.get("deploy", {}):
        return spec.with_labels({SCALE_LABEL: Scale.FILE.value})
    if running and is_scaled_by_hand(spec, running.spec):
        return spec.with_replicas(running.spec.replicas)
    return spec


def is_scaled_by_hand(spec: ServiceSpec, running: ServiceSpec) -> bool:
    is_replicated = spec.mode is running.mode and not spec.mode.is_global and not spec.mode.is_job
    return is_replicated and not running.label(SCALE_LABEL)


def settings_warnings(draft: Draft, role: Role) -> Iterator[PlanWarning]:
    """Warns about a service that was manually scaled to 0, or has a risky restart policy or update order."""
    spec = draft.spec
    at = f"services.{draft.key}"
    if spec.replicas == 0 and not spec.label(SCALE_LABEL):
        yield PlanWarning(
            f"{spec.name} stays at the 0 replicas that were set by hand. To start the service, set its"
            " `deploy.replicas`",
            is_advice=True,
        )
    if draft.lifecycle is Lifecycle.SERVER and spec.label(EXPLICIT_RESTART_LABEL):
        yield PlanWarning(
            f"{at} is a server, and with its `deploy.restart_policy` a drain or a restart of its node can"
            " stop it permanently. Remove `condition` and `max_attempts`, so that the service is always"
            " restarted"
        )
    if draft.has_same_version or draft.lifecycle is Lifecycle.ONE_OFF:
        return

    declared_volumes = {mount.source for mount in spec.template.mounts if mount.declaration}
    written_volumes = spec.data or (declared_volumes & spec.disposable)
    if role is Role.DATABASE:
        # replicas.py judges a database's other files.
        written_volumes = frozenset(filter(is_template, spec.data)) if spec.data else written_volumes
    if spec.starts_first and written_volumes and role is not Role.APPLICATION:
        yield PlanWarning(
            f"{at} has `order: start-first`, so two tasks write to {min(written_volumes)} at once. If that"
            " can damage the data, set `order: stop-first`"
        )
