"""The command line has the node's name, and then `set-up`, `clean-up`, `first`, or nothing to back up all."""

import sys

from backups import BackupError, WrongPassword
from backups.bucket import Bucket
from backups.first import FIRST_BACKUPS, HANDLED
from backups.ownership import owner_to_set_up
from backups.restic import Repository
from backups.results import CACHE
from backups.runs import back_up_all_data, catch_up, clean_up
from backups.settings import Settings, is_set_up_for, parse_settings
from backups.take import ERRORS
from shared.progress import fail

OLDEST_RESTIC = (0, 14)


def main() -> None:
    """Runs the backup action that the command line names after the node's name. The default action backs up
    all of the node's data."""
    node, *action = sys.argv[1:]
    try:
        if action == ["set-up"]:
            set_up(node, parse_settings(sys.stdin.read()))
        elif action == ["clean-up"]:
            clean_up(node)
        elif action == ["first"]:
            catch_up(node)
        else:
            back_up_all_data(node)
    except ERRORS as error:
        fail(node, f"volumeBackups: {error}")


def set_up(node: str, settings: Settings) -> None:
    """Checks that this node can write to the bucket and has the right restic password, using an empty test
    repository (`probe`). Then records this cluster as the owner of the bucket's prefix."""
    probe, bucket = Repository(settings, "probe"), Bucket(settings.storage)
    if probe.version < OLDEST_RESTIC:
        raise BackupError("this node's restic is too old: use Debian 12, Ubuntu 24.04 or a newer `image`")
    owner = owner_to_set_up(settings, is_set_up_for(settings))

    # restic would create a missing bucket, retry a refusal for minutes, and ignore a failed deletion.
    bucket.write(f"probe-{node}", {})
    bucket.delete(f"probe-{node}")

    try:
        if not probe.exists:
            # After a loss, backups fill the bucket again without the probe. Listing an existing
            # repository fails with a wrong password, before a new probe could accept that password.
            repositories = (Repository(settings, f"data/{key}") for key in bucket.repositories())
            if existing := next((repository for repository in repositories if repository.exists), None):
                existing.snapshots()
            probe.run("init")
        probe.run("list", "keys")
    except WrongPassword as error:
        raise BackupError(
            f"the backups under {settings.storage.prefix} have another password, which cannot be changed."
            " Set that password again, or set another `volumeBackups.prefix` for the new password"
        ) from error

    if bucket.read("owner") != owner:
        bucket.write("owner", owner)
    # These files describe the bucket and the prefix that were set before.
    for file in (CACHE, FIRST_BACKUPS, HANDLED):
        file.unlink(missing_ok=True)
