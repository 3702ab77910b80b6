"""Reads a service's or a task's log."""

import subprocess

from model.service import Task

# The command waits for a node that is down.
LOG_SECONDS = 10
MOST_LINES = 10_000


def log_tail(service_or_task: str, lines: int) -> bytes:
    """Returns the last lines of a log, from both stdout and stderr, as far as they arrive within
    LOG_SECONDS."""
    logs = ["docker", "service", "logs", "--raw", "--tail", str(lines), service_or_task]
    command = ["timeout", str(LOG_SECONDS), *logs]
    return subprocess.run(command, input=b"", stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout


def task_log(task: Task) -> list[str]:
    log = log_tail(task.id, MOST_LINES) if task.has_container else b""
    return log.decode(errors="replace").splitlines()
