"""Reads the end of a service's or a task's log."""

import re
import subprocess
from collections.abc import Sequence

# The command waits for a node that is down.
LOG_SECONDS = 10
# A line of a stack trace of Node.js, Java or .NET, and the message that stands above one.
FRAME = re.compile(r"\s+(at \S|\.\.\. \d+ )")
MESSAGE = re.compile(r"(?!\s).*(error|exception)\b.*:|Caused by|Exception in", re.IGNORECASE)
# Python prints the message below its trace.
PYTHON_MESSAGE = re.compile(r"[\w.]+(Error|Exception): ")
MOST_MESSAGES = 3


def log_tail(service_or_task: str, lines: int) -> bytes:
    """Returns stdout and stderr together, as far as they have arrived within the time limit."""
    logs = ["docker", "service", "logs", "--raw", "--tail", str(lines), service_or_task]
    command = ["timeout", str(LOG_SECONDS), *logs]
    return subprocess.run(command, input=b"", stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout


def excerpt(lines: Sequence[str], count: int) -> list[str]:
    """Returns the last lines of a log. A stack trace keeps only its first frame, and always its message."""
    kept: list[str] = []
    messages: list[int] = []
    after_trace = 0
    for line in filter(str.strip, lines):
        if not FRAME.match(line):
            messages += [len(kept)] if PYTHON_MESSAGE.match(line) else []
            kept.append(line)
        elif len(kept) > after_trace:
            above = range(len(kept) - 1, after_trace - 1, -1)
            messages.append(next((i for i in above if MESSAGE.match(kept[i])), above[0]))
            kept.append(line)
            after_trace = len(kept)
    texts = list(dict.fromkeys(kept[i] for i in messages))[-MOST_MESSAGES:]
    earlier = [text for text in texts if text not in kept[-count:]]
    return [*earlier, *(["..."] if earlier else []), *kept[-count:]]
