"""Plans a service's `pre_start` hooks. Each hook runs as a temporary service, before the first task of each
new version of the service."""

import hashlib
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import cast

from deploy.model import compose
from deploy.model.facts import Lookup
from deploy.model.request import Request
from deploy.plan.drafts import Draft
from deploy.plan.operations import Action, Condition, Plan, ServicePlan
from deploy.plan.order import post_order
from deploy.plan.translate import networks_of, translate
from model.service import Lifecycle
from model.spec import ServiceSpec
from model.swarm import Swarm
from shared.service_labels import (
    HELPER_OF_LABEL,
    LIFECYCLE_LABEL,
    OWNER_LABEL,
    PRE_START_PENDING_LABEL,
    VERSION_LABEL,
)

LONGEST_NAME = 63
NOT_INHERITED = ("command", "entrypoint", "hostname", "labels", "ports", "tty", "stdin_open", "pre_start")


def has_pending_hooks(file: compose.File, begun: Collection[str], draft: Draft) -> bool:
    """Returns whether a service has `pre_start` hooks that have not yet run for the version being
    deployed.

    begun: `SERVICE:VERSION` for each hook that an unfinished deployment has started."""
    if not file["services"][draft.key].get("pre_start"):
        return False
    if draft.running is None or has_run_other_hooks(begun, draft.spec):
        return True

    before = draft.running.spec
    # A service with 0 replicas skips its hooks, and normally gets PRE_START_PENDING_LABEL. If it has no
    # lifecycle label, it may lack the pending label too, so assume that its hooks have not run.
    may_have_skipped = before.replicas == 0 and not before.label(LIFECYCLE_LABEL)
    is_new_version = before.label(VERSION_LABEL) != draft.spec.label(VERSION_LABEL)
    return is_new_version or may_have_skipped or bool(before.label(PRE_START_PENDING_LABEL))


def begun_hook_entry(spec: ServiceSpec) -> str:
    """Returns the entry of `Facts.begun_steps` for a service or one of its hooks."""
    parent = f"{spec.stack}_{spec.label(HELPER_OF_LABEL)}" if spec.is_hook_or_helper else spec.name
    return f"{parent}:{spec.label(VERSION_LABEL)}"


def has_run_other_hooks(begun: Collection[str], spec: ServiceSpec) -> bool:
    """Returns whether a failed deployment has run the hooks of another version, which no rollback undoes."""
    entries = {entry for entry in begun if entry.partition(":")[0] == spec.name}
    return bool(entries - {begun_hook_entry(spec)})


def postponed_hooks(begun: Collection[str], plan: Plan) -> list[str]:
    """Returns the entries of `Facts.begun_steps` that still apply after a plan has succeeded."""
    waiting = {name for name, service in plan.services.items() if service.was_failing}
    return [entry for entry in begun if entry.partition(":")[0] in waiting]


def plan_hooks(
    request: Request,
    swarm: Swarm,
    file: compose.File,
    lookups: Mapping[str, Lookup],
    key: str,
    parent: ServicePlan,
) -> Sequence[ServicePlan]:
    """Returns the plans of a service's `pre_start` hooks, in order. The first hook has the same dependencies
    as the service.

    Each hook runs as a temporary service, and waits for the previous hook.
    lookups: the digest of each image tag.
    key, parent: the service's compose name and its plan."""
    service = file["services"][key]
    version = parent.spec.label(VERSION_LABEL)
    deploy: compose.Deploy = {
        "labels": {OWNER_LABEL: request.owner, HELPER_OF_LABEL: key, VERSION_LABEL: version},
        "endpoint_mode": "dnsrr",
        "placement": {"constraints": list(parent.spec.template.constraints)},
        "resources": {"limits": service.get("deploy", {}).get("resources", {}).get("limits", {})},
        # A hook is not deployed as a swarm job, because the swarm replaces a job's failed task regardless of
        # the restart policy.
        "restart_policy": {"condition": "none"},
        "update_config": {"failure_action": "continue"},
    }

    plans = []
    needs = parent.needs
    for number, hook in enumerate(service["pre_start"], 1):
        definition = hook_service(service, hook, lookups)
        definition["deploy"] = deploy
        spec = translate(request, file, hook_key(request, key, number), definition)

        earlier = swarm.services.get(spec.name)
        action = Action.RESTART if earlier else Action.CREATE
        # An earlier deployment has already started this version of the hook.
        if earlier and earlier.spec.label(VERSION_LABEL) == version:
            spec = earlier.spec
            action = Action.AWAIT_EARLIER_RUN

        is_forced = action is Action.RESTART
        plans.append(
            ServicePlan(
                spec,
                action,
                Lifecycle.ONE_OFF,
                needs,
                is_forced,
                is_skipped=action is Action.AWAIT_EARLIER_RUN,
                runs_once=True,
            )
        )
        needs = {spec.name: Condition.COMPLETED}
    return plans


def unawaited_hook_notes(request: Request, plan: Plan) -> Iterator[str]:
    """Yields a note for each service whose hooks will run while other services already start a new version of
    a hook's image. If the hook is a migration, those services meet the old schema.

    A service with its own hooks gets no note, because those hooks may wait for the migration. Neither does a
    service that the hook's service depends on, because the advice would create a cycle."""
    services = request.compose["services"]
    graph = {key: request.release_of(key).get("depends_on", {}) for key in services}
    changed = [
        key
        for key, service in services.items()
        if (planned := plan.services.get(request.scoped(key))) and not service.get("pre_start")
        if planned.is_new_version and planned.spec.replicas
    ]

    for key, service in services.items():
        if request.scoped(hook_key(request, key, 1)) not in plan.services:
            continue

        images = {hook.get("image", service["image"]) for hook in service.get("pre_start", [])}
        dependencies = set(post_order(graph, key, set()))
        early = sorted(
            other
            for other in changed
            if services[other]["image"] in images
            if other not in dependencies and key not in post_order(graph, other, set())
        )
        if early:
            yield (
                f"the `pre_start` of services.{key} does not hold back other services with the same image. If"
                f" the hook is a migration, add {key} to the `depends_on` of {', '.join(early)}"
            )


def hook_service(
    service: compose.Service, hook: compose.Hook, lookups: Mapping[str, Lookup]
) -> compose.Service:
    """Returns the compose definition of the temporary service that runs one `pre_start` hook of `service`."""
    inherited = {key: value for key, value in service.items() if key not in NOT_INHERITED}
    definition = cast(compose.Service, {**inherited, **hook})
    digest = lookups.get(hook.get("image", ""), Lookup()).digest
    if digest:
        definition["image"] = f"{hook['image']}@{digest}"

    definition["environment"] = {**service.get("environment", {}), **hook.get("environment", {})}
    definition["networks"] = {network: {} for network in networks_of(service)}
    definition["healthcheck"] = {"disable": True}
    return definition


def hook_key(request: Request, key: str, number: int) -> str:
    """Returns the compose name for a service's numbered hook. A name that would be too long uses a hash."""
    readable = f"{key}-pre-start-{number}"
    if len(request.scoped(readable)) <= LONGEST_NAME:
        return readable
    return f"{hashlib.sha256(key.encode()).hexdigest()[:8]}-pre-start-{number}"
