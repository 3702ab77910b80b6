"""Reads the end of a service's or a task's log."""

import subprocess

# The command waits for a node that is down.
LOG_SECONDS = 10


def log_tail(service_or_task: str, lines: int) -> bytes:
    """Returns stdout and stderr together, as far as they have arrived within the time limit."""
    logs = ["docker", "service", "logs", "--raw", "--tail", str(lines), service_or_task]
    command = ["timeout", str(LOG_SECONDS), *logs]
    return subprocess.run(command, input=b"", stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout
