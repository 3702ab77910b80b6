"""Rules for mounts of local folders: a folder that already exists as a volume in the swarm remains a volume,
and a new volume must not hide existing files.

The preview cannot refuse a local folder with data. Only the swarm knows whether the folder's volume exists,
and an import of the files needs the cluster.
"""

from collections.abc import Collection, Iterator
from dataclasses import replace

from deploy.model import compose
from deploy.model.request import CONTENT_KINDS, Request, UploadedMount
from deploy.plan.operations import PlanWarning
from model.swarm import Swarm


def has_volume(request: Request, swarm: Swarm, key: str) -> bool:
    name = request.scoped(key)
    return bool(swarm.users(name) or swarm.nodes_with(name))


def keep_volumes(
    request: Request, swarm: Swarm, earlier: Collection[str]
) -> tuple[Request, list[PlanWarning]]:
    """Keeps local folders mounted as volumes if they were volumes before, instead of uploading their files as
    configs and secrets. Returns the changed request, and a warning for each such folder.

    earlier: the volumes that the stack had before the swarm was rebuilt."""
    kept = [
        mount
        for mount in request.uploaded
        if has_volume(request, swarm, mount["key"]) or request.scoped(mount["key"]) in earlier
    ]
    if not kept:
        return request, []

    file = request.compose.copy()
    file["volumes"] = {**{mount["key"]: {} for mount in kept}, **file["volumes"]}
    file["services"] = services = dict(file["services"])
    for mount in kept:
        services[mount["service"]] = with_volume(services[mount["service"]], mount)

    # Drop the uploaded files that no service mounts any more.
    contents = {}
    for kind in CONTENT_KINDS:
        used = {entry["source"] for service in services.values() for entry in service.get(kind, [])}
        contents[kind] = {key: data for key, data in request.contents[kind].items() if key in used}

    default_advice = (
        "If the service needs those files, move them to another folder, and mount that folder with `:ro`"
    )
    warnings = [
        PlanWarning(
            f"services.{mount['service']}.volumes: {mount['path']} stays the volume"
            f" {request.scoped(mount['key'])}, which does not get the local files."
            f" {mount.get('advice', default_advice)}",
            # A mount of source code has its own advice, and needs action.
            is_advice="advice" not in mount,
        )
        for mount in kept
    ]
    return replace(request, compose=file, contents=contents), warnings


def with_volume(service: compose.Service, upload: UploadedMount) -> compose.Service:
    """Returns a copy of a service that mounts a volume in place of a local folder's uploaded files."""
    changed = service.copy()
    changed["volumes"] = [
        volume
        for mount in service["volumes"]
        for volume in (upload["volumes"] if mount["target"] == upload["target"] else [mount])
    ]
    for kind in CONTENT_KINDS:
        changed[kind] = [entry for entry in service[kind] if entry.get("target") not in upload["files"]]
    return changed


def folder_refusals(request: Request, swarm: Swarm, awaited: Collection[str]) -> Iterator[str]:
    """Yields an error for each local folder whose new, empty volume would replace or hide existing files.

    awaited: the lost volumes, which are skipped because local files are no substitute for them."""
    for folder in request.filled:
        if not has_volume(request, swarm, folder["key"]) and request.scoped(folder["key"]) not in awaited:
            usual = (
                f"If the service only reads the files, add `:ro`. Otherwise import them: {folder['command']}"
            )
            yield (
                f"{folder['at']}: {folder['path']} has files, and its volume {request.scoped(folder['key'])}"
                f" would begin empty. {folder.get('advice', usual)}"
            )

    for inner in request.nested:
        if has_volume(request, swarm, inner["outer"]) and not has_volume(request, swarm, inner["key"]):
            outer = request.scoped(inner["outer"])
            yield (
                f"{inner['at']}: {inner['path']} would be a new, empty volume, and hide what {outer} has in"
                f" that folder. Declare a volume with `name: {outer}`, and mount it with a `subpath`"
            )
