"""Checks the bucket, the key and the password before a node gets them, and claims the bucket's prefix."""

from backups import BackupError, WrongPassword
from backups.audit import damage_by_restic, open_probe, opening_damage
from backups.bucket import Bucket, BucketError
from backups.first import FIRST_BACKUPS, HANDLED
from backups.ownership import UNFINISHED_SET_UP, owner_to_set_up
from backups.restic import Repository
from backups.results import CACHE
from backups.retries import note_refused_writes
from backups.settings import Settings, is_set_up_for, load_settings
from shared.progress import say

OLDEST_RESTIC = (0, 14)


def set_up(node: str, settings: Settings) -> None:
    """Checks that this node has the right password and can write to the bucket, and records this cluster as
    the owner of the bucket's prefix. If the prefix has backups, a bucket that refuses writes causes only a
    warning, because a restore needs these settings, and only reads."""
    if Repository(settings, "probe").version < OLDEST_RESTIC:
        raise BackupError("this node's restic is too old: use Debian 12, Ubuntu 24.04 or a newer `image`")

    bucket = Bucket(settings.storage)
    keys = bucket.repositories()
    # The droplets of a recovered cluster are new, but the cluster may have used the prefix before.
    owner = owner_to_set_up(settings, is_set_up_for(settings) or bool(keys and settings.generation))
    require_password(settings, ["probe", *(f"data/{key}" for key in keys)])

    try:
        try_writing(node, bucket)
        open_probe(settings)
        if bucket.read("owner") != owner:
            bucket.write("owner", owner)
        UNFINISHED_SET_UP.unlink(missing_ok=True)
    except BucketError as error:
        if not (keys or bucket.read("owner")) or is_worse_key(node, settings):
            raise
        note_refused_writes(str(error))
        say(node, f"warning: volumeBackups: you can restore backups, but new backups will fail: {error}")

    # These files describe the bucket and the prefix that were set before.
    for file in (CACHE, FIRST_BACKUPS, HANDLED):
        file.unlink(missing_ok=True)


def require_password(settings: Settings, folders: list[str]) -> None:
    """Fails unless the password opens the first of these repositories that is not damaged. The probe comes
    first. After a loss, backups fill the bucket again without the probe, so their repositories follow."""
    try:
        for repository in (Repository(settings, folder) for folder in folders):
            if not (opening_damage(repository) or damage_by_restic(repository, "list", "keys")):
                return
    except WrongPassword as error:
        raise BackupError(
            f"the backups under {settings.storage.prefix} have another password, which cannot be changed."
            " Set that password again, or set another `volumeBackups.prefix` for the new password"
        ) from error


def try_writing(node: str, bucket: Bucket) -> None:
    # restic would create a missing bucket, retry a refusal for minutes, and ignore a failed deletion.
    bucket.write(f"probe-{node}", {})
    bucket.delete(f"probe-{node}")


def is_worse_key(node: str, settings: Settings) -> bool:
    """Returns whether a key that cannot write would replace a key of this node that can."""
    if not is_set_up_for(settings) or load_settings().storage == settings.storage:
        return False
    try:
        try_writing(node, Bucket(load_settings().storage))
    except BucketError:
        return False
    return True
