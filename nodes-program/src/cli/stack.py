"""Lets a command change a running stack with the checks of a deployment, but without Pulumi."""

import errno
import io
import os
import threading
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, redirect_stderr
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from typing import Optional

from cli.dialog import COMMAND, Refusal, begin_changes, keep_waiting, reply
from client.inspect import inspect_networks, inspect_swarm, list_objects
from deploy.apply.client import StackClient
from deploy.apply.extra_replica import remove_extra_replicas
from deploy.apply.locks import DeploymentLock, SwarmLock, return_to_user
from deploy.apply.logins import read_logins
from deploy.apply.readiness import add_readiness_checks
from deploy.apply.shadowed import COPY_SECONDS
from deploy.console import Console
from deploy.deployment import Deployment, Outcome
from deploy.maintenance_page import behind_any_page
from deploy.model.compose import File
from deploy.model.facts import Facts, ImageConfig
from deploy.model.request import Request
from deploy.plan.describe import VARIABLE, values_of
from deploy.plan.operations import Kind, Plan
from images import store
from model.swarm import Swarm
from nodes.listening import observe_and_save_listening, open_ports_of
from nodes.observed import watch_nodes
from release.attempt import AttemptStore
from release.history import read_releases
from release.record import ReleaseRecord, Settings
from shared.locks import DEPLOYING, try_lock
from shared.service_labels import EXTRA_REPLICA_LABEL, ROUTES_LABEL

HEARTBEAT_SECONDS = 60
# A command locks this file too, so that `rollback` can tell it from a deployment.
COMMAND_LOCK = "command"
NO_FILE: File = {"services": {}, "networks": {}, "volumes": {}, "configs": {}, "secrets": {}}


@dataclass(frozen=True)
class LiveStack:
    request: Request
    swarm: Swarm
    facts: Facts
    history: Sequence[ReleaseRecord]

    @property
    def console(self) -> Console:
        return Console(self.request, knows_secrets=False)

    def lock(self, takeover_reason: str = "") -> DeploymentLock:
        """Locks the stack, so that deployments wait until this script exits. With a `takeover_reason`, first
        stops a running deployment, which reports that reason.

        Raises a Refusal if another command is changing the stack. Also takes the swarm-wide lock, and keeps
        the image store from deleting files."""
        if not try_lock(os.open(COMMAND_LOCK, os.O_RDONLY | os.O_CREAT, 0o600)):
            raise being_changed(self.request.name)

        # A deployment first finishes the copy of a volume.
        seconds = self.request.seconds + COPY_SECONDS if takeover_reason else 0
        lock = DeploymentLock(self.console, self.request.owner)
        lock.acquire(seconds, takeover_reason)
        SwarmLock(self.console, self.request.seconds).acquire()
        return_to_user(Path("..", DEPLOYING))
        if store.is_installed():
            store.keep_files(COMMAND)
        return lock

    def begin_changes(self, defaults: Optional[Settings] = None) -> "LiveStack":
        """Ends the command's checks, and removes the temporary replicas that an interrupted deployment has
        left. Returns the stack's state afterwards. Call this with the stack's lock.

        defaults: as for `inspect_stack`."""
        begin_changes()
        services = self.swarm.services_of(self.request.name).values()
        if not any(EXTRA_REPLICA_LABEL in service.spec.labels for service in services):
            return self
        remove_extra_replicas(self.console, self.swarm, is_quick=True)
        return inspect_stack(self.request.name, defaults)

    def run(self, lock: DeploymentLock, plan: Plan, images: Mapping[str, ImageConfig]) -> Outcome:
        """Applies and verifies a plan as a deployment does, prints any error, and returns the outcome."""
        client = StackClient(self.request, self.console)
        if plan.kind is Kind.ROLLBACK:
            plan = add_readiness_checks(client, self.swarm, plan, lambda: None)
        with behind_any_page(self.console):
            outcome = Deployment(client, lock, self.swarm, self.facts, plan, images).run()
        if outcome.error:
            self.console.say(f"error: {outcome.error}")
        return outcome


def inspect_stack(stack: str, defaults: Optional[Settings] = None) -> LiveStack:
    """Reads a deployed stack's state, so that a CLI command can plan a change without a compose file.

    Returns the swarm's state, the stack's releases, what is known from earlier deployments (`facts`), and a
    deployment request with the latest release's settings. Also starts to watch the stack's containers on
    other nodes. The working directory must be the stack's folder on the manager.

    defaults: the settings to use if the stack has no release. Raises a Refusal if both are missing."""
    history = read_releases(COMMAND, stack)
    live = history[-1] if history else None
    settings = live.settings if live else defaults
    if not settings:
        raise Refusal(f"the stack {stack} has just been removed. To bring the stack back, deploy it")

    configs = {config["Spec"]["Name"]: config["ID"] for config in list_objects(COMMAND, "configs")}
    swarm = replace(
        inspect_swarm(COMMAND, stack),
        networks=inspect_networks(COMMAND),
        external_contents={"configs": configs, "secrets": {}},
    )
    watch_nodes(swarm, stack)
    facts = Facts(
        **vars(AttemptStore(COMMAND, stack).read()),
        live=live,
        listening=observe_and_save_listening(COMMAND, swarm.services_of(stack).values()),
        open_ports=open_ports_of(swarm.services_of(stack).values()),
    )
    request = Request(
        name=stack,
        compose=NO_FILE,
        contents={"configs": {}, "secrets": {}},
        registries=read_logins(COMMAND, stack),
        hidden=list(secret_variables(stack, swarm, live)),
        **asdict(settings),
    )
    return LiveStack(request, swarm, facts, history)


def secret_variables(stack: str, swarm: Swarm, live: Optional[ReleaseRecord]) -> Iterator[str]:
    """Yields the values in a stack's service specs that must be masked in error messages. A value is secret
    if the current release (`live`) does not list it as public. Without a record of the service, all
    environment variables are secret. A value that is part of a service name, image or URL is never masked."""
    specs = [service.spec for service in swarm.services_of(stack).values()]
    public_text = " ".join(
        f"{spec.name} {spec.template.image} https://{spec.label(ROUTES_LABEL)}" for spec in specs
    )

    for spec in specs:
        record = live.services.get(spec.name) if live else None
        for key, value in values_of(spec.template).items():
            is_secret = key not in record.version.public if record else key.startswith(VARIABLE)
            if is_secret and isinstance(value, str) and value not in public_text:
                yield value


@contextmanager
def in_folder_of(stack: str) -> Iterator[None]:
    """Enters the folder of the stack's locks, and creates the folder if necessary. Raises a Refusal if
    another command is changing the stack, or if the disk is full."""
    folder = Path("swarm-stacks", stack).absolute()
    folder.mkdir(parents=True, exist_ok=True)
    return_to_user(folder.parent, folder)
    os.chdir(folder)

    if is_locked(COMMAND_LOCK):
        raise being_changed(stack)

    try:
        yield
    except OSError as error:
        if error.errno != errno.ENOSPC:
            raise
        raise Refusal(
            "the manager's disk is full. `digitalocean-swarm status` says how to free space"
        ) from error
    finally:
        return_to_user(*folder.glob("*"))


def is_locked(path: str = ".") -> bool:
    """Returns whether a process has locked a path. The default is the stack's folder, which is locked while
    the stack is being changed."""
    if not os.path.exists(path):
        return False
    descriptor = os.open(path, os.O_RDONLY)
    is_free = try_lock(descriptor)
    os.close(descriptor)
    return not is_free


def being_changed(stack: str) -> Refusal:
    return Refusal(f"the stack {stack} is being changed. Try again when that change has finished")


class Progress(io.StringIO):
    def write(self, text: str) -> int:
        if text.strip():
            reply({"progress": text})
        return len(text)


@contextmanager
def relaying_progress() -> Iterator[None]:
    """Sends stderr and regular heartbeats to the CLI while the block runs."""
    done = threading.Event()

    def send_heartbeats() -> None:
        while not done.wait(HEARTBEAT_SECONDS):
            keep_waiting()

    threading.Thread(target=send_heartbeats).start()
    try:
        with redirect_stderr(Progress()):
            yield
    finally:
        done.set()
