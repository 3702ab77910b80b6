"""Describes a running stack for the record of a release.

A value is stored only if Pulumi's preview shows it too. Searching for known secrets instead would miss short
ones, and those of earlier deployments.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import cast

from deploy.model.request import Request
from deploy.plan.compare import normal
from deploy.plan.operations import Action, Plan, Role, ServicePlan, with_dependencies
from deploy.plan.shadowed import moves_of
from deploy.plan.templates import escape_values
from deploy.plan.translate import health_check, words
from model.assets import is_asset_mount
from model.hashing import hash_of
from model.one_offs import is_one_off
from model.service import Service
from model.spec import ServiceSpec, TaskTemplate
from model.swarm import Swarm
from model.traefik import urls_of
from model.visible_names import key_of
from release.parts import with_parts
from release.record import ReleaseRecord, ServiceRecord, Settings, Summary, Version, pre_start_of
from shared.service_labels import (
    IMAGE_CHECK_LABEL,
    IMAGE_LABEL,
    PRE_START_LABEL,
    PRE_START_PENDING_LABEL,
    VERSION_LABEL,
)

# The fields of a container spec that go back unless they have a secret, with their names in a compose file.
FIELDS = {
    "Command": "entrypoint",
    "Args": "command",
    "Dir": "working_dir",
    "User": "user",
    "Healthcheck": "healthcheck",
}
VARIABLE = "$"

# Those fields, and each variable as `$NAME`.
Values = Mapping[str, object]


def describe_release(
    summary: Summary, request: Request, swarm: Swarm, plan: Plan, listening: Mapping[str, bool]
) -> ReleaseRecord:
    """Builds the record of a release from the stack's running services.

    listening: whether each service has listened on a port."""
    services = {}
    for name, service in swarm.services_of(request.name).items():
        if is_one_off(service) or name in plan.unpruned:
            continue
        role = Role.DATABASE if service.spec.data else Role.OTHER
        planned = plan.services.get(
            name, ServicePlan(service.spec, Action.KEEP, service.lifecycle, role=role)
        )
        services[name] = ServiceRecord(
            deployed_version(request, plan, service.spec, swarm.created_at),
            role=planned.role.name,
            # Before a stack's first record, another image runs than the planned one.
            is_built=planned.is_built and repository_of(service.spec) == repository_of(planned.spec),
            has_listened=listening.get(name),
            needs=sorted(with_dependencies(planned.needs, plan.services)),
            behind=sorted(planned.behind),
            is_application=planned.is_application,
            depends_only_on_migration=planned.depends_only_on_migration,
        )

    settings = Settings(
        request.owner,
        request.seconds,
        request.address,
        request.http_ranges,
        request.setting_prefix,
        request.readiness_check,
    )
    return ReleaseRecord(
        summary,
        settings,
        services,
        one_off_versions(swarm.services_of(request.name)),
        step_codes=sorted(one_off_hashes(request).values()),
    )


def deployed_version(request: Request, plan: Plan, spec: ServiceSpec, salt: str) -> Version:
    """Describes a deployed service's image, configs and settings for the release history. Settings that an
    earlier rollback still overrides get their restored values.

    salt: for the hashes that replace secret values."""
    version = describe_version(spec, list(redacted_values(request, key_of(spec.name, request.name))), salt)
    version = replace(version, source=request.sources.get(spec.label(IMAGE_LABEL), ""))
    held = plan.hold.services.get(spec.name)
    return with_parts(version, held.restored, held.parts) if held else version


def running_version(spec: ServiceSpec, known_versions: Sequence[Version], salt: str) -> Version:
    """Describes what a service runs, without a compose file. A value counts as a secret unless it is public
    in one of `known_versions`."""
    source = next((version.source for version in known_versions if version.image == spec.template.image), "")
    return replace(
        describe_version(spec, [version.public for version in known_versions], salt), source=source
    )


def format_settings(name: str, parts: Collection[str]) -> str:
    """Formats a service's name and some of its settings for a message, as in `shop_web: image, configs,
    command`. Uses the compose file's keys, and lists the image and the configs first."""
    names = {"configs" if part.startswith("config ") else FIELDS.get(part, part) for part in parts}
    return f"{name}: {', '.join(sorted(names, key=lambda part: (part != 'image', part != 'configs', part)))}"


def one_off_hashes(request: Request) -> Mapping[str, str]:
    """Returns two hashes for each service: one of its image, command and configs, and one of its `pre_start`
    hooks. They identify a migration that was rolled back. Variables and secrets do not count, so that
    rotating a password does not make such a migration look fixed."""

    def code_of(part: Mapping[str, object]) -> object:
        """Returns the image, entrypoint and command of a compose service or hook. A built image is
        represented by the hash of its sources, without the `+SUFFIX` that `redeploy` adds."""
        image = str(part.get("image"))
        return [
            request.sources.get(image, image).partition("+")[0],
            part.get("entrypoint"),
            part.get("command"),
        ]

    hashes = {}
    # `shown[0]` is the current compose file, with its secrets masked.
    for key, service in request.shown[0]["services"].items() if request.shown else ():
        name = request.scoped(key)
        configs = [request.contents["configs"].get(entry["source"]) for entry in service.get("configs", [])]
        hooks = [code_of({"image": service["image"], **hook}) for hook in service.get("pre_start", [])]
        hashes[name] = hash_of([name, code_of(service), configs])
        hashes[pre_start_of(name)] = hash_of([name, hooks])
    return hashes


def repository_of(spec: ServiceSpec) -> str:
    return spec.template.image.partition("@")[0].rsplit(":", 1)[0]


def one_off_versions(services: Mapping[str, Service]) -> Mapping[str, str]:
    """Returns the version hash of each deployed one-off, and of each service's completed `pre_start`
    hooks.

    A parked one-off was scaled to 0 after it completed."""
    versions = {}
    for name, service in services.items():
        spec = service.spec
        if is_one_off(service) and not spec.is_hook_or_helper and (spec.replicas or spec.is_parked):
            versions[name] = spec.label(VERSION_LABEL)
        if spec.label(PRE_START_LABEL) and not spec.label(PRE_START_PENDING_LABEL):
            versions[pre_start_of(name)] = spec.label(VERSION_LABEL)
    return versions


def redacted_values(request: Request, key: str) -> Iterator[Values]:
    """Yields a service's container settings with secrets masked, for the current and the last compose
    file."""
    for service in (file["services"][key] for file in request.shown if key in file["services"]):
        variables = escape_values(service.get("environment", {}))
        yield {
            "Command": words(service.get("entrypoint")),
            "Args": words(service.get("command")),
            "Dir": service.get("working_dir"),
            "User": service.get("user"),
            "Healthcheck": health_check({"test": service.get("healthcheck", {}).get("test", [])}),
            **{VARIABLE + name: value for name, value in variables.items()},
        }


def values_of(template: TaskTemplate) -> Values:
    """Returns the container settings that a rollback can restore: those in FIELDS, and the variables."""
    # The readiness check belongs to no version.
    template = template.with_container(Healthcheck=None) if template.readiness_ports else template
    variables = (entry.partition("=") for entry in template.environment)
    return {
        **{field: normal(template.container.get(field)) or None for field in FIELDS},
        **{VARIABLE + name: value for name, _, value in variables},
    }


def with_values(template: TaskTemplate, values: Values) -> TaskTemplate:
    variables = (f"{key.removeprefix(VARIABLE)}={values[key]}" for key in values.keys() - FIELDS.keys())
    return template.with_container(**{field: values[field] for field in FIELDS}, Env=sorted(variables))


def describe_version(spec: ServiceSpec, public_values: Sequence[Values], salt: str) -> Version:
    """Describes what a service runs, in a form that is safe to store. A value that is not in `public_values`
    may be a secret, and is replaced with a salted hash."""

    def is_public(key: str, value: object) -> bool:
        """Returns whether a setting is known to contain no secret: it is unset, is a disabled health check,
        or has the same value in `public_values`."""
        return possibly_secret_part(value) in (
            None,
            ["NONE"],
            *(possibly_secret_part(candidates.get(key)) for candidates in public_values),
        )

    container = spec.template.container
    values = values_of(spec.template)
    public = {key: value for key, value in values.items() if is_public(key, value)}
    return Version(
        image=spec.template.image,
        has_image_check=IMAGE_CHECK_LABEL in spec.labels,
        public=public,
        hidden={key: fingerprint(salt, value) for key, value in values.items() if key not in public},
        configs=[
            {key: value for key, value in config.items() if key != "ConfigID"}
            for config in container.get("Configs") or []
        ],
        secrets={secret["File"]["Name"]: secret["SecretName"] for secret in container.get("Secrets") or []},
        shape={part: fingerprint(salt, value) for part, value in shape_of(spec).items()},
        moved=[target for _, target in moves_of(spec)],
        assets=[mount["Target"] for mount in container.get("Mounts") or [] if is_asset_mount(mount)],
    )


def possibly_secret_part(value: object) -> object:
    """Returns the part of a value that may contain a secret. For a health check, that is only the test."""
    return cast(Values, value).get("Test") if isinstance(value, dict) else value


def fingerprint(salt: str, value: object) -> str:
    return hash_of([salt, value])


def mounts_of(spec: ServiceSpec) -> list[tuple[str, str, str]]:
    return sorted((mount.path, mount.source, mount.subpath) for mount in spec.template.mounts)


def shape_of(spec: ServiceSpec) -> Mapping[str, object]:
    """Returns the settings of a service that a rollback cannot change."""
    routed_ports = {port for key, port in spec.labels.items() if key.lower().endswith(".server.port")}
    return {
        "mounts": mounts_of(spec),
        "ports": normal({"Ports": (spec.body.get("EndpointSpec") or {}).get("Ports")}),
        "networks": sorted(spec.template.networks),
        "routes": [sorted(urls_of(spec)), sorted(routed_ports)],
    }
