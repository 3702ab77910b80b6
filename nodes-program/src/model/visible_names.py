"""Collects the names of a service that are visible to other stacks: its DNS names on shared networks, and the
names of its Traefik objects."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from model import traefik
from model.hashing import hash_of
from model.service import Lifecycle, Service
from model.spec import ServiceSpec
from model.swarm import Swarm
from model.traefik import INGRESS_NETWORK
from shared.service_labels import EXPLICIT_ALIASES_LABEL, OWNER_LABEL, STACK_LABEL


@dataclass(frozen=True)
class VisibleNames:
    """The names that a service exposes to other stacks. A deployment writes this to disk as JSON for other
    deployments, so it must contain no secrets and only JSON types."""

    service: str
    stack: str
    # The service's aliases on each of its networks, by the network's name.
    aliases: Mapping[str, Sequence[str]]
    # For each network outside the service's stack: the implicit aliases, which the compose file does not list
    # under `aliases`.
    short_names: Mapping[str, Sequence[str]]
    # The container's hostname. It acts like an alias, because Docker resolves it on all of the container's
    # networks.
    hostname: str
    # Whether the service accepts requests. False for a one-off.
    answers: bool
    # The priority of the Traefik router for each of the service's URLs.
    urls: Mapping[str, int]
    # A hash of each Traefik object (such as a router or middleware) that the service defines, keyed by
    # `str(Name)`.
    definitions: Mapping[str, str]
    # The hashes of the rules of the service's Traefik routers.
    rules: Sequence[str]
    # The Traefik objects that the service's labels refer to, each as `str(Name)`.
    references: Sequence[str]

    @property
    def names(self) -> frozenset[str]:
        """The host names by which other services of the same stack can reach the service."""
        aliases = (alias for aliases in self.aliases.values() for alias in aliases)
        return frozenset(name for name in (key_of(self.service, self.stack), self.hostname, *aliases) if name)


def running_visible_names(swarm: Swarm) -> list[VisibleNames]:
    """Returns the DNS names and Traefik names of each service in the swarm."""
    return [
        visible_names_of(swarm, service.spec, accepts_requests(service))
        for service in swarm.services.values()
    ]


def accepts_requests(service: Service) -> bool:
    return service.lifecycle is not Lifecycle.ONE_OFF and not service.has_completed


def visible_names_of(swarm: Swarm, spec: ServiceSpec, answers: bool = True) -> VisibleNames:
    """Returns the DNS names and Traefik names of a service that other stacks can see.
    answers: whether the service accepts requests."""
    aliases = aliases_of(swarm, spec)
    objects = traefik.objects_of(spec) if traefik.is_enabled(spec) else {}
    hostname = str(spec.template.container.get("Hostname") or "")
    return VisibleNames(
        service=spec.name,
        stack=spec.stack,
        aliases=aliases,
        short_names={
            network: short_names(spec, network, names)
            for network, names in aliases.items()
            if is_foreign(swarm, spec.stack, network)
        },
        # A templated hostname, such as `{{.Node.Hostname}}`, is not known in advance.
        hostname="" if "{{" in hostname else hostname,
        answers=answers,
        urls={url: priority_of(spec, objects, url) for url in traefik.urls_of(spec)},
        definitions={str(name): definition_hash(swarm, options) for name, options in objects.items()},
        rules=[rule_hash(swarm, options) for name, options in objects.items() if name.is_router],
        references=[
            str(other)
            for name, options in objects.items()
            for key, value in options.items()
            for other in traefik.referred_names(name, key, value)
        ],
    )


def aliases_of(swarm: Swarm, spec: ServiceSpec) -> Mapping[str, Sequence[str]]:
    """Returns a service's aliases by network name. A swarm network outside the service's stack is listed even
    without aliases, because the service can call other stacks over that network. Any other network without
    aliases, such as `host`, is omitted."""
    attachments = spec.template.body.get("Networks") or []
    by_network = {swarm.network_name(entry["Target"]): entry.get("Aliases") or [] for entry in attachments}
    return {
        name: aliases
        for name, aliases in by_network.items()
        if aliases or is_foreign(swarm, spec.stack, name)
    }


def is_foreign(swarm: Swarm, stack: str, network: str) -> bool:
    """Returns whether a network is a swarm network that does not belong to the stack."""
    existing = swarm.networks.get(network)
    return existing is not None and existing.is_swarm_scoped and existing.labels.get(STACK_LABEL) != stack


def short_names(spec: ServiceSpec, network: str, aliases: Sequence[str]) -> list[str]:
    """Returns a service's implicit aliases on a network, which the compose file does not list.

    A label lists the explicit aliases as `NETWORK=ALIAS`. A service that this package has not deployed lacks
    the owner label, and has no implicit aliases."""
    if EXPLICIT_ALIASES_LABEL in spec.labels:
        explicit = spec.label(EXPLICIT_ALIASES_LABEL).split()
        return [alias for alias in aliases if f"{network}={alias}" not in explicit]
    if not spec.label(OWNER_LABEL):
        return []
    # Without the label, infer which aliases a deployment added rather than the user: with `x-ports`, all
    # aliases on the ingress's network; on other networks, only the service's name in the compose file.
    if network == INGRESS_NETWORK and traefik.urls_of(spec):
        return list(aliases)
    key = key_of(spec.name, spec.stack)
    return [key] if list(aliases).count(key) == 1 else []


def key_of(service: str, stack: str) -> str:
    """Returns a service's name in its compose file."""
    return service.removeprefix(f"{stack}_")


def priority_of(spec: ServiceSpec, objects: traefik.Objects, url: str) -> int:
    router = traefik.router_of(url)
    return traefik.priority_of(objects.get(router.scoped_to(spec.name)) or objects.get(router, {}))


def definition_hash(swarm: Swarm, options: Mapping[str, str]) -> str:
    return hash_of([swarm.created_at, {key.lower(): value for key, value in options.items()}])


def rule_hash(swarm: Swarm, router: Mapping[str, str]) -> str:
    return hash_of([swarm.created_at, "".join(traefik.option(router, "rule").split())])
