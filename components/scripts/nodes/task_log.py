"""Reads a node's messages from the log of its task. The log of a whole service can stall."""

import socket
from collections.abc import Iterator
from typing import Optional

from nodes import NodeError
from nodes.messages import LAST_PART, MOST_BYTES, PART
from shared.engine import SOCKET
from shared.words import printable

QUIET_SECONDS = 1
# https://docs.docker.com/reference/api/engine/version/v1.47/#tag/Container/operation/ContainerAttach
HEADER_BYTES = 8


class Messages:
    """Joins the parts that `answer` prints."""

    def __init__(self) -> None:
        self.begun = ""
        # The last line that is no message, such as the end of a traceback.
        self.noise = ""

    def add(self, line: str) -> Optional[str]:
        if not line.startswith((PART, LAST_PART)):
            self.noise = printable(line.strip()[:200]) or self.noise
            return None

        message = self.begun + line[1:].rstrip("\n")
        if len(message) > MOST_BYTES:
            raise NodeError("its answer is too long")
        self.begun = message if line.startswith(PART) else ""
        return None if line.startswith(PART) else message


def follow(task_id: str) -> Iterator[str]:
    """Yields each line, and an empty one after each quiet second. Ends if the engine closes the stream."""
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(QUIET_SECONDS)
        connection.connect(SOCKET)
        connection.sendall(f"GET /tasks/{task_id}/logs?follow=1&stdout=1&stderr=1 HTTP/1.0\r\n\r\n".encode())
        head = buffer = b""

        while len(buffer) < MOST_BYTES:
            try:
                received = connection.recv(2**16)
            except socket.timeout:
                yield ""
                continue
            if not received:
                return

            buffer += received
            if not head and b"\r\n\r\n" in buffer:
                head, _, buffer = buffer.partition(b"\r\n\r\n")
                if head.split()[1] != b"200":
                    return
            while head and len(buffer) >= (
                end := HEADER_BYTES + int.from_bytes(buffer[4:HEADER_BYTES], "big")
            ):
                yield buffer[HEADER_BYTES:end].decode(errors="replace")
                buffer = buffer[end:]
    raise NodeError("its answer is too long")
