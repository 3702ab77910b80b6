"""Calls a function on a node. A call is a `partial` of a module's annotated function, without keywords.

Neither its arguments nor its result may have a secret, because they are in a task's spec and log.
"""

import os
import subprocess
import sys
from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial
from pathlib import Path
from typing import Any, TypeVar, Union, cast, get_args

from client.inspect import local_node_id
from nodes import CallFailedError, NodeError, NodeUnavailableError
from nodes.messages import Messages, encode, hints_of, result_in
from nodes.run_call import FAILURES
from nodes.task import START_SECONDS, messages_from

Result = TypeVar("Result")

SECONDS = 45


def call_on_node(
    node_id: str, call: "partial[Result]", seconds: float = SECONDS, start_seconds: float = START_SECONDS
) -> Result:
    """Calls a function as root on a node, and returns the result. Raises NodeError unless the node returns a
    result. The time limits apply to other nodes only.

    Another node runs the call in a temporary task, which has `start_seconds` to start and `seconds` to run.
    This node runs the call directly, or with `sudo` if this process is not root."""
    if node_id != local_node_id():
        with closing(
            messages_from(node_id, call.func.__module__, encode_call(call), seconds, start_seconds)
        ) as messages:
            message = next(messages)
    elif os.geteuid() != 0:
        message = with_sudo(encode_call(call))
    else:
        try:
            return call()
        except FAILURES as error:
            raise CallFailedError(str(error)) from error
    return cast(Result, result_in(message, hints_of(call.func)["return"]))


def call_on_nodes(
    calls: Mapping[str, "partial[Result]"], seconds: float = SECONDS, start_seconds: float = START_SECONDS
) -> dict[str, Union[Result, NodeError]]:
    """Calls a function on each node in parallel, and returns each result or error by node ID."""

    def result_of(node_id: str) -> Union[Result, NodeError]:
        try:
            return call_on_node(node_id, calls[node_id], seconds, start_seconds)
        except NodeError as error:
            return error

    with ThreadPoolExecutor(len(calls) or 1) as pool:
        return dict(zip(calls, pool.map(result_of, calls)))


def follow_node(node_id: str, call: "partial[Iterator[Result]]", seconds: float) -> Iterator[Result]:
    """Runs the generator function `call` on another node, and yields its values. Never ends normally: raises
    NodeError when the remote task stops, or exceeds its time limit of `seconds`."""
    (kind,) = get_args(hints_of(call.func)["return"])
    with closing(messages_from(node_id, call.func.__module__, encode_call(call), seconds)) as messages:
        for message in messages:
            yield result_in(message, kind)


def encode_call(call: "partial[Any]") -> str:
    return encode([call.func.__module__, call.func.__name__, call.args])


def with_sudo(encoded_call: str) -> str:
    """Runs a call on this node with `sudo`, and returns the encoded result. A deployment needs this because
    it runs as the SSH user, who cannot read Docker's folders."""
    command = ["sudo", "-n", sys.executable, "-BES", "-m", "nodes.run_call", encoded_call]
    try:
        process = subprocess.run(
            command, input="", capture_output=True, text=True, cwd=Path(__file__).parents[1]
        )
    except OSError as error:
        raise NodeUnavailableError(str(error)) from error

    for message in filter(None, map(Messages().add, process.stdout.splitlines())):
        return message
    # A user of somebody's own swarm need not have `sudo`.
    kind = NodeError if "Traceback" in process.stderr else NodeUnavailableError
    raise kind(process.stderr.strip().rpartition("\n")[2])
