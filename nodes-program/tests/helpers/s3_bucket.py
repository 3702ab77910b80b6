"""A bucket in memory behind the S3 API, for the real restic and the nodes' own client. It injects faults."""

import hashlib
import re
import threading
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Optional
from urllib.parse import parse_qsl, unquote, urlsplit
from xml.sax.saxutils import escape

BUCKET = "backups"
ACCESS_KEY_ID = "the-key"


@dataclass
class Fault:
    """Refuses the requests whose method and URL match these regular expressions. A listing has the method
    LIST."""

    method: str = ""
    url: str = ""
    status: int = 403
    code: str = "AccessDenied"
    # How many requests to refuse, or None for all.
    times: Optional[int] = None
    # Spaces leaves the message empty.
    message: str = ""


class S3Bucket(ThreadingHTTPServer):
    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.endpoint = f"http://127.0.0.1:{self.server_port}"
        self.objects = {}
        self.faults = []
        # The method, the URL and the status of each request.
        self.requests = []
        self.page_size = 1000
        # Gets the key and the content of an upload, and returns the key and the content to store.
        self.on_upload = lambda key, content: (key, content)
        self.lock = threading.Lock()

    def keys(self, pattern=""):
        return sorted(key for key in list(self.objects) if re.search(pattern, key))

    def flip_bit(self, key, position=None):
        content = bytearray(self.objects[key])
        content[len(content) // 2 if position is None else position] ^= 1
        self.objects[key] = bytes(content)

    def take_fault(self, method, url):
        with self.lock:
            for fault in self.faults:
                if fault.times != 0 and re.search(fault.method, method) and re.search(fault.url, url):
                    fault.times = fault.times and fault.times - 1
                    return fault
        return None

    def listing(self, query):
        """Returns a page of a listing. Like Spaces' documentation, it has paging only in version 1."""
        prefix, delimiter = query.get("prefix", ""), query.get("delimiter", "")
        names = set()
        for key in self.keys(f"^{re.escape(prefix)}"):
            folder, found, _ = key[len(prefix) :].partition(delimiter or "\0")
            names.add(prefix + folder + found)
        rest = sorted(name for name in names if name > query.get("marker", ""))
        page = rest[: self.page_size]
        is_truncated = len(rest) > len(page) and "list-type" not in query

        parts = [f"<IsTruncated>{str(is_truncated).lower()}</IsTruncated>"]
        if is_truncated and delimiter:
            parts.append(f"<NextMarker>{escape(page[-1])}</NextMarker>")
        for name in page:
            if delimiter and name.endswith(delimiter):
                parts.append(f"<CommonPrefixes><Prefix>{escape(name)}</Prefix></CommonPrefixes>")
            else:
                size = len(self.objects.get(name, b""))
                parts.append(f"<Contents><Key>{escape(name)}</Key><Size>{size}</Size></Contents>")
        return f"<ListBucketResult>{''.join(parts)}</ListBucketResult>".encode()

    def handle_error(self, request, client_address):
        """restic drops connections that it no longer needs, which is no error."""


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def serve(self):
        server, url = self.server, urlsplit(self.path)
        bucket, _, key = unquote(url.path)[1:].partition("/")
        query, body = dict(parse_qsl(url.query, keep_blank_values=True)), self.read_body()
        self.method = "LIST" if self.command == "GET" and not key else self.command

        if fault := server.take_fault(self.method, unquote(self.path)):
            self.refuse(fault.status, fault.code, fault.message)
        elif f"Credential={ACCESS_KEY_ID}/" not in self.headers.get("Authorization", ""):
            self.refuse(403, "InvalidAccessKeyId")
        elif bucket != BUCKET:
            self.refuse(404, "NoSuchBucket")
        elif not key:
            self.respond(200, b"<LocationConstraint/>" if "location" in query else server.listing(query))
        elif self.command == "PUT":
            server.objects.update([server.on_upload(key, body)])
            self.respond(200, ETag=f'"{hashlib.md5(body).hexdigest()}"')
        elif self.command == "DELETE":
            server.objects.pop(key, None)
            self.respond(204)
        elif (content := server.objects.get(key)) is None:
            self.refuse(404, "NoSuchKey")
        else:
            self.send_object(content)

    do_GET = do_HEAD = do_PUT = do_DELETE = serve  # noqa: N815

    def read_body(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if not self.headers.get("x-amz-content-sha256", "").startswith("STREAMING"):
            return body
        # Without TLS, restic signs each chunk: SIZE;chunk-signature=...\r\nBYTES\r\n
        chunks, position = [], 0
        while size := int(body[position : body.index(b";", position)], 16):
            start = body.index(b"\r\n", position) + 2
            chunks.append(body[start : start + size])
            position = start + size + 2
        return b"".join(chunks)

    def send_object(self, content):
        headers = {"ETag": '"0"', "Last-Modified": self.date_time_string()}
        wanted = re.fullmatch(r"bytes=(\d+)-(\d*)", self.headers.get("Range", ""))
        if not wanted:
            self.respond(200, content, **headers)
        elif (start := int(wanted[1])) >= len(content):
            self.refuse(416, "InvalidRange")
        else:
            part = content[start : int(wanted[2] or len(content)) + 1]
            headers["Content-Range"] = f"bytes {start}-{start + len(part) - 1}/{len(content)}"
            self.respond(206, part, **headers)

    def refuse(self, status, code, message=""):
        self.respond(status, f"<Error><Code>{code}</Code><Message>{message}</Message></Error>".encode())

    def respond(self, status, body=b"", **headers):
        self.server.requests.append((self.method, unquote(self.path), status))
        self.send_response(status)
        for name, value in {**headers, "Content-Length": len(body)}.items():
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)

    def log_message(self, *_):
        pass
