"""Explains why a URL can still fail after a rollback."""

from collections.abc import Iterable, Mapping

from deploy.plan.operations import Plan
from model.service import Lifecycle, Service
from model.spec import ServiceSpec


def rolled_back_specs(plan: Plan, before: Mapping[str, Service]) -> list[ServiceSpec]:
    """Returns the specs that the command `rollback` has replaced or removed, and the specs of one-offs."""
    changed = {*plan.removals, *(name for name, service in plan.services.items() if service.has_changed)}
    return [
        service.spec
        for name, service in before.items()
        if name in changed or service.lifecycle is Lifecycle.ONE_OFF
    ]


def not_undone(failed_specs: Iterable[ServiceSpec]) -> str:
    """Names what the failed version may have left behind. A disposable volume counts too, because a cache
    can keep the failed version's code."""
    volumes = {
        mount.source
        for spec in failed_specs
        for mount in spec.template.mounts
        if mount.source and not mount.is_read_only and (mount.name or mount.kind == "volume")
    }

    fact = "Volumes and migrations were not rolled back."
    migrations = "Check whether a migration has changed what the old version needs."
    if not volumes:
        return f"{fact} {migrations}"

    return (
        f"{fact} The failed version could write to {', '.join(sorted(volumes))}. Check those volumes for"
        f" cached or compiled files, for example with `digitalocean-swarm exec`. {migrations}"
    )
