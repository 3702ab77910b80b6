"""Reads what only a task's node knows: its health check's output, a pull's error, or its init scripts."""

import re
import shlex
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Optional

from model.service import Task
from shared.engine import EngineError, Json, ask


@dataclass(frozen=True)
class HealthCheck:
    # The health check's command. Empty if the image defines the check and the task is on another node, where
    # it cannot be inspected.
    command: str
    # The exit code and output of the check's last run. They are available only if the task ran on this
    # manager.
    exit_code: Optional[int] = None
    output: str = ""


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
    try:
        process = Path(f"/proc/{ask('GET', f'/containers/{task.container_id}/json')['State'].get('Pid')}")
        if not any((process / "root/docker-entrypoint-initdb.d").iterdir()):
            return False
        rows = [line.split() for table in process.glob("net/tcp*") for line in table.read_text().splitlines()]
        # The state 0A is LISTEN, and an address of zeros stands for all addresses.
        listens = any(row[3] == "0A" and re.match("0+:", row[1]) for row in rows)
        return not listens and b"entrypoint" in (process / "cmdline").read_bytes()
    except (EngineError, OSError):
        # The task is on another node, has exited, or has no such folder.
        return False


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
