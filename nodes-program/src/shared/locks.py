"""Locks a file without waiting."""

import fcntl

# The file in the folder `swarm-stacks` on which every running deployment holds a shared lock.
DEPLOYING = ".deploying"


def try_lock(descriptor: int, kind: int = fcntl.LOCK_EX) -> bool:
    """Tries to lock an open file without waiting, and returns whether it got the lock."""
    try:
        fcntl.flock(descriptor, kind | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True
