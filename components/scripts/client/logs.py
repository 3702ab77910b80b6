"""Reads a service's or a task's log, and shortens it for an error."""

import re
import subprocess
from collections.abc import Sequence

from model.service import Task

# The command waits for a node that is down.
LOG_SECONDS = 10
MOST_LINES = 10_000
FIRST_LINES = 5
LAST_LINES = 10
# A line of a stack trace of Node.js, Java, .NET or Ruby, and the message that stands above one.
FRAME = re.compile(r"\s+(at \S|from \S+:\d|\.\.\. \d+ )|\S+:\d+:in [`'][^']*'$")
MESSAGE = re.compile(r"(?!\s).*(error|exception)(\b.*:|\)$)|Caused by|Exception in", re.IGNORECASE)
# A message without a trace below it, as from Python or Rails.
EXCEPTION = re.compile(r"(Error|Exception)(: | \()")
MOST_MESSAGES = 3


def log_tail(service_or_task: str, lines: int) -> bytes:
    """Returns stdout and stderr together, as far as they have arrived within the time limit."""
    logs = ["docker", "service", "logs", "--raw", "--tail", str(lines), service_or_task]
    command = ["timeout", str(LOG_SECONDS), *logs]
    return subprocess.run(command, input=b"", stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout


def task_log(task: Task) -> list[str]:
    log = log_tail(task.id, MOST_LINES) if task.has_container else b""
    return excerpt(log.decode(errors="replace").splitlines())


def excerpt(lines: Sequence[str]) -> list[str]:
    """Returns the beginning and the end of a log, and the last messages of exceptions between them."""
    kept, messages = without_frames(lines)
    if len(kept) <= FIRST_LINES + LAST_LINES:
        return kept
    first = kept[:FIRST_LINES]
    last = kept[-LAST_LINES:]
    between = [text for text in messages[-MOST_MESSAGES:] if text not in (*first, *last)]
    return [*first, "...", *between, *(["..."] if between else []), *last]


def without_frames(lines: Sequence[str]) -> tuple[list[str], list[str]]:
    """Returns a log in which each stack trace has only its first frame, and the messages of exceptions."""
    kept: list[str] = []
    messages: list[int] = []
    after_trace = 0
    for line in filter(str.strip, lines):
        if not FRAME.match(line):
            messages += [len(kept)] if EXCEPTION.search(line) else []
            kept.append(line)
        elif len(kept) > after_trace:
            above = range(len(kept) - 1, after_trace - 1, -1)
            messages.append(next((i for i in above if MESSAGE.match(kept[i])), above[0]))
            kept.append(line)
            after_trace = len(kept)
    return kept, list(dict.fromkeys(kept[i] for i in messages))
