"""Tests a stack's URLs by sending requests to the Traefik proxy on this manager.
components/network/url-check.ts tests the same URLs from outside the cluster."""

import http.client
import socket
import ssl
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import dataclass
from enum import Enum, auto
from typing import Optional

from deploy.console import Console
from model.spec import ServiceSpec
from model.traefik import CHECK_HEADER, ID_HEADER, Route
from shared.progress import wait_until
from shared.service_labels import INGRESS_LABEL

CERTIFICATE_SECONDS, REQUEST_SECONDS = 90, 20
AT_A_TIME = 8


class Problem(Enum):
    NO_ANSWER = auto()
    NO_ROUTE = auto()
    OTHER_SERVICE = auto()
    NOT_LISTENING = auto()


@dataclass(frozen=True)
class Response:
    status: int
    headers: http.client.HTTPMessage
    # The start of the response body, if the status is 503.
    body: bytes


@dataclass(frozen=True)
class Proxy:
    console: Console
    spec: ServiceSpec

    @property
    def is_direct(self) -> bool:
        return self.spec.label(INGRESS_LABEL) == "direct"

    @property
    def address(self) -> str:
        """The ingress's public address, from a label of the proxy. It can be empty for an ingress that has
        not been redeployed since an upgrade."""
        return self.spec.label(f"{INGRESS_LABEL}.address")

    def problems(self, routes: Sequence[Route]) -> Mapping[Route, Problem]:
        with ThreadPoolExecutor(AT_A_TIME) as pool:
            found = zip(routes, pool.map(self.problem_of, routes))
            return {route: problem for route, problem in found if problem}

    def problem_of(self, route: Route) -> Optional[Problem]:
        """Sends a test request to a route, and returns the problem if there is one. Any response from the
        service counts as success, because not every application has a page at `/`. A middleware may respond
        instead of the service, so if the route has a secret test token, another request sends that token to
        bypass the middlewares."""
        try:
            responses = [self.request("HEAD", route, {CHECK_HEADER: route.token})] if route.token else []
            responses.append(self.request("GET", route, {}))
        except (OSError, http.client.HTTPException):
            return Problem.NO_ANSWER
        first, last = responses[0], responses[-1]
        if "traefik" not in last.headers.get("Via", "") or (
            route.token and CHECK_HEADER not in first.headers
        ):
            return Problem.NO_ROUTE
        if last.headers.get(ID_HEADER, "") not in (route.ids or ("",)):
            return Problem.OTHER_SERVICE
        if any(found.status in (502, 504) or found.body.startswith(b"no available") for found in responses):
            return Problem.NOT_LISTENING
        return None

    def request(self, method: str, route: Route, headers: Mapping[str, str]) -> Response:
        with closing(http.client.HTTPConnection(route.host)) as connection:
            connection.sock = self.connect(route.host)
            connection.request(method, route.path, headers={"X-Forwarded-Proto": "https", **headers})
            response = connection.getresponse()
            body = response.read(30) if response.status == 503 else b""
            return Response(response.status, response.headers, body)

    def connect(self, host: str) -> socket.socket:
        port = max(int(port.name.partition("/")[0]) for port in self.spec.ports)
        plain = socket.create_connection(("127.0.0.1", port), REQUEST_SECONDS)
        if not self.is_direct:
            return plain
        # The certificate is not verified: Traefik may still serve its default certificate, and the connection
        # never leaves this host.
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        return context.wrap_socket(plain, server_hostname=host)

    def await_certificates(self, routes: Sequence[Route]) -> None:
        """Waits until Traefik has certificates for the host names whose DNS records point to this host."""
        hosts = sorted({route.host for route in routes}) if self.is_direct else []
        lacking = [host for host in hosts if not self.has_certificate(host)]
        coming = [host for host in lacking if self.address in addresses_of(host)]
        wait_until(
            self.console.who,
            CERTIFICATE_SECONDS,
            "the certificates",
            lambda: all(map(self.has_certificate, coming)),
        )
        for host in (host for host in coming if not self.has_certificate(host)):
            self.console.warn(
                f"{host} has no certificate yet; 'docker service logs {self.spec.name}' says why"
            )

    def has_certificate(self, host: str) -> bool:
        try:
            with self.connect(host) as connection:
                shown = connection.getpeercert(True) if isinstance(connection, ssl.SSLSocket) else None
        except OSError:
            return False
        return shown is not None and b"TRAEFIK DEFAULT CERT" not in shown


def addresses_of(host: str) -> list[str]:
    try:
        return socket.gethostbyname_ex(host)[2]
    except OSError:
        return []
