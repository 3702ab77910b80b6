"""Runs one request from the CLI. The first line of stdin is a JSON object: `action` selects a function in
ACTIONS, and the other keys are that function's arguments."""

import json
import sys
from collections.abc import Callable

from backups.settings import BackupError
from shared.engine import EngineError, Json
from shared.progress import fail
from volumes import backups, replace
from volumes.archive import export, receive
from volumes.dialog import COMMAND, Refusal
from volumes.look import look
from volumes.move import forget, move
from volumes.remove import remove
from volumes.run import run
from volumes.status import status

ACTIONS: dict[str, Callable[..., None]] = {
    "look": look,
    "run": run,
    "status": status,
    "move": move,
    "export": export,
    "import": receive,
    "forget": forget,
    "remove": remove,
    "publish": backups.publish,
    "backup": backups.back_up,
    "backups": backups.list_backups,
    "fetch": backups.fetch,
    "check-restore": replace.check,
    "stop-for-swap": replace.stop_for_swap,
    "swap": backups.swap,
}


def main() -> None:
    request: Json = json.loads(sys.stdin.readline())
    try:
        ACTIONS[request.pop("action")](**request)
    except (BackupError, EngineError, OSError, Refusal) as error:
        fail(COMMAND, str(error))
