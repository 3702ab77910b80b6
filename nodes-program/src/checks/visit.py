"""Defines a working URL for releases and alerts. components/network/visit.ts does the same for `status`, and
tests/url-cases.json has the cases of both."""

import http.client
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import closing, suppress
from dataclasses import dataclass, field
from string import punctuation
from typing import Optional, TypeVar
from urllib.parse import quote, urljoin, urlsplit

REDIRECTS = (301, 302, 303, 307, 308)
MOST_REDIRECTS = 20
# What an application responds if it has lost a page, or does not know its host name.
NO_PAGE = (400, 403, 404)
NO_RESPONSE = 0
# tests/url-limits.json keeps both time limits equal to those of `status`.
REQUEST_SECONDS = 20
# No further sample begins after this long. A port that is not known to speak HTTP gets no longer to respond.
SHORT_SECONDS = 5
# How many samples a URL gets, and how many once it has failed, as only some of its tasks may be broken.
SAMPLES = 4
MORE_SAMPLES = 12

T = TypeVar("T")
Connect = Callable[[], http.client.HTTPConnection]


@dataclass(frozen=True)
class Response:
    status: int
    headers: http.client.HTTPMessage = field(default_factory=http.client.HTTPMessage)
    # The beginning of the body, if `Visitor.body_bytes` is set, or if the status is 503.
    body: bytes = b""


@dataclass(frozen=True)
class Page:
    """The result of requesting a URL and following its redirects."""

    url: str
    first: Response
    last: Response
    is_loop: bool = False

    @property
    def status(self) -> int:
        return self.last.status

    @property
    def is_successful(self) -> bool:
        return 200 <= self.status < 300

    def fails(self, allows_5xx: bool = False, had_page: bool = False) -> bool:
        """Returns whether the result is a failure. With `had_page`, 400, 403 and 404 are failures too."""
        if self.status >= 500 or self.is_loop:
            return not allows_5xx
        return self.status == NO_RESPONSE or (had_page and self.status in NO_PAGE)

    @property
    def symptom(self) -> str:
        """Describes the result, as the rest of a sentence that begins with the requested URL."""
        if self.is_loop:
            return "redirects in a loop"
        end = f"responds with {self.status}" if self.status else "does not respond"
        # The query may have a token, and so may the path after a semicolon.
        path = urlsplit(self.url).path.partition(";")[0][:100]
        return end if self.last is self.first else f"redirects to {path}, which {end}"


@dataclass
class Visitor:
    """Requests the pages of one host, and keeps their cookies."""

    connect: Connect
    headers: Mapping[str, str]
    method: str = "GET"
    body_bytes: int = 0
    cookies: dict[str, str] = field(default_factory=dict)
    # Returns further headers with which to repeat the request that got a response, if any.
    repeat_with: Optional[Callable[[Response], Mapping[str, str]]] = None

    def visit(self, url: str) -> Page:
        """Requests a URL, and follows its redirects as long as they stay on the same host."""
        deadline = time.monotonic() + REQUEST_SECONDS
        first = last = self.try_request(url)
        for _ in range(MOST_REDIRECTS):
            location = last.headers.get("Location") if last.status in REDIRECTS else None
            target = (
                on_same_host(url, location.encode("latin-1").decode(errors="replace")) if location else None
            )
            if not target:
                return Page(url, first, last)
            url = target
            last = self.try_request(url) if time.monotonic() < deadline else Response(NO_RESPONSE)
        return Page(url, first, last, is_loop=True)

    def try_request(self, url: str) -> Response:
        """Sends one request. Returns the status NO_RESPONSE instead of raising an error."""
        try:
            return self.request(url)
        except (OSError, ValueError, http.client.HTTPException):
            return Response(NO_RESPONSE)

    def request(self, url: str) -> Response:
        response = self.send(url, self.headers)
        further = self.repeat_with(response) if self.repeat_with else {}
        return self.send(url, {**self.headers, **further}) if further else response

    def send(self, url: str, headers: Mapping[str, str]) -> Response:
        """Sends one request with the stored cookies, and stores the cookies of the response."""
        parts = urlsplit(url)
        path = (parts.path or "/") + (f"?{parts.query}" if parts.query else "")
        cookies = "; ".join(f"{name}={value}" for name, value in self.cookies.items() if value)
        with closing(self.connect()) as connection:
            connection.request(
                self.method, path, headers={**headers, **({"Cookie": cookies} if cookies else {})}
            )
            response = connection.getresponse()
            body = read_start(response, 30 if response.status == 503 else self.body_bytes)

        for cookie in response.headers.get_all("Set-Cookie") or []:
            name, _, value = cookie.partition(";")[0].partition("=")
            self.cookies[name.strip()] = "" if "max-age=0" in cookie.lower() else value.strip()
        return Response(response.status, response.headers, body)


def read_start(response: http.client.HTTPResponse, size: int) -> bytes:
    """Reads up to `size` bytes of the body. There is a time limit, because an event stream never ends."""
    body = bytearray()
    deadline = time.monotonic() + SHORT_SECONDS
    while len(body) < size and time.monotonic() < deadline and (part := response.read1(size - len(body))):
        body += part
    return bytes(body)


def on_same_host(url: str, reference: str) -> Optional[str]:
    """Resolves a link against `url`. Returns None if the link is invalid or leads to another server. An HTTP
    link on an HTTPS page becomes HTTPS, because the proxy would redirect it."""
    with suppress(ValueError):
        base = urlsplit(url)
        target = urlsplit(urljoin(url, quote(reference.strip(), safe=punctuation)))
        origins = [
            (part.scheme, part.port or (443 if part.scheme == "https" else 80)) for part in (base, target)
        ]
        is_http_link_on_https = origins == [("https", 443), ("http", 80)]
        if target.hostname == base.hostname and (origins[0] == origins[1] or is_http_link_on_https):
            return target._replace(scheme=base.scheme, netloc=base.netloc).geturl()
    return None


def samples(take: Callable[[], T], count: int) -> Iterator[T]:
    """Yields the results of up to `count` calls of `take`. Stops early after `SHORT_SECONDS`."""
    deadline = time.monotonic() + SHORT_SECONDS
    for _ in range(count):
        yield take()
        if time.monotonic() > deadline:
            return
