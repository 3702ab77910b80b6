"""Typed views of the Engine API's service specs. They preserve every field, including fields that this module
does not know."""

import posixpath
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from enum import Enum
from functools import cached_property
from typing import Optional

from model import labels as data_labels
from model.label_lists import declared_role_of, listed_in
from model.mounts import (
    data_of,
    disposable_of,
    is_disposable_mount,
    is_in_memory,
    marked_disposable,
    may_be_pinned,
    mounts_in,
    mounts_of,
    name_on_node,
    persistent_names_of,
    persistent_of,
)
from shared.engine import Json
from shared.service_labels import (
    ASSETS_LABEL,
    HELPER_OF_LABEL,
    IGNORE_FILES_LABEL,
    IMAGE_CHECK_LABEL,
    JOB_LABEL,
    LISTENS_LABEL,
    ROUTES_LABEL,
    RUN_LABEL,
    SCALE_LABEL,
    STACK_LABEL,
    is_off,
)

NANOSECONDS = 10**9
ROUTE_PREFIXES = ("traefik.http.", "traefik.tcp.", "caddy")
# The resources that a task can reserve, with their names in a compose file.
RESOURCES = {"NanoCPUs": "cpus", "MemoryBytes": "memory"}
# An image ID that does not exist. Nodes never try to pull an image that is specified by ID.
NO_IMAGE = f"sha256:{'0' * 64}"
# The name of the health check that deploy/plan/readiness.py adds. It is a word of its command.
READINESS_CHECK = "digitalocean-swarm-readiness"
# No node meets this constraint. It stops a global service, which cannot be scaled.
NO_NODE = "node.id==none"


class Mode(Enum):
    REPLICATED = "Replicated"
    GLOBAL = "Global"
    REPLICATED_JOB = "ReplicatedJob"
    GLOBAL_JOB = "GlobalJob"

    @property
    def is_global(self) -> bool:
        return self in (Mode.GLOBAL, Mode.GLOBAL_JOB)

    @property
    def is_job(self) -> bool:
        return self in (Mode.REPLICATED_JOB, Mode.GLOBAL_JOB)

    @property
    def in_compose(self) -> str:
        return self.name.lower().replace("_", "-")


class Restart(Enum):
    ANY = "any"
    ON_FAILURE = "on-failure"
    NONE = "none"


class Scale(Enum):
    """The reason for a service's current replica count."""

    FILE = "file"
    # The service was scaled to 0 so that another service's task can write to its data.
    STOPPED = "stopped"
    # The service turned out to be a one-off, and was scaled to 0 so that the swarm does not run it again.
    COMPLETED = "completed"


@dataclass(frozen=True)
class VolumeDeclaration:
    """The settings with which a node creates a volume."""

    driver: str
    options: Mapping[str, str]
    labels: Mapping[str, str]


@dataclass(frozen=True)
class Mount:
    kind: str
    source: str
    target: str
    subpath: str
    is_read_only: bool
    # The local volume or host path. None if the mount stores no data on the node.
    name: Optional[str]
    labels: Mapping[str, str]
    is_disposable: bool
    # Whether the mount is a named tmpfs volume.
    is_in_memory: bool
    # The volume's settings, if the stack declares the volume. None for external volumes and other mounts.
    declaration: Optional[VolumeDeclaration]

    @property
    def path(self) -> str:
        """The normalized target."""
        return posixpath.normpath(self.target)


@dataclass(frozen=True)
class Port:
    # The published port and its protocol, such as `80/tcp`.
    name: str
    is_on_host: bool


@dataclass(frozen=True)
class TaskTemplate:
    """The Engine API's TaskSpec: the settings of one task, or a service's template for its tasks."""

    body: Json

    @property
    def container(self) -> Json:
        return self.body.get("ContainerSpec") or {}

    @property
    def placement(self) -> Json:
        return self.body.get("Placement") or {}

    @property
    def image(self) -> str:
        return str(self.container.get("Image", ""))

    @property
    def command(self) -> Sequence[str]:
        return [*(self.container.get("Command") or []), *(self.container.get("Args") or [])]

    @property
    def environment(self) -> Sequence[str]:
        return list(self.container.get("Env") or [])

    @cached_property
    def mounts(self) -> Sequence[Mount]:
        """The mounts, without those of asset volumes."""
        return [parse_mount(mount) for mount in mounts_in(self.container)]

    @cached_property
    def written(self) -> frozenset[str]:
        """The local volumes and paths that are mounted writable, and not marked as disposable."""
        kept = (mount for mount in self.mounts if not mount.is_read_only and not mount.is_disposable)
        return frozenset(mount.name for mount in kept if mount.name)

    @property
    def constraints(self) -> Sequence[str]:
        return list(self.placement.get("Constraints") or [])

    @property
    def networks(self) -> Sequence[str]:
        """The task's networks: names in a spec that was translated from the compose file, and IDs in a spec
        that the swarm has returned."""
        return [network["Target"] for network in self.body.get("Networks") or []]

    @property
    def restart(self) -> Restart:
        return Restart((self.body.get("RestartPolicy") or {}).get("Condition") or "any")

    @property
    def always_restarts(self) -> bool:
        return self.restart is Restart.ANY and not (self.body.get("RestartPolicy") or {}).get("MaxAttempts")

    @property
    def has_health_check(self) -> bool:
        """Whether the user has defined a health check. The readiness check that a deployment adds does not
        count."""
        check = self.container.get("Healthcheck") or {}
        return any(check.values()) and check.get("Test") != ["NONE"] and not self.readiness_ports

    @property
    def readiness_ports(self) -> Sequence[int]:
        """The ports that the readiness check waits for. Empty if the deployment has added no such check.

        The check is a health check whose last argument lists the ports, separated by spaces."""
        test = (self.container.get("Healthcheck") or {}).get("Test") or []
        return [int(port) for port in test[-1].split()] if READINESS_CHECK in test else []

    @property
    def first_check_seconds(self) -> float:
        """How long Docker waits before the first health check; 0 if the spec does not say."""
        check = self.container.get("Healthcheck") or {}
        return float(check.get("StartInterval") or check.get("Interval") or 0) / NANOSECONDS

    @property
    def stop_seconds(self) -> float:
        """The `stop_grace_period` in seconds, or 0 if the spec does not set it."""
        return float(self.container.get("StopGracePeriod") or 0) / NANOSECONDS

    @property
    def force_count(self) -> int:
        """A counter whose change makes the swarm replace the tasks."""
        return int(self.body.get("ForceUpdate") or 0)

    def reserved(self, resource: str) -> int:
        """Returns the reservation of `NanoCPUs` or `MemoryBytes`."""
        return int(((self.body.get("Resources") or {}).get("Reservations") or {}).get(resource) or 0)

    def changed(self, **fields: object) -> "TaskTemplate":
        return TaskTemplate({**self.body, **fields})

    def with_container(self, **fields: object) -> "TaskTemplate":
        return self.changed(ContainerSpec={**self.container, **fields})

    def with_restart(self, restart: Restart) -> "TaskTemplate":
        """Returns the template with another restart condition, and no limit on restart attempts."""
        policy = self.body.get("RestartPolicy") or {}
        return self.changed(RestartPolicy={**policy, "Condition": restart.value, "MaxAttempts": 0})


@dataclass(frozen=True)
class ServiceSpec:
    body: Json

    @property
    def name(self) -> str:
        return str(self.body["Name"])

    @property
    def labels(self) -> Mapping[str, str]:
        return self.body.get("Labels") or {}

    def label(self, key: str) -> str:
        return self.labels.get(key, "")

    def listed(self, key: str) -> list[str]:
        return listed_in(self.body, key)

    @property
    def declared_role(self) -> str:
        return declared_role_of(self.body)

    @property
    def asset_folders(self) -> list[str]:
        return sorted(set(self.listed(ASSETS_LABEL)))

    @property
    def ignored_paths(self) -> list[str]:
        """The paths in its containers whose files may be lost."""
        mounts = (mount for mount in self.template.mounts if mount.is_disposable or mount.kind == "tmpfs")
        return [*self.listed(IGNORE_FILES_LABEL), *(mount.path for mount in mounts)]

    @property
    def stack(self) -> str:
        return self.label(STACK_LABEL)

    @property
    def is_hook_or_helper(self) -> bool:
        return HELPER_OF_LABEL in self.labels

    @property
    def defines_job(self) -> bool:
        """Whether the service is an entry of a compose file's `jobs`. It never has a task: see jobs/."""
        return JOB_LABEL in self.labels

    @property
    def is_run(self) -> bool:
        """Whether the service is the temporary service for one run of a job or of a command."""
        return RUN_LABEL in self.labels

    @property
    def is_command(self) -> bool:
        """Whether the service is the temporary service of `run SERVICE COMMAND`."""
        return self.is_run and not self.label(RUN_LABEL)

    @property
    def is_helper(self) -> bool:
        """Whether the service is a temporary one that a deployment needs for itself."""
        return self.labels.get(HELPER_OF_LABEL) == ""

    @cached_property
    def template(self) -> TaskTemplate:
        return TaskTemplate(self.body["TaskTemplate"])

    @cached_property
    def mode(self) -> Mode:
        return Mode(next(iter(self.body["Mode"])))

    @property
    def replicas(self) -> int:
        """The desired number of tasks. For a global service, this is the number per node."""
        if self.is_parked:
            return 0
        settings = self.body["Mode"][self.mode.value]
        return int(settings.get("Replicas", settings.get("TotalCompletions", 1)))

    @property
    def is_parked(self) -> bool:
        """Whether the service is a completed one-off that was scaled down so that it does not run again."""
        return self.label(SCALE_LABEL) == Scale.COMPLETED.value and (
            NO_NODE in self.template.constraints or self.body["Mode"].get("Replicated") == {"Replicas": 0}
        )

    @cached_property
    def ports(self) -> Sequence[Port]:
        return parse_ports(self.body.get("EndpointSpec"))

    @property
    def has_ports(self) -> bool:
        """Whether the service publishes any port, including a port whose number Docker assigns."""
        return bool((self.body.get("EndpointSpec") or {}).get("Ports"))

    @property
    def has_clients(self) -> bool:
        """Whether the service publishes a port, or has a URL on the ingress."""
        return self.has_ports or bool(self.label(ROUTES_LABEL))

    @property
    def is_routed(self) -> bool:
        """Whether labels make Traefik or Caddy pass requests to the service."""
        return any(label.startswith(ROUTE_PREFIXES) for label in self.labels)

    @property
    def takes_requests(self) -> bool:
        return self.has_ports or self.is_routed

    @property
    def has_health_check(self) -> bool:
        """Whether the compose file or the image defines a health check."""
        return self.template.has_health_check or IMAGE_CHECK_LABEL in self.labels

    @property
    def waits_until_ready(self) -> bool:
        """Whether a new task gets no requests until it has passed a check."""
        return self.has_health_check or bool(self.template.readiness_ports)

    @property
    def may_listen(self) -> bool:
        """False if a label says that the service need not listen on a port."""
        container_labels = self.template.container.get("Labels") or {}
        return not is_off(self.label(LISTENS_LABEL) or container_labels.get(LISTENS_LABEL, ""))

    @property
    def host_ports(self) -> Sequence[str]:
        return [port.name for port in self.ports if port.is_on_host]

    @property
    def max_per_node(self) -> int:
        """The service's `max_replicas_per_node`, or 0 if there is no limit."""
        return int(self.template.placement.get("MaxReplicas") or 0)

    @cached_property
    def needs_room(self) -> bool:
        """Whether other tasks on a node can keep this service off it."""
        return bool(self.host_ports or self.max_per_node or any(map(self.template.reserved, RESOURCES)))

    @property
    def update_config(self) -> Json:
        return self.body.get("UpdateConfig") or {}

    @property
    def starts_first(self) -> bool:
        return bool(self.update_config.get("Order") == "start-first")

    @property
    def monitor_seconds(self) -> float:
        return float(self.update_config.get("Monitor") or 0) / NANOSECONDS

    @property
    def needs_several_nodes(self) -> bool:
        return 0 < self.max_per_node < self.replicas

    @property
    def should_be_spread(self) -> bool:
        """Whether the placement settings ask for replicas on more than one node."""
        has_preferences = bool(self.template.placement.get("Preferences"))
        return self.needs_several_nodes or (self.replicas > 1 and has_preferences)

    @cached_property
    def may_be_pinned(self) -> bool:
        """Whether the service's mounts can tie it to a node. False for a global service, whose tasks never
        move, and for a service that is labelled as disposable."""
        return may_be_pinned(self.body)

    @cached_property
    def data(self) -> frozenset[str]:
        """The volumes and paths that the service writes to, and that must not be lost."""
        return frozenset(data_of(self.body))

    @cached_property
    def persistent(self) -> frozenset[str]:
        """The places whose files a new image may upgrade: `data`, and also network volumes, the volumes of
        other drivers, and the mounts of an agent."""
        return frozenset(persistent_of(self.body))

    @cached_property
    def mounted_anywhere(self) -> frozenset[str]:
        """All places with files that the service mounts, even read-only, by their names in `persistent`."""
        return frozenset(persistent_names_of(mounts_of(self.body)))

    @cached_property
    def disposable(self) -> frozenset[str]:
        """The volumes and paths that the service writes to, and that may be lost."""
        return frozenset(disposable_of(self.body))

    @cached_property
    def marked_disposable(self) -> frozenset[str]:
        return frozenset(marked_disposable(self.body))

    @cached_property
    def mounted(self) -> frozenset[str]:
        """All local volumes and host paths that the service mounts, including read-only mounts."""
        return frozenset(mount.name for mount in self.template.mounts if mount.name)

    @cached_property
    def in_memory(self) -> frozenset[str]:
        """The service's named tmpfs volumes."""
        return frozenset(mount.source for mount in self.template.mounts if mount.is_in_memory)

    @cached_property
    def owned(self) -> frozenset[str]:
        """The volumes that the service writes to, and that its stack does not mark as external."""
        declared = {mount.source for mount in self.template.mounts if mount.declaration}
        return frozenset(name for name in self.data & declared if "{{" not in name)

    @cached_property
    def pins(self) -> Mapping[str, str]:
        """The node label value that the service requires for each volume or path, which ties the service to
        the node with that data. Parsed from constraints of the form `node.labels.KEY==COPY_ID`."""
        texts = (text.replace(" ", "").removeprefix("node.labels.") for text in self.template.constraints)
        parts = (text.partition("==") for text in texts)
        return {
            name: copy_id for key, equals, copy_id in parts if equals and (name := data_labels.name_in(key))
        }

    @property
    def pinned_to(self) -> str:
        """The name of the node that the service is pinned to because it mounts a path on that node's block
        volume. Empty if there is no such pin."""
        name = self.label(data_labels.PINNED_LABEL)
        return name if data_labels.pin_to_node(name) in self.template.constraints else ""

    @property
    def is_pinned(self) -> bool:
        return bool(self.pins or self.pinned_to)

    @property
    def unpinned_constraints(self) -> Sequence[str]:
        """The service's constraints, without those that pin it to a node's data label."""
        return [text for text in self.template.constraints if data_labels.PREFIX not in text]

    @cached_property
    def user_constraints(self) -> Sequence[str]:
        """The service's constraints, without those that a deployment has added to pin or stop the service."""
        added = [NO_NODE, data_labels.pin_to_node(self.pinned_to)]
        return [text for text in self.unpinned_constraints if text not in added]

    def adds_pins_to(self, other: "ServiceSpec") -> bool:
        """Returns whether this spec differs from `other` only by added constraints that pin it to data."""

        def unpinned(spec: ServiceSpec) -> ServiceSpec:
            return spec.with_constraints(spec.user_constraints).with_labels({data_labels.PINNED_LABEL: ""})

        has_more = set(self.template.constraints) > set(other.template.constraints)
        return has_more and self.replicas == other.replicas and unpinned(self) == unpinned(other)

    def changed(self, **fields: object) -> "ServiceSpec":
        return ServiceSpec({**self.body, **fields})

    def with_template(self, template: TaskTemplate) -> "ServiceSpec":
        return self.changed(TaskTemplate=template.body)

    def with_labels(self, labels: Mapping[str, str]) -> "ServiceSpec":
        return self.changed(Labels={**self.labels, **labels})

    def with_constraints(self, constraints: Sequence[str]) -> "ServiceSpec":
        placement = {**self.template.placement, "Constraints": list(constraints)}
        return self.with_template(self.template.changed(Placement=placement))

    def with_replicas(self, replicas: int) -> "ServiceSpec":
        return self.changed(Mode={Mode.REPLICATED.value: {"Replicas": replicas}})

    def with_force_count(self, count: int) -> "ServiceSpec":
        return self.with_template(self.template.changed(ForceUpdate=count))

    def forced(self) -> "ServiceSpec":
        """Returns the spec with which the swarm replaces all tasks."""
        return self.with_force_count(self.template.force_count + 1)

    def stopped(self, reason: Scale) -> "ServiceSpec":
        """Returns the spec scaled to 0 tasks, with the reason in a label."""
        labelled = self.with_labels({SCALE_LABEL: reason.value})
        if self.mode.is_global:
            return labelled.with_constraints([*self.user_constraints, NO_NODE])
        return labelled.with_replicas(0)

    def without_aliases(self, network: str, aliases: Sequence[str]) -> "ServiceSpec":
        """Returns the spec without these aliases on one network. network: its name or ID, whichever the spec
        uses."""
        attachments = [
            {**entry, "Aliases": [alias for alias in entry.get("Aliases") or [] if alias not in aliases]}
            if entry["Target"] == network
            else entry
            for entry in self.template.body.get("Networks") or []
        ]
        return self.with_template(self.template.changed(Networks=attachments)) if aliases else self

    def with_names_of(self, other: "ServiceSpec") -> "ServiceSpec":
        """Returns the spec with another service's name and aliases, on the networks that both have."""
        entries = other.template.body.get("Networks") or []
        names = {entry["Target"]: [other.name, *entry.get("Aliases", [])] for entry in entries}
        attachments = [
            {**entry, "Aliases": [*entry.get("Aliases", []), *names.get(entry["Target"], [])]}
            for entry in self.template.body.get("Networks") or []
        ]
        return self.with_template(self.template.changed(Networks=attachments))

    def without_ports(self, names: frozenset[str]) -> "ServiceSpec":
        endpoint = self.body.get("EndpointSpec") or {}
        ports = [port for port in endpoint.get("Ports") or [] if port_name(port) not in names]
        return self.changed(EndpointSpec={**endpoint, "Ports": ports})


def parse_mount(mount: Json) -> Mount:
    """Builds a `Mount` from the Engine API's object. Only a volume that a stack declares gets a
    `declaration`."""
    options = mount.get("VolumeOptions") or {}
    driver = options.get("DriverConfig") or {}
    declaration = VolumeDeclaration(
        driver.get("Name") or "local", driver.get("Options") or {}, options.get("Labels") or {}
    )

    return Mount(
        kind=mount.get("Type", ""),
        source=mount.get("Source") or "",
        target=mount.get("Target") or "",
        subpath=options.get("Subpath") or "",
        is_read_only=bool(mount.get("ReadOnly")),
        name=name_on_node(mount) or None,
        labels=declaration.labels,
        is_disposable=is_disposable_mount(mount),
        is_in_memory=is_in_memory(mount),
        declaration=declaration if STACK_LABEL in declaration.labels else None,
    )


def parse_ports(endpoint: Optional[Json]) -> Sequence[Port]:
    ports = [port for port in (endpoint or {}).get("Ports") or [] if port.get("PublishedPort")]
    return [Port(port_name(port), port.get("PublishMode") == "host") for port in ports]


def port_name(port: Json) -> str:
    return f"{port.get('PublishedPort')}/{port.get('Protocol') or 'tcp'}"
