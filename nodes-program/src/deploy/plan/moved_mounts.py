"""Refuses a deployment after which a service mounts its data at another path, or mounts another part of it.
The service would look at the old path, and start without its files."""

import posixpath
from collections.abc import Iterator

from deploy.plan.continuity import has_protected_data, names_allowed_to_unmount
from deploy.plan.decisions import Decisions
from deploy.plan.describe import fingerprint, mounts_of
from deploy.plan.drafts import Draft
from deploy.plan.operations import PlanWarning
from deploy.plan.recovery import is_as_last_deployed
from model.mounts import contains_path
from model.spec import Mount, TaskTemplate
from shared.service_labels import UNMOUNT_LABEL


def moved_mount_refusals(decided: Decisions) -> Iterator[str]:
    for draft, mount in moved_mounts(decided):
        if not goes_back(decided, draft):
            subpath = f" with the subpath {mount.subpath}" if mount.subpath else ""
            yield (
                f"services.{draft.key}: has data in {mount.name} at {mount.target}, and would no longer find"
                f" it at that path. To keep the data there, mount {mount.name} at {mount.target}{subpath}"
                " again. If the service is meant to use the new mount, add the label"
                f" `{UNMOUNT_LABEL}: {mount.name}` to its `deploy.labels` for one deployment; no file is"
                " deleted"
            )


def moved_mount_warnings(decided: Decisions) -> Iterator[PlanWarning]:
    for draft, mount in moved_mounts(decided):
        if goes_back(decided, draft):
            yield PlanWarning(
                f"services.{draft.key} returns to its earlier mount of {mount.name}, and no longer finds"
                f" these files at {mount.target}",
                is_in_preview=True,
            )


def moved_mounts(decided: Decisions) -> Iterator[tuple[Draft, Mount]]:
    """Yields each running mount with data whose files the service keeps mounting, but not at the same path.
    Leaves out the changes that the user has allowed."""
    for draft in decided.drafts:
        before = draft.running.spec if draft.running else draft.spec
        names = (before.data & draft.spec.mounted) - names_allowed_to_unmount(decided.request, draft.spec)
        for mount in before.template.mounts:
            if mount.name and mount.name in names and not mount.is_read_only:
                is_kept = has_same_files(draft.spec.template, mount)
                if not is_kept and has_protected_data(decided.swarm, mount.name):
                    yield draft, mount


def has_same_files(template: TaskTemplate, mount: Mount) -> bool:
    """Returns whether the containers of a template find the files of `mount` at the mount's path."""
    return any(
        posixpath.normpath(posixpath.join(other.subpath, posixpath.relpath(mount.path, other.path)))
        == posixpath.normpath(mount.subpath)
        for other in template.mounts
        if other.name == mount.name and contains_path(other.path, mount.path)
    )


def goes_back(decided: Decisions, draft: Draft) -> bool:
    """Returns whether a deployment undoes a change of a service's mounts, which `rollback` cannot do. That is
    so if the service gets the mounts of the live release, or of its oldest task that the swarm remembers.
    It is also so if the running service comes from a backup of the swarm, which may be older than a move."""
    if decided.facts.is_recovery or is_as_last_deployed(decided.request, draft):
        return True

    mounts = mounts_of(draft.spec)
    live = decided.facts.live
    version = live.versions.get(draft.name) if live else None
    if version and version.shape["mounts"] == fingerprint(decided.swarm.created_at, mounts):
        return True

    oldest = draft.running.tasks[:1] if draft.running else []
    return any(mounts_of(draft.spec.with_template(task.template)) == mounts for task in oldest)
