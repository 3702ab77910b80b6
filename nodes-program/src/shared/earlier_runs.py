"""Ends the scripts that have outlived their `pulumi up`, so that they cannot undo a later update.

A script goes on when its SSH session ends. Pulumi runs one update at a time, so a script that still runs when
a later update comes to the same work belongs to an interrupted update. Each script is safe to interrupt.
"""

import fcntl
import os
import signal
import struct
import sys
import time
from contextlib import suppress
from pathlib import Path
from typing import NoReturn
from urllib.parse import quote

from shared.progress import WAIT_SECONDS, fail, say
from shared.swarm import HERE, LOCK

# The layout of Linux's `struct flock`: type, whence, start, length and process ID.
FLOCK = struct.Struct("hhqqi")


def replace_earlier_runs(who: str, work: str) -> None:
    """Ends the scripts on this host that do the same work, and lets a later script end this script."""
    end_runs(who, work)
    register_run(who, work)


def register_run(who: str, work: str) -> None:
    """Lets `end_runs` end this script. The script's `finally` blocks still run."""

    def stop(*_: object) -> NoReturn:
        # The SSH session has usually ended. The engine's client would catch the broken pipe, and go on.
        with suppress(OSError):
            say(who, "error: has stopped, because a later update has begun")
        sys.exit(1)

    signal.signal(signal.SIGUSR1, stop)
    # The lock lasts until the script exits.
    fcntl.lockf(os.open(lock_file(work), os.O_RDONLY | os.O_CREAT, 0o600), fcntl.LOCK_SH)


def end_runs(who: str, work: str) -> bool:
    """Ends the scripts on this host that have registered this work, and waits until they have exited.
    Returns whether there was any."""
    was_running = False
    while process := process_of(work):
        was_running = True
        say(who, "stops a script that an interrupted update has left running")
        with suppress(ProcessLookupError):
            os.kill(process, signal.SIGUSR1)

        deadline = time.time() + 2 * WAIT_SECONDS
        while process_of(work) == process:
            if time.time() > deadline:
                fail(
                    who,
                    f"a script of an interrupted update does not stop. Run 'kill -9 {process}' on {HERE},"
                    " then run 'pulumi up' again",
                )
            time.sleep(0.1)
    return was_running


def process_of(work: str) -> int:
    """Returns the ID of a process that has registered this work, or 0 if there is none."""
    if not lock_file(work).exists():
        return 0
    with lock_file(work).open(encoding="utf-8") as file:
        conflict = fcntl.fcntl(file, fcntl.F_GETLK, FLOCK.pack(fcntl.F_WRLCK, os.SEEK_SET, 0, 0, 0))
    kind, *_, process = FLOCK.unpack(conflict)
    return 0 if kind == fcntl.F_UNLCK else int(process)


def lock_file(work: str) -> Path:
    return Path(f"{LOCK}.{quote(work, safe='')}")
