"""Serves the store, read-only, on a socket that systemd passes. Exits when it has been idle for a while.

The argument `engine` gives the part of the registry API that a pull needs, and gets from the managers what
this node lacks: https://github.com/opencontainers/distribution-spec/blob/v1.1.0/spec.md#pull
The argument `members` gives other nodes this manager's own blobs, and only by their digests.
"""

import re
import select
import shutil
import socket
import sys
import threading
from contextlib import suppress
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from io import BufferedIOBase

from images import DIGEST, REPOSITORY, TAG, peers, store
from shared.engine import EngineError

IDLE_SECONDS = 600
# https://www.freedesktop.org/software/systemd/man/latest/sd_listen_fds.html
FIRST_SOCKET = 3
TLS_HANDSHAKE = b"\x16"


class Handler(BaseHTTPRequestHandler):
    timeout = 120
    disable_nagle_algorithm = True

    def handle(self) -> None:
        """Handles an HTTP request, or rejects a TLS handshake."""
        # A client may hang up at any time, as when a pull is cancelled.
        with suppress(ConnectionError):
            if self.connection.recv(1, socket.MSG_PEEK) != TLS_HANDSHAKE:
                super().handle()
                return
            # An engine tries HTTPS first, and uses HTTP after such a response.
            self.connection.recv(2**16)
            self.wfile.write(b"HTTP/1.0 400 Bad Request\r\n\r\n")

    def do_GET(self) -> None:
        raise NotImplementedError

    def do_HEAD(self) -> None:
        self.do_GET()

    def log_request(self, code: object = "", size: object = "") -> None:
        """Only errors go to the journal."""

    def send_status(self, is_found: bool) -> None:
        """Sends 200 with an empty JSON object, or 404 with an error in the format of the registry API."""
        body = b"{}" if is_found else b'{"errors":[{"code":"UNKNOWN","message":"not found on any manager"}]}'
        self.send_head(HTTPStatus.OK if is_found else HTTPStatus.NOT_FOUND, "application/json", len(body))
        if self.command == "GET":
            self.wfile.write(body)

    def send_head(self, status: HTTPStatus, media_type: str, size: int, digest: str = "") -> None:
        self.send_response(status)
        self.send_header("Content-Type", media_type)
        self.send_header("Content-Length", str(size))
        if digest:
            self.send_header("Docker-Content-Digest", digest)
        self.end_headers()

    def send_blob(self, digest: str, body: BufferedIOBase, size: int) -> None:
        """Responds with a manifest or a blob, and closes `body`. A HEAD request gets only the headers."""
        media_type = store.MANIFEST_TYPE if "/manifests/" in self.path else "application/octet-stream"
        with body:
            self.send_head(HTTPStatus.OK, media_type, size, digest)
            if self.command == "GET":
                shutil.copyfileobj(body, self.wfile, store.CHUNK_BYTES)

    def send_local_blob(self, digest: str) -> bool:
        """Sends a blob from this node's store. Returns False, and sends nothing, if the blob is not there."""
        path = store.blob_path(digest)
        if not path.exists():
            return False
        self.send_blob(digest, path.open("rb"), path.stat().st_size)
        return True


class EngineHandler(Handler):
    def do_GET(self) -> None:
        """Serves a manifest or a blob to this node's engine, from the local store or from a manager."""
        # The groups are the repository (1), and either a digest (2) or a tag (3).
        match = re.fullmatch(rf"/v2/({REPOSITORY})/(?:manifests|blobs)/(?:({DIGEST})|({TAG}))", self.path)
        digest = match and (match[2] or store.digest_of(f"{match[1]}:{match[3]}"))
        was_sent = digest and (self.send_local_blob(digest) or self.relay(digest))
        if not was_sent:
            # The registry API's version check gets 200. Anything else gets 404.
            self.send_status(is_found=self.path == "/v2/")

    def relay(self, digest: str) -> bool:
        """Forwards a blob from another manager, and returns whether any manager had it. The engine checks the
        hash of what it gets."""
        try:
            response = peers.request(peers.other_managers(), self.command, f"/blobs/{digest}")
        except EngineError as error:
            self.log_error("cannot list the managers: %s", error)
            return False
        if response:
            self.send_blob(digest, response, int(response.headers["Content-Length"]))
        return response is not None


class MemberHandler(Handler):
    def do_GET(self) -> None:
        """Handles another node's request to start a sync, to check for an image, or to download a blob."""
        match = re.fullmatch(rf"/(blobs|images)/({DIGEST})", self.path)
        if self.path == "/sync":
            # systemd watches this file. `sync` takes nothing from the request: the swarm says what to fetch.
            (store.ROOT / "wake").write_bytes(b"")
            self.send_status(True)
        elif match and match[1] == "images":
            self.send_status(store.has_image(match[2]))
        elif not (match and self.send_local_blob(match[2])):
            self.send_status(False)


def main(client: str) -> None:
    """Serves images on the socket that systemd passes, until the server has been idle for IDLE_SECONDS.

    client: `engine` to serve this node's Docker Engine, or `members` to serve the other nodes.
    """
    handler = {"engine": EngineHandler, "members": MemberHandler}[client]
    server = ThreadingHTTPServer(("", 0), handler, bind_and_activate=False)
    server.socket = socket.socket(fileno=FIRST_SOCKET)
    while True:
        if select.select([server], [], [], IDLE_SECONDS)[0]:
            server.handle_request()
        elif threading.active_count() == 1:
            return


if __name__ == "__main__":
    main(sys.argv[1])
