"""Types for the compose file that applications/stack/compose sends. The file is already merged and validated,
and uses only the long syntax."""

from typing import TypedDict, Union

Strings = dict[str, str]
Command = Union[str, list[str]]


class UpdateConfig(TypedDict, total=False):
    parallelism: int
    delay: str
    monitor: str
    failure_action: str
    max_failure_ratio: float
    order: str


class DiscreteResource(TypedDict, total=False):
    kind: str
    value: int


class GenericResource(TypedDict, total=False):
    discrete_resource_spec: DiscreteResource


class Amounts(TypedDict, total=False):
    cpus: str
    memory: str
    pids: int
    generic_resources: list[GenericResource]


class Resources(TypedDict, total=False):
    limits: Amounts
    reservations: Amounts


class RestartPolicy(TypedDict, total=False):
    condition: str
    max_attempts: int
    delay: str
    window: str


class Placement(TypedDict, total=False):
    constraints: list[str]
    preferences: list[Strings]
    max_replicas_per_node: int


class Deploy(TypedDict, total=False):
    mode: str
    endpoint_mode: str
    replicas: int
    labels: Strings
    update_config: UpdateConfig
    rollback_config: UpdateConfig
    resources: Resources
    restart_policy: RestartPolicy
    placement: Placement


class Port(TypedDict, total=False):
    target: int
    published: int
    protocol: str
    mode: str


class MountOptions(TypedDict, total=False):
    propagation: str
    nocopy: bool
    subpath: str
    size: int
    mode: int
    exec: bool


class Mount(TypedDict, total=False):
    type: str
    source: str
    target: str
    read_only: bool
    bind: MountOptions
    volume: MountOptions
    tmpfs: MountOptions
    image: MountOptions


class FileReference(TypedDict, total=False):
    source: str
    target: str
    uid: str
    gid: str
    mode: int


class HealthCheck(TypedDict, total=False):
    test: Command
    disable: bool
    retries: int
    interval: str
    timeout: str
    start_period: str
    start_interval: str


class Logging(TypedDict, total=False):
    driver: str
    options: Strings


class Attachment(TypedDict, total=False):
    aliases: list[str]
    driver_opts: Strings


class Hook(TypedDict, total=False):
    """An entry of `pre_start`."""

    image: str
    user: str
    working_dir: str
    command: Command
    environment: Strings


class Service(Hook, total=False):
    entrypoint: Command
    hostname: str
    isolation: str
    stop_signal: str
    stop_grace_period: str
    init: bool
    read_only: bool
    stdin_open: bool
    tty: bool
    cap_add: list[str]
    cap_drop: list[str]
    dns: list[str]
    dns_search: list[str]
    extra_hosts: list[str]
    security_opt: list[str]
    labels: Strings
    sysctls: Strings
    ulimits: dict[str, Union[int, dict[str, int]]]
    configs: list[FileReference]
    secrets: list[FileReference]
    healthcheck: HealthCheck
    logging: Logging
    networks: dict[str, Attachment]
    ports: list[Port]
    volumes: list[Mount]
    deploy: Deploy
    pre_start: list[Hook]


class Ipam(TypedDict, total=False):
    driver: str
    config: list[Strings]


class Declaration(TypedDict, total=False):
    """A network, volume, config or secret at the top level of the file."""

    name: str
    external: bool
    labels: Strings
    driver: str
    driver_opts: Strings
    template_driver: str
    internal: bool
    attachable: bool
    ipam: Ipam


class File(TypedDict):
    services: dict[str, Service]
    networks: dict[str, Declaration]
    volumes: dict[str, Declaration]
    configs: dict[str, Declaration]
    secrets: dict[str, Declaration]
