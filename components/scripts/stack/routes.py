"""Holds the host names of a stack against the ingress, and asks the proxy for each of them. The labels are
those of components/network/ingress.ts."""

import hashlib
import http.client
import json
import socket
import ssl
from collections.abc import Iterator
from contextlib import closing
from typing import Optional

from shared.engine import Json, ask
from shared.progress import retry, wait_until
from stack.objects import STACK_LABEL, Stack, label

INGRESS_LABEL = "digitalocean-swarm.ingress"
ROUTES_LABEL = "digitalocean-swarm.routes"
INGRESS_NETWORK = "zz-ingress"
VERSION_HEADER, NOOP_STATUS = "X-Route-Version", 418
ROUTE_SECONDS, CERTIFICATE_SECONDS, REQUEST_SECONDS = 60, 90, 20


class Routes:
    """The host names of a stack's services. Making it gives the services the labels of mark()."""

    def __init__(self, stack: Stack, compose: Json) -> None:
        self.stack = stack
        deploys = {key: service["deploy"] for key, service in compose["services"].items()}
        self.keys = {
            host: key for key, one in deploys.items() for host in one["labels"].get(ROUTES_LABEL, "").split()
        }
        self.serving = [host for host, key in self.keys.items() if deploys[key].get("replicas") != 0]
        self.versions = {host: mark(host, deploys[key]["labels"]) for host, key in self.keys.items()}
        self.own = any(INGRESS_LABEL in one["labels"] for one in deploys.values())
        services = retry(stack.who, lambda: ask("GET", "/services")) if self.keys or self.own else []
        self.others = [one for one in services or [] if label(one, STACK_LABEL) != stack.name]
        self.ingress: Json = next((one for one in self.others if label(one, INGRESS_LABEL)), {})

    def obstacles(self) -> Iterator[str]:
        if self.own and self.ingress:
            yield f"the swarm has an ingress already, {label(self.ingress, STACK_LABEL)}; keep that name"
        if self.keys and not self.ingress:
            yield (
                "x-ports: the swarm has no ingress; add `ingress` to the cluster's configuration, or a"
                " SwarmIngress"
            )
            return
        owners = {
            host: one["Spec"]["Name"] for one in self.others for host in label(one, ROUTES_LABEL).split()
        }
        for host, key in self.keys.items():
            domain = label(self.ingress, f"{INGRESS_LABEL}.domain")
            if host in owners:
                yield (
                    f"services.{key}.x-ports: {owners[host]} has the name {host}; take another one, or free"
                    " it in an earlier deployment"
                )
            elif domain and domain not in (host, host.partition(".")[2]):
                yield (
                    f"services.{key}.x-ports: the certificate is for {domain} and *.{domain}, and not for"
                    f" {host}; take such a name"
                )

    def failures(self) -> list[str]:
        """Waits until the proxy of this manager has an answer for each name. Returns why it has none."""
        if not self.serving or not self.is_here():
            return []

        def faults() -> list[str]:
            found = {host: self.fault_of(host) for host in self.serving}
            return [f"https://{host} does not answer: {fault}" for host, fault in found.items() if fault]

        if wait_until(self.stack.who, ROUTE_SECONDS, "the proxy to reach the services", lambda: not faults()):
            return []
        return faults()

    def is_here(self) -> bool:
        here = ask("GET", "/info")["Swarm"]["NodeID"]
        if ask("GET", f"/nodes/{here}")["Spec"]["Availability"] != "drain":
            return True
        self.stack.say("warning: the routes were not tried, as the first manager is drained and has no proxy")
        return False

    def connect(self, host: str) -> socket.socket:
        ports = [one["PublishedPort"] for one in self.ingress["Spec"]["EndpointSpec"]["Ports"]]
        plain = socket.create_connection(("127.0.0.1", max(ports)), REQUEST_SECONDS)
        if label(self.ingress, INGRESS_LABEL) != "direct":
            return plain
        # The certificate may still be Traefik's own, and the connection does not leave this host.
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        return context.wrap_socket(plain, server_hostname=host)

    def request(self, host: str, headers: dict[str, str]) -> tuple[http.client.HTTPResponse, bytes]:
        """Returns the proxy's answer, and how its body begins if the status is 503."""
        with closing(http.client.HTTPConnection(host)) as connection:
            connection.sock = self.connect(host)
            connection.request("GET", "/", headers={"X-Forwarded-Proto": "https", **headers})
            answer = connection.getresponse()
            return answer, answer.read(30) if answer.status == 503 else b""

    def fault_of(self, host: str) -> Optional[str]:
        """Any answer of the service itself counts: not every application has a page at `/`."""
        proxy = self.ingress["Spec"]["Name"]
        try:
            marked, _ = self.request(host, {VERSION_HEADER: self.versions[host]})
            answer, body = self.request(host, {})
        except (OSError, http.client.HTTPException) as error:
            return f"the proxy gives no answer ({error}); see 'docker service ps {proxy}'"
        if marked.status != NOOP_STATUS or "traefik" not in (answer.getheader("Via") or ""):
            return f"the proxy has no route for it; 'docker service logs {proxy}' says why"
        if answer.status in (502, 504) or body.startswith(b"no available server"):
            return (
                f"nothing listens where services.{self.keys[host]}.x-ports leads; name the container's"
                " port, and let the program listen on 0.0.0.0"
            )
        return None

    def await_certificates(self) -> None:
        """Waits for the certificates of the names that lead here, and warns of those that have none."""
        address = label(self.ingress, f"{INGRESS_LABEL}.address") if self.serving else ""
        lacking = [host for host in self.serving if address and not self.has_certificate(host)]
        coming = [host for host in lacking if address in addresses_of(host)]
        wait_until(
            self.stack.who,
            CERTIFICATE_SECONDS,
            "the certificates",
            lambda: all(map(self.has_certificate, coming)),
        )
        for host in lacking:
            if host not in coming:
                self.stack.say(
                    f"warning: {host} does not lead here yet. Set its A record to {address}: the proxy then"
                    " gets its certificate by itself"
                )
            elif not self.has_certificate(host):
                self.stack.say(
                    f"warning: {host} has no certificate yet; 'docker service logs"
                    f" {self.ingress['Spec']['Name']}' says why"
                )

    def has_certificate(self, host: str) -> bool:
        try:
            with self.connect(host) as connection:
                shown = connection.getpeercert(True) if isinstance(connection, ssl.SSLSocket) else None
        except OSError:
            return False
        return shown is not None and b"TRAEFIK DEFAULT CERT" not in shown


def mark(host: str, labels: dict[str, str]) -> str:
    """Adds a route that only a request with a hash of the service's labels takes, and returns that hash.
    Until Traefik answers it, the other routes may be those of the last deployment."""
    own = {key: value for key, value in labels.items() if key.startswith("traefik.")}
    version = hashlib.sha256(json.dumps(own, sort_keys=True).encode()).hexdigest()[:12]
    router = f"traefik.http.routers.{host.replace('.', '_')}__version"
    labels[f"{router}.rule"] = f"Host(`{host}`) && Header(`{VERSION_HEADER}`, `{version}`)"
    labels[f"{router}.service"] = "noop@internal"
    labels[f"{router}.priority"] = "1000000"
    return version


def addresses_of(host: str) -> list[str]:
    try:
        return socket.gethostbyname_ex(host)[2]
    except OSError:
        return []
