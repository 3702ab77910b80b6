"""Requests the host names of a stack from the proxy on this manager."""

import http.client
import socket
import ssl
from collections.abc import Sequence
from contextlib import closing
from dataclasses import dataclass
from typing import Optional

from deploy.console import Console
from deploy.model.spec import ServiceSpec
from deploy.model.swarm import Availability, Swarm
from deploy.plan.operations import Route
from deploy.plan.routes import VERSION_HEADER
from shared.engine import ask
from shared.progress import wait_until
from shared.service_labels import INGRESS_LABEL

# The answer of Traefik's noop service.
NOOP_STATUS = 418
ROUTE_SECONDS, CERTIFICATE_SECONDS, REQUEST_SECONDS = 60, 90, 20


@dataclass(frozen=True)
class Proxy:
    console: Console
    spec: ServiceSpec

    def unanswered(self, swarm: Swarm, routes: Sequence[Route]) -> list[str]:
        """Waits until each route leads to its service. Returns why some do not."""
        manager = swarm.node(ask("GET", "/info")["Swarm"]["NodeID"])
        if manager and manager.availability is Availability.DRAIN:
            self.console.warn("the routes were not tried, as the first manager is drained and has no proxy")
            return []

        def problems() -> list[str]:
            found = ((route.host, self.problem_of(route)) for route in routes)
            return [f"https://{host} does not answer: {problem}" for host, problem in found if problem]

        what = "the proxy to reach the services"
        return [] if wait_until(self.console.who, ROUTE_SECONDS, what, lambda: not problems()) else problems()

    def problem_of(self, route: Route) -> Optional[str]:
        """Any answer of the service itself counts: not every application has a page at `/`."""
        try:
            versioned, _ = self.request(route.host, {VERSION_HEADER: route.version})
            response, body = self.request(route.host, {})
        except (OSError, http.client.HTTPException) as error:
            return f"the proxy gives no answer ({error}); see 'docker service ps {self.spec.name}'"
        if versioned.status != NOOP_STATUS or "traefik" not in (response.getheader("Via") or ""):
            return f"the proxy has no route for it; 'docker service logs {self.spec.name}' says why"
        if response.status in (502, 504) or body.startswith(b"no available server"):
            return (
                f"nothing listens where services.{route.key}.x-ports leads; name the container's port, and"
                " let the program listen on 0.0.0.0"
            )
        return None

    def request(self, host: str, headers: dict[str, str]) -> tuple[http.client.HTTPResponse, bytes]:
        """Returns the proxy's response, and how its body begins if the status is 503."""
        with closing(http.client.HTTPConnection(host)) as connection:
            connection.sock = self.connect(host)
            connection.request("GET", "/", headers={"X-Forwarded-Proto": "https", **headers})
            response = connection.getresponse()
            return response, response.read(30) if response.status == 503 else b""

    def connect(self, host: str) -> socket.socket:
        port = max(int(port.name.partition("/")[0]) for port in self.spec.ports)
        plain = socket.create_connection(("127.0.0.1", port), REQUEST_SECONDS)
        if self.spec.label(INGRESS_LABEL) != "direct":
            return plain
        # The certificate may still be Traefik's own, and the connection does not leave this host.
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        return context.wrap_socket(plain, server_hostname=host)

    def await_certificates(self, routes: Sequence[Route]) -> None:
        """Waits for the certificates of the names that lead here, and warns of those that have none."""
        address = self.spec.label(f"{INGRESS_LABEL}.address")
        lacking = [route.host for route in routes if address and not self.has_certificate(route.host)]
        coming = [host for host in lacking if address in addresses_of(host)]
        wait_until(
            self.console.who,
            CERTIFICATE_SECONDS,
            "the certificates",
            lambda: all(map(self.has_certificate, coming)),
        )
        for host in lacking:
            if host not in coming:
                self.console.warn(
                    f"{host} does not lead here yet. Set its A record to {address}: the proxy then gets its"
                    " certificate by itself"
                )
            elif not self.has_certificate(host):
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
