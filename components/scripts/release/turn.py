"""Lets one deployment of a stack run at a time. That of an interrupted `pulumi up` goes on by itself, until
the next one takes over."""

import fcntl
import hashlib
import json
import os
from contextlib import suppress
from pathlib import Path

from shared.engine import Json
from shared.progress import fail, wait_until
from stack.objects import Stack

# Has the names of the services that a deployment has changed, and not seen healthy.
UNPROVEN = Path("unproven")


class Turn:
    """Locks the stack's folder until this script ends."""

    def __init__(self, stack: Stack, owner: str, seconds: int) -> None:
        self.stack = stack
        # Pulumi runs one `up` of its stack at a time. So nobody listens to an earlier deployment of the same
        # one, and only that finds the pipe. Specs have secrets, which a pipe keeps off the disk.
        self.pipe = Path(f"takeover-{hashlib.sha256(repr(owner.split('::')[:2]).encode()).hexdigest()[:12]}")
        # The services as they were before the earlier deployment, if this one has taken over.
        self.inherited: dict[str, Json] = {}
        self.has_taken_over = False
        folder = os.open(".", os.O_RDONLY)
        if not try_lock(folder):
            self.take_over(folder, seconds)
        self.unproven = set(UNPROVEN.read_text().split()) if UNPROVEN.exists() else set()

    def take_over(self, folder: int, seconds: int) -> None:
        self.stack.say("takes over from an earlier deployment")
        self.pipe.unlink(missing_ok=True)
        os.mkfifo(self.pipe, 0o600)
        reader = os.open(self.pipe, os.O_RDONLY | os.O_NONBLOCK)
        received = bytearray()

        def is_free() -> bool:
            is_locked = try_lock(folder)
            with suppress(BlockingIOError):
                while part := os.read(reader, 2**20):
                    received.extend(part)
            return is_locked

        is_mine = wait_until(self.stack.who, seconds, "its turn", is_free)
        self.pipe.unlink(missing_ok=True)
        os.close(reader)
        if not is_mine:
            fail(self.stack.who, "another deployment of this stack has not ended; try again later")
        if received.endswith(b"\n"):
            self.inherited, self.has_taken_over = json.loads(received), True

    def give_way(self, before: dict[str, Json]) -> None:
        """Ends this script if a later deployment waits, and tells that one what a rollback goes back to."""
        try:
            writer = os.open(self.pipe, os.O_WRONLY | os.O_NONBLOCK)
        except OSError:
            # There is no pipe, or its reader was killed.
            return
        os.set_blocking(writer, True)
        with open(writer, "w", encoding="utf-8") as pipe:
            print(json.dumps(before), file=pipe)
        fail(self.stack.who, "a later deployment of this stack has taken over")

    def note(self, names: set[str]) -> None:
        """Notes services that are about to change."""
        if names:
            with UNPROVEN.open("a") as file:
                print(*names, file=file)

    def settle(self, still_unproven: set[str]) -> None:
        UNPROVEN.unlink(missing_ok=True)
        self.note(still_unproven)


def lock_all_stacks(stack: Stack, seconds: int) -> int:
    """Locks the folder of all stacks until the descriptor is closed."""
    folder = os.open("..", os.O_RDONLY)
    if not wait_until(stack.who, seconds, "other stacks to place their data", lambda: try_lock(folder)):
        fail(stack.who, "the deployment of another stack hangs; see 'pgrep -af deploy-stack' on the manager")
    return folder


def try_lock(folder: int) -> bool:
    try:
        fcntl.flock(folder, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True
