"""Lets one deployment of a stack run at a time, and one stack at a time choose the nodes of its volumes.

A deployment runs in the folder `swarm-stacks/STACK`. If its `pulumi up` is interrupted it goes on by itself,
until the next one takes over.
"""

import fcntl
import hashlib
import json
import os
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Optional

from deploy.console import Console
from deploy.model.spec import ServiceSpec
from shared.progress import wait_until

# Has the volumes that a stack writes to. It counts only while its deployment holds a lock on it.
CLAIMS = "claims"

Specs = Mapping[str, ServiceSpec]


class DeploymentLock:
    """Locks the stack's folder until the script exits."""

    def __init__(self, console: Console, owner: str, seconds: int) -> None:
        self.console = console
        # Pulumi runs one `up` of its stack at a time. So nobody listens to an earlier deployment of the same
        # Pulumi stack, and only that one finds the pipe. Specs have secrets, which a pipe keeps off the disk.
        self.pipe = Path(f"takeover-{hashlib.sha256(repr(owner.split('::')[:2]).encode()).hexdigest()[:12]}")
        # What the earlier deployment would have rolled back to, if this one has taken over.
        self.inherited: Optional[Specs] = None
        folder = os.open(".", os.O_RDONLY)
        if not try_lock(folder):
            self.take_over(folder, seconds)

    def take_over(self, folder: int, seconds: int) -> None:
        self.console.say("takes over from an earlier deployment")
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

        is_locked = wait_until(self.console.who, seconds, "the earlier deployment to hand over", is_free)
        self.pipe.unlink(missing_ok=True)
        os.close(reader)
        if not is_locked:
            self.console.fail("another deployment of this stack has not ended; try again later")
        if received.endswith(b"\n"):
            self.inherited = {
                name: ServiceSpec(found["Spec"]) for name, found in json.loads(received).items()
            }

    def hand_over_if_asked(self, fallback: Specs) -> None:
        """Exits if a later deployment is waiting, and tells it what a rollback restores."""
        try:
            writer = os.open(self.pipe, os.O_WRONLY | os.O_NONBLOCK)
        except OSError:
            # There is no pipe, or its reader was killed.
            return
        os.set_blocking(writer, True)
        with open(writer, "w", encoding="utf-8") as pipe:
            print(json.dumps({name: {"Spec": spec.body} for name, spec in fallback.items()}), file=pipe)
        self.console.fail("a later deployment of this stack has taken over")


@contextmanager
def placement_lock(console: Console, seconds: int) -> Iterator[None]:
    """Locks the folder of all stacks. Two stacks that share a new volume must choose the same node."""
    folder = os.open("..", os.O_RDONLY)
    if not wait_until(console.who, seconds, "other stacks to place their data", lambda: try_lock(folder)):
        console.fail("the deployment of another stack hangs; see 'pgrep -af deploy-stack' on the manager")
    try:
        yield
    finally:
        os.close(folder)


def claim(volumes: Iterable[str]) -> None:
    """Tells other stacks of volumes whose services may not exist yet, or may still be stopping."""
    file = os.open(CLAIMS, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
    fcntl.flock(file, fcntl.LOCK_EX)
    os.write(file, " ".join(volumes).encode())


def claims_of_others() -> Mapping[str, str]:
    """Returns the stack that claims each volume. Call it, like `claim`, within the placement lock."""
    claims = {}
    for path in Path("..").glob(f"*/{CLAIMS}"):
        # A stack may be removed meanwhile.
        with suppress(FileNotFoundError), path.open(encoding="utf-8") as file:
            if not try_lock(file.fileno()):
                claims.update(dict.fromkeys(file.read().split(), path.parent.name))
    return claims


def try_lock(descriptor: int) -> bool:
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True
