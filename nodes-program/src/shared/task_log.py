"""Reads the log of one task through a manager's engine.

Never request a whole service: its tasks on one node then share a gRPC stream, which stalls beyond 64 KiB.
"""

import socket
from collections.abc import Iterator
from urllib.parse import urlencode

from shared.engine import SOCKET, EngineError

QUIET_SECONDS = 1
# https://docs.docker.com/reference/api/engine/version/v1.47/#tag/Container/operation/ContainerAttach
HEADER_BYTES = 8
STDOUT, STDERR, ENGINE_ERROR = 1, 2, 3
LONGEST_FRAME = 2**20

# A stream's number, and a line or a part of one.
Frame = tuple[int, bytes]


def read_task_log(task_id: str, has_tty: bool = False, **query: object) -> Iterator[list[Frame]]:
    """Streams a task's log as lists of (stream number, bytes) frames. Yields an empty list after each second
    without output, so that the caller can stop. Raises EngineError if the engine sends an error.

    has_tty: whether the task has a terminal, in which case Docker sends plain lines.
    query: more parameters for the Engine API, such as `tail`.
    """
    buffer = b""
    for received in response_to(f"/tasks/{task_id}/logs?{urlencode({**query, 'stdout': 1, 'stderr': 1})}"):
        frames, buffer = (split_lines if has_tty else split_frames)(buffer + received)
        if len(buffer) > LONGEST_FRAME:
            raise EngineError(0, "a line of the log is too long")
        if frames or not received:
            yield [frame for frame in frames if frame[0] != ENGINE_ERROR]
        for error in (data for stream, data in frames if stream == ENGINE_ERROR):
            raise EngineError(0, error.decode(errors="replace").strip())
    if buffer and has_tty:
        yield [(STDOUT, buffer)]


def response_to(path: str) -> Iterator[bytes]:
    """Sends a GET request to the engine, and yields the response's body as it arrives. Yields empty bytes
    after each second without data, so that the caller can stop."""
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(QUIET_SECONDS)
        connection.connect(SOCKET)
        connection.sendall(f"GET {path} HTTP/1.0\r\n\r\n".encode())

        head = b""
        while True:
            try:
                received = connection.recv(2**16)
            except socket.timeout:
                yield b""
                continue
            if not received:
                return

            # Collect the HTTP headers up to the blank line, and then check the status code.
            if not head.endswith(b"\r\n\r\n"):
                start, end, received = (head + received).partition(b"\r\n\r\n")
                head = start + end
                if end and (status := int(head.split()[1])) != 200:
                    raise EngineError(status, received.decode(errors="replace").strip())
            if received:
                yield received


def split_frames(buffer: bytes) -> tuple[list[Frame], bytes]:
    """Splits Docker's multiplexed log stream. Returns the complete frames, and the remaining bytes."""
    frames = []
    offset = 0
    # A frame's header has the stream number in byte 0, and the payload's length in bytes 4 to 7.
    while len(buffer) >= (
        end := offset + HEADER_BYTES + int.from_bytes(buffer[offset + 4 : offset + 8], "big")
    ):
        frames.append((buffer[offset], buffer[offset + HEADER_BYTES : end]))
        offset = end
    return frames, buffer[offset:]


def split_lines(buffer: bytes) -> tuple[list[Frame], bytes]:
    *lines, rest = buffer.split(b"\n")
    return [(STDOUT, line + b"\n") for line in lines], rest
