"""Reports progress, and waits. Progress and errors go to stderr: stdout is the result."""

import json
import os
import re
import sys
import time
from collections.abc import Callable
from typing import Any, NoReturn, Optional, TypeVar

from shared.engine import LEADER_ADVICE, NO_LEADER, EngineError

T = TypeVar("T")
# How long the engine and the managers may take to answer, to agree, or to elect a leader.
WAIT_SECONDS = int(os.environ.get("WAIT_SECONDS", "60"))
# A wait that takes longer than this says what it waits for.
SILENT_WAIT_SECONDS = 15
# The Pulumi stack of a deployment, if its project has several.
STACK_FOR_ADVICE = os.environ.get("STACK_FOR_ADVICE", "")
# Set if `deploy` reads the messages. See components/common/masking.ts.
WITH_SEPARATORS = "WITH_SEPARATORS" in os.environ
SEPARATOR = "\x1f"
KINDS = ("plan", "note", "warning", "error", "result")

PULUMI_VERBS = (
    "up|preview|refresh|destroy|cancel"
    "|config(?: (?:get|set|rm)(?:-all)?)?"
    "|stack (?:output|export|import|history)"
    "|stack(?=`)"
    "|state (?:delete|unprotect)"
)
# Matches a command up to the place for `--stack`. components/common/advice.ts has the same pattern.
COMMAND = (
    r"(?:^|(?<=[`'])|(?<=[ :|&] ))"
    rf"(?:digitalocean-swarm(?= (?!init)[a-z])|pulumi (?:{PULUMI_VERBS})(?![\w-]))"
    r"(?![^`']* --stack[ =])"
)


def run_step(main: Callable[..., None]) -> None:
    """Runs a step for the node that the command line names. Its values are on stdin, as JSON."""
    node = sys.argv[1]
    values: dict[str, Any] = json.load(sys.stdin)
    try:
        main(node, **values)
    except EngineError as error:
        fail(node, str(error))


def add_stack_flag(message: str) -> str:
    """Adds `--stack` to each command that has none, except in the lines that quote a container's log."""
    if not STACK_FOR_ADVICE:
        return message
    return "\n".join(
        line
        if line.lstrip().startswith("| ")
        else re.sub(COMMAND, rf"\g<0> --stack {STACK_FOR_ADVICE}", line)
        for line in message.split("\n")
    )


def kind_prefix(message: str) -> str:
    """Returns the beginning of a message that names its kind, such as "note: ". Progress has no kind."""
    return next((f"{kind}: " for kind in KINDS if message.startswith(f"{kind}: ")), "")


def say(who: str, text: str) -> None:
    kind = kind_prefix(text)
    prefix = f"{who}: {kind}"
    if WITH_SEPARATORS:
        prefix = SEPARATOR.join(["", *prefix, ""])
    print(prefix + add_stack_flag(text).removeprefix(kind), file=sys.stderr, flush=True)


def fail(who: str, text: str) -> NoReturn:
    say(who, f"error: {text}")
    sys.exit(1)


def wait_until(who: str, seconds: float, what: str, condition: Callable[[], T]) -> Optional[T]:
    """Returns what a condition gives as soon as it is true. When the time is over, says what it waited for
    and returns None. An engine that does not answer, or finds no leader, may do so later."""
    start = time.monotonic()
    is_announced = False
    while True:
        reason = ""
        try:
            found = condition()
            if found:
                return found
        except EngineError as error:
            reason = f": {error}"
        waited = time.monotonic() - start
        if waited >= seconds:
            say(who, f"waited {seconds} s for {what}{reason}")
            return None
        if waited >= SILENT_WAIT_SECONDS and not is_announced:
            say(who, f"waiting up to {seconds - waited:.0f} s more for {what}")
            is_announced = True
        time.sleep(0.1)


def retry(who: str, change: Callable[[], T]) -> T:
    """Makes a change, again and again while another writer or an election is in the way."""
    start = time.monotonic()
    while True:
        try:
            return change()
        except EngineError as error:
            if not error.passes:
                raise
            if time.monotonic() - start >= WAIT_SECONDS:
                say(who, f"waited {WAIT_SECONDS} s for the managers to agree")
                if str(error) == NO_LEADER:
                    raise EngineError(error.status, ". ".join([NO_LEADER, LEADER_ADVICE])) from error
                raise
        time.sleep(0.1)
