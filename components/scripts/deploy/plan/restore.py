"""Decides how one service returns to the version that a release has recorded."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Optional

from deploy.plan.compare import normal
from deploy.plan.operations import Role
from deploy.plan.releases import FIELDS, Values, describe_version, fingerprint, values_of, with_values
from deploy.plan.versions import without_tag
from model.mounts import has_lasting_files
from model.releases import ServiceRecord, Version
from model.spec import ServiceSpec
from shared.service_labels import IMAGE_CHECK_LABEL


@dataclass(frozen=True)
class Restored:
    spec: ServiceSpec
    # What runs afterwards.
    record: ServiceRecord
    # The names of the settings that go back.
    changes: Sequence[str] = ()
    stays: Sequence[str] = ()
    refusals: Sequence[str] = ()


def restore(
    spec: ServiceSpec, live: ServiceRecord, old: Optional[ServiceRecord], configs: Collection[str], salt: str
) -> Restored:
    """configs: the names of those that the swarm has."""
    now = describe_version(spec, [live.version.public], salt)
    unchanged = Restored(spec, replace(live, version=now))
    if old is None:
        return replace(unchanged, stays=[f"{spec.name}, which was added later"])
    if may_be_database(spec, live) or may_be_database(spec, old):
        return replace(unchanged, stays=[f"{spec.name}, which has data and may be a database"])

    target = old.version
    current = values_of(spec.template)
    values = restored_values(current, live.version, target)
    secrets = list(other_secrets(values, now, target, salt))
    stays = [f"{spec.name}: the current {', '.join(secrets)}, as secrets never go back"] if secrets else []
    reshaped = " and ".join(part for part in now.shape if now.shape[part] != target.shape[part])
    changes = list(differences(now, target, current, values))
    if not changes:
        return replace(unchanged, stays=[*stays, *([f"{spec.name}: its {reshaped}"] if reshaped else [])])

    paths = [mount.path for mount in spec.template.mounts if mount.name]
    if paths and "image" in changes:
        stays.append(
            f"{spec.name}: the files in {', '.join(paths)}, including any code there, and data that a newer"
            " version has converted"
        )
    refusals = [f"{spec.name} had other {reshaped}"] if reshaped else []
    refusals += [f"{spec.name} had {what}, which is gone" for what in missing(values, now, target, configs)]

    restored = with_version(spec, target, values)
    version = describe_version(restored, [now.public, target.public], salt)
    record = replace(live, version=version, is_built=old.is_built, has_listened=old.has_listened)
    return Restored(restored, record, changes, stays, refusals)


def may_be_database(spec: ServiceSpec, service: ServiceRecord) -> bool:
    if spec.defines_job or not has_lasting_files(spec.body):
        return False
    # A role is derived from the data on a node, and says nothing about other volumes.
    if not spec.data and not spec.is_routed:
        return True
    return Role[service.role].may_be_database(service.is_built)


def restored_values(current: Values, live: Version, target: Version) -> Values:
    """A value stays if it is secret in either release. So does a variable that neither of them knows."""
    public = {*live.public, *target.public} - {*live.hidden, *target.hidden}
    return {**target.public, **{key: value for key, value in current.items() if key not in public}}


def differences(now: Version, target: Version, current: Values, values: Values) -> Iterator[str]:
    if without_tag(now.image) != without_tag(target.image):
        yield "image"
    if normal({"Configs": now.configs}) != normal({"Configs": target.configs}):
        yield "configs"
    for key in sorted({*current, *values}):
        if current.get(key) != values.get(key):
            yield FIELDS.get(key, key)


def other_secrets(values: Values, now: Version, target: Version, salt: str) -> Iterator[str]:
    for key, value in sorted(values.items()):
        if fingerprint(salt, value) != target.hidden.get(key, fingerprint(salt, target.public.get(key))):
            yield FIELDS.get(key, key)
    for file, name in sorted(now.secrets.items()):
        if target.secrets.get(file) != name:
            yield f"secret {file}"


def missing(values: Values, now: Version, target: Version, configs: Collection[str]) -> Iterator[str]:
    for key in sorted(target.hidden):
        if values.get(key) is None:
            yield f"a secret in {FIELDS.get(key, key)}"
    for file in sorted(target.secrets.keys() - now.secrets.keys()):
        yield f"the secret {file}"
    for config in target.configs:
        if config["ConfigName"] not in configs:
            yield f"the config {config['ConfigName']}"


def with_version(spec: ServiceSpec, target: Version, values: Values) -> ServiceSpec:
    """Keeps the labels from which the next deployment learns the deployed images, and the steps that ran."""
    template = with_values(spec.template, values).with_container(Image=target.image, Configs=target.configs)
    labels = {key: value for key, value in spec.labels.items() if key != IMAGE_CHECK_LABEL}
    if target.has_image_check:
        labels[IMAGE_CHECK_LABEL] = "true"
    return spec.with_template(template).changed(Labels=labels)
