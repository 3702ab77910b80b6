"""Finds the volumes that a non-root service is the first to mount. Docker creates a volume for root, and an
import keeps the owner that the files had on the laptop."""

from collections.abc import Mapping
from dataclasses import dataclass

from deploy.model.facts import ImageConfig
from deploy.model.request import Request
from deploy.plan.operations import Plan
from model.labels import IMPORTED_LABEL
from model.spec import Mount, ServiceSpec
from model.swarm import Swarm


@dataclass(frozen=True)
class Owner:
    spec: ServiceSpec
    mount: Mount
    user: str
    # Whether the volume has a local folder's files. Otherwise it is changed only if it is empty.
    is_imported: bool


def user_of(spec: ServiceSpec, images: Mapping[str, ImageConfig]) -> str:
    """Returns `USER[:GROUP]` for a service that is known not to start as root."""
    user: str = spec.template.container.get("User") or images.get(spec.template.image, ImageConfig()).user
    return "" if user.partition(":")[0] in ("", "0", "root") else user


def new_owners(request: Request, swarm: Swarm, plan: Plan, images: Mapping[str, ImageConfig]) -> list[Owner]:
    """Returns the non-root user who should own each volume that is mounted for the first time. If several
    services write to a volume, a service with a built image wins, because the others usually serve its
    files."""
    copied = {source.volume for source in plan.copies if not source.is_unwritten}
    folders = {request.scoped(key) for key in request.folders}

    owners: dict[str, Owner] = {}
    for service in sorted(
        plan.services.values(), key=lambda service: (service.spec.is_hook_or_helper, not service.is_built)
    ):
        spec = service.spec
        user = user_of(spec, images)
        for mount in spec.template.mounts if user and (spec.replicas or spec.defines_job) else []:
            name = mount.source
            # Only a whole local volume that the stack declares, and whose name is no template, gets an owner.
            is_plain = mount.name == name and mount.declaration and not (mount.subpath or "{{" in name)
            is_used = name in copied or any(
                other.spec.replicas or other.spec.defines_job for other in swarm.users(name)
            )
            if is_plain and not (mount.is_read_only or is_used):
                is_imported = any(IMPORTED_LABEL + name in node.labels for node in swarm.nodes_with(name))
                owners.setdefault(name, Owner(spec, mount, user, is_imported and name in folders))
    return list(owners.values())
