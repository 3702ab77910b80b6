"""Rewrites the Traefik labels of a stack, so that they cannot disturb another stack and can be checked.

Traefik drops a router or middleware that two swarm services define differently. If two swarm services define
the same Traefik service, it balances requests across both. So a name that is already taken gets the swarm
service's name as a suffix, and keeps that suffix in later deployments.

Every other name stays unchanged, so that other stacks can refer to it. The suffix lets a renamed service run
beside the old service.

Each URL has a second router without the user's middlewares, for HEAD requests with a secret header. Otherwise
a login would hide a wrong port from the check.
"""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence

from model.hashing import hash_of
from model.spec import ServiceSpec
from model.swarm import Swarm
from model.traefik import (
    CHECK_HEADER,
    HTTP_MIDDLEWARE,
    HTTP_ROUTER,
    ID_HEADER,
    Name,
    Objects,
    is_enabled,
    objects_of,
    option,
    priority_of,
    referred_names,
    router_of,
    urls_of,
    with_objects,
    with_option,
)
from model.visible_names import VisibleNames, definition_hash
from shared.service_labels import INGRESS_LABEL, ROUTE_IDS_LABEL

CHECK_PRIORITY = 1_000_000

Renames = Mapping[Name, Name]


def publish(
    swarm: Swarm, specs: Mapping[str, ServiceSpec], existing: Sequence[VisibleNames]
) -> Mapping[str, ServiceSpec]:
    """Returns the specs with their final Traefik labels: names that are taken get a suffix, and each URL gets
    a router for the deployment's test requests.

    specs: keyed by compose service name.
    existing: the names that the swarm's services already define."""
    enabled = {
        spec.name: spec for spec in specs.values() if is_enabled(spec) and not spec.label(INGRESS_LABEL)
    }
    objects = {name: without_unmatched_routers(spec) for name, spec in sorted(enabled.items())}
    namespace = Namespace(swarm, existing, frozenset(spec.name for spec in specs.values()))
    renames = namespace.rename_shared(objects)

    # A router that the user has defined in labels may capture requests for a URL in `x-ports`. The URL check
    # after the deployment therefore also accepts a response from any service that has such a router.
    custom = [name for name, spec in enabled.items() if custom_routers(spec).keys() & objects[name].keys()]
    published = {}
    for name, definitions in objects.items():
        spec = enabled[name]
        routers = namespace.rename_routers(name, definitions)
        final = with_checks(spec, namespace.outranking(spec, definitions), token_of(swarm, spec))
        final = renamed(final, {**renames, **routers})
        ids = " ".join(map(route_id, dict.fromkeys([name, *custom])))
        # Write this label's key in lower case. Traefik accepts any case, but the proxy's label filter matches
        # only lower case.
        enable = {"traefik.enable": option(spec.labels, "traefik.enable")}
        published[name] = with_objects(spec, final).with_labels({ROUTE_IDS_LABEL: ids, **enable})
    return {key: published.get(spec.name, spec) for key, spec in specs.items()}


class Namespace:
    """The names of the Traefik objects that exist in the swarm, plus the names that this deployment has
    assigned."""

    def __init__(self, swarm: Swarm, existing: Sequence[VisibleNames], planned: frozenset[str]) -> None:
        """Indexes the Traefik names and router priorities of the `existing` services.

        planned: the names of the services that this deployment updates."""
        self.swarm = swarm
        self.planned = planned
        # For each Traefik object name: the hash of its definition, keyed by the swarm service that defines
        # it.
        self.owners: dict[str, dict[str, str]] = defaultdict(dict)
        # For each URL: the priority of its router, keyed by the swarm service that defines the router.
        self.priorities: dict[str, dict[str, int]] = defaultdict(dict)
        for visible in existing:
            for name, definition in visible.definitions.items():
                self.owners[name][visible.service] = definition
            for url, priority in visible.urls.items():
                self.priorities[url][visible.service] = priority

    def rename_routers(self, service: str, objects: Objects) -> Renames:
        """Returns new names for a service's routers whose names are taken, and reserves the other names.

        A new name has the service's name as a suffix. A router that already has that suffix keeps it."""
        renames = {}
        for name in (name for name in objects if name.is_router):
            if self.owners[str(name)].keys() - {service} or self.owners[str(name.scoped_to(service))]:
                renames[name] = name.scoped_to(service)
            else:
                self.owners[str(name)][service] = ""
        return renames

    def rename_shared(self, objects: Mapping[str, Objects]) -> Renames:
        """Renames each middleware, Traefik service and transport whose name is already taken. The new names
        apply to the whole stack, because any of its services may refer to these objects. Repeats until
        nothing changes, because renaming a middleware changes the definition of each chain that contains
        it."""
        renames: dict[Name, Name] = {}
        while True:
            more = {
                name: name.scoped_to(service)
                for service, definitions in reversed(list(objects.items()))
                for name, options in definitions.items()
                if not name.is_router and name not in renames
                if self.is_taken(name, with_references(name, options, renames))
                or self.owners[str(name.scoped_to(service))]
            }
            if not more:
                return renames
            renames.update(more)

    def is_taken(self, name: Name, options: Mapping[str, str]) -> bool:
        """Returns whether a service outside this deployment has a conflicting Traefik object of this name."""
        others = {digest for service, digest in self.owners[str(name)].items() if service not in self.planned}
        if name.kind.endswith(".services"):
            return bool(others)
        return bool(others - {definition_hash(self.swarm, options)})

    def outranking(self, spec: ServiceSpec, objects: Objects) -> Objects:
        """When a service takes over a URL from another service, gives the new router a higher priority than
        the old router. The old service handles the URL until the new router exists, and again after a
        rollback."""
        changed = dict(objects)
        for url in urls_of(spec):
            former = [priority for name, priority in self.priorities[url].items() if name != spec.name]
            router = objects[router_of(url)]
            if former and priority_of(router) <= max(former):
                changed[router_of(url)] = with_option(router, "priority", str(max(former) + 1))
        return changed


def custom_routers(spec: ServiceSpec) -> Objects:
    """Returns the routers that the user has defined in labels, as opposed to those generated for
    `x-ports`."""
    generated = set(map(router_of, urls_of(spec)))
    return {
        name: options
        for name, options in objects_of(spec).items()
        if name.is_router and name not in generated
    }


def unmatched_routers(spec: ServiceSpec) -> Iterator[Name]:
    """Yields the routers that a service's labels configure without giving them a rule. Such labels have a
    typo, or name a router that `x-ports` generates in another stack. Yields nothing for a service without
    `x-ports`, because that service may rely on Traefik's default rule."""
    for name, options in custom_routers(spec).items() if urls_of(spec) else ():
        if name.kind == HTTP_ROUTER and not option(options, "rule"):
            yield name


def without_unmatched_routers(spec: ServiceSpec) -> Objects:
    unmatched = set(unmatched_routers(spec))
    return {name: options for name, options in objects_of(spec).items() if name not in unmatched}


def renamed(objects: Objects, renames: Renames) -> Objects:
    return {
        renames.get(name, name): with_references(name, options, renames) for name, options in objects.items()
    }


def with_references(name: Name, options: Mapping[str, str], renames: Renames) -> Mapping[str, str]:
    """Returns a Traefik object's options, with each reference to a renamed object updated."""

    def rewrite(key: str, value: str) -> str:
        referred = referred_names(name, key, value)
        is_changed = any(other in renames for other in referred)
        return ",".join(renames.get(other, other).name for other in referred) if is_changed else value

    return {key: rewrite(key, value) for key, value in options.items()}


def route_id(service: str) -> str:
    return hash_of(service)


def token_of(swarm: Swarm, spec: ServiceSpec) -> str:
    """Returns a secret token that changes with the service's Traefik labels, so that a response to it proves
    that Traefik has read the current labels. The token is salted with the swarm's creation time, which only
    users with access to the Docker API know."""
    labels = {key: value for key, value in spec.labels.items() if key.lower().startswith("traefik.")}
    return hash_of([swarm.created_at, spec.name, labels])


def with_checks(spec: ServiceSpec, objects: Objects, token: str) -> Objects:
    """Adds a middleware that puts the service's ID in all responses, and for each URL a router that matches
    only the deployment's test requests."""
    marker = f"route-{route_id(spec.name)}"
    check = f"check-{route_id(spec.name)}"
    routers = {name: options for name, options in objects.items() if name.kind == HTTP_ROUTER}
    added: dict[Name, Mapping[str, str]] = {}
    for name, options in routers.items():
        middlewares = ",".join(filter(None, [marker, option(options, "middlewares")]))
        added[name] = with_option(options, "middlewares", middlewares)
        added[Name(HTTP_MIDDLEWARE, marker)] = response_header(ID_HEADER, route_id(spec.name))

    for number, url in enumerate(urls_of(spec)):
        router = routers[router_of(url)]
        added[Name(HTTP_ROUTER, f"{check}-{number}")] = {
            "rule": f"({option(router, 'rule')}) && Method(`HEAD`) && Header(`{CHECK_HEADER}`, `{token}`)",
            "service": option(router, "service"),
            "priority": str(CHECK_PRIORITY + priority_of(router)),
            "middlewares": check,
        }
        added[Name(HTTP_MIDDLEWARE, check)] = response_header(CHECK_HEADER, "passed")
    return {**objects, **added}


def response_header(name: str, value: str) -> Mapping[str, str]:
    return {f"headers.customResponseHeaders.{name}": value}
