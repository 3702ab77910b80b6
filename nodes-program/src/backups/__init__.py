"""Backs up each node's data with restic, and restores it. The README describes the objects in the bucket."""


class BackupError(Exception):
    """A backup or a restore has failed. The message says why, and what to do."""

    def __init__(self, message: str, public_message: str = "") -> None:
        """public_message: the start of `message`, if the rest quotes a program's output. That output may
        contain file names, which an alert must not send to a third party."""
        super().__init__(message)
        self.public_message = public_message or message


class WrongPassword(BackupError):
    """The repository was made with another password."""
