"""Reads what only a task's node knows: its health check's output, or a pull's error."""

import json
import re
import shlex
import subprocess
from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Optional

from model.service import State, Task
from nodes import NodeError
from nodes.call import call_on_node
from shared.engine import Json, ask

OUTPUT_LINES = 20
# A result passes through a log, so the container's values of this length are masked on the node.
SECRET_LENGTH = 12


@dataclass(frozen=True)
class HealthCheck:
    # Empty if the image defines it, and the node has not responded.
    command: str
    # The result of its last run, if that is known.
    exit_code: Optional[int] = None
    output: Sequence[str] = ()


def health_check_of(task: Task) -> HealthCheck:
    """Fetches a task's health check and its last result. If the node fails, returns only the command."""
    command = command_of(task.template.container)
    try:
        check = call_on_node(task.node_id, partial(read_health_check, task.container_id, not command))
    except NodeError:
        # The report then says where to look.
        return HealthCheck(command)
    return replace(check, command=command or check.command)


def read_health_check(container_id: str, with_command: bool) -> HealthCheck:
    """Reads the last health check result of a local container, and masks long variable values in the
    output."""
    container = ask("GET", f"/containers/{container_id}/json")
    runs = (container["State"].get("Health") or {}).get("Log") or [{}]
    # The very last run may have no output, because Docker kills it when it stops the container.
    last = next((run for run in reversed(runs) if run.get("Output")), runs[-1])

    output = last.get("Output", "")
    for name, _, value in (entry.partition("=") for entry in container["Config"].get("Env") or []):
        output = output.replace(value, f"${name}") if len(value) >= SECRET_LENGTH else output

    command = command_of(container["Config"]) if with_command else ""
    return HealthCheck(command, last.get("ExitCode"), output.expandtabs().splitlines()[-OUTPUT_LINES:])


def command_of(config: Json) -> str:
    kind, *words = (config.get("Healthcheck") or {}).get("Test") or [""]
    return " ".join(words) if kind == "CMD-SHELL" else shlex.join(words)


def is_rejected_for_its_image(task: Task) -> bool:
    """Returns whether a node rejected a task because the image could not be pulled. Since Docker 29.7, such a
    task has the pull's error, which can be any text, so the error is compared with the node's log."""
    if task.state is not State.REJECTED or task.is_evicted or task.lacks_a_path:
        return False
    return task.lacks_its_image or f'"{pull_error(task)}"' == json.dumps(task.error, ensure_ascii=False)


def pull_error(task: Task) -> str:
    """Returns why a task's image was not pulled, or an empty string if its node does not report a reason."""
    try:
        return call_on_node(task.node_id, partial(read_pull_error, task.id, int(task.created_at)))
    except NodeError:
        return ""


def read_pull_error(task_id: str, since: int) -> str:
    """Returns the error that the local Docker engine has logged for a task's pull, or an empty string."""
    command = ["timeout", "10", "journalctl", "--unit=docker", f"--since=@{since}", "--output=cat"]
    log = subprocess.run(command, capture_output=True, text=True, errors="replace").stdout
    match = re.search(rf'pulling image failed" error="(.+)" .*task\.id={task_id}', log)
    return match[1] if match else ""
