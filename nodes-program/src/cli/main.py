"""Runs one request. The first line of stdin is a JSON object that names a function and its arguments."""

import json
import sys
from importlib import import_module

from backups import BackupError
from cli.dialog import COMMAND, Refusal
from shared.engine import EngineError, Json, Updates
from shared.progress import fail


def main() -> None:
    """Reads the CLI's request from stdin, and calls the function that the request names."""
    request: Json = json.loads(sys.stdin.readline())
    handle = getattr(import_module(request["module"]), request["function"])
    # The function calls `begin_changes` once its checks have passed.
    Updates.are_allowed = False
    try:
        handle(**request["arguments"])
    except (BackupError, EngineError, OSError, Refusal) as error:
        fail(COMMAND, str(error))
