"""Describes the internal service that is a stack's maintenance page. The page is on while that service
exists.

The service has a copy of each of the stack's routers, which ranks just above the original, and responds with
503. The status needs only these labels. The service's tasks add the text of the page.

A copy does not match a request with the pass, so a check takes the route that visitors take without the page.
The proxy removes the pass from each request: see components/applications/ingress/traefik.ts.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from model.hashing import hash_of
from model.spec import ServiceSpec
from model.traefik import (
    HTTP_MIDDLEWARE,
    HTTP_ROUTER,
    ID_HEADER,
    INGRESS_NETWORK,
    REJECT_WITH_503,
    Name,
    Objects,
    is_enabled,
    objects_of,
    option,
    priority_of,
    with_objects,
)
from shared.service_labels import INGRESS_LABEL, OWNER_LABEL, STACK_LABEL, UNAVAILABLE_LABEL, VERSION_LABEL

# The value of ID_HEADER in the page, and of UNAVAILABLE_LABEL on its service. components/network/ingress.ts
# has both constants too.
PAGE_ID = "maintenance-page"
PASS_HEADER = "X-Route-Pass"

PORT = 8080
RETRY_AFTER_SECONDS = 60
MEMORY_BYTES = 128 * 2**20
# Above the catch-all router of a user.
PROBE_PRIORITY = 1_000_000
HTML = (
    "<!doctype html><html lang=en><meta charset=utf-8>"
    '<meta name=viewport content="width=device-width"><title>Down for maintenance</title>'
    '<body style="font-family: sans-serif; text-align: center; margin: 20vh 1em">'
    "<h1>Down for maintenance</h1><p>We will be back soon.</p></body></html>"
)
HAPROXY_CONFIG = f"""global
  maxconn 1000
  nbthread 1
defaults
  mode http
  timeout client 10s
frontend page
  bind :{PORT}
  http-request return status 503 content-type text/html string '{HTML}'
"""
SERVE_PAGE = 'printf %s "$0" >/dev/shm/page.cfg && exec haproxy -W -db -f /dev/shm/page.cfg'

Router = Mapping[str, str]


def pass_of(swarm_created_at: str) -> str:
    """Returns the value of PASS_HEADER for all pages of a swarm. Only users with access to the Docker API
    know the swarm's creation time. The pass is not random, because a check must also get past a page that the
    proxy still shows just after its service was removed."""
    return hash_of([swarm_created_at, PAGE_ID])


def service_name_of(stack: str) -> str:
    """The stack's own name could make the service's name too long."""
    return f"digitalocean-swarm-{PAGE_ID}-{hash_of(stack)}"


def probe_host_of(stack: str) -> str:
    """Returns a host name at which the proxy shows whether it has the page, without asking an application."""
    return f"{service_name_of(stack)}.invalid"


def routers_of(spec: ServiceSpec) -> list[Router]:
    """Returns the HTTP routers that the proxy reads from a service's labels."""
    objects = objects_of(spec).items() if is_enabled(spec) else ()
    return [options for name, options in objects if name.kind == HTTP_ROUTER and option(options, "rule")]


@dataclass(frozen=True)
class MaintenancePage:
    stack: str
    # The services of all stacks that have routers.
    services: Sequence[ServiceSpec]
    proxy: ServiceSpec
    # The HAProxy image of the proxy's stack, which the proxy's nodes have already.
    image: str
    secret_pass: str

    @property
    def name(self) -> str:
        return service_name_of(self.stack)

    def spec(self, owner: str, kept: Objects) -> ServiceSpec:
        """Returns the page's service. With the stack's label and its `owner`, the service is removed with the
        stack.

        kept: Traefik objects of the running page, whose routers stay even if the stack lacks them."""
        routers = {name: options for name, options in kept.items() if name.is_router}
        routers.update(self.routers())
        hidden = {UNAVAILABLE_LABEL: PAGE_ID}
        container = {
            "Image": self.image,
            "Command": ["sh", "-c", SERVE_PAGE, HAPROXY_CONFIG],
            "User": "65534",
            "Labels": hidden,
            "StopSignal": "SIGTERM",
        }
        template = {
            "ContainerSpec": container,
            "Resources": {"Limits": {"MemoryBytes": MEMORY_BYTES}},
            "Placement": {"Constraints": list(self.proxy.template.constraints)},
            # A stack without routers must not keep the ingress from being removed.
            "Networks": [{"Target": INGRESS_NETWORK}] if routers else [],
        }
        labels = {
            **hidden,
            STACK_LABEL: self.stack,
            OWNER_LABEL: owner,
            VERSION_LABEL: hash_of(template),
            "traefik.enable": str(bool(routers)).lower(),
            # With a virtual IP, Traefik keeps the routers even while the service has no task.
            "traefik.swarm.lbswarm": "true",
        }

        body = {
            "Name": self.name,
            "Labels": labels,
            "Mode": {"Global": {}},
            "TaskTemplate": template,
            "EndpointSpec": {"Mode": "vip"},
        }
        return with_objects(ServiceSpec(body), {**self.responders(), **routers})

    def responders(self) -> Objects:
        """Returns the middlewares that make the response, in their order, and the source of its text."""
        return {
            Name(HTTP_MIDDLEWARE, f"{self.name}-headers"): {
                f"headers.customResponseHeaders.{ID_HEADER}": PAGE_ID,
                "headers.customResponseHeaders.Cache-Control": "no-store",
                "headers.customResponseHeaders.Retry-After": str(RETRY_AFTER_SECONDS),
            },
            # This middleware keeps the status even if no task responds.
            Name(HTTP_MIDDLEWARE, f"{self.name}-text"): {
                "errors.status": "503",
                "errors.service": self.name,
                "errors.query": "/",
            },
            Name(HTTP_MIDDLEWARE, f"{self.name}-status"): REJECT_WITH_503,
            Name("http.services", self.name): {"loadBalancer.server.url": f"http://tasks.{self.name}:{PORT}"},
        }

    def routers(self) -> Iterator[tuple[Name, Router]]:
        """Yields the page's routers. The name of a copy stays the same as long as its original does."""
        originals = [
            router for spec in self.services if spec.stack == self.stack for router in routers_of(spec)
        ]
        probe = {"rule": f"Host(`{probe_host_of(self.stack)}`)", "priority": str(PROBE_PRIORITY)}
        for original in [*originals, probe] if originals else ():
            yield Name(HTTP_ROUTER, f"{self.name}-{hash_of(original)}"), self.copy_of(original)

    def copy_of(self, original: Router) -> Router:
        """Returns a router that takes the visitors of `original`, and no visitors of another stack."""
        # Traefik takes a priority of 0 for the default.
        priority = priority_of(original) + 1 or 1
        syntax = option(original, "rulesyntax")
        # Traefik may pick any of the routers with the same priority.
        ties = {
            option(router, "rule")
            for spec in self.services
            if spec.stack != self.stack and spec.replicas
            for router in routers_of(spec)
            if priority_of(original) < priority_of(router) <= priority
            if option(router, "rulesyntax") == syntax
        }
        conditions = [
            f"({option(original, 'rule')})",
            f"!{'Headers' if syntax == 'v2' else 'Header'}(`{PASS_HEADER}`, `{self.secret_pass}`)",
            *(f"!({rule})" for rule in sorted(ties)),
        ]

        return {
            **{key: value for key, value in original.items() if key.lower().startswith("entrypoints")},
            **({"rulesyntax": syntax} if syntax else {}),
            **self.tls_of(original),
            "rule": " && ".join(conditions),
            "priority": str(priority),
            "middlewares": ",".join(name.name for name in self.responders() if name.kind == HTTP_MIDDLEWARE),
            "service": self.name,
        }

    def tls_of(self, original: Router) -> Router:
        """Returns the TLS settings of a router without its certificate resolver. The original orders the
        certificates, because Traefik logs the rule of a failed order, and a copy's rule has the pass."""
        if any(key.lower().startswith("tls") for key in original):
            is_tls = option(original, "tls").lower() != "false"
            options = option(original, "tls.options")
        else:
            is_tls = self.proxy.label(INGRESS_LABEL) == "direct"
            flags = " ".join(self.proxy.template.container.get("Args") or [])
            options = "".join(re.findall(r"(?i)--entryPoints\.https\.http\.tls\.options=(\S+)", flags)[-1:])

        if not is_tls:
            return {}
        return {"tls.options": options} if options else {"tls": "true"}
