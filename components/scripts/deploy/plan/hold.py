"""Keeps a rollback in a deployment that still asks for the rejected version."""

import re
from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace

from deploy.model.request import Request
from deploy.plan.databases import upgraded_databases
from deploy.plan.describe import as_text, describe_version, one_off_hashes, values_of, with_values
from deploy.plan.operations import HeldService, KeptHold, Needs, PlanWarning, ServicePlan
from model.service import Lifecycle
from model.spec import ServiceSpec
from model.swarm import Swarm
from release.parts import IMAGE, changed_parts, differing, is_same_image, with_parts
from release.record import Hold, ReleaseRecord, Version, Versions, pre_start_of
from shared.service_labels import IMAGE_LABEL, SERVICES_LABEL, VERSION_LABEL

# By the service's key in the compose file.
Specs = Mapping[str, ServiceSpec]
COMMIT = r"\b[0-9a-f]{7,64}\b"


def keep_hold(request: Request, swarm: Swarm, live: ReleaseRecord, specs: Specs) -> tuple[KeptHold, Specs]:
    """Returns what the deployment keeps of a rollback, and the specs with those parts restored."""
    asked = {spec.name: desired_version(request, spec, swarm.created_at) for spec in specs.values()}
    asked = {name: as_before_redeploy(version, live) for name, version in asked.items()}
    live = replace(live, hold=without_services(live.hold, upgraded_databases(swarm, live)))
    held = services_to_hold(request, live.hold.rejected, live, asked)
    if not is_retried(request, live, asked):
        held = {**held, **services_to_hold(request, live.hold.interrupted, live, asked)}
    if not held:
        return KeptHold(), specs

    images = [service.rejected for service in held.values() if IMAGE in service.parts]
    codes = one_off_hashes(request)
    # A step that has been fixed runs.
    steps = {
        step
        for step in live.hold.steps
        if codes.get(step) in live.hold.step_codes or not live.hold.step_codes
    }
    for name, version in asked.items():
        if any(is_same_image(version, image) for image in images):
            steps |= {name, pre_start_of(name)}

    one_offs = {key for key in specs if is_one_off_in(request, live, key, specs[key])}
    names = {specs[key].name for key in one_offs}
    with_steps = (spec for key, spec in specs.items() if request.compose["services"][key].get("pre_start"))
    hold = KeptHold(
        {name: service for name, service in held.items() if name not in names},
        frozenset(steps & {*names, *(pre_start_of(spec.name) for spec in with_steps)}),
    )

    # `status` must not miss a one-off that is not created.
    absent = hold.steps - swarm.services.keys()
    listed = {SERVICES_LABEL: " ".join(sorted(key for key, spec in specs.items() if spec.name not in absent))}
    return hold, {
        key: restored(swarm, spec.with_labels(listed), asked[spec.name], hold) for key, spec in specs.items()
    }


def desired_version(request: Request, spec: ServiceSpec, salt: str) -> Version:
    """The result shows secrets, and must not be stored."""
    version = describe_version(spec, [values_of(spec.template)], salt)
    return replace(version, source=request.sources.get(spec.label(IMAGE_LABEL), ""))


def is_one_off_in(request: Request, live: ReleaseRecord, key: str, spec: ServiceSpec) -> bool:
    if lifecycle := request.release_of(key).get("lifecycle"):
        return lifecycle == Lifecycle.ONE_OFF.value and not spec.defines_job
    return spec.name in {*live.steps, *live.hold.steps}


def as_before_redeploy(asked: Version, live: ReleaseRecord) -> Version:
    """A rebuild of rejected sources is still rejected, unless what was rejected is a rebuild itself."""
    for name, rejected in live.hold.rejected.items():
        files = [version.source.partition("+")[0] for version in (asked, rejected, live.versions[name])]
        if files[0] == files[1] != files[2]:
            return replace(asked, source=rejected.source)
    return asked


def without_services(hold: Hold, names: Collection[str]) -> Hold:
    return replace(
        hold,
        rejected={name: version for name, version in hold.rejected.items() if name not in names},
        interrupted={name: version for name, version in hold.interrupted.items() if name not in names},
    )


def has_other_ports(versions: Versions, live: Versions) -> bool:
    return any(
        versions[name].shape[part] != live[name].shape[part]
        for name in versions.keys() & live.keys()
        for part in ("ports", "routes")
    )


def is_retried(request: Request, live: ReleaseRecord, asked: Versions) -> bool:
    """Returns whether an interrupted deployment is tried again: on request, or because the restored version
    may not listen on the ports that it asks for."""
    return request.redeploy != live.hold.redeploy or has_other_ports(live.hold.interrupted, asked)


def held_services(rejected: Versions, live: ReleaseRecord) -> Mapping[str, HeldService]:
    return {
        name: HeldService(live.versions[name], version, changed_parts(version, live.versions[name]))
        for name, version in differing(rejected, live.versions).items()
    }


def services_to_hold(
    request: Request, rejected: Versions, live: ReleaseRecord, asked: Versions
) -> Mapping[str, HeldService]:
    """Returns the services to hold, which are none if the request changes a part that was rolled back."""
    earlier = held_services(rejected, live)
    held = {name: service for name, service in earlier.items() if name in asked}
    if any(is_changed(service, asked[name], request.origin["commit"]) for name, service in held.items()):
        return {}

    # A service that is added or renamed gets the restored image too.
    for name in asked.keys() - live.services.keys() - {*live.steps, *live.hold.steps}:
        for service in earlier.values():
            if IMAGE in service.parts and is_same_image(asked[name], service.rejected):
                held[name] = replace(service, parts=frozenset({IMAGE}))
    return held


def is_changed(held: HeldService, asked: Version, commit: str) -> bool:
    def has_only_another_commit(part: str) -> bool:
        new = str(asked.public.get(part))
        masked = re.sub(COMMIT, lambda found: "\0" if commit.startswith(found[0]) else found[0], new)
        pattern = COMMIT.join(map(re.escape, masked.split("\0")))
        return masked != new and bool(re.fullmatch(pattern, str(held.rejected.public.get(part))))

    return not all(map(has_only_another_commit, held.parts & changed_parts(asked, held.rejected)))


def restored(swarm: Swarm, spec: ServiceSpec, asked: Version, hold: KeptHold) -> ServiceSpec:
    held = hold.services.get(spec.name)
    if held is None:
        return spec

    version = with_parts(asked, held.restored, held.parts)
    template = with_values(spec.template, version.public).with_container(
        Image=version.image, Configs=version.configs
    )
    if IMAGE not in held.parts and pre_start_of(spec.name) not in hold.steps:
        return spec.with_template(template)

    # The label says for which version the `pre_start` steps have run.
    running = swarm.services.get(spec.name)
    return spec.with_template(template).with_labels(
        {VERSION_LABEL: running.spec.label(VERSION_LABEL) if running else "held"}
    )


def without_one_offs(services: Mapping[str, ServicePlan], hold: KeptHold) -> Mapping[str, ServicePlan]:
    """Leaves out the one-offs that must not run. What waited for one waits for its dependencies instead."""

    def needs_of(service: ServicePlan) -> Needs:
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
    if not hold.services:
        return
    parts = "; ".join(as_text(name, held.parts) for name, held in sorted(hold.services.items()))
    steps = f", and does not run {', '.join(sorted(hold.steps))}" if hold.steps else ""
    is_interrupted = any(held.rejected in live.hold.interrupted.values() for held in hold.services.values())
    undo = (
        f"To try the interrupted release again, change `{request.setting('redeploy')}`"
        if is_interrupted
        else f"So does `digitalocean-swarm rollback {request.name} --to {live.summary.last_deployed}`"
    )
    yield PlanWarning(
        f"this deployment keeps the rollback of {request.name} to release {live.summary.original}"
        f" ({parts}){steps}. Its other changes apply. A release that changes what was rolled back"
        f" ends the rollback. {undo}"
    )


def with_hold(record: ReleaseRecord, hold: Hold) -> ReleaseRecord:
    """Returns a record with those of the hold's services that run another version."""
    hold = replace(
        hold,
        rejected=differing(hold.rejected, record.versions),
        interrupted=differing(hold.interrupted, record.versions),
    )
    held = {as_text(name, changed_parts(version, record.versions[name])) for name, version in hold.versions}
    return replace(record, summary=replace(record.summary, held=sorted(held)), hold=hold)


def with_kept_hold(record: ReleaseRecord, live: ReleaseRecord, kept: KeptHold, swarm: Swarm) -> ReleaseRecord:
    """Returns the record of a deployment that has kept a rollback. It names the commit that still runs."""

    def carried_over(rejected: Versions) -> Versions:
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
        live.summary if has_old_code else record.summary,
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
    steps = {
        **{step: version for step, version in record.steps.items() if step not in kept.steps},
        **{step: version for step, version in live.steps.items() if step in kept.steps},
    }
    hold = Hold(
        carried_over(live.hold.rejected),
        carried_over(live.hold.interrupted),
        sorted(kept.steps),
        live.hold.step_codes,
        live.hold.redeploy,
    )
    return with_hold(replace(record, summary=summary, steps=steps), hold)
