"""Signs and sends a request to a storage that speaks the S3 API."""

import base64
import functools
import hashlib
import hmac
import http.client
import re
import ssl
import time
import urllib.parse
from typing import IO, NamedTuple, Optional


class Storage(NamedTuple):
    """Where backups are. endpoint: an https URL without a path. prefix: how the keys of this cluster's
    backups begin."""

    endpoint: str
    region: str
    bucket: str
    prefix: str
    access_key_id: str
    secret_access_key: str


def sign(storage: Storage, method: str, url: str, digest: str, moment: str) -> dict[str, str]:
    """Returns the headers of a request, with its signature. digest: the SHA-256 of its body, in hexadecimal.
    moment: 20261217T030000Z. https://docs.aws.amazon.com/AmazonS3/latest/API/sig-v4-header-based-auth.html"""
    parts = urllib.parse.urlsplit(url)
    headers = {"host": parts.netloc, "x-amz-content-sha256": digest, "x-amz-date": moment}
    names = ";".join(headers)
    lines = [f"{name}:{value}" for name, value in headers.items()]
    request = "\n".join([method, parts.path, parts.query, *lines, "", names, digest])
    scope = f"{moment[:8]}/{storage.region}/s3/aws4_request"
    text = "\n".join(["AWS4-HMAC-SHA256", moment, scope, hashlib.sha256(request.encode()).hexdigest()])
    signature = f"AWS4{storage.secret_access_key}".encode()
    for word in [*scope.split("/"), text]:
        signature = hmac.new(signature, word.encode(), hashlib.sha256).digest()
    who = f"Credential={storage.access_key_id}/{scope}"
    headers["Authorization"] = f"AWS4-HMAC-SHA256 {who}, SignedHeaders={names}, Signature={signature.hex()}"
    return headers


class StorageError(Exception):
    """The storage refused (status: the HTTP status), or did not answer (status: 0). code: S3's name for
    the error, if the answer has one."""

    def __init__(self, status: int, message: str, code: str = ""):
        super().__init__(message)
        self.status = status
        self.code = code


@functools.cache
def tls_context() -> ssl.SSLContext:
    """Loading the certificates costs more CPU time than a request does."""
    return ssl.create_default_context()


def request_storage(
    storage: Storage, method: str, key: str, body: Optional[IO[bytes]], seconds: float, **query: str
) -> http.client.HTTPResponse:
    """Sends a request, and returns the answer if it is a success. key: empty for the bucket itself."""
    path = urllib.parse.quote(f"/{storage.bucket}/{key}".rstrip("/"), safe="/~")
    words = sorted(query.items())
    url = f"{storage.endpoint}{path}?{urllib.parse.urlencode(words, quote_via=urllib.parse.quote, safe='~')}"
    digest = hashlib.sha256()
    checksum = hashlib.md5(usedforsecurity=False)
    size = 0
    if body:
        for part in iter(lambda: body.read(1 << 20), b""):
            digest.update(part)
            checksum.update(part)
            size += len(part)
        body.seek(0)
    headers = sign(storage, method, url, digest.hexdigest(), time.strftime("%Y%m%dT%H%M%SZ", time.gmtime()))
    if body:
        headers["Content-Length"] = str(size)
        # A bucket with object lock requires this header:
        # https://docs.aws.amazon.com/AmazonS3/latest/API/API_PutObject.html
        headers["Content-MD5"] = base64.b64encode(checksum.digest()).decode()
    where = urllib.parse.urlsplit(url)
    # Only tests use a storage without TLS.
    connect = http.client.HTTPConnection
    if where.scheme == "https":
        connect = functools.partial(http.client.HTTPSConnection, context=tls_context())
    status, code = 0, ""
    try:
        connection = connect(where.netloc, timeout=seconds)
        try:
            connection.request(method, f"{path}?{where.query}", body, headers)
        except BrokenPipeError:
            # The storage may refuse before it has read everything. Its answer says why.
            pass
        answer = connection.getresponse()
        if answer.status in (200, 204):
            return answer
        status = answer.status
        text = answer.read().decode(errors="replace")
        said = re.search("<Message>([^<]+)", text)
        code = "".join(re.findall(r"<Code>([\w.]+)</Code>", text)[:1])
        reason = f"{answer.status} {said.group(1).rstrip('.') if said else answer.reason}"
        reason += f" ({code})" if code else ""
    except (OSError, http.client.HTTPException) as error:
        reason = str(error)
    message = f"the storage at {storage.endpoint} refused {method} {path}, or did not answer: {reason}"
    raise StorageError(status, message, code)
