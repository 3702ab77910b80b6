"""Finds the services that cannot run in this swarm, and the changes that Docker cannot apply."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

from deploy.model.request import CONTENT_KINDS, Request
from deploy.plan.drafts import Draft
from deploy.plan.health_checks import START_INTERVAL_VERSION
from deploy.plan.operations import PlanWarning
from model.backups import BACKUP_LABEL, MODES, PAUSE
from model.mounts import DISPOSABLE_LABEL
from model.service import Lifecycle
from model.spec import RESOURCES, Mode, Port, ServiceSpec, VolumeDeclaration
from model.swarm import Availability, Node, Swarm
from shared.service_labels import OWNER_LABEL, STACK_LABEL

# The Docker versions that introduced these spec fields. Older engines silently ignore the fields: for
# example, they mount the whole volume instead of a subpath.
SUBPATH_VERSION = 28
TMPFS_OPTIONS_VERSION = 27
NO_NEW_PRIVILEGES_VERSION = 25


def other_owner_errors(request: Request, swarm: Swarm) -> Iterator[str]:
    """Refuses to deploy over services that another Pulumi stack owns, so that staging cannot overwrite
    production."""
    for name, service in swarm.services_of(request.name).items():
        owner = service.spec.label(OWNER_LABEL)
        # An owner is a Pulumi URN, whose first two parts name the Pulumi stack and the project.
        if owner and owner.split("::")[:2] != request.owner.split("::")[:2]:
            yield (
                f"{name} belongs to {owner}; give this stack another name, or free the service with"
                f" 'docker service update --label-rm {OWNER_LABEL} {name}'"
            )


def conflicts(
    request: Request, swarm: Swarm, drafts: Sequence[Draft], blocked: Collection[str]
) -> Iterator[str]:
    """Yields an error for each setting of the compose file that this swarm cannot apply.

    blocked: the compose names of the unchanged services that wait for their data, and so need no node."""
    for draft in drafts:
        reasons = [
            *invalid_setting_errors(request, draft),
            *unsupported_setting_errors(swarm, draft.spec),
            *(() if draft.key in blocked else no_suitable_node_errors(request, swarm, draft)),
            *replica_limit_errors(swarm, draft),
            *name_and_mode_errors(swarm, draft),
        ]
        yield from (f"services.{draft.key}{reason}" for reason in reasons)

    yield from port_conflict_errors(request, swarm, drafts)

    for kind in CONTENT_KINDS:
        for key, declared in request.compose[kind].items():
            name = request.name_of(key, declared)
            if declared.get("external") and name not in swarm.external_contents.get(kind, {}):
                yield f"{kind}.{key}: is external, but the swarm has no {name}; create it first"

    for name, before, wanted in redeclared_volumes(request, swarm, drafts):
        if (before.driver, before.options) != (wanted.driver, wanted.options):
            yield (
                f"volumes: {name} has a changed `driver` or `driver_opts`, but nodes cannot change an"
                " existing volume; give the volume another `name`"
            )


def invalid_setting_errors(request: Request, draft: Draft) -> Iterator[str]:
    """Yields an error for each invalid setting of a service. The caller adds `services.NAME` as a prefix."""
    service = request.compose["services"][draft.key]
    deploy = service.get("deploy", {})
    in_mesh = any(port.get("mode") != "host" for port in service.get("ports", []))
    if in_mesh and deploy.get("endpoint_mode") == "dnsrr":
        yield (
            ".deploy.endpoint_mode: `dnsrr` cannot publish ports in the routing mesh; give the service's"
            " ports `mode: host`"
        )

    label_sets = [
        draft.spec.labels,
        service.get("labels", {}),
        *(mount.labels for mount in draft.spec.template.mounts),
    ]
    if any(labels.get(BACKUP_LABEL, PAUSE).strip().lower() not in MODES for labels in label_sets):
        yield f": the label {BACKUP_LABEL} of the service or of its volume must be `pause`, `live` or `off`"

    for key in ("update_config", "rollback_config"):
        if key in deploy and draft.spec.mode.is_job:
            yield (f".deploy.{key}: a job has no updates; remove this key")


def unsupported_setting_errors(swarm: Swarm, spec: ServiceSpec) -> Iterator[str]:
    """Yields an error for each setting of a service that needs a newer Docker than a node has."""
    if any(mount.subpath for mount in spec.template.mounts):
        yield from old_docker_errors(swarm.nodes, SUBPATH_VERSION, ".volumes: a subpath")

    container = spec.template.container
    if any((mount.get("TmpfsOptions") or {}).get("Options") for mount in container.get("Mounts") or []):
        yield from old_docker_errors(swarm.nodes, TMPFS_OPTIONS_VERSION, ".tmpfs: `exec`")
    if (container.get("Privileges") or {}).get("NoNewPrivileges"):
        yield from old_docker_errors(
            swarm.nodes, NO_NEW_PRIVILEGES_VERSION, ".security_opt: `no-new-privileges`"
        )
    if (container.get("Healthcheck") or {}).get("StartInterval"):
        managers = swarm.fitting(["node.role==manager"])
        yield from old_docker_errors(managers, START_INTERVAL_VERSION, ".healthcheck: `start_interval`")


def old_docker_errors(nodes: Sequence[Node], major: int, feature: str) -> Iterator[str]:
    oldest = min((node.engine_version for node in nodes if node.engine_version[:2].isdigit()), default="")
    if oldest and int(oldest[:2]) < major:
        yield f"{feature} needs Docker {major}, and a node has {oldest}; raise the cluster's dockerVersion"


def no_suitable_node_errors(request: Request, swarm: Swarm, draft: Draft) -> Iterator[str]:
    """Yields an error if no node meets a service's constraints, or is large enough for its reservations."""
    spec = draft.spec
    if spec.replicas == 0:
        return

    fitting = swarm.fitting(spec.user_constraints)
    if not fitting:
        yield unmet_constraints_error(swarm, spec, request.release_of(draft.key).get("platform", ""))

    for resource, word in RESOURCES.items():
        largest = max((node.resources.get(resource, 0) for node in fitting), default=0)
        if 0 < largest < spec.template.reserved(resource):
            amount = f"{largest / 1e9:g}" if resource == "NanoCPUs" else f"{largest // 2**20}m"
            yield (
                f": the service reserves more {word} than any of its nodes has (at most {amount}); lower the"
                " reservation, or give a pool a larger `size`"
            )


def unmet_constraints_error(swarm: Swarm, spec: ServiceSpec, platform: str) -> str:
    """Describes why no node suits a service. The compose key `platform` has become one of the service's
    constraints, so the error names that constraint only if it excludes a node."""
    architectures = [text for text in spec.user_constraints if text.startswith("node.platform.arch")]
    nodes = swarm.fitting(architectures)
    if platform and not nodes:
        return (
            f".platform: no node runs {platform}; remove `platform`, so that the service gets an image for"
            " linux/amd64, which droplets run"
        )

    harmless = architectures if len(nodes) == len(swarm.nodes) else []
    unmet = " and ".join(text for text in spec.user_constraints if text not in harmless)
    return (
        f".deploy.placement.constraints: no node has {unmet}; change the constraints, or the labels of a pool"
    )


def replica_limit_errors(swarm: Swarm, draft: Draft) -> Iterator[str]:
    """Refuses a `max_replicas_per_node` that leaves too little room for all replicas. Running tasks may
    exceed the limit, because the swarm checks it only when it schedules a new task. An update would stop
    those tasks, and neither the update nor a rollback could schedule their replacements."""
    spec = draft.spec
    limit = draft.spec.max_per_node
    if draft.has_same_version or draft.lifecycle is Lifecycle.ONE_OFF or spec.mode is not Mode.REPLICATED:
        return

    fitting = swarm.fitting(spec.user_constraints)
    room = limit * sum(node.availability is Availability.ACTIVE for node in fitting)
    if limit and fitting and room < spec.replicas:
        yield (
            f".deploy.placement.max_replicas_per_node: the active nodes have room for {room} of the"
            f" service's {spec.replicas} replicas; make more nodes active, raise the limit, or lower"
            " `replicas`"
        )


def name_and_mode_errors(swarm: Swarm, draft: Draft) -> Iterator[str]:
    """Yields an error if a service's name is taken outside the stack, or if its `deploy.mode` changes."""
    if draft.running is None and draft.name in swarm.services:
        yield (
            f": the swarm has a service {draft.name} that is not this stack's; rename one of the two services"
        )
    if draft.running and draft.running.spec.mode is not draft.spec.mode:
        yield (
            f".deploy.mode: is {draft.running.spec.mode.in_compose} in the swarm, and Docker cannot change"
            " the mode of a service; give the service another name, or remove the service for one"
            " deployment"
        )


def port_conflict_errors(request: Request, swarm: Swarm, drafts: Sequence[Draft]) -> Iterator[str]:
    """Yields an error for each port to publish that the nodes themselves or another service already use. Two
    services can publish the same port only if both use `mode: host`."""
    # Collect the ports of the services that this deployment neither updates nor removes.
    wanted = {draft.name for draft in drafts}
    publishers: dict[str, list[tuple[str, Port]]] = defaultdict(list)
    for name, service in swarm.services.items():
        if service.spec.stack != request.name or not (request.prune or name in wanted):
            for port in service.ports:
                publishers[port.name].append((name, port))

    for draft in sorted(drafts, key=lambda draft: draft.key):
        at = f"services.{draft.key}.ports"
        for port in draft.spec.ports:
            if port.name in swarm.reserved_ports:
                yield (
                    f"{at}: the nodes need {port.name} for {swarm.reserved_ports[port.name]}, and a service"
                    " would take that port from the nodes; publish another port"
                )
            for name, other in publishers[port.name]:
                if not (port.is_on_host and other.is_on_host):
                    yield (
                        f"{at}: {name} has {port.name}; publish another port, or remove the port from that"
                        " service"
                    )
        for port in draft.spec.ports:
            publishers[port.name].append((draft.name, port))


def redeclared_volumes(
    request: Request, swarm: Swarm, drafts: Sequence[Draft]
) -> Iterator[tuple[str, VolumeDeclaration, VolumeDeclaration]]:
    """Yields each volume that is declared both in the deployed stack and in the new compose file, with both
    declarations."""

    def declarations(specs: Iterable[ServiceSpec]) -> Mapping[str, VolumeDeclaration]:
        mounts = (mount for spec in specs for mount in spec.template.mounts)
        return {mount.source: mount.declaration for mount in mounts if mount.declaration}

    before = declarations(service.spec for service in swarm.services_of(request.name).values())
    wanted = declarations(draft.spec for draft in drafts)
    for name in sorted(before.keys() & wanted.keys()):
        yield name, before[name], wanted[name]


def volume_label_warnings(request: Request, swarm: Swarm, drafts: Sequence[Draft]) -> Iterator[PlanWarning]:
    """Warns about changed labels of existing volumes, because Docker cannot relabel a volume."""
    for name, before, wanted in redeclared_volumes(request, swarm, drafts):
        changed = {key for key, _ in before.labels.items() ^ wanted.labels.items()}
        if changed - {STACK_LABEL, DISPOSABLE_LABEL, BACKUP_LABEL}:
            yield PlanWarning(
                f"nodes that have the volume {name} keep the labels that it was created with, because Docker"
                " cannot relabel a volume. If you need the new labels, copy the data into a new volume"
            )
