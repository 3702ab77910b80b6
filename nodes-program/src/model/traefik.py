"""Reads the labels that configure Traefik, and the URLs of `x-ports` that those labels implement:
https://doc.traefik.io/traefik/reference/routing-configuration/other-providers/swarm/"""

import re
from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass
from typing import NamedTuple

from model.spec import ServiceSpec
from shared.service_labels import ALLOW_4XX_LABEL, ALLOW_5XX_LABEL, ROUTE_IDS_LABEL, ROUTES_LABEL

INGRESS_NETWORK = "zz-ingress"
# The response header that identifies the service whose router matched the request.
ID_HEADER = "X-Route-Id"
# Its value if that service has no task. components/network/url-check.ts has the same.
UNAVAILABLE_ID = "unavailable"
# The header for the deployment's test requests. If it contains the route's token, Traefik skips the user's
# middlewares and passes the request straight to the service.
CHECK_HEADER = "X-Route-Check"

HTTP_ROUTER = "http.routers"
HTTP_MIDDLEWARE = "http.middlewares"
# The options of a middleware that responds to every request with 503.
REJECT_WITH_503 = {"ipAllowList.sourceRange": "0.0.0.0/32", "ipAllowList.rejectStatusCode": "503"}
LABEL = re.compile(r"traefik\.((?:http|tcp|udp)\.\w+)\.([^.]+)\.(.+)", re.IGNORECASE)
# Maps each Traefik option that refers to another Traefik object to the kind of that object.
REFERENCES = {
    "middlewares": re.compile(r"(chain\.)?middlewares(\[\d+\])?"),
    "services": re.compile(r"(errors\.|mirroring\.|failover\.)?service|failover\.fallback|.+\[\d+\]\.name"),
    "serverstransports": re.compile(r"loadbalancer\.serverstransport"),
}


class Name(NamedTuple):
    """The name of a router, service, middleware or transport. Traefik has one namespace for each kind."""

    # The protocol and type of the object, such as `http.routers`.
    kind: str
    name: str

    def __str__(self) -> str:
        return f"traefik.{self.kind}.{self.name}"

    @property
    def is_router(self) -> bool:
        return self.kind.endswith(".routers")

    def scoped_to(self, service: str) -> "Name":
        return Name(self.kind, f"{self.name}--{service}")


# The options of each Traefik object, spelled as in the labels.
Objects = Mapping[Name, Mapping[str, str]]


@dataclass(frozen=True)
class Route:
    # The host and optional path, such as `shop.example.com/api`.
    url: str
    # The name of the swarm service that the URL leads to.
    service: str
    # The values that the response header X-Route-Id may have; each identifies a service that may respond at
    # this URL. Empty for a service that was deployed without the route-ids label.
    ids: tuple[str, ...]
    # The token for CHECK_HEADER. Empty unless this deployment has written the route's labels.
    token: str = ""
    allows_5xx: bool = False
    allows_4xx: bool = False
    # Whether a middleware of the user may respond in place of the service.
    has_middlewares: bool = False

    @property
    def as_json(self) -> Mapping[str, object]:
        """The route as JSON, in the form of `Route` in components/network/url-check.ts."""
        return {
            "url": f"https://{self.url}",
            "service": self.service,
            "ids": self.ids,
            "allows5xx": self.allows_5xx,
            "allows4xx": self.allows_4xx,
        }

    @property
    def host(self) -> str:
        """The host name to send a test request to. For a wildcard route, `*` is replaced with an example
        name."""
        return self.url.partition("/")[0].replace("*", "ingress-check")

    @property
    def test_url(self) -> str:
        return f"https://{self.host}/{self.url.partition('/')[2]}"


def urls_of(spec: ServiceSpec) -> list[str]:
    return spec.label(ROUTES_LABEL).split()


def urls_in(spec: ServiceSpec, label: str) -> set[str]:
    """Returns the URLs or ports that a label of the service or of its containers lists."""
    container_labels = spec.template.container.get("Labels") or {}
    words = f"{spec.label(label)} {container_labels.get(label, '')}".lower().replace(",", " ").split()
    return {word.removeprefix("https://").rstrip("/") for word in words}


def routes_of(spec: ServiceSpec, token: str = "") -> list[Route]:
    """Returns a route for each URL in a service's labels. The labels that allow HTTP errors list URLs, or
    have `true` for all URLs.

    token: the header value with which test requests bypass the user's middlewares."""
    ids = tuple(spec.label(ROUTE_IDS_LABEL).split())
    return [
        Route(
            url,
            spec.name,
            ids,
            token,
            allows_5xx=bool({"true", url.lower()} & urls_in(spec, ALLOW_5XX_LABEL)),
            allows_4xx=bool({"true", url.lower()} & urls_in(spec, ALLOW_4XX_LABEL)),
            # The first one sets ID_HEADER.
            has_middlewares="," in option(options_of_router(spec, url), "middlewares"),
        )
        for url in urls_of(spec)
    ]


def router_of(url: str) -> Name:
    """Returns the name that applications/stack/compose/translate/routes.ts gives to the router of a URL."""
    return Name(HTTP_ROUTER, url.replace("*", "").replace(".", "_").replace("/", "__"))


def options_of_router(spec: ServiceSpec, url: str) -> Mapping[str, str]:
    objects = objects_of(spec)
    return objects.get(router_of(url).scoped_to(spec.name)) or objects.get(router_of(url), {})


def routed_ports(spec: ServiceSpec) -> list[int]:
    return sorted({port_of(spec, url) for url in urls_of(spec)} - {0})


def port_of(spec: ServiceSpec, url: str) -> int:
    """Returns the container's port to which the proxy sends the requests for a URL, or 0 if it is unknown."""
    router = options_of_router(spec, url)
    service = objects_of(spec).get(Name("http.services", option(router, "service")), {})
    port = option(service, "loadbalancer.server.port")
    return int(port) if port.isdecimal() else 0


def token_in(spec: ServiceSpec) -> str:
    """Returns the token for CHECK_HEADER that a deployed service's labels have, if any."""
    match = re.search(rf"Header\(`{CHECK_HEADER}`, `(\w+)`\)", " ".join(spec.labels.values()))
    return match[1] if match else ""


def is_enabled(spec: ServiceSpec) -> bool:
    return option(spec.labels, "traefik.enable").lower() in ("true", "t", "1")


def objects_of(spec: ServiceSpec) -> Objects:
    """Parses a service's `traefik.*` labels into the options of each router, service and middleware.

    A label's key has the form `traefik.KIND.NAME.OPTION`, where KIND is, for example, `http.routers`."""
    objects: dict[Name, dict[str, str]] = defaultdict(dict)
    for key, value in spec.labels.items():
        if match := LABEL.fullmatch(key):
            objects[Name(match[1].lower(), match[2])][match[3]] = value
    return dict(objects)


def hosts_in_rules(spec: ServiceSpec) -> set[str]:
    """Returns the host names in the rules of a service's routers, whether they come from `x-ports` or from
    the user's own labels. applications/ingress/served-hosts.ts has the same pattern."""
    routers = (options for name, options in objects_of(spec).items() if name.is_router and is_enabled(spec))
    rules = " ".join(option(options, "rule") for options in routers).lower()
    return set(re.findall(r"""\bhost(?:sni)?\(\s*[`"]([\w.-]+)""", rules))


def with_objects(spec: ServiceSpec, objects: Objects) -> ServiceSpec:
    """Returns the spec with its Traefik labels replaced by the labels of `objects`."""
    others = {key: value for key, value in spec.labels.items() if not LABEL.fullmatch(key)}
    labels = {f"{name}.{key}": value for name, options in objects.items() for key, value in options.items()}
    return spec.changed(Labels={**others, **labels})


def option(options: Mapping[str, str], key: str) -> str:
    """Returns an option's value, ignoring the case of its key as Traefik does. `key` must be in lower
    case."""
    return next((value for written, value in options.items() if written.lower() == key), "")


def with_option(options: Mapping[str, str], key: str, value: str) -> Mapping[str, str]:
    return {**{written: old for written, old in options.items() if written.lower() != key}, key: value}


def priority_of(router: Mapping[str, str]) -> int:
    """Returns a router's priority. If several routers match a request, Traefik uses the router with the
    highest priority.

    The default priority is the length of the router's rule."""
    written = re.fullmatch(r"-?\d+", option(router, "priority"))
    return (int(written[0]) if written else 0) or len(option(router, "rule"))


def referred_names(owner: Name, key: str, value: str) -> list[Name]:
    """Returns the names of the Traefik objects that an option's value refers to.

    owner: the object that has the option `key`. For example, an HTTP router's `middlewares=auth,gzip@swarm`
    refers to the HTTP middlewares `auth` and `gzip`."""
    protocol = owner.kind.partition(".")[0]
    kinds = (f"{protocol}.{kind}" for kind, pattern in REFERENCES.items() if pattern.fullmatch(key.lower()))
    return [Name(kind, entry.strip().removesuffix("@swarm")) for kind in kinds for entry in value.split(",")]
