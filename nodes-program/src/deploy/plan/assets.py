"""Plans the asset volumes of the services with the label `assets`. model/assets.py explains those volumes."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Optional

from deploy.plan.operations import Plan
from model.assets import VOLUME_PREFIX, asset_mount
from model.hashing import hash_of
from model.mounts import contains_path, mounts_of
from model.service import Lifecycle, Service
from model.spec import ServiceSpec
from model.swarm import Node, Swarm
from release.parts import without_tag
from release.record import Version
from shared.service_labels import ASSETS_LABEL, VERSION_LABEL


@dataclass(frozen=True)
class Exchange:
    """The versions of one asset folder that must get each other's files."""

    service: str
    folder: str
    # The spec of each version, by the name of its volume. The version that is being deployed comes first.
    versions: Mapping[str, ServiceSpec]
    # The nodes that run an old task, or may get a new task.
    nodes: Sequence[Node]


def volume_for(spec: ServiceSpec, folder: str) -> str:
    """Returns the name of the volume for a folder of a spec's image."""
    image = spec.template.image
    # A tag without a digest can name another image in the next release.
    version = without_tag(image) if "@" in image else [image, spec.label(VERSION_LABEL)]
    return f"{VOLUME_PREFIX}{spec.name}.{hash_of([version, folder])}"


def with_asset_volumes(spec: ServiceSpec, folders: Sequence[str]) -> ServiceSpec:
    """Returns the spec with its image's asset volumes at these folders, and without any others. Call this
    whenever a spec gets another image."""
    assets = [asset_mount(spec.name, volume_for(spec, folder), folder) for folder in folders]
    mounts = [*mounts_of(spec.body), *assets]
    is_unchanged = mounts == (spec.template.container.get("Mounts") or [])
    return spec if is_unchanged else spec.with_template(spec.template.with_container(Mounts=mounts))


def with_asset_volumes_of(version: Version, spec: ServiceSpec) -> ServiceSpec:
    """Like `with_asset_volumes`, for a spec that has returned to an earlier version. A folder that had no
    asset volume then gets none, because that version may write to the folder."""
    return with_asset_volumes(spec, [folder for folder in spec.asset_folders if folder in version.assets])


def asset_label_refusals(specs: Mapping[str, ServiceSpec]) -> Iterator[str]:
    """Yields an error for each folder that cannot get an asset volume. specs: by compose service name."""
    for key, spec in specs.items():
        for folder in spec.asset_folders:
            at = f"services.{key}: `{ASSETS_LABEL}`"
            outer = [
                other for other in spec.asset_folders if other != folder and contains_path(other, folder)
            ]
            mounts = [mount for mount in spec.template.mounts if contains_path(mount.path, folder)]

            # Docker reads "{{" as the start of a template.
            if not re.fullmatch(r"/[^/].*", folder) or re.search(r"[:*]|\{\{|\s/", folder):
                yield (
                    f"{at} needs the absolute path of a folder in the image, as in /rails/public/assets."
                    " Write it without a pattern, and separate several folders with commas"
                )
            elif outer:
                yield f"{at} names {folder}, which is inside {outer[0]}. Remove one of those folders"
            elif mounts:
                yield (
                    f"{at} serves the image's files at {folder}, but the service has a mount at"
                    f" {mounts[0].path}. Remove the mount or the label"
                )


def plan_exchanges(plan: Plan, swarm: Swarm, fallback: Mapping[str, ServiceSpec]) -> Iterator[Exchange]:
    """Yields an exchange for each asset folder whose tasks get another volume. A new service has one too,
    because a replica could otherwise start while Docker is still filling the volume for another replica. A
    service whose last deployment failed has one, because its tasks may have filled the volume only in part.

    fallback: the specs that a rollback restores."""
    for name, planned in plan.services.items():
        spec = planned.spec
        if not (planned.has_changed and spec.replicas) or planned.lifecycle is Lifecycle.ONE_OFF:
            continue

        running = swarm.services.get(name)
        old_specs = [*running_specs(running), *([fallback[name]] if name in fallback else [])]
        old_nodes = {task.node_id for task in running.live_tasks} if running else set()
        nodes = [
            node
            for node in swarm.nodes
            if node.takes_tasks and (node.id in old_nodes or node.meets(spec.template.constraints))
        ]

        for folder in spec.asset_folders:
            versions = {volume_for(version, folder): version for version in (spec, *old_specs)}
            is_new_folder = running is None or folder not in running.spec.asset_folders
            if len(versions) > 1 or is_new_folder or planned.is_unverified:
                yield Exchange(name, folder, versions, nodes)


def running_specs(service: Optional[Service]) -> list[ServiceSpec]:
    """Returns a spec for each of a service's tasks. After an unfinished update, the tasks' images differ."""
    return [service.spec.with_template(task.template) for task in service.live_tasks] if service else []
