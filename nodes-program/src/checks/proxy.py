"""Tests URLs by sending requests to the Traefik proxy.
components/network/url-check.ts tests the same URLs from outside the cluster."""

import calendar
import http.client
import re
import socket
import ssl
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass, replace
from enum import Enum, auto
from functools import cache
from typing import Optional

from checks.visit import REQUEST_SECONDS, SHORT_SECONDS, Response, Visitor
from client.maintenance_page import read_pass
from model.maintenance_page import PAGE_ID, PASS_HEADER
from model.spec import ServiceSpec
from model.traefik import CHECK_HEADER, ID_HEADER, UNAVAILABLE_ID, Route
from shared.service_labels import INGRESS_LABEL

AT_A_TIME = 8
PROXY_ERROR = "The response seems to come from the proxy itself"
# What Traefik responds if an entry point's redirection has nowhere to go.
NO_SERVICE = 418
# The middlewares of the entry points, and those that components/applications/ingress/traefik.ts puts there.
MIDDLEWARES_FLAG = re.compile(r"--entrypoints\.https?\.http\.middlewares=(.+)", re.IGNORECASE)
OWN_MIDDLEWARES = ("via", "retry")
# The validity of a certificate in DER: two values of the type UTCTime. Python decodes only a certificate that
# it trusts. An end after 2049 has another type.
VALIDITY = re.compile(rb"\x30\x1e\x17\x0d\d{12}Z\x17\x0d(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)Z")


class RouteProblem(Enum):
    NO_RESPONSE = auto()
    NO_ROUTE = auto()
    OTHER_SERVICE = auto()
    NOT_LISTENING = auto()
    # The service itself responds with 502 or 504, as nginx does without its backend.
    BAD_GATEWAY = auto()
    TIMEOUT = auto()


def is_from_proxy(response: Response) -> bool:
    """Returns whether Traefik has sent the response because it could not reach the service. Such a response
    says "no available server", or has no Server header and only the body "Bad Gateway" (11 bytes) or "Gateway
    Timeout" (15 bytes)."""
    headers = response.headers
    length = {502: "11", 504: "15"}.get(response.status)
    is_bare = "Server" not in headers and headers.get("Content-Length", length) == length
    return bool(length and is_bare) or response.body.startswith(b"no available")


def is_proxy_error(response: Response) -> bool:
    """Returns whether a response has the form of Traefik's own 500, as for a service whose certificate it
    cannot verify. Frameworks send the same text, but with a content type. The text is "Internal Server
    Error", which has 21 bytes."""
    headers = response.headers
    is_bare = "Server" not in headers and "Content-Type" not in headers
    return response.status == 500 and is_bare and headers.get("Content-Length") == "21"


def is_maintenance_page(response: Response) -> bool:
    return response.headers.get(ID_HEADER) == PAGE_ID


def pass_for(response: Response) -> Mapping[str, str]:
    """Returns the header that gets a request past a maintenance page, if the response is such a page."""
    return {PASS_HEADER: read_pass()} if is_maintenance_page(response) else {}


@dataclass(frozen=True)
class Proxy:
    spec: ServiceSpec
    # An address that serves the URLs on port 443. By default, requests go to the proxy on this manager.
    via: str = ""
    # The timeout of a request.
    seconds: int = REQUEST_SECONDS

    @property
    def is_direct(self) -> bool:
        """Whether visitors reach the proxy without a load balancer."""
        return self.spec.label(INGRESS_LABEL) == "direct"

    @property
    def address(self) -> str:
        """The ingress's public address, from a label of the proxy. It can be empty for an ingress that has
        not been redeployed since an upgrade."""
        return self.spec.label(f"{INGRESS_LABEL}.address")

    @property
    def has_user_middlewares(self) -> bool:
        """Whether the user's flags put a middleware in front of all sites. No request can bypass it."""
        flags = map(MIDDLEWARES_FLAG.fullmatch, self.spec.template.container.get("Args") or [])
        names = (name for flag in flags if flag for name in flag[1].split(","))
        return any(name.partition("@")[0] not in OWN_MIDDLEWARES for name in names)

    def is_refusal(self, response: Response) -> bool:
        """Returns whether such a middleware has refused or redirected a request, as a login or an allow list
        does. It responds before a router has set ID_HEADER, and its status can be configured."""
        is_routed = "traefik" in response.headers.get("Via", "")
        has_status = 300 <= response.status < 500 and response.status != NO_SERVICE
        return is_routed and has_status and ID_HEADER not in response.headers and self.has_user_middlewares

    def problems(self, routes: Sequence[Route]) -> Mapping[Route, RouteProblem]:
        with ThreadPoolExecutor(AT_A_TIME) as pool:
            results = zip(routes, pool.map(self.problem_of, routes))
            return {route: problem for route, problem in results if problem}

    def problem_of(self, route: Route) -> Optional[RouteProblem]:
        """Sends a test request to a route, and returns the problem if there is one. Any response from the
        service counts as success, because not every application has a page at `/`. A middleware may respond
        instead of the service, so if the route has a secret test token, another request sends that token to
        bypass the middlewares."""
        try:
            responses = [self.past_middlewares(route).request(route.test_url)] if route.token else []
            responses.append(self.visitor(route).request(route.test_url))
        except socket.timeout:
            return RouteProblem.TIMEOUT
        except (OSError, http.client.HTTPException):
            return RouteProblem.NO_RESPONSE
        return self.problem_in(route, responses)

    def problem_in(self, route: Route, responses: Sequence[Response]) -> Optional[RouteProblem]:
        """Returns the problem that the responses to a route's test requests show, if any. If the route has a
        test token, the first response has bypassed the middlewares."""
        first = responses[0]
        last = responses[-1]
        if self.is_refusal(last):
            return None

        is_routed = "traefik" in last.headers.get("Via", "")
        lacks_test_route = route.token and CHECK_HEADER not in first.headers
        if not is_routed or lacks_test_route:
            return RouteProblem.NO_ROUTE
        # This header identifies the service that has responded, or the fallback for an unavailable service.
        if last.headers.get(ID_HEADER) == UNAVAILABLE_ID:
            return RouteProblem.NO_ROUTE
        if last.headers.get(ID_HEADER, "") not in (route.ids or ("",)):
            return RouteProblem.OTHER_SERVICE
        if any(map(is_from_proxy, responses)):
            return RouteProblem.NOT_LISTENING
        if any(response.status in (502, 504) for response in responses) and not route.allows_5xx:
            return RouteProblem.BAD_GATEWAY
        return None

    def visitor(self, route: Route) -> Visitor:
        """Returns an HTTP client that requests the route's host through the proxy, past any maintenance
        page."""

        def connect() -> http.client.HTTPConnection:
            connection = http.client.HTTPConnection(route.host)
            connection.sock = self.connect(route.host)
            return connection

        return Visitor(connect, {"X-Forwarded-Proto": "https"}, repeat_with=pass_for)

    def past_middlewares(self, route: Route) -> Visitor:
        """Returns an HTTP client that bypasses the route's middlewares with the secret test token."""
        visitor = self.visitor(route)
        return replace(visitor, headers={**visitor.headers, CHECK_HEADER: route.token}, method="HEAD")

    def connect(self, host: str) -> socket.socket:
        """Opens a socket to the proxy. Uses TLS for `host`, unless the connection bypasses a load balancer
        that terminates TLS."""
        port = max(int(port.name.partition("/")[0]) for port in self.spec.ports)
        plain = socket.create_connection((self.via, 443) if self.via else ("127.0.0.1", port), self.seconds)
        if not self.is_direct and not self.via:
            return plain
        return unverified_tls().wrap_socket(plain, server_hostname=host)

    def certificate(self, host: str) -> bytes:
        """Returns the host's certificate in DER; empty if it has none yet."""
        try:
            with self.connect(host) as connection:
                der = connection.getpeercert(True) if isinstance(connection, ssl.SSLSocket) else None
        except OSError:
            return b""
        return der if der and b"TRAEFIK DEFAULT CERT" not in der else b""


def accepts_https(address: str) -> bool:
    """Returns whether this manager can connect to port 443 of an address."""
    with suppress(OSError), socket.create_connection((address, 443), SHORT_SECONDS):
        return True
    return False


def expiry_of(certificate: bytes) -> Optional[float]:
    """Returns when a certificate in DER expires, or None if that is after 2049."""
    validity = VALIDITY.search(certificate)
    if not validity:
        return None
    year, *rest = map(int, validity.groups())
    return calendar.timegm((2000 + year, *rest))


@cache
def unverified_tls() -> ssl.SSLContext:
    """Returns a TLS context that accepts any certificate. Traefik may still serve its default certificate,
    and requests go only to the cluster itself."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    return context


def addresses_of(host: str) -> list[str]:
    """Returns the IPv4 addresses of a host name, or an empty list if the name does not resolve."""
    try:
        return socket.gethostbyname_ex(host)[2]
    except (OSError, UnicodeError):
        return []
