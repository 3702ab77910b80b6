"""Runs the `docker` command."""

import base64
import json
import os
import re
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from functools import lru_cache
from typing import Any, Optional

from shared.engine import EngineError, Json
from shared.progress import retry
from stack.objects import Stack

LOG_LINES, LOG_SECONDS = 10, 10


def docker(args: list[str], seconds: int, stdin: str = "") -> subprocess.CompletedProcess:
    command = ["timeout", str(seconds), "docker", *args]
    return subprocess.run(command, input=stdin, capture_output=True, encoding="utf-8", errors="replace")


def docker_stack_deploy(stack: Stack, compose: Json, registries: Optional[list[Json]], seconds: int) -> None:
    """Hands services to the swarm. registries: None if the services keep the logins that they have."""
    # Newer clients take a file without a version for one of their newest format.
    version = {"version": "3.9"} if "version 20." in client_version(seconds) else {}
    text = json.dumps({**version, **escaped(compose)}, ensure_ascii=False)
    options = ["--resolve-image", "never", *([] if registries is None else ["--with-registry-auth"])]

    def attempt() -> None:
        with logins(registries or []) as config:
            done = docker(
                [*config, "stack", "deploy", *options, "--compose-file", "-", stack.name], seconds, text
            )
        if done.returncode != 0:
            said = re.sub(r".*--detach.*\n", "", done.stderr).strip()
            raise EngineError(0, f"Docker refused the stack: {said or f'it did not answer in {seconds} s'}")

    retry(stack.who, attempt)


@lru_cache
def client_version(seconds: int) -> str:
    return docker(["--version"], seconds).stdout


def escaped(value: Any) -> Any:
    """Doubles each dollar sign, as the variables have their values already."""
    if isinstance(value, dict):
        return {key: escaped(one) for key, one in value.items()}
    if isinstance(value, list):
        return [escaped(one) for one in value]
    return value.replace("$", "$$") if isinstance(value, str) else value


@contextmanager
def logins(registries: list[Json]) -> Iterator[list[str]]:
    """Gives the options with which `docker` finds the logins. They are only in this process's memory."""
    auths = {
        server_of(one): {"auth": base64.b64encode(f"{one['username']}:{one['password']}".encode()).decode()}
        for one in registries
    }
    with tempfile.TemporaryDirectory() as folder, open(os.memfd_create("logins"), "w") as memory:
        print(json.dumps({"auths": auths}), file=memory, flush=True)
        os.symlink(f"/proc/{os.getpid()}/fd/{memory.fileno()}", f"{folder}/config.json")
        yield ["--config", folder] if registries else []


def server_of(login: Json) -> str:
    """Returns the name under which `docker` looks for a login."""
    host = login["server"].split("://")[-1].partition("/")[0]
    return "https://index.docker.io/v1/" if re.fullmatch(r"(.+\.)?docker\.io", host) else host


def last_words(task: Json) -> list[str]:
    """Returns the end of a task's log; nothing if it never had a container."""
    if not task["Status"].get("ContainerStatus", {}).get("ContainerID"):
        return []
    done = docker(["service", "logs", "--raw", "--tail", str(LOG_LINES), task["ID"]], LOG_SECONDS)
    return (done.stdout + done.stderr).splitlines()
