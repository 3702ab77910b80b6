"""Runs on the called node: calls the function that its argument names, and prints each result."""

import json
import subprocess
import sys
from collections.abc import Iterator
from importlib import import_module
from inspect import signature

from nodes import ExpectedError
from nodes.messages import LAST_PART, PART, PART_LENGTH, decode, encode, hints_of
from shared.engine import EngineError

FAILURES = (ExpectedError, EngineError, OSError, subprocess.SubprocessError)


def main() -> None:
    """Calls the function that the JSON in the first argument names, and prints each result or the error."""
    module, name, values = json.loads(sys.argv[1])
    function = getattr(import_module(module), name)
    kinds = [hints_of(function)[parameter] for parameter in signature(function).parameters]

    try:
        results = function(*(decode(value, kind, is_trusted=True) for value, kind in zip(values, kinds)))
        for result in results if isinstance(results, Iterator) else [results]:
            send({"result": result})
    except FAILURES as error:
        send({"error": str(error)})


def send(message: object) -> None:
    """Prints a message as JSON, in parts that are short enough for one line of Docker's log."""
    text = encode(message)
    for start in range(0, len(text), PART_LENGTH):
        end = start + PART_LENGTH
        print((PART if end < len(text) else LAST_PART) + text[start:end], flush=True)


if __name__ == "__main__":
    main()
