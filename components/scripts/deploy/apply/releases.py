"""Records the releases that `pulumi up` makes, and the registry logins with which a rollback pulls images."""

import base64
import json
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace

from client.inspect import list_objects
from client.releases import timestamp, write_release
from client.state import create_config, remove
from deploy.console import Console
from deploy.model.facts import Facts
from deploy.model.logins import registry_of, server_key
from deploy.model.request import Login, Request
from deploy.plan.operations import Plan
from deploy.plan.releases import describe_release, is_one_off
from model.hashing import hash_of
from model.releases import ReleaseRecord, Summary
from model.service import Service
from model.swarm import Swarm
from shared.engine import EngineError, Json
from shared.releases import label_of, record_configs
from shared.service_labels import INGRESS_LABEL, REGISTRIES_LABEL, STACK_LABEL

EARLIER_SUBJECT = "(what ran before releases were recorded)"


@dataclass(frozen=True)
class Recorder:
    console: Console
    request: Request
    # The swarm before the deployment.
    swarm: Swarm
    plan: Plan

    def record_earlier(self, facts: Facts) -> None:
        """Records what a stack without records runs, unless a failed deployment has left it."""
        running = self.swarm.services_of(self.request.name)
        servers = {name for name, service in running.items() if not is_one_off(service)}
        with recording(self.console):
            if servers - facts.unproven - self.plan.unpruned.keys() and self.next_number() == 1:
                summary = Summary(1, timestamp(), subject=EARLIER_SUBJECT)
                self.write(describe_release(summary, self.request, self.swarm, self.plan, facts.listening))

    def record(self, services: Mapping[str, Service], listening: Mapping[str, bool]) -> None:
        origin = self.request.origin
        with recording(self.console):
            summary = Summary(
                self.next_number(),
                timestamp(),
                commit=origin["commit"],
                subject=self.console.mask(origin["subject"]),
                dirty=origin["dirty"],
                who=origin["who"],
            )
            # What the last deployment has shown may have become a secret.
            request = replace(self.request, shown=self.request.shown[:1])
            swarm = replace(self.swarm, services=services)
            self.write(describe_release(summary, request, swarm, self.plan, listening))

    def next_number(self) -> int:
        configs = record_configs(self.console.who).get(self.request.name)
        return int(label_of(configs[-1])["number"]) + 1 if configs else 1

    def write(self, record: ReleaseRecord) -> None:
        # The ingress is a part of the cluster, and has no releases.
        if any(service.spec.label(INGRESS_LABEL) for service in self.plan.services.values()):
            return
        write_release(self.console.who, self.request.name, record)
        store_logins(self.console.who, self.request, self.swarm.created_at)


@contextmanager
def recording(console: Console) -> Iterator[None]:
    """A release that works does not fail for the lack of its record."""
    try:
        yield
    except (EngineError, ValueError) as error:
        console.warn(f"a release could not be recorded, so `status` and `rollback` may not know it: {error}")


def login_configs(who: str, stack: str) -> list[Json]:
    return list_objects(who, "configs", label=[f"{REGISTRIES_LABEL}={stack}"])


def store_logins(who: str, request: Request, salt: str) -> None:
    """Keeps the current logins for the recorded images. The engine does not return a service's own."""
    records = record_configs(who).get(request.name, [])
    servers = {server_key(registry_of(image)) for record in records for image in label_of(record)["images"]}
    logins = [login for login in request.registries if server_key(login["server"]) in servers]

    name = f"registry-logins-{hash_of([salt, request.name, logins])}"
    stored = {config["Spec"]["Name"] for config in login_configs(who, request.name)}
    if logins and name not in stored:
        labels = {STACK_LABEL: request.name, REGISTRIES_LABEL: request.name}
        create_config(name, json.dumps(logins).encode(), labels)
    for former in stored - {name}:
        remove("configs", former)


def read_logins(who: str, stack: str) -> Sequence[Login]:
    configs = login_configs(who, stack)
    return [login for config in configs for login in json.loads(base64.b64decode(config["Spec"]["Data"]))]
