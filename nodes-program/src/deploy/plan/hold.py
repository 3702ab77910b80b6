"""Keeps a rollback in effect (a hold) while the user's files still describe the version that was rolled back
(the rejected version).

The manager enforces the hold, because Pulumi can rerun the deploy Command with unchanged code, for example
after a failure or for a new key. Each request is compared with the rejected versions in the live record.
"""

import re
from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace

from deploy.model.request import Request
from deploy.plan.assets import with_asset_volumes_of
from deploy.plan.databases import upgraded_databases
from deploy.plan.describe import describe_version, format_settings, one_off_hashes, values_of, with_values
from deploy.plan.operations import HeldService, KeptHold, Needs, PlanWarning, ServicePlan
from model.service import Lifecycle
from model.spec import ServiceSpec
from model.swarm import Swarm
from release.parts import IMAGE, changed_parts, differing, has_same_code, with_parts
from release.record import Hold, ReleaseRecord, Version, Versions, pre_start_of
from shared.service_labels import IMAGE_LABEL, SERVICES_LABEL, VERSION_LABEL

# By the service's key in the compose file.
Specs = Mapping[str, ServiceSpec]
COMMIT_PATTERN = r"\b[0-9a-f]{7,64}\b"


def keep_hold(request: Request, swarm: Swarm, live: ReleaseRecord, specs: Specs) -> tuple[KeptHold, Specs]:
    """Keeps a rollback in effect if the request still describes the version that was rolled back. Returns
    what stays rolled back, and the specs with those settings restored.

    live: the stack's current release. Its `hold` lists the versions that were rolled back."""
    # Find the services that stay rolled back.
    desired = {spec.name: desired_version(request, spec, swarm.created_at) for spec in specs.values()}
    desired = {name: ignoring_rebuild(version, live) for name, version in desired.items()}
    live = replace(live, hold=without_services(live.hold, upgraded_databases(swarm, live)))
    held = services_to_hold(request, live.hold.rejected, live, desired)
    if not retries_interrupted_deployment(request, live, desired):
        held = {**held, **services_to_hold(request, live.hold.interrupted, live, desired)}
    if not held:
        return KeptHold(), specs

    # Find the one-offs and hooks that must not run.
    rejected_images = [service.rejected for service in held.values() if IMAGE in service.parts]
    hashes = one_off_hashes(request)
    # A one-off or hook is skipped only while its code is still the rejected code.
    skipped = {
        one_off
        for one_off in live.hold.steps
        if hashes.get(one_off) in live.hold.step_codes or not live.hold.step_codes
    }
    for name, version in desired.items():
        if any(has_same_code(version, image) for image in rejected_images):
            skipped |= {name, pre_start_of(name)}

    one_offs = {key for key in specs if is_one_off_in(request, live, key, specs[key])}
    one_off_names = {specs[key].name for key in one_offs}
    with_hooks = (spec for key, spec in specs.items() if request.compose["services"][key].get("pre_start"))
    hold = KeptHold(
        {name: service for name, service in held.items() if name not in one_off_names},
        frozenset(skipped & {*one_off_names, *(pre_start_of(spec.name) for spec in with_hooks)}),
    )

    # `status` must not miss a one-off that is not created.
    absent = hold.steps - swarm.services.keys()
    listed = {SERVICES_LABEL: " ".join(sorted(key for key, spec in specs.items() if spec.name not in absent))}
    return hold, {
        key: with_restored_parts(swarm, spec.with_labels(listed), desired[spec.name], hold)
        for key, spec in specs.items()
    }


def desired_version(request: Request, spec: ServiceSpec, salt: str) -> Version:
    """Describes the version that the request would deploy. Never store the result: it contains secrets."""
    version = describe_version(spec, [values_of(spec.template)], salt)
    return replace(version, source=request.sources.get(spec.label(IMAGE_LABEL), ""))


def is_one_off_in(request: Request, live: ReleaseRecord, key: str, spec: ServiceSpec) -> bool:
    if lifecycle := request.release_of(key).get("lifecycle"):
        return lifecycle == Lifecycle.ONE_OFF.value and not spec.defines_job
    return spec.name in {*live.steps, *live.hold.steps}


def ignoring_rebuild(desired: Version, live: ReleaseRecord) -> Version:
    """Makes a mere rebuild of a rolled-back image compare as equal to that image, so that changing the
    stack's `redeploy` setting does not end the rollback. Returns `desired`, with that image's `source` if it
    is such a rebuild.

    A version's `source` has the form `SOURCES_HASH+REDEPLOY_HASH`.
    live: the stack's current release."""
    for name, rejected in live.hold.rejected.items():
        desired_sources, rolled_back_sources, running_sources = [
            version.source.partition("+")[0] for version in (desired, rejected, live.versions[name])
        ]
        # If the running image has the same sources too, another rebuild may be the fix.
        if desired_sources == rolled_back_sources and rolled_back_sources != running_sources:
            return replace(desired, source=rejected.source)
    return desired


def without_services(hold: Hold, names: Collection[str]) -> Hold:
    """Returns the record of rolled-back versions without the entries of the services in `names`."""
    return replace(
        hold,
        rejected={name: version for name, version in hold.rejected.items() if name not in names},
        interrupted={name: version for name, version in hold.interrupted.items() if name not in names},
    )


def has_other_ports(versions: Versions, live: Versions) -> bool:
    """Returns whether any service has different ports or routes in the two sets of versions."""
    return any(
        versions[name].shape[part] != live[name].shape[part]
        for name in versions.keys() & live.keys()
        for part in ("ports", "routes")
    )


def retries_interrupted_deployment(request: Request, live: ReleaseRecord, desired: Versions) -> bool:
    """Returns whether to retry a deployment that `rollback` interrupted. It is retried if `redeploy` has
    changed, or if the ports or routes have changed, because the restored version may not serve them."""
    return request.redeploy != live.hold.redeploy or has_other_ports(live.hold.interrupted, desired)


def held_services(rejected: Versions, live: ReleaseRecord) -> Mapping[str, HeldService]:
    """Returns each service whose live version differs from its rolled-back version, with the differences."""
    return {
        name: HeldService(live.versions[name], version, changed_parts(version, live.versions[name]))
        for name, version in differing(rejected, live.versions).items()
    }


def services_to_hold(
    request: Request, rejected: Versions, live: ReleaseRecord, desired: Versions
) -> Mapping[str, HeldService]:
    """Returns the services that stay rolled back. The result is empty if the request changes any setting or
    image that was rolled back, because such a change counts as a fix.

    rejected: the versions that the rollback removed.
    live: the stack's current release.
    desired: the versions that the request would deploy."""
    earlier = held_services(rejected, live)
    held = {name: service for name, service in earlier.items() if name in desired}
    if any(
        changes_rolled_back_part(service, desired[name], request.origin["commit"])
        for name, service in held.items()
    ):
        return {}

    # A service that is added or renamed gets the restored image too.
    for name in desired.keys() - live.services.keys() - {*live.steps, *live.hold.steps}:
        for service in earlier.values():
            if IMAGE in service.parts and has_same_code(desired[name], service.rejected):
                held[name] = replace(service, parts=frozenset({IMAGE}))
    return held


def changes_rolled_back_part(held: HeldService, desired: Version, commit: str) -> bool:
    """Returns whether `desired` changes an image or setting that was rolled back. A value that differs only
    by containing the current Git commit does not count."""

    def has_only_another_commit(part: str) -> bool:
        """Returns whether a setting differs from its rolled-back value only in the commit's hash."""
        new = str(desired.public.get(part))
        # Turn the new value into a pattern that accepts any commit hash where it has the current hash.
        masked = re.sub(COMMIT_PATTERN, lambda match: "\0" if commit.startswith(match[0]) else match[0], new)
        pattern = COMMIT_PATTERN.join(map(re.escape, masked.split("\0")))
        return masked != new and bool(re.fullmatch(pattern, str(held.rejected.public.get(part))))

    return not all(map(has_only_another_commit, held.parts & changed_parts(desired, held.rejected)))


def with_restored_parts(swarm: Swarm, spec: ServiceSpec, desired: Version, hold: KeptHold) -> ServiceSpec:
    """Returns the spec with the image and settings that a rollback has restored for this service, if any.

    desired: the version that the compose file describes.
    hold: the services that stay rolled back, and the hooks that must not run."""
    held = hold.services.get(spec.name)
    if held is None:
        return spec

    version = with_parts(desired, held.restored, held.parts)
    template = with_values(spec.template, version.public).with_container(
        Image=version.image, Configs=version.configs
    )
    if IMAGE not in held.parts and pre_start_of(spec.name) not in hold.steps:
        return spec.with_template(template)

    # The label says for which version the `pre_start` hooks have run.
    running = swarm.services.get(spec.name)
    restored = spec.with_template(template).with_labels(
        {VERSION_LABEL: running.spec.label(VERSION_LABEL) if running else "held"}
    )
    return with_asset_volumes_of(version, restored)


def without_one_offs(services: Mapping[str, ServicePlan], hold: KeptHold) -> Mapping[str, ServicePlan]:
    """Returns the plans without the one-offs of a rolled-back version. A service that depends on such a
    one-off inherits the one-off's dependencies.

    `hold.steps` names the one-offs to skip."""

    def needs_of(service: ServicePlan) -> Needs:
        """Returns a service's dependencies. Each rolled-back one-off (in `hold.steps`) will not run, and is
        replaced with its own dependencies."""
        skipped = (needs_of(services[name]) for name in service.needs if name in hold.steps)
        return {
            **{name: condition for needs in skipped for name, condition in needs.items()},
            **{name: condition for name, condition in service.needs.items() if name not in hold.steps},
        }

    return {
        name: replace(service, needs=needs_of(service))
        for name, service in services.items()
        if name not in hold.steps
    }


def hold_warnings(request: Request, live: ReleaseRecord, hold: KeptHold) -> Iterator[PlanWarning]:
    """Warns that a deployment keeps a rollback in effect, and says how to end the rollback."""
    if not hold.services:
        return

    parts = "; ".join(format_settings(name, held.parts) for name, held in sorted(hold.services.items()))
    steps = f", and does not run {', '.join(sorted(hold.steps))}" if hold.steps else ""
    is_interrupted = any(held.rejected in live.hold.interrupted.values() for held in hold.services.values())
    undo = (
        f"To try the interrupted deployment again, change `{request.setting('redeploy')}`"
        if is_interrupted
        else f"To undo the rollback now, run `digitalocean-swarm rollback {request.name} --to"
        f" {live.summary.last_deployed}`"
    )
    yield PlanWarning(
        f"this deployment keeps the rollback of {request.name} to release {live.summary.original}"
        f" ({parts}){steps}. Your files still describe the version that was rolled back. Your other changes"
        " are applied. The next change to a listed image or setting ends the rollback, so that change must"
        f" fix the fault. {undo}"
    )


def with_hold(record: ReleaseRecord, hold: Hold) -> ReleaseRecord:
    """Returns a release's record with the rolled-back versions in `hold`, which later deployments must not
    bring back. Versions that the release itself runs are left out."""
    hold = replace(
        hold,
        rejected=differing(hold.rejected, record.versions),
        interrupted=differing(hold.interrupted, record.versions),
    )
    held = {
        format_settings(name, changed_parts(version, record.versions[name]))
        for name, version in hold.versions
    }
    return replace(record, summary=replace(record.summary, held=sorted(held)), hold=hold)


def ships_code(record: ReleaseRecord, live: ReleaseRecord, kept: KeptHold) -> bool:
    """Returns whether a deployment during a hold has brought an image that the release `live` lacked, or has
    run a one-off with new code."""

    def origin_of(version: Version) -> str:
        """A rebuild, or a new digest for the same tag, comes from no commit."""
        return version.source.partition("+")[0] or version.image.partition("@")[0]

    earlier = live.versions.values()
    has_new_image = any(
        not any(has_same_code(version, old) or origin_of(version) == origin_of(old) for old in earlier)
        for version in record.versions.values()
    )
    has_new_code = not {*live.step_codes, *live.hold.step_codes}.issuperset(record.step_codes)
    has_run_one_off = any(
        version != live.steps.get(one_off)
        for one_off, version in record.steps.items()
        if one_off not in kept.steps
    )
    return has_new_image or (has_new_code and has_run_one_off)


def with_kept_hold(record: ReleaseRecord, live: ReleaseRecord, kept: KeptHold, swarm: Swarm) -> ReleaseRecord:
    """Returns the release record for a deployment during which an earlier rollback stayed in effect. The
    record still lists the rolled-back versions, and names the old commit while only old images run.

    record: the new release.
    live: the release before it.
    kept: the services that stayed rolled back, and the one-offs and hooks that were skipped."""

    def carried_over(rejected: Versions) -> Versions:
        """Returns, for each service that stays rolled back, the version that it would now have without the
        rollback.

        rejected: the versions that the rollback removed."""
        held = {
            **{
                name: service
                for name, service in kept.services.items()
                if service.rejected in rejected.values()
            },
            **held_services(rejected, live),
        }
        return {
            name: with_parts(record.versions[name], service.rejected, service.parts)
            for name, service in held.items()
            if name in record.services
        }

    has_old_code = any(IMAGE in service.parts for service in kept.services.values())
    summary = replace(
        live.summary if has_old_code and not ships_code(record, live, kept) else record.summary,
        restores=live.summary.restores,
        deployed=live.summary.deployed,
        keeps=True,
        number=record.summary.number,
        time=record.summary.time,
        who=record.summary.who,
        partial=[
            name
            for name in live.summary.partial
            if name in record.services and swarm.services[name].spec.declared_role != "database"
        ],
    )

    # Skipped one-offs and hooks keep their earlier versions.
    one_offs = {
        **{one_off: version for one_off, version in record.steps.items() if one_off not in kept.steps},
        **{one_off: version for one_off, version in live.steps.items() if one_off in kept.steps},
    }
    hold = Hold(
        carried_over(live.hold.rejected),
        carried_over(live.hold.interrupted),
        sorted(kept.steps),
        live.hold.step_codes,
        live.hold.redeploy,
    )
    return with_hold(replace(record, summary=summary, steps=one_offs), hold)
