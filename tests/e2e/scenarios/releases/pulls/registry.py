"""A read-only registry on a node's loopback address, with the tags 1 to 3 of one image.

The arguments are the port, and a file whose content chooses a fault:
  limit  each GET of a manifest gets 429, while HEAD still works, as on Docker Hub
  login  each request gets 401, as with an expired token
  blob   the next download of a layer gets 403
  silent no request gets a response
  stall  only the first request, for /v2/, gets a response
"""

import gzip
import hashlib
import io
import json
import subprocess
import sys
import tarfile
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

PORT = int(sys.argv[1])
FAULT = Path(sys.argv[2])
SILENT_SECONDS = 900
OCI = "application/vnd.oci.image."
EXPORT = "id=$(docker create lab/workload:1 true) && docker export $id && docker rm $id >&2"

# The media type and the content of each blob and manifest, by digest or tag.
objects: dict[str, tuple[str, bytes]] = {"": ("application/json", b"{}")}


def digest_of(data: bytes) -> str:
    return f"sha256:{hashlib.sha256(data).hexdigest()}"


def store(kind: str, data: bytes) -> dict[str, object]:
    objects[digest_of(data)] = (OCI + kind, data)
    return {"mediaType": OCI + kind, "digest": digest_of(data), "size": len(data)}


def layer_of(exported: bytes, tag: int) -> bytes:
    """The files' times make the layer the same on every node, and different for each port and tag."""
    layer = io.BytesIO()
    with tarfile.open(fileobj=io.BytesIO(exported)) as files, tarfile.open(fileobj=layer, mode="w") as copy:
        for entry in files:
            entry.mtime = 10 * PORT + tag
            copy.addfile(entry, files.extractfile(entry) if entry.isfile() else None)
    return layer.getvalue()


def add_image(layer: bytes, tag: int) -> None:
    architecture = subprocess.check_output(["dpkg", "--print-architecture"], text=True).strip()
    config = {
        "architecture": architecture,
        "os": "linux",
        "rootfs": {"type": "layers", "diff_ids": [digest_of(layer)]},
        "config": {"Env": ["PATH=/usr/bin:/bin", f"VERSION={tag}"]},
    }
    manifest = {
        "schemaVersion": 2,
        "mediaType": OCI + "manifest.v1+json",
        "config": store("config.v1+json", json.dumps(config).encode()),
        "layers": [store("layer.v1.tar+gzip", gzip.compress(layer, 1, mtime=0))],
    }
    stored = store("manifest.v1+json", json.dumps(manifest).encode())
    objects[str(tag)] = objects[str(stored["digest"])]


class Handler(BaseHTTPRequestHandler):
    # Docker tries TLS first, and falls back to HTTP only after a status line.
    default_request_version = "HTTP/1.0"

    def do_GET(self) -> None:
        fault = FAULT.read_text().strip()
        kind, data = objects.get(self.path.partition("?")[0].rpartition("/")[2], ("", b""))
        if fault == "silent" or (fault == "stall" and self.path != "/v2/"):
            time.sleep(SILENT_SECONDS)
        elif fault == "login":
            self.refuse(401, "UNAUTHORIZED", "authentication required")
        elif not kind or "/referrers/" in self.path:
            self.refuse(404, "MANIFEST_UNKNOWN", "manifest unknown")
        elif self.command == "GET" and fault == "limit" and "manifest" in kind:
            self.refuse(429, "TOOMANYREQUESTS", "pull rate limit reached")
        elif self.command == "GET" and fault == "blob" and "layer" in kind:
            FAULT.write_text("")
            self.respond(403, "text/plain", b"expired")
        else:
            self.respond(200, kind, data)

    def do_HEAD(self) -> None:
        self.do_GET()

    def refuse(self, status: int, code: str, message: str) -> None:
        body = json.dumps({"errors": [{"code": code, "message": message}]})
        self.respond(status, "application/json", body.encode())

    def respond(self, status: int, kind: str, data: bytes) -> None:
        self.send_response(status)
        self.send_header("Content-Type", kind)
        self.send_header("Content-Length", str(len(data)))
        self.send_header("Docker-Content-Digest", digest_of(data))
        self.end_headers()
        if self.command == "GET":
            self.wfile.write(data)


def main() -> None:
    exported = subprocess.check_output(["sh", "-c", EXPORT])
    for tag in (1, 2, 3):
        add_image(layer_of(exported, tag), tag)
    ThreadingHTTPServer(("127.0.0.1", PORT), Handler).serve_forever()


if __name__ == "__main__":
    main()
