"""Translates a service of a compose file into the spec that `docker stack deploy` would send:
https://github.com/docker/cli/tree/v28.5.2/cli/compose/convert. An end-to-end test compares both specs.

The deployment sends complete specs to the Engine API itself. `docker stack deploy` cannot set every field,
and a second update for the other fields would restart each task twice.
"""

import re
import shlex
from collections.abc import Iterable, Mapping, Sequence
from fractions import Fraction
from typing import Optional

from deploy.model import compose
from deploy.model.request import Request
from model.spec import NANOSECONDS, ServiceSpec
from model.swarm import ContentKind
from shared.service_labels import DOCKER_IMAGE_LABEL, STACK_LABEL

Body = dict[str, object]

# Networks that every engine has. They do not support aliases.
PREDEFINED_NETWORKS = ("host", "bridge", "none", "default")
UNITS = {"ns": 1, "us": 10**3, "µs": 10**3, "ms": 10**6, "s": 10**9, "m": 60 * 10**9, "h": 3600 * 10**9}


def translate(request: Request, file: compose.File, key: str, service: compose.Service) -> ServiceSpec:
    """Translates one compose service into a service spec. `file` provides the volumes, networks, configs and
    secrets that the service refers to."""
    deploy = service.get("deploy", {})
    logging = service.get("logging")
    template = present(
        ContainerSpec=container(request, file, service),
        LogDriver=logging and present(Name=logging.get("driver"), Options=logging.get("options")),
        Resources=resources(deploy.get("resources", {})),
        RestartPolicy=restart_policy(deploy.get("restart_policy")),
        Placement=placement(deploy.get("placement", {})),
        Networks=attachments(request, file, key, service),
    )
    labels = {**deploy.get("labels", {}), STACK_LABEL: request.name, DOCKER_IMAGE_LABEL: service["image"]}
    return ServiceSpec(
        present(
            Name=request.scoped(key),
            Labels=labels,
            TaskTemplate=template,
            Mode=mode(deploy),
            UpdateConfig=update_config(deploy.get("update_config")),
            RollbackConfig=update_config(deploy.get("rollback_config")),
            EndpointSpec=endpoint(service),
        )
    )


def present(**fields: object) -> Body:
    """Returns the fields that are not None."""
    return {key: value for key, value in fields.items() if value is not None}


def container(request: Request, file: compose.File, service: compose.Service) -> Body:
    """Translates a compose service into the Engine API's ContainerSpec."""
    added = capabilities(service.get("cap_add", []))
    dropped = capabilities(service.get("cap_drop", []))
    dns = present(Nameservers=service.get("dns"), Search=service.get("dns_search"))
    hosts = [line.partition(":") for line in service.get("extra_hosts", [])]
    limits = sorted(service.get("ulimits", {}).items())

    return present(
        Image=familiar(service["image"]),
        Command=words(service.get("entrypoint")),
        Args=words(service.get("command")),
        Hostname=service.get("hostname"),
        Hosts=[f"{address} {host}" for host, _, address in hosts] or None,
        DNSConfig=dns or None,
        Healthcheck=health_check(service.get("healthcheck")),
        Env=sorted(f"{name}={value}" for name, value in service.get("environment", {}).items()) or None,
        Labels={**service.get("labels", {}), STACK_LABEL: request.name},
        Dir=service.get("working_dir"),
        User=service.get("user"),
        Mounts=[mount(request, file, entry) for entry in service.get("volumes", [])] or None,
        StopGracePeriod=nanoseconds(service.get("stop_grace_period")),
        StopSignal=service.get("stop_signal"),
        TTY=service.get("tty"),
        OpenStdin=service.get("stdin_open"),
        Secrets=references(request, file, "secrets", service.get("secrets", [])) or None,
        Configs=references(request, file, "configs", service.get("configs", [])) or None,
        ReadOnly=service.get("read_only"),
        Privileges=privileges(service.get("security_opt", [])),
        Isolation=service.get("isolation"),
        Init=service.get("init"),
        Sysctls=service.get("sysctls"),
        CapabilityAdd=sorted(added) or None,
        CapabilityDrop=sorted(dropped - added) or None,
        Ulimits=[
            {"Name": name, "Soft": limit, "Hard": limit}
            if isinstance(limit, int)
            else {"Name": name, "Soft": limit["soft"], "Hard": limit["hard"]}
            for name, limit in limits
        ]
        or None,
    )


def familiar(image: str) -> str:
    """Normalises an image name as the docker CLI does: without the default registry, and with a tag unless it
    has a digest."""
    short = re.sub(r"^(?:(?:index\.)?docker\.io/)?(?:library/(?=[^/]+$))?", "", image)
    return short if ":" in short.rpartition("/")[2] else f"{short}:latest"


def words(command: Optional[compose.Command]) -> Optional[list[str]]:
    """Splits a command string into arguments. Using shlex is safe: if shlex would split a command differently
    from Docker, the compose reader has already turned it into a list."""
    return shlex.split(command) if isinstance(command, str) else command


def capabilities(written: Iterable[str]) -> set[str]:
    names = {name.strip().upper() for name in written} - {"RESET"}
    return {"ALL"} if "ALL" in names else {f"CAP_{name.removeprefix('CAP_')}" for name in names}


def privileges(options: Sequence[str]) -> Body:
    """Translates `security_opt` entries, such as `no-new-privileges`, `label=disable` or `label=type:TYPE`,
    into the spec's Privileges."""
    labels = (option.removeprefix("label=").partition(":") for option in options if "=" in option)
    context: Body = {key.capitalize(): value or True for key, _, value in labels}
    return present(NoNewPrivileges="no-new-privileges" in options or None, SELinuxContext=context or None)


def health_check(check: Optional[compose.HealthCheck]) -> Optional[Body]:
    """Translates `healthcheck` into the Engine API's format."""
    if check is None:
        return None
    if check.get("disable"):
        return {"Test": ["NONE"]}

    test = check.get("test")
    return present(
        Test=["CMD-SHELL", test] if isinstance(test, str) else test,
        Interval=nanoseconds(check.get("interval")),
        Timeout=nanoseconds(check.get("timeout")),
        StartPeriod=nanoseconds(check.get("start_period")),
        StartInterval=nanoseconds(check.get("start_interval")),
        Retries=check.get("retries"),
    )


def mount(request: Request, file: compose.File, entry: compose.Mount) -> Body:
    """Translates an entry of a service's `volumes` into the Engine API's Mount."""
    is_named = entry["type"] == "volume" and bool(entry.get("source"))
    volume = file["volumes"][entry["source"]] if is_named else None
    bind = entry.get("bind")
    tmpfs = entry.get("tmpfs")
    image = entry.get("image")
    return present(
        Type=entry["type"],
        Source=entry.get("source") if volume is None else request.name_of(entry["source"], volume),
        Target=entry["target"],
        ReadOnly=entry.get("read_only"),
        VolumeOptions=None if volume is None else volume_options(request, volume, entry.get("volume", {})),
        BindOptions=None if bind is None else present(Propagation=bind.get("propagation")),
        TmpfsOptions=None if tmpfs is None else tmpfs_options(tmpfs),
        ImageOptions=None if image is None else present(Subpath=image.get("subpath")),
    )


def tmpfs_options(options: compose.MountOptions) -> Body:
    flags = [["exec"]] if options.get("exec") else None
    return present(SizeBytes=options.get("size"), Mode=options.get("mode"), Options=flags)


def volume_options(request: Request, volume: compose.Declaration, options: compose.MountOptions) -> Body:
    """Returns a mount's VolumeOptions. An external volume gets no labels and no driver."""
    mount_options = present(NoCopy=options.get("nocopy"), Subpath=options.get("subpath"))
    if volume.get("external"):
        return mount_options
    driver = present(Name=volume.get("driver"), Options=volume.get("driver_opts"))
    labels = {**volume.get("labels", {}), STACK_LABEL: request.name}
    return present(**mount_options, Labels=labels, DriverConfig=driver or None)


def references(
    request: Request, file: compose.File, kind: ContentKind, entries: Iterable[compose.FileReference]
) -> list[Body]:
    """Translates a service's `configs` or `secrets` into the Engine API's references, without IDs."""
    field = "SecretName" if kind == "secrets" else "ConfigName"
    translated: list[Body] = [
        {
            field: request.name_of(entry["source"], file[kind][entry["source"]]),
            "File": {
                "Name": entry.get("target") or entry["source"],
                "UID": entry.get("uid") or "0",
                "GID": entry.get("gid") or "0",
                "Mode": entry.get("mode", 0o444),
            },
        }
        for entry in entries
    ]
    return sorted(translated, key=lambda reference: str(reference[field]))


def networks_of(service: compose.Service) -> Mapping[str, compose.Attachment]:
    return service.get("networks") or {"default": {}}


def attachments(request: Request, file: compose.File, key: str, service: compose.Service) -> list[Body]:
    """Translates a service's `networks`, and adds its compose name as an alias where Docker allows
    aliases."""
    translated = []
    for network, attachment in networks_of(service).items():
        name = request.name_of(network, file["networks"].get(network, {}))
        aliases = [*attachment.get("aliases", []), *([] if name in PREDEFINED_NETWORKS else [key])]
        translated.append(
            present(Target=name, Aliases=aliases or None, DriverOpts=attachment.get("driver_opts"))
        )
    return sorted(translated, key=lambda attachment: str(attachment["Target"]))


def resources(written: compose.Resources) -> Body:
    """Translates `deploy.resources` into the Engine API's format."""

    def amounts(given: compose.Amounts) -> Body:
        """Translates `limits` or `reservations` into the Engine API's fields and units."""
        generic = [entry.get("discrete_resource_spec", {}) for entry in given.get("generic_resources", [])]
        return present(
            NanoCPUs=int(Fraction(given["cpus"]) * NANOSECONDS) if "cpus" in given else None,
            MemoryBytes=bytes_in(given["memory"]) if "memory" in given else None,
            Pids=given.get("pids"),
            GenericResources=[
                {"DiscreteResourceSpec": present(Kind=entry.get("kind"), Value=entry.get("value"))}
                for entry in generic
            ]
            or None,
        )

    return present(
        Limits=amounts(written["limits"]) if "limits" in written else None,
        Reservations=amounts(written["reservations"]) if "reservations" in written else None,
    )


def restart_policy(policy: Optional[compose.RestartPolicy]) -> Optional[Body]:
    """Translates `deploy.restart_policy` into the Engine API's format."""
    if policy is None:
        return None

    return present(
        Condition=policy.get("condition"),
        Delay=nanoseconds(policy.get("delay")),
        MaxAttempts=policy.get("max_attempts"),
        Window=nanoseconds(policy.get("window")),
    )


def placement(written: compose.Placement) -> Body:
    """Translates `deploy.placement` into the Engine API's format."""
    spread = [
        {"Spread": {"SpreadDescriptor": entry.get("spread")}} for entry in written.get("preferences", [])
    ]
    return present(
        Constraints=written.get("constraints", []),
        Preferences=spread or None,
        MaxReplicas=written.get("max_replicas_per_node"),
    )


def mode(deploy: compose.Deploy) -> Body:
    """Translates `deploy.mode` and `deploy.replicas` into the Engine API's Mode."""
    replicas = deploy.get("replicas", 1)
    modes: dict[str, Body] = {
        "replicated": {"Replicated": {"Replicas": replicas}},
        "replicated-job": {"ReplicatedJob": {"MaxConcurrent": replicas, "TotalCompletions": replicas}},
        "global": {"Global": {}},
        "global-job": {"GlobalJob": {}},
    }
    return modes[deploy.get("mode", "replicated")]


def update_config(config: Optional[compose.UpdateConfig]) -> Optional[Body]:
    """Translates `deploy.update_config` or `deploy.rollback_config` into the Engine API's format."""
    if config is None:
        return None

    return present(
        Parallelism=config.get("parallelism", 1),
        Delay=nanoseconds(config.get("delay")),
        FailureAction=config.get("failure_action"),
        Monitor=nanoseconds(config.get("monitor")),
        MaxFailureRatio=config.get("max_failure_ratio"),
        Order=config.get("order"),
    )


def endpoint(service: compose.Service) -> Body:
    """Translates `ports` and `deploy.endpoint_mode` into the Engine API's EndpointSpec."""
    ports = [
        present(
            Protocol=port.get("protocol", "tcp"),
            TargetPort=port["target"],
            PublishedPort=port.get("published"),
            PublishMode=port.get("mode", "ingress"),
        )
        for port in sorted(service.get("ports", []), key=lambda port: port.get("published", 0))
    ]
    return present(Mode=service.get("deploy", {}).get("endpoint_mode", "vip"), Ports=ports or None)


def nanoseconds(duration: Optional[str]) -> Optional[int]:
    """Reads a duration such as `1m30s`."""
    if duration is None:
        return None
    parts = re.findall(r"([\d.]+)([^\d.]+)", duration)
    return sum(int(Fraction(number) * UNITS[unit]) for number, unit in parts)


def bytes_in(size: str) -> int:
    """Reads a size such as `512m`."""
    [(number, unit)] = re.findall(r"^([\d.]+) ?([kmgt]?)", size.lower())
    return int(float(number) * 1024 ** " kmgt".index(unit or " "))
