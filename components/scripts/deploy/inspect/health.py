"""Reads what only a task's node knows: its health check's output, a pull's error, or its init scripts."""

import re
import shlex
import subprocess
from dataclasses import dataclass
from typing import Optional

from client.containers import NOT_FOUND, container_of
from client.parse import parse_time
from model.service import Task
from model.sockets import open_ports
from shared.engine import EngineError, Json, ask

DEFAULT_RETRIES = 3


@dataclass(frozen=True)
class HealthCheck:
    # The health check's command. Empty if the image defines the check and the task is on another node, where
    # it cannot be inspected.
    command: str
    # The exit code and output of the check's last run. They are available only if the task ran on this
    # manager.
    exit_code: Optional[int] = None
    output: str = ""


@dataclass(frozen=True)
class Ending:
    """How a container has ended. The swarm reports only its exit status."""

    # Whether its health check was failing. A server that Docker stops for that may exit with 0.
    was_unhealthy: bool = False
    ran_out_of_memory: bool = False
    # How long it ran, if that is known.
    seconds: Optional[float] = None


def ending_of(task: Task) -> Ending:
    try:
        container = ask("GET", f"/containers/{task.container_id}/json")
    except EngineError as error:
        if error.status != NOT_FOUND:
            raise
        return Ending()

    state = container["State"]
    retries = (container["Config"].get("Healthcheck") or {}).get("Retries") or DEFAULT_RETRIES
    return Ending(
        was_unhealthy=(state.get("Health") or {}).get("FailingStreak", 0) >= retries,
        ran_out_of_memory=bool(state.get("OOMKilled")),
        seconds=parse_time(state["FinishedAt"]) - parse_time(state["StartedAt"]),
    )


def health_check_of(task: Task) -> HealthCheck:
    try:
        container = ask("GET", f"/containers/{task.container_id}/json")
    except EngineError:
        return HealthCheck(command_of(task.template.container))
    runs = (container["State"].get("Health") or {}).get("Log") or [{}]
    # Use the last health check run that has output. The very last run may have none, because Docker kills a
    # running check when it stops the container.
    last = next((run for run in reversed(runs) if run.get("Output")), runs[-1])
    return HealthCheck(command_of(container["Config"]), last.get("ExitCode"), last.get("Output", ""))


def command_of(config: Json) -> str:
    kind, *words = (config.get("Healthcheck") or {}).get("Test") or [""]
    return " ".join(words) if kind == "CMD-SHELL" else shlex.join(words)


def runs_init_scripts(task: Task) -> bool:
    """Returns whether a database on this node still runs the scripts in /docker-entrypoint-initdb.d. The
    official images meanwhile have a temporary server, which passes a health check but accepts no client."""
    container = container_of(task)
    try:
        if not container or not any((container.process / "root/docker-entrypoint-initdb.d").iterdir()):
            return False
        is_entrypoint = b"entrypoint" in (container.process / "cmdline").read_bytes()
    except OSError:
        # The task has exited, or has no such folder.
        return False
    sockets = container.sockets()
    return is_entrypoint and sockets is not None and not open_ports(sockets)


def pull_error(task: Task) -> str:
    """Returns why a task's image was not pulled, if this manager's engine has logged that."""
    command = [
        "timeout",
        "10",
        "journalctl",
        "--unit=docker",
        f"--since=@{int(task.created_at)}",
        "-o",
        "cat",
    ]
    log = subprocess.run(command, capture_output=True, text=True, errors="replace").stdout
    found = re.search(rf'pulling image failed" error="(.+)" .*task\.id={task.id}', log)
    return found[1] if found else ""
