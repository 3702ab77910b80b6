"""File locks for deployments. They ensure that each stack has only one deployment at a time, and that only
one stack at a time chooses nodes and network aliases.

A deployment runs in the folder `swarm-stacks/STACK`. If its `pulumi up` is interrupted, the deployment keeps
running on the manager until it finishes or the next deployment or `rollback` takes over.

A running deployment hands its old specs to `rollback` through a pipe, because the specs contain secrets. If
the deployment's script was killed, `rollback` has only the release records.
"""

import fcntl
import hashlib
import json
import os
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import asdict
from pathlib import Path
from typing import Optional

from deploy.console import Console
from model.published import PublishedPorts
from model.spec import ServiceSpec
from model.visible_names import VisibleNames
from shared.locks import DEPLOYING, try_lock
from shared.progress import wait_until

# The file in which a deployment lists the volumes, network aliases, Traefik names and ports that it has
# reserved. The list is valid only while the stack's deployment holds a lock on the file.
CLAIMS_FILE = "claims"
# The file in which a deployment finds why it is asked to hand over.
TAKEOVER_REASON_FILE = Path("takeover-reason")
TAKEN_OVER = "a later deployment of this stack has taken over"

Specs = Mapping[str, ServiceSpec]


def return_to_user(*paths: Path) -> None:
    """Under sudo, makes the SSH user the owner of the files. The CLI's commands run as root, but deployments
    run as the SSH user."""
    for path in paths if "SUDO_UID" in os.environ else ():
        # A running deployment may remove its files.
        with suppress(FileNotFoundError):
            os.chown(path, int(os.environ["SUDO_UID"]), int(os.environ["SUDO_GID"]), follow_symlinks=False)


class DeploymentLock:
    """The lock on a stack's folder, which a deployment hands over to a later deployment of the same
    `owner`."""

    def __init__(self, console: Console, owner: str) -> None:
        self.console = console
        # Through this named pipe, a deployment that is still running hands its rollback specs to a new one.
        # The pipe's name is derived from the Pulumi stack, so that only a deployment of the same Pulumi stack
        # can take over. That is safe: Pulumi runs one `up` per stack at a time, so the earlier `up` must have
        # been interrupted. Unlike a file, a pipe keeps the secrets in the specs off the disk.
        # If the deployment's script was killed, `rollback` has only the release records.
        self.takeover_pipe = Path(
            f"takeover-{hashlib.sha256(repr(owner.split('::')[:2]).encode()).hexdigest()[:12]}"
        )
        # After a takeover: the specs that the earlier deployment would have restored in a rollback.
        self.inherited: Optional[Specs] = None

    def acquire(self, seconds: int, reason: str = TAKEN_OVER) -> None:
        """Locks the stack's folder until the script exits.

        seconds: how long to wait for a running deployment to hand over. With 0, fails instead.
        reason: the error with which the running deployment fails."""
        folder = os.open(".", os.O_RDONLY)
        if not try_lock(folder):
            self.take_lock_from_running_deployment(folder, seconds, reason)

    def take_lock_from_running_deployment(self, folder: int, seconds: int, reason: str) -> None:
        """Tells the running deployment to exit, and waits for its lock on the file descriptor `folder`.
        Stores the specs that the deployment sends for a rollback in `inherited`."""
        # A timeout of 0 means that the caller must not interrupt a running deployment.
        if not seconds:
            self.console.fail("the stack is being changed. Try again when that has finished")

        self.console.say("takes over from an earlier deployment")
        # The running deployment polls for this named pipe. Once the pipe has a reader, that deployment
        # writes its specs to the pipe, and exits with the text of the reason file as its error.
        self.takeover_pipe.unlink(missing_ok=True)
        TAKEOVER_REASON_FILE.write_text(reason, encoding="utf-8")
        os.mkfifo(self.takeover_pipe, 0o600)
        return_to_user(self.takeover_pipe, TAKEOVER_REASON_FILE)
        reader = os.open(self.takeover_pipe, os.O_RDONLY | os.O_NONBLOCK)
        received = bytearray()

        def try_lock_and_receive() -> bool:
            """Tries to take the lock, and reads what the earlier deployment has sent so far."""
            has_lock = try_lock(folder)
            with suppress(BlockingIOError):
                while part := os.read(reader, 2**20):
                    received.extend(part)
            return has_lock

        has_lock = wait_until(
            self.console.who, seconds, "the earlier deployment to hand over", try_lock_and_receive
        )
        self.takeover_pipe.unlink(missing_ok=True)
        TAKEOVER_REASON_FILE.unlink(missing_ok=True)
        os.close(reader)
        if not has_lock:
            self.console.fail("another deployment of this stack has not ended; try again later")
        # The specs are one line of JSON, which is cut short if the sender was killed.
        is_complete = received.endswith(b"\n")
        if is_complete:
            self.inherited = {
                name: ServiceSpec(service["Spec"]) for name, service in json.loads(received).items()
            }

    def hand_over_if_requested(self, fallback: Specs) -> None:
        """If a later deployment is waiting to take over, sends it the specs to restore in a rollback, and
        exits."""
        try:
            writer = os.open(self.takeover_pipe, os.O_WRONLY | os.O_NONBLOCK)
        except OSError:
            # No deployment is waiting: the pipe does not exist, or its reader was killed.
            return

        os.set_blocking(writer, True)
        with open(writer, "w", encoding="utf-8") as pipe:
            print(json.dumps({name: {"Spec": spec.body} for name, spec in fallback.items()}), file=pipe)
        self.console.fail(
            TAKEOVER_REASON_FILE.read_text(encoding="utf-8") if TAKEOVER_REASON_FILE.exists() else TAKEN_OVER
        )


@contextmanager
def placement_lock(console: Console, seconds: int) -> Iterator[None]:
    """Lets only one stack at a time place its volumes, because two stacks that share a new volume must choose
    the same node."""
    folder = os.open("..", os.O_RDONLY)
    if not wait_until(console.who, seconds, "other stacks to place their data", lambda: try_lock(folder)):
        console.fail("the deployment of another stack hangs; see 'pgrep -af deploy-stack' on the manager")
    try:
        yield
    finally:
        os.close(folder)


class SwarmLock:
    """A swarm-wide lock that every deployment holds in shared mode until it exits. A deployment that changes
    another stack's services takes it exclusively."""

    def __init__(self, console: Console, seconds: int) -> None:
        self.console = console
        self.seconds = seconds
        self.file = os.open(f"../{DEPLOYING}", os.O_RDONLY | os.O_CREAT, 0o600)

    @contextmanager
    def alone(self) -> Iterator[None]:
        """Holds the lock exclusively, so that no other deployment runs."""
        self.acquire(fcntl.LOCK_EX)
        yield
        self.acquire(fcntl.LOCK_SH)

    def acquire(self, kind: int = fcntl.LOCK_SH) -> None:
        """Waits for the lock in the mode `kind`, which is LOCK_SH or LOCK_EX."""
        # Release the shared lock first. Otherwise two deployments that both want the exclusive lock would
        # deadlock.
        fcntl.flock(self.file, fcntl.LOCK_UN)
        what = "the deployments of other stacks"
        if not wait_until(self.console.who, self.seconds, what, lambda: try_lock(self.file, kind)):
            self.console.fail(
                "the deployment of another stack hangs; see 'pgrep -af deploy-stack' on the manager"
            )


def claim(
    volumes: Iterable[str], visible_names: Iterable[VisibleNames], ports: Iterable[PublishedPorts]
) -> None:
    """Reserves this stack's volumes, network aliases, Traefik names and ports by writing them to a file that
    concurrent deployments read. The swarm's service specs do not show them while the stack's services have
    not been created yet or are still stopping."""
    claimed = {
        "volumes": list(volumes),
        "exposures": list(map(asdict, visible_names)),
        "ports": list(map(asdict, ports)),
    }
    file = os.open(CLAIMS_FILE, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
    fcntl.flock(file, fcntl.LOCK_EX)
    with open(file, "w", encoding="utf-8", closefd=False) as stream:
        json.dump(claimed, stream)


def claims_of_others() -> tuple[Mapping[str, str], Sequence[VisibleNames], Sequence[PublishedPorts]]:
    """Returns the reservations of concurrent deployments: the stack that has reserved each volume, the
    reserved aliases and Traefik names, and the ports. The caller must hold the placement lock, as for
    `claim`."""
    volumes: dict[str, str] = {}
    visible_names: list[VisibleNames] = []
    ports: list[PublishedPorts] = []
    for path in Path("..").glob(f"*/{CLAIMS_FILE}"):
        # The file disappears if its stack is being removed at the same time.
        with suppress(FileNotFoundError), path.open(encoding="utf-8") as file:
            is_deployment_running = not try_lock(file.fileno())
            if is_deployment_running:
                claimed = json.load(file)
                volumes.update(dict.fromkeys(claimed["volumes"], path.parent.name))
                visible_names += [VisibleNames(**fields) for fields in claimed["exposures"]]
                # LEGACY: a running deployment of version 0.13.0 or earlier lists no ports.
                ports += [PublishedPorts(**fields) for fields in claimed.get("ports", [])]
    return volumes, visible_names, ports
