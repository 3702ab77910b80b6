"""Gives each image its digest, before anything is deployed. Docker's own command would go on without one if a
registry does not answer, and would add platforms that make a new login restart tasks."""

import base64
import json
import os
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Optional
from urllib.parse import quote

from shared.engine import EngineError, Json, ask
from stack.client import server_of
from stack.objects import DOCKER_IMAGE_LABEL, IMAGE_LABEL, Stack, label

AT_A_TIME = 8
HELPER_SECONDS = 30


def pin_images(
    stack: Stack, compose: Json, before: dict[str, Json], registries: list[Json], again: set[str]
) -> list[str]:
    """Writes the digests into the compose file, and returns obstacles. A tag that a service has already keeps
    its digest, unless the service's key is in `again`."""
    services = compose["services"]
    known = {key: deployed_image(before.get(stack.full(key)), one["image"]) for key, one in services.items()}
    steps = [step for one in services.values() for step in one.get("pre_start", []) if "image" in step]
    tags = {one["image"] for key, one in services.items() if key in again or not known[key]}
    tags = {tag for tag in tags | {step["image"] for step in steps} if "@" not in tag}
    with ThreadPoolExecutor(AT_A_TIME) as pool:
        answers = dict(zip(tags, pool.map(lambda tag: look_up(tag, registries), tags)))
    digests = {tag: answer for tag, answer in answers.items() if isinstance(answer, str)}
    obstacles = []
    for key, service in services.items():
        tag, had = service["image"], known[key]
        service["deploy"]["labels"][IMAGE_LABEL] = tag
        is_asked = tag in answers and (key in again or not had)
        if is_asked and tag in digests and not had.endswith(digests[tag]):
            service["image"] = f"{tag}@{digests[tag]}"
        elif is_asked and tag not in digests and "@" in had:
            obstacles.append(
                f"services.{key}.image: its registry has not given {tag} ({answers[tag]}); try again later"
            )
        else:
            service["image"] = had or tag
    for tag in [] if obstacles else sorted(tags - digests.keys()):
        stack.say(f"no registry has given {tag}; only nodes that have this image can run it")
    for step in steps:
        step["digest"] = digests.get(step["image"], "")
    return obstacles


def deployed_image(service: Optional[Json], tag: str) -> str:
    """Returns what a tag stood for when a service was deployed with it; empty if it has another one."""
    if not service or (label(service, IMAGE_LABEL) or label(service, DOCKER_IMAGE_LABEL)) != tag:
        return ""
    if label(service, IMAGE_LABEL):
        return label(service, DOCKER_IMAGE_LABEL)
    return str(service["Spec"]["TaskTemplate"]["ContainerSpec"]["Image"])


def look_up(tag: str, registries: list[Json]) -> object:
    """Returns the digest of a tag, or the error."""
    first, slash, _ = tag.partition("/")
    is_host = slash and ("." in first or ":" in first or first == "localhost")
    server = server_of({"server": first if is_host else "docker.io"})
    logins = [one for one in registries if server_of(one) == server]
    login = (
        {key: logins[0][key] for key in ("username", "password")}
        if logins
        else {}
        if registries
        else own_login(server)
    )
    header = base64.urlsafe_b64encode(json.dumps({**login, "serveraddress": server}).encode()).decode()
    try:
        return str(
            ask("GET", f"/distribution/{quote(tag, safe='/:')}/json", headers={"X-Registry-Auth": header})[
                "Descriptor"
            ]["digest"]
        )
    except EngineError as error:
        return error


def own_login(server: str) -> Json:
    """Returns the login that `docker login` has stored for this user; an empty one if there is none."""
    file = Path(os.environ.get("DOCKER_CONFIG") or Path.home() / ".docker") / "config.json"
    config = json.loads(file.read_text() or "{}") if file.exists() else {}
    helper = config.get("credHelpers", {}).get(server) or config.get("credsStore")
    if helper:
        command = ["timeout", str(HELPER_SECONDS), f"docker-credential-{helper}", "get"]
        done = subprocess.run(command, input=server, capture_output=True, text=True, check=False)
        # A helper fails if it has no login for the server.
        found = json.loads(done.stdout) if done.returncode == 0 else {}
        if found.get("Username") == "<token>":
            return {"identitytoken": found["Secret"]}
        return {"username": found.get("Username", ""), "password": found.get("Secret", "")}
    stored = [one for name, one in config.get("auths", {}).items() if server_of({"server": name}) == server]
    entry = stored[0] if stored else {}
    username, _, password = base64.b64decode(entry.get("auth", "")).decode().partition(":")
    return {"username": username, "password": password, "identitytoken": entry.get("identitytoken", "")}
