"""Calls a function as root. A deployment runs as the SSH user, who cannot read Docker's folders."""

import os
import pickle
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import TypeVar, cast

from files import FilesError
from shared.engine import EngineError

Result = TypeVar("Result")


def as_root(call: Callable[[], Result]) -> Result:
    """call: a `partial` of a module's function, which must limit its own time."""
    if os.geteuid() == 0:
        return run(call)

    command = ["sudo", "-n", sys.executable, "-BES", "-m", "files.root"]
    folder = Path(__file__).parent.parent
    try:
        process = subprocess.run(command, input=pickle.dumps(call), capture_output=True, cwd=folder)
    except OSError as error:
        raise FilesError(str(error)) from error
    if process.returncode:
        raise FilesError(process.stderr.decode(errors="replace").strip())
    return cast(Result, pickle.loads(process.stdout))


def run(call: Callable[[], Result]) -> Result:
    try:
        return call()
    except (EngineError, OSError, subprocess.SubprocessError) as error:
        raise FilesError(str(error)) from error


if __name__ == "__main__":
    try:
        pickle.dump(run(pickle.load(sys.stdin.buffer)), sys.stdout.buffer)
    except FilesError as failure:
        sys.exit(str(failure))
