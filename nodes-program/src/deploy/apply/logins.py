"""Stores the registry logins with which a rollback pulls images."""

import base64
import json
from collections.abc import Sequence

from client.inspect import list_objects
from client.state import create_config, remove
from deploy.model.logins import registry_of, server_key
from deploy.model.request import Login, Request
from model.hashing import hash_of
from release.index import label_of, record_configs
from shared.engine import Json
from shared.service_labels import REGISTRIES_LABEL, STACK_LABEL


def login_configs(who: str, stack: str) -> list[Json]:
    return list_objects(who, "configs", label=[f"{REGISTRIES_LABEL}={stack}"])


def store_logins(who: str, request: Request, salt: str) -> None:
    """Stores the registry logins for the images of the stack's releases in a config, and removes the previous
    config. A rollback needs these logins, and the engine does not return a service's login."""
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
