"""Decides how one service returns to the version that a release has recorded.

A rollback patches the live spec from the record, and keeps the spec's version labels. Replaying an old
request would store secrets, and would bring back secrets that were rotated since.
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import combinations, islice

from deploy.plan.assets import with_asset_volumes_of
from deploy.plan.compare import normal
from deploy.plan.databases import may_be_database_in_release
from deploy.plan.describe import (
    FIELDS,
    VARIABLE,
    Values,
    fingerprint,
    mounts_of,
    running_version,
    values_of,
    with_values,
)
from model.ports import port_routes
from model.spec import ServiceSpec
from release.parts import IMAGE, is_same_image
from release.record import ReleaseRecord, ServiceRecord, Version
from shared.service_labels import IMAGE_CHECK_LABEL

# Limits the search for added mounts. It is complete for a service with up to 14 mounts.
MOST_MOUNT_SETS = 2**14


@dataclass(frozen=True)
class Restored:
    """The result of planning one service's rollback."""

    spec: ServiceSpec
    # What runs afterwards.
    record: ServiceRecord
    # The names of the settings that go back.
    changes: Sequence[str] = ()
    stays: Sequence[str] = ()
    warnings: Sequence[str] = ()
    refusals: Sequence[str] = ()


def restore(
    spec: ServiceSpec,
    live: ServiceRecord,
    now: Version,
    old: ServiceRecord,
    configs: Collection[str],
    salt: str,
) -> Restored:
    """Plans one service's rollback: its new spec, what changes, what stays, and any warnings or errors.

    live, old: the service in the live release, and in the release to restore.
    now: the version that `spec` runs.
    configs: the names of the configs that exist in the swarm."""
    name = spec.name
    target = old.version
    current = values_of(spec.template)
    values = restored_values(current, live.version, now, target)

    secrets = list(changed_secrets(values, now, target, salt))
    stays = (
        [f"{name}: the current {', '.join(secrets)}, because secrets are never rolled back"]
        if secrets
        else []
    )
    # The shape is what a rollback cannot change: mounts, ports, networks and routes.
    reshaped = [part for part in now.shape if now.shape[part] != target.shape[part]]
    changes = list(changed_setting_names(now, target, current, values))
    if not changes:
        stays += [f"{name}: its {' and '.join(reshaped)}"] if reshaped else []
        return Restored(spec, replace(live, version=now), stays=stays)

    paths = [mount.path for mount in spec.template.mounts if mount.name]
    if paths and IMAGE in changes:
        stays.append(
            f"{name}: the files in {', '.join(paths)}, including any code there, and data that a newer"
            " version has converted"
        )

    restored = with_version(spec, target, values)
    warnings = list(rollback_risk_warnings(restored, changes, (live, old)))
    if lacking := sorted(key for key in target.hidden if key not in values):
        warnings.append(
            f"the old version of {name} had {', '.join(lacking)}, and will run without those values. If"
            " the old version needs a missing value, use `git revert` and deploy instead"
        )
    # Added mounts only cause a warning. Any other change to the shape refuses the rollback.
    if "mounts" in reshaped and (added := added_mounts(spec, target, salt)):
        reshaped.remove("mounts")
        warnings.append(f"{name} keeps its mount at {', '.join(added)}, which the old version did not have")

    refusals = [f"{name} had different {' and '.join(reshaped)}"] if reshaped else []
    refusals += [
        f"{name} had {what}, which is gone" for what in missing_contents(values, now, target, configs)
    ]
    version = running_version(restored, [target, now], salt)
    record = replace(live, version=version, is_built=old.is_built, has_listened=old.has_listened)
    return Restored(restored, record, changes, stays, warnings, refusals)


def rollback_risk_warnings(
    spec: ServiceSpec, changes: Collection[str], records: Collection[ServiceRecord]
) -> Iterator[str]:
    """Yields warnings about running a possible database's old image on newer data, and about restoring old
    configs.

    records: the service in the live release, and in the release to restore."""
    is_database = any(may_be_database_in_release(spec, record) for record in records)
    if IMAGE in changes and is_database and not spec.declared_role:
        yield (
            f"the old image of {spec.name} will run on the service's present files. Do not continue if the"
            " new image has upgraded a database in those files"
        )
    if "configs" in changes:
        yield (
            f"the old configs of {spec.name} are restored, including any passwords in them. Check that"
            " those passwords are still valid"
        )


def added_mounts(spec: ServiceSpec, target: Version, salt: str) -> Sequence[str]:
    """Returns the container paths of the mounts that were added, or turned from anonymous into named volumes,
    since the version `target`. Empty if the mounts differ in any other way.

    `target` stores only a salted hash of its mounts, so this tries subsets of the current mounts until
    removing a subset, or making it anonymous, gives that hash."""
    mounts = mounts_of(spec)
    subsets = (subset for count in range(len(mounts)) for subset in combinations(mounts, count + 1))
    for added in islice(subsets, MOST_MOUNT_SETS):
        others = [mount for mount in mounts if mount not in added]
        anonymous = sorted([*others, *((path, "", "") for path, _, _ in added)])
        if target.shape["mounts"] in (fingerprint(salt, others), fingerprint(salt, anonymous)):
            return [path for path, _, _ in added]
    return []


def may_be_application(spec: ServiceSpec, live: ReleaseRecord) -> bool:
    """Returns whether a service may run the user's application, judging by its role, its build and its
    URLs."""
    if spec.declared_role:
        return spec.declared_role == "application"
    return live.services[spec.name].is_built or has_url(spec, live)


def has_url(spec: ServiceSpec, live: ReleaseRecord) -> bool:
    return spec.is_routed or any(port.is_in(live.settings.http_ranges) for port in port_routes(spec))


def restored_values(current: Values, live: Version, now: Version, target: Version) -> Values:
    """Returns the container settings after a rollback to `target`. A setting keeps its current value if it is
    secret in either release, or is not known to be public."""
    public = {*live.public, *now.public, *target.public} - {*live.hidden, *target.hidden}
    return {**target.public, **{key: value for key, value in current.items() if key not in public}}


def changed_setting_names(now: Version, target: Version, current: Values, values: Values) -> Iterator[str]:
    """Yields the names of the settings that a rollback from `now` to `target` changes.

    current, values: the container settings before and after the rollback."""
    if not is_same_image(now.image, target.image):
        yield IMAGE
    if normal({"Configs": now.configs}) != normal({"Configs": target.configs}):
        yield "configs"
    for key in sorted({*current, *values}):
        if current.get(key) != values.get(key):
            yield FIELDS.get(key, key)


def changed_secrets(values: Values, now: Version, target: Version, salt: str) -> Iterator[str]:
    """Yields the names of the secret settings and files whose values have changed since `target`.

    values: the container settings after the rollback.
    now, target: the running version, and the version to restore. They store secrets as salted hashes."""
    for key, value in sorted(values.items()):
        if fingerprint(salt, value) != target.hidden.get(key, fingerprint(salt, target.public.get(key))):
            yield FIELDS.get(key, key)
    for file, name in sorted(now.secrets.items()):
        if target.secrets.get(file) != name:
            yield f"secret {file}"


def missing_contents(
    values: Values, now: Version, target: Version, configs: Collection[str]
) -> Iterator[str]:
    """Yields a description of each secret or config that the version `target` used, and that is now gone.

    values: the container settings after the rollback.
    now: the running version.
    configs: the names of the swarm's configs."""
    for key in sorted(target.hidden):
        if not key.startswith(VARIABLE) and values.get(key) is None:
            yield f"a secret in {FIELDS.get(key, key)}"

    for file in sorted(target.secrets.keys() - now.secrets.keys()):
        yield f"the secret {file}"

    for config in target.configs:
        if config["ConfigName"] not in configs:
            yield f"the config {config['ConfigName']}"


def with_version(spec: ServiceSpec, target: Version, values: Values) -> ServiceSpec:
    """Returns a copy of a service's spec that runs the version `target`.

    The only label that changes says whether the service uses its image's health check. The other labels still
    tell the next deployment which images and hooks were last deployed.

    target: the version whose image and configs to use.
    values: the environment variables and other container settings. They are passed separately, because
    `target` has only hashes of the values that may be secret."""
    template = with_values(spec.template, values).with_container(Image=target.image, Configs=target.configs)
    labels = {key: value for key, value in spec.labels.items() if key != IMAGE_CHECK_LABEL}
    if target.has_image_check:
        labels[IMAGE_CHECK_LABEL] = "true"
    return with_asset_volumes_of(target, spec.with_template(template).changed(Labels=labels))
