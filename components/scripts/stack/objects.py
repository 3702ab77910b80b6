"""Reads and changes what a stack has in the swarm."""

import base64
import json
import re
from contextlib import suppress

from shared.engine import Json, ask
from shared.progress import retry, say

# Docker's own label, on everything of a stack.
STACK_LABEL = "com.docker.stack.namespace"
# On each service: the URN of the SwarmStack that deployed it, and its value of `redeploy`.
OWNER_LABEL = "digitalocean-swarm.owner"
REDEPLOY_LABEL = "digitalocean-swarm.redeploy"
# On each service: the keys of all services in its file, by which `status` finds one that was removed by hand.
SERVICES_LABEL = "digitalocean-swarm.services"
# On each service: a hash of what its containers are made of, and its image as the file names it.
VERSION_LABEL = "digitalocean-swarm.version"
IMAGE_LABEL = "digitalocean-swarm.image"
# Docker's own label: the image that `docker stack deploy` was given, which has the digest.
DOCKER_IMAGE_LABEL = "com.docker.stack.image"
# On a service whose replicas were not set by hand: "file", or "stopped" while its data passes to another one.
SCALE_LABEL = "digitalocean-swarm.scale"
# On the temporary service of a step of `pre_start`: the key of the service that it comes before.
STEP_LABEL = "digitalocean-swarm.step-of"
# Shorter values, such as "1" or "on", are not hidden: they are a part of every message.
SHORTEST_SECRET = 4


class Stack:
    """A stack by its name. hidden: values that no message may show. secrets: more of them, in base64."""

    def __init__(self, name: str, hidden: list[str], secrets: dict[str, str]):
        self.name = name
        self.who = f"stack {name}"
        texts = hidden + [base64.b64decode(data).decode(errors="replace") for data in secrets.values()]
        lines = {line.strip() for text in texts for line in text.splitlines()}
        self.hidden = sorted((line for line in lines if len(line) >= SHORTEST_SECRET), key=len, reverse=True)

    def full(self, key: str) -> str:
        """Returns the name in the swarm of a service or a network of the compose file."""
        return f"{self.name}_{key}"

    def hide(self, text: str) -> str:
        return re.sub("|".join(map(re.escape, self.hidden)), "[secret]", text) if self.hidden else text

    def say(self, text: str) -> None:
        """Reports progress. If `up` was interrupted nobody listens, and the deployment goes on to its end."""
        with suppress(BrokenPipeError):
            say(self.who, self.hide(text))

    def services(self) -> dict[str, Json]:
        return {service["Spec"]["Name"]: service for service in self.list("services")}

    def remove(self, service: Json) -> None:
        self.say(f"removes {service['Spec']['Name']}")
        retry(self.who, lambda: ask("DELETE", f"/services/{service['ID']}"))

    def update(self, spec: Json, again: bool = False) -> None:
        """Gives a service a spec. If that is its last one, the swarm's own rollback does it, which follows
        `rollback_config` and has the former login of the registry. again: whether a paused update goes on."""

        def attempt() -> None:
            now = ask("GET", f"/services/{spec['Name']}")
            if again or now["Spec"] != spec:
                rollback = "previous" if now.get("PreviousSpec") == spec and not again else "none"
                ask(
                    "POST",
                    f"/services/{now['ID']}/update",
                    spec,
                    version=now["Version"]["Index"],
                    rollback=rollback,
                )

        retry(self.who, attempt)

    def list(self, kind: str) -> list[Json]:
        """Returns the stack's services, tasks, networks, configs or secrets."""
        filters = json.dumps({"label": [f"{STACK_LABEL}={self.name}"]})
        return retry(self.who, lambda: ask("GET", f"/{kind}", filters=filters)) or []


def label(one: Json, key: str) -> str:
    return (one["Spec"].get("Labels") or {}).get(key, "")


def is_job(service: Json) -> bool:
    return any(mode.endswith("Job") for mode in service["Spec"]["Mode"])


def ports_of(service: Json) -> list[str]:
    ports = service.get("Endpoint", {}).get("Ports") or []
    return [f"{port['PublishedPort']}/{port['Protocol']}" for port in ports if port.get("PublishedPort")]
