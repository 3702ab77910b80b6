"""Repeats the requests that a storage has throttled or dropped, lists objects, and explains refusals."""

import http.client
import random
import time
from collections.abc import Callable, Iterator
from typing import NamedTuple, TypeVar
from xml.etree import ElementTree

from shared.storage import Storage, StorageError

NOT_FOUND, TOO_MANY_REQUESTS, SERVER_ERROR, UNAVAILABLE = 404, 429, 500, 503
# restic, since version 0.17, repeats a request for this long, with pauses that grow up to a minute.
RESTIC_RETRY_SECONDS, LONGEST_PAUSE_SECONDS = 900, 60

# https://docs.aws.amazon.com/AmazonS3/latest/API/ErrorResponses.html
WRONG_REGION = "Check that `{setting}.endpoint` and `{setting}.region` name the bucket's region"
NO_ROOM = "The bucket is full: raise its limit, or free some space in it"
ADVICE = {
    "InvalidAccessKeyId": "The storage does not know this access key: check `{setting}.accessKeyId`",
    "SignatureDoesNotMatch": "The secret does not match the access key: check `{setting}.secretAccessKey`",
    "AccessDenied": (
        "Check that the access key of `{setting}` may read, write and delete in this bucket, and that the"
        " account has not reached a storage limit"
    ),
    "NoSuchBucket": "Check the bucket's name, and that `{setting}.endpoint` names the bucket's region",
    "AuthorizationHeaderMalformed": WRONG_REGION,
    "PermanentRedirect": WRONG_REGION,
    "RequestTimeTooSkewed": "The node's clock is wrong: check `timedatectl` on the node",
    "QuotaExceeded": NO_ROOM,
    "XMinioStorageFull": NO_ROOM,
}

Result = TypeVar("Result")


def is_throttled(error: StorageError) -> bool:
    """Spaces throttles with 503. Cloudflare R2 responds with 429 to a second write within a second."""
    return error.code == "SlowDown" or error.status in (TOO_MANY_REQUESTS, UNAVAILABLE)


def is_outage(error: StorageError) -> bool:
    return error.code not in ADVICE and (
        not error.status or error.status >= SERVER_ERROR or error.code == "RequestTimeout"
    )


def explain(error: StorageError, setting: str) -> str:
    """Returns the error's message, followed by the advice for its code.

    setting: the argument that describes the storage, such as `volumeBackups`.
    """
    if error.code in ADVICE:
        advice = ADVICE[error.code]
    elif is_throttled(error):
        advice = "The storage is busy, or limits the rate of requests: try again later"
    elif is_outage(error):
        advice = "Check `{setting}.endpoint` and the provider's status page, and try again"
    else:
        advice = "Check the bucket and the access key of `{setting}`"
    return f"{error}. {advice.format(setting=setting)}"


def with_retries(
    storage: Storage,
    send: Callable[[], Result],
    throttled_seconds: float,
    outage_seconds: float = 0,
    on_wait: Callable[[str], None] = lambda _: None,
) -> Result:
    """Returns the result of `send`, which sends a request and reads the response. Repeats it at least once
    after throttling or an outage, and then raises the last StorageError. Never repeats a refusal.

    throttled_seconds, outage_seconds: how long to go on repeating after each kind of error.
    on_wait: is told before each pause what the request is waiting for.
    """
    began, paused, pause = time.monotonic(), 0.0, 1.0
    while True:
        try:
            return send()
        except StorageError as failure:
            error = failure
        except (OSError, http.client.HTTPException) as failure:
            error = StorageError(
                0, f"the transfer from or to the storage at {storage.endpoint} failed: {failure}"
            )

        limit = throttled_seconds if is_throttled(error) else outage_seconds
        is_late = paused > 0 and max(paused, time.monotonic() - began) >= limit
        if is_late or not (is_throttled(error) or is_outage(error)):
            raise error

        on_wait(f"waiting up to {limit:.0f} s for the storage, which is busy or does not respond")
        # Nodes that were throttled together must not come back together.
        seconds = pause * random.uniform(1, 1.5)
        time.sleep(seconds)
        paused, pause = paused + seconds, min(2 * pause, LONGEST_PAUSE_SECONDS / 1.5)


class Entry(NamedTuple):
    # The key of an object, or the prefix that the keys in a folder have in common.
    key: str
    size: int
    is_folder: bool


def list_entries(get: Callable[[dict[str, str]], bytes], prefix: str, delimiter: str = "") -> Iterator[Entry]:
    """Yields the objects whose keys begin with `prefix`. Uses version 1 of the listing, because Spaces
    documents no paging for version 2: https://docs.digitalocean.com/reference/api/spaces/

    get: sends a GET request with this query to the bucket, and returns the response's body.
    delimiter: `/` to get the folders below `prefix` instead of their objects.
    """
    query = {"prefix": prefix, **({"delimiter": delimiter} if delimiter else {})}
    while True:
        page = parse_page(get(query))
        entries = [
            Entry(item.findtext("{*}Key", ""), int(item.findtext("{*}Size", "0")), False)
            for item in page.iterfind("{*}Contents")
        ]
        entries += [Entry(item.text or "", 0, True) for item in page.iterfind("{*}CommonPrefixes/{*}Prefix")]
        yield from entries
        if page.findtext("{*}IsTruncated") != "true":
            return

        # A storage sends NextMarker only if the request has a delimiter.
        marker = page.findtext("{*}NextMarker") or max((entry.key for entry in entries), default="")
        if marker in ("", query.get("marker")):
            raise StorageError(0, f"the storage did not send the rest of the list of {prefix}")
        query = {**query, "marker": marker}


def parse_page(body: bytes) -> ElementTree.Element:
    """Parses a page of a listing. Any other response is an error, and not an empty list."""
    try:
        page = ElementTree.fromstring(body)
    except ElementTree.ParseError as error:
        raise StorageError(0, f"the storage sent a list of objects that cannot be read: {error}") from error
    if not page.tag.endswith("ListBucketResult"):
        raise StorageError(0, "the storage did not respond with a list of objects")
    return page
