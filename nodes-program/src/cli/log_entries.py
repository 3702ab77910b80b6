"""Sends the entries of logs to the CLI. commands/logs/entries.ts describes them."""

import os
import threading
from datetime import datetime, timezone

from cli.dialog import reply
from shared.engine import Json

# Its time, task, stream and text.
Entry = tuple[str, str, str, str]

sending = threading.Lock()


def send(message: Json) -> None:
    with sending:
        reply(message)


def entry(moment: str, task: str, stream: str, text: bytes) -> Entry:
    return moment, task, stream, text.decode("latin1")


def time_text(seconds: float) -> str:
    return datetime.fromtimestamp(max(0, seconds), timezone.utc).strftime("%Y-%m-%dT%H:%M:%S.%f000Z")


def seconds_of(text: str) -> float:
    return datetime.fromisoformat(f"{text[:19]}+00:00").timestamp()


def exit_with_cli() -> None:
    """Starts a thread that ends this process when the CLI disconnects. Without a terminal, sshd sends no
    signal when its client is gone. It only closes stdin."""

    def wait() -> None:
        while os.read(0, 1024):
            pass
        os._exit(0)

    threading.Thread(target=wait, daemon=True).start()
