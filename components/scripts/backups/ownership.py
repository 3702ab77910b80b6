"""Decides whether this cluster may write below its prefix, and notices when the bucket has lost its backups.

The set-up writes owner.json, so a node that is set up and misses that file has found a loss. Backups then
fill the bucket again, but the new file records the loss until the user has been told.
"""

import time

from backups import BackupError
from backups.bucket import Bucket
from backups.restic import Repository
from backups.settings import Settings
from client.parse import iso_time
from shared.engine import Json
from shared.storage import Storage

UNKNOWN_OWNER = "unknown"
AFTER_A_LOSS = (
    "Make sure that the bucket exists, and has no expiry rule. Then run `digitalocean-swarm volumes backup`"
)


def loss_text(storage: Storage, evidence: str) -> str:
    return f"the bucket {storage.bucket} has lost its backups under {storage.prefix}: {evidence}"


def loss_in(storage: Storage, owner: Json) -> str:
    """Describes the loss that the content of owner.json shows, if any."""
    evidence = owner.get("lost") if owner else "owner.json is gone"
    return loss_text(storage, evidence) if evidence else ""


def require_ownership(settings: Settings, seconds: float = Bucket.seconds) -> None:
    """Fails unless the bucket's owner.json exists and names this cluster.

    seconds: the timeout of the request.
    """
    owner = Bucket(settings.storage, seconds).read("owner")
    if not owner:
        raise BackupError(f"{loss_in(settings.storage, owner)}. {AFTER_A_LOSS}")
    refuse_other_owner(settings, owner)


def refuse_other_owner(settings: Settings, owner: Json) -> None:
    """Fails if the backups in the bucket belong to another cluster, or if this cluster was recovered without
    this node. Each recovery increases the cluster's generation.

    owner: the content of the bucket's owner.json.
    """
    if owner["id"] != settings.owner:
        raise BackupError(
            f"the backups under {settings.storage.prefix} belong to another cluster, so nothing is written"
            " there. If this cluster replaces that cluster, for example after `pulumi destroy`, set"
            f" `volumeBackups.takeOver` to {owner['id']} and run `pulumi up`: the stacks then wait until you"
            " restore their data. For a separate cluster, whose volumes start empty, set another"
            " `volumeBackups.prefix`"
        )
    if owner.get("generation", 0) > settings.generation:
        raise BackupError(
            "the cluster was recovered without this node, so this node's data is not backed up. To save"
            " a volume of this node, run `digitalocean-swarm volumes export` with --from"
            " and the droplet's name"
        )


def owner_to_set_up(settings: Settings, was_set_up: bool) -> Json:
    """Returns the content for owner.json, the file that says which cluster may write backups under the
    bucket's prefix. Fails if another cluster owns the prefix, and `settings.take_over` does not name it.

    was_set_up: whether this node has used the prefix before. If so, a missing owner.json was lost.
    """
    bucket = Bucket(settings.storage)
    owner = bucket.read("owner")
    if not owner and was_set_up and settings.take_over != UNKNOWN_OWNER:
        owner = owner_after_loss(settings)
    elif not owner:
        # An empty prefix is free to claim. Backups without an owner.json belong to an unknown cluster.
        owner = {"id": UNKNOWN_OWNER if bucket.repositories() else settings.owner}

    takes_over_other_cluster = owner["id"] != settings.owner and owner["id"] == settings.take_over
    if not takes_over_other_cluster:
        refuse_other_owner(settings, owner)
    return {**owner, "id": settings.owner, "generation": settings.generation}


def keep_ownership(settings: Settings) -> None:
    """Fails unless this cluster owns its prefix in the bucket. Writes owner.json again if that file is lost,
    or names an earlier generation of the cluster."""
    bucket = Bucket(settings.storage)
    stored = bucket.read("owner")
    owner = stored or owner_after_loss(settings)
    refuse_other_owner(settings, owner)

    # After a loss, a node from before a recovery may have been the first to claim the prefix.
    if not stored or owner.get("generation", 0) < settings.generation:
        bucket.write("owner", {**owner, "generation": settings.generation})


def owner_after_loss(settings: Settings) -> Json:
    """Returns new content for an owner.json that the bucket has lost. If any backups are left, the prefix
    belongs to the cluster that took the newest."""
    try:
        keys = Bucket(settings.storage).repositories()
        repositories = [Repository(settings, f"data/{key}") for key in keys]
        times_and_owners = [
            (snapshot.time, snapshot.owner)
            for repository in repositories
            if repository.exists
            for snapshot in repository.snapshots()
            if snapshot.owner
        ]
    except BackupError as error:
        raise BackupError(
            f"{loss_in(settings.storage, {})}, and {error}. {AFTER_A_LOSS}. If the bucket's remaining files"
            " are damaged, set another `volumeBackups.prefix`"
        ) from error

    _, newest_owner_id = max(times_and_owners, default=(0, settings.owner))
    missing = "at least owner.json" if times_and_owners else "every backup"
    return {"id": newest_owner_id, "generation": settings.generation, "lost": loss_note(missing)}


def loss_note(missing: str) -> str:
    return f"{missing} was gone at {iso_time(time.time())}"


def record_loss(bucket: Bucket, name: str) -> None:
    """Notes in owner.json that the backups of `name` are gone, unless the file already describes a loss."""
    owner = bucket.read("owner")
    if owner and "lost" not in owner:
        bucket.write("owner", {**owner, "lost": loss_note(f"at least the repository of {name}")})


def end_loss(settings: Settings) -> str:
    """Clears the note in the bucket's owner.json that backups were lost, and recreates the repository that
    tests the password. Returns a description of the loss, or an empty string if there was none."""
    bucket = Bucket(settings.storage)
    owner = bucket.read("owner")
    loss = loss_in(settings.storage, owner)
    if owner.pop("lost", None):
        refuse_other_owner(settings, owner)
        Repository(settings, "probe").open()
        bucket.write("owner", owner)
    return loss
