"""Backs up each node's data with restic, and restores it.

Only managers know which data a node has, and workers cannot ask them. So the nodes share these objects in the
bucket, below the cluster's prefix:

owner.json         the cluster that may write here, and a loss of backups that the user has yet to see
probe/             an empty repository, whose key proves the password
plan.json          the data of each node, which the managers publish at each scheduled time
data/KEY/          a restic repository for each volume or path, so that nodes do not compete for locks
                   If a repository is damaged, a new one with a number in its KEY follows it
inventories/KEY.json  the objects that the last backup has left in that repository
results/KEY.json   the outcome of the data's last backup, for `status`
deleted.json       when the user has deleted data by name. Its earlier backups are kept, but not missed
off.json           when data was last seen with its backups turned off

KEY is made of the value and the name of the data's node label, so the history follows a volume that is moved.
"""


class BackupError(Exception):
    """A backup or a restore has failed. The message says why, and what to do."""

    def __init__(self, message: str, public_message: str = "") -> None:
        """public_message: the start of `message`, if the rest quotes a program's output. That output may
        contain file names, which an alert must not send to a third party."""
        super().__init__(message)
        self.public_message = public_message or message


class WrongPassword(BackupError):
    """The repository was made with another password."""
