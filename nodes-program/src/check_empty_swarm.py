"""For bootstrap.sh: fails if an empty swarm is about to take the place of a swarm that has a backup, unless
the user has allowed that.

In: storage: JSON, see storage.py. start_empty: the setting backup.startEmpty, or empty.
"""

import json
import time

from shared.progress import fail, run_step, say
from shared.s3 import explain
from shared.storage import Storage, StorageError
from shared.swarm_backups import key_time, list_backups

# A busy storage must not hold up a recovery.
RETRY_SECONDS = 20


def main(node: str, storage: str, start_empty: str) -> None:
    place = Storage(**json.loads(storage))
    try:
        backups = list_backups(node, place, RETRY_SECONDS)
    except StorageError as error:
        say(
            node,
            "warning: the swarm starts empty, and the bucket could not be searched for a backup of an earlier"
            f" swarm: {explain(error, 'backup')}",
        )
        return
    if not backups:
        return

    newest = backups[-1]
    # A time in the future would also allow the loss of backups that do not exist yet.
    if not newest.taken <= start_empty <= max(newest.taken, key_time(time.gmtime())):
        outdated = "backup.startEmpty is before that backup, or in the future. " if start_empty else ""
        fail(
            node,
            f"no empty swarm was created, because the bucket {place.bucket} has a backup of an earlier swarm:"
            f" {newest.key}. {outdated}Do one of these, then run 'pulumi up' again:\n"
            "  - To restore that backup, set backup.restore.identity to its private key.\n"
            f"  - To start without that backup, set backup.startEmpty to {newest.taken}.",
        )
    say(
        node,
        f"warning: the swarm starts without the backup {newest.key}, as backup.startEmpty allows. If you may"
        " need that backup later, copy it before the bucket's expiry rule deletes it",
    )


run_step(main)
