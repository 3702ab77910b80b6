"""Refuses to let a stack write to another stack's volume, unless its compose file declares the volume as
external."""

from collections.abc import Iterator, Mapping, Sequence

from deploy.model.request import Request
from deploy.plan.drafts import Draft
from deploy.plan.operations import PlanWarning
from model.mounts import DISPOSABLE_LABEL, is_path
from model.service import Service
from model.spec import ServiceSpec
from model.swarm import Node, Swarm


def ownership_refusals(
    request: Request, swarm: Swarm, drafts: Sequence[Draft], claims: Mapping[str, str]
) -> Iterator[str]:
    """Yields an error for each volume that would get a second writer: another stack, or a leftover service of
    this stack. claims: maps a volume's name to the stack whose concurrent deployment is about to use it."""
    running = swarm.services_of(request.name).values()
    owned = {name for service in running for name in service.spec.owned}
    keys = {request.name_of(key, declared): key for key, declared in request.compose["volumes"].items()}
    for name in sorted({name for draft in drafts for name in draft.spec.owned} - owned):
        owners = [other.spec.stack for other in swarm.writers(name) if name in other.spec.owned]
        owner = next(iter(owners), claims.get(name))
        if owner and owner not in request.removed_stacks:
            yield (
                f"volumes.{keys[name]}: the stack {owner} writes to {name}, so two stacks would write to"
                " the same files. To give this stack a separate volume, remove the volume's `name`. If"
                f" a service moves here from {owner}, remove the service from {owner} first, in a separate"
                " `pulumi up`. To share the files, mark the volume `external: true`"
            )

    wanted = {draft.name for draft in drafts}
    for draft in drafts:
        for name, other in existing_writers_of_new_mounts(swarm, draft):
            if other.spec.stack == request.name and not request.prune and other.name not in wanted:
                yield (
                    f"services.{draft.key}.volumes: {other.name} was removed from the compose file, but"
                    f" `prune` is false, so {other.name} and {draft.name} would both write to {name}; run"
                    f" 'docker service rm {other.name}' on a manager first"
                )


def existing_writers_of_new_mounts(swarm: Swarm, draft: Draft) -> Iterator[tuple[str, Service]]:
    """Yields each volume or path that a service newly writes to, paired with each service that already writes
    to it."""
    before = draft.running.spec.data if draft.running else frozenset()
    for name in sorted(draft.spec.data - before):
        yield from ((name, other) for other in swarm.writers(name) if not other.spec.is_hook_or_helper)


def check_data_shared_across_stacks(
    swarm: Swarm, draft: Draft, node: Node
) -> tuple[list[str], list[PlanWarning]]:
    """Returns refusals and warnings for a service that starts writing to a volume or path that another stack
    writes to on the same node. A shared host path is refused only if both services have the same image and
    mount point, like the databases of staging and production. Other cases get a warning, because a host path
    cannot be declared as external."""
    refusals = []
    warnings = []
    for name, other in existing_writers_of_new_mounts(swarm, draft):
        if other.spec.stack == draft.spec.stack or node not in swarm.nodes_used(other, name):
            continue
        if is_path(name) and is_same_program(draft.spec, other.spec, name):
            refusals.append(
                f"services.{draft.key}.volumes: {other.name} writes to {name} on {node.title} with the same"
                " image, so the two services would use the same files. Give each stack its own path, for"
                " example with ${COMPOSE_PROJECT_NAME} in it."
                " If the services are meant to share the path, give the"
                f" service the label {DISPOSABLE_LABEL}=true, and a constraint for that node"
            )
        else:
            warnings.append(
                PlanWarning(
                    f"services.{draft.key} and {other.name} both write to {name} on {node.title}. If that is"
                    " not intended, give each stack a separate volume or path"
                )
            )
    return refusals, warnings


def is_same_program(spec: ServiceSpec, other: ServiceSpec, path: str) -> bool:
    """Returns whether two services have the same image name, and mount `path` at the same targets."""

    def image_and_targets(candidate: ServiceSpec) -> tuple[str, set[str]]:
        image = candidate.template.image.partition("@")[0].rpartition("/")[2].partition(":")[0]
        return image, {mount.target for mount in candidate.template.mounts if mount.name == path}

    return image_and_targets(spec) == image_and_targets(other)
