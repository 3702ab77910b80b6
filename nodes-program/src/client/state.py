"""Keeps small values in the swarm's configs, where every manager finds them."""

import base64
import json
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Optional, TypeVar

from shared.engine import EngineError, Json, ask
from shared.progress import retry

# Only the labels of a config can be updated, so a value that changes is stored in this label.
STATE_LABEL = "digitalocean-swarm.state"
NOT_FOUND = 404
CONFLICT = 409

T = TypeVar("T")


def find_config(name: str) -> Optional[Json]:
    listed = ask("GET", "/configs", filters=json.dumps({"name": [name]}))
    return next((config for config in listed if config["Spec"]["Name"] == name), None)


def read_config(name: str) -> bytes:
    config = find_config(name)
    return base64.b64decode(config["Spec"]["Data"]) if config else b""


def create_config(name: str, data: bytes, labels: Mapping[str, str]) -> None:
    ask("POST", "/configs/create", {"Name": name, "Labels": labels, "Data": base64.b64encode(data).decode()})


def create_or_update(who: str, attempt: Callable[[], T]) -> T:
    """Runs a change that creates an object if it is missing, and repeats it if another writer was first."""
    try:
        return retry(who, attempt)
    except EngineError as error:
        if error.status != CONFLICT:
            raise
        return retry(who, attempt)


def remove(kind: str, name: str) -> None:
    """Removes an object of the swarm, such as a config, if the object exists."""
    try:
        ask("DELETE", f"/{kind}/{name}")
    except EngineError as error:
        if error.status != NOT_FOUND:
            raise


@dataclass(frozen=True)
class State:
    """One version of a value. If two managers write on the basis of one version, only one succeeds."""

    name: str
    config: Optional[Json]
    labels: Mapping[str, str] = field(default_factory=dict)

    @property
    def value(self) -> Json:
        return dict(json.loads(self.config["Spec"]["Labels"][STATE_LABEL])) if self.config else {}

    def write(self, value: Json) -> None:
        """Stores a changed value in the config's label, and creates the config if necessary."""
        labels = {**self.labels, STATE_LABEL: json.dumps(value)}
        if value == self.value:
            return
        if self.config is None:
            create_config(self.name, b"-", labels)
        else:
            spec = {**self.config["Spec"], "Labels": labels}
            version = self.config["Version"]["Index"]
            ask("POST", f"/configs/{self.config['ID']}/update", spec, version=version)
