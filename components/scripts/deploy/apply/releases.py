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
from deploy.model.request import Login, Request
from deploy.plan.operations import Plan
from deploy.plan.releases import describe_release, is_one_off
from model.hashing import hash_of
from model.releases import Summary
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
                self.write(Summary(1, timestamp(), subject=EARLIER_SUBJECT), self.swarm, facts.listening)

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
            self.write(summary, replace(self.swarm, services=services), listening)

    def next_number(self) -> int:
        configs = record_configs(self.console.who).get(self.request.name)
        return int(label_of(configs[-1])["number"]) + 1 if configs else 1

    def write(self, summary: Summary, swarm: Swarm, listening: Mapping[str, bool]) -> None:
        # The ingress is a part of the cluster, and has no releases.
        if any(service.spec.label(INGRESS_LABEL) for service in self.plan.services.values()):
            return
        record = describe_release(summary, self.request, swarm, self.plan, listening)
        write_release(self.console.who, self.request.name, record)
        store_logins(self.console.who, self.request, swarm.created_at)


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
    """Keeps only the current logins. The engine does not return those that it stores with the services."""
    name = f"registry-logins-{hash_of([salt, request.name, request.registries])}"
    stored = {config["Spec"]["Name"] for config in login_configs(who, request.name)}
    if request.registries and name not in stored:
        labels = {STACK_LABEL: request.name, REGISTRIES_LABEL: request.name}
        create_config(name, json.dumps(request.registries).encode(), labels)
    for former in stored - {name}:
        remove("configs", former)


def read_logins(who: str, stack: str) -> Sequence[Login]:
    configs = login_configs(who, stack)
    return [login for config in configs for login in json.loads(base64.b64decode(config["Spec"]["Data"]))]
