"""Configs and secrets. A swarm cannot change them, so each version has a name of its own."""

import hashlib
import json

from shared.engine import EngineError, Json, ask
from shared.progress import retry
from shared.swarm import look_at_swarm
from stack.objects import STACK_LABEL, Stack, label

# On each version: its key in the compose file.
KEY_LABEL = "digitalocean-swarm.version-of"


def create_versions(stack: Stack, compose: Json, contents: Json) -> None:
    """Creates the versions that the swarm lacks, and makes the compose file name them as external ones."""
    # With this salt, a name alone does not let anybody try passwords.
    salt = retry(stack.who, look_at_swarm)["CreatedAt"]
    for kind, files in contents.items():
        for key, data in files.items():
            declared = compose[kind][key]
            spec = {
                "Data": data,
                "Labels": {**declared.get("labels", {}), STACK_LABEL: stack.name, KEY_LABEL: key},
            }
            if "template_driver" in declared:
                spec["Templating"] = {"Name": declared["template_driver"]}
            if "driver" in declared:
                del spec["Data"]
                spec["Driver"] = {"Name": declared["driver"], "Options": declared.get("driver_opts", {})}
            version = hashlib.sha256(json.dumps([salt, spec], sort_keys=True).encode()).hexdigest()
            # A name has at most 64 characters.
            name = f"{declared.get('name', f'{stack.name}_{key}')[:51]}-{version[:12]}"
            try:
                retry(stack.who, lambda: ask("POST", f"/{kind}/create", {**spec, "Name": name}))
            except EngineError as error:
                if error.status != 409:
                    raise
            compose[kind][key] = {"external": True, "name": name}


def remove_unused_versions(stack: Stack) -> None:
    """Removes the versions that no service uses. The swarm refuses to remove the others."""
    for kind in ("configs", "secrets"):
        for version in (one for one in stack.list(kind) if label(one, KEY_LABEL)):
            try:
                retry(stack.who, lambda: ask("DELETE", f"/{kind}/{version['ID']}"))
            except EngineError as error:
                if "in use" not in str(error):
                    raise
