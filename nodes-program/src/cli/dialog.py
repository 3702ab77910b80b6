"""Exchanges lines of text with the CLI on the user's machine, over stdin and stdout. The CLI's side is
commands/remote/manager.ts."""

import json
import signal
import sys
from contextlib import suppress
from typing import NoReturn

from shared.engine import Json, Updates

# The prefix of this script's messages.
COMMAND = "manager"
# How long to wait for a line from the CLI, which sends an empty line every few seconds as a heartbeat. The
# timeout is needed because a laptop that goes to sleep does not close its connections.
SILENCE_SECONDS = 60


class Refusal(Exception):
    """The request cannot be carried out. The message says why, and what to do."""


def begin_changes() -> None:
    """Ends a command's checks, and allows updates of nodes, services and the swarm. An earlier update raises
    an error, because a refused command must change nothing. Put every check and every question, including
    those of the CLI, before this call."""
    Updates.are_allowed = True


def reply(response: Json) -> None:
    """Sends a reply to the CLI. If the CLI was interrupted, the reply is dropped, so that this script can
    still finish."""
    with suppress(BrokenPipeError):
        print(json.dumps(response), flush=True)


def keep_waiting() -> None:
    """Resets the CLI's time limit for a response."""
    with suppress(BrokenPipeError):
        print(flush=True)


def expect(word: str) -> None:
    """Waits for the CLI to send `word`, and raises a Refusal if it sends anything else or exits."""
    if read_line() != word:
        raise Refusal(
            f"the manager did not receive `{word}` from the `volumes` command, so the data stays where it"
            " was. Run the command again"
        )


def read_line() -> str:
    """Returns the next non-empty line from the CLI, or an empty string if the CLI has exited."""

    def give_up(*_: object) -> NoReturn:
        raise Refusal(
            f"the command was silent for {SILENCE_SECONDS} s, so the manager gave up. No data was moved."
            " Run the command again"
        )

    previous_handler = signal.signal(signal.SIGALRM, give_up)
    line = "\n"
    while line == "\n":
        signal.alarm(SILENCE_SECONDS)
        line = sys.stdin.readline()
    signal.alarm(0)
    signal.signal(signal.SIGALRM, previous_handler)
    return line.strip()
