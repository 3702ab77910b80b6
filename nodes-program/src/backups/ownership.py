"""Decides whether this cluster may write below its prefix, and notices when the bucket has lost its backups.

The set-up writes owner.json, so a node that is set up and misses that file has found a loss. Backups then
fill the bucket again, but the new file records the loss until the user has been told.
"""

import time
from typing import Optional

from backups import BackupError
from backups.audit import damage_by_restic, open_probe, opening_damage
from backups.bucket import Bucket
from backups.journal import FOLDER
from backups.restic import Repository
from backups.settings import Settings
from client.parse import iso_time
from shared.engine import Json
from shared.storage import Storage

UNKNOWN_OWNER = "unknown"
# Exists while the set-up has yet to write owner.json, because the bucket has refused writes.
UNFINISHED_SET_UP = FOLDER / "volume-backups-set-up.json"
AFTER_A_LOSS = (
    "Make sure that the bucket exists, and has no expiry rule. Then run `digitalocean-swarm volumes backup`"
)


def read_owner(bucket: Bucket) -> Json:
    """Returns the content of owner.json, or an empty dictionary if that file is gone or damaged."""
    owner = bucket.read("owner")
    return owner if "id" in owner else {}


def loss_text(storage: Storage, evidence: str) -> str:
    return f"the bucket {storage.bucket} has lost its backups under {storage.prefix}: {evidence}"


def loss_in(storage: Storage, owner: Json) -> str:
    """Describes the loss that the content of owner.json shows, if any."""
    evidence = owner.get("lost") if owner else "owner.json is gone"
    return loss_text(storage, evidence) if evidence else ""


def damages_in(owner: Json) -> list[str]:
    """Describes each repository that was set aside, according to the content of owner.json."""
    return sorted(owner.get("damaged", {}).values())


def require_ownership(
    settings: Settings, seconds: float = Bucket.seconds, bucket: Optional[Bucket] = None
) -> None:
    """Fails unless the bucket's owner.json exists and names this cluster.

    seconds: the timeout of the request, unless the caller has a `bucket` with its own limits.
    """
    owner = read_owner(bucket or Bucket(settings.storage, seconds))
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
    owner = read_owner(bucket)
    if not owner and was_set_up and settings.take_over != UNKNOWN_OWNER:
        owner = owner_after_loss(settings)
    elif not owner:
        # An empty prefix is free to claim. Backups without an owner.json belong to an unknown cluster.
        owner = {"id": UNKNOWN_OWNER if bucket.repositories() else settings.owner}

    takes_over_other_cluster = owner["id"] != settings.owner and owner["id"] == settings.take_over
    if not takes_over_other_cluster:
        refuse_other_owner(settings, owner)
    return {**owner, "id": settings.owner, "generation": settings.generation}


def keep_ownership(settings: Settings, bucket: Optional[Bucket] = None) -> None:
    """Fails unless this cluster owns its prefix in the bucket. Writes owner.json again if that file is lost,
    or names an earlier generation of the cluster. Finishes a set-up that could not write to the bucket."""
    bucket = bucket or Bucket(settings.storage)
    # Only a set-up may take over. Otherwise two clusters that name each other would take turns.
    if UNFINISHED_SET_UP.exists():
        bucket.write("owner", owner_to_set_up(settings, was_set_up=True))
        open_probe(settings)
        UNFINISHED_SET_UP.unlink(missing_ok=True)

    stored = read_owner(bucket)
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
            if not (opening_damage(repository) or damage_by_restic(repository, "list", "keys"))
            for snapshot in repository.snapshots()
            if snapshot.owner
        ]
    except BackupError as error:
        loss = loss_in(settings.storage, {})
        raise BackupError(
            f"{loss}, and {error}. {AFTER_A_LOSS}", f"{loss}, and {error.public_message}"
        ) from error

    _, newest_owner_id = max(times_and_owners, default=(0, settings.owner))
    missing = "at least owner.json" if times_and_owners else "every backup"
    return {"id": newest_owner_id, "generation": settings.generation, "lost": loss_note(missing)}


def loss_note(missing: str) -> str:
    return f"{missing} was gone at {iso_time(time.time())}"


def record_loss(bucket: Bucket, name: str) -> None:
    """Notes in owner.json that a backup of `name` is gone, unless the file already describes a loss."""
    owner = read_owner(bucket)
    if owner and "lost" not in owner:
        bucket.write("owner", {**owner, "lost": loss_note(f"at least the last backup of {name}")})


def record_damage(bucket: Bucket, name: str, folder: str, damage: str, new_folder: str) -> str:
    """Notes in owner.json that the repository `folder` of the data `name` is set aside. Returns the note."""
    prefix = bucket.storage.prefix
    note = (
        f"the backups of {name} from before {iso_time(time.time())} may be lost, because their repository"
        f" {prefix}/{folder} is damaged: {damage}. New backups go to {prefix}/{new_folder}. The damaged"
        " repository stays in the bucket until you delete it"
    )
    if owner := read_owner(bucket):
        bucket.write("owner", {**owner, "damaged": {**owner.get("damaged", {}), folder: note}})
    return note


def end_loss(settings: Settings) -> str:
    """Clears the notes in the bucket's owner.json that backups were lost or damaged, and recreates the
    repository that tests the password. Returns those notes, or an empty string if there were none."""
    bucket = Bucket(settings.storage)
    owner = read_owner(bucket)
    notes = "; ".join(filter(None, [loss_in(settings.storage, owner), *damages_in(owner)]))
    if owner and notes:
        refuse_other_owner(settings, owner)
        open_probe(settings)
        bucket.write("owner", {key: owner[key] for key in owner if key not in ("lost", "damaged")})
    return notes
