"""Finds the login for the registry of an image."""

import base64
import json
import os
import re
import subprocess
from collections.abc import Mapping, Sequence
from functools import cache
from pathlib import Path

from deploy.model.request import Login

DOCKER_HUB = "https://index.docker.io/v1/"
HELPER_SECONDS = 30


def registry_of(image: str) -> str:
    """Returns the host of an image's registry."""
    first, slash, _ = image.partition("/")
    return first if slash and ("." in first or ":" in first or first == "localhost") else "docker.io"


def server_key(server: str) -> str:
    """Returns the name under which Docker keeps the login of a registry."""
    host = server.split("://")[-1].partition("/")[0]
    return DOCKER_HUB if re.fullmatch(r"(.+\.)?docker\.io", host) else host


def credentials_for(image: str, registries: Sequence[Login]) -> Mapping[str, str]:
    """Returns Docker's AuthConfig for an image. If the stack has no `registries`, the SSH user's own `docker
    login` on the manager is used."""
    server = server_key(registry_of(image))
    matching = [login for login in registries if server_key(login["server"]) == server]
    if matching:
        credentials: Mapping[str, str] = {
            "username": matching[0]["username"],
            "password": matching[0]["password"],
        }
    else:
        credentials = {} if registries else stored_login(server)
    return {**credentials, "serveraddress": server} if credentials else {}


def auth_header(image: str, registries: Sequence[Login]) -> dict[str, str]:
    text = json.dumps(credentials_for(image, registries), separators=(",", ":"))
    return {"X-Registry-Auth": base64.urlsafe_b64encode(text.encode()).decode()}


def docker_config_file() -> Path:
    """Under sudo, the SSH user's own `docker login` comes first, and then that of root."""
    if folder := os.environ.get("DOCKER_CONFIG"):
        return Path(folder) / "config.json"

    of_ssh_user = Path(os.path.expanduser(f"~{os.environ.get('SUDO_USER', '')}/.docker/config.json"))
    return of_ssh_user if of_ssh_user.exists() else Path.home() / ".docker" / "config.json"


@cache
def stored_login(server: str) -> Mapping[str, str]:
    """Returns the credentials that `docker login` has stored for a registry on this host, if any."""
    file = docker_config_file()
    config = json.loads(file.read_text() or "{}") if file.exists() else {}
    helper = config.get("credHelpers", {}).get(server) or config.get("credsStore")
    if helper:
        return run_credential_helper(helper, server)

    entry = {server_key(name): entry for name, entry in config.get("auths", {}).items()}.get(server, {})
    username, _, password = base64.b64decode(entry.get("auth", "")).decode().partition(":")
    login = {"username": username, "password": password, "identitytoken": entry.get("identitytoken", "")}
    return {key: value for key, value in login.items() if value}


def run_credential_helper(helper: str, server: str) -> Mapping[str, str]:
    """Returns a registry's login or identity token from a Docker credential helper, or an empty mapping."""
    command = ["timeout", str(HELPER_SECONDS), f"docker-credential-{helper}", "get"]
    result = subprocess.run(command, input=server, capture_output=True, text=True, check=False)
    # A credential helper exits with an error if it has no login for the server.
    if result.returncode != 0:
        return {}

    login = json.loads(result.stdout)
    if login["Username"] == "<token>":
        return {"identitytoken": login["Secret"]}
    return {"username": login["Username"], "password": login["Secret"]}
