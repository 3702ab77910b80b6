"""Decides which implicit aliases (short names) services have on networks shared with other stacks.

- A new service gets no short name on the network of the ingress.
- A service keeps its short names until another stack needs the name: see model/isolation.py.
- The aliases that a compose file asks for always stay.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from deploy.model.request import Request
from deploy.plan.operations import AliasRemoval, PlanWarning
from model.isolation import NameIndex, how_to_close
from model.spec import ServiceSpec
from model.swarm import Swarm
from model.traefik import INGRESS_NETWORK
from model.visible_names import VisibleNames, aliases_of, is_foreign, visible_names_of
from shared.service_labels import EXPLICIT_ALIASES_LABEL, INGRESS_LABEL, VERSION_LABEL


@dataclass(frozen=True)
class IsolationPlan:
    removals: Sequence[AliasRemoval]
    refusals: Sequence[str]
    warnings: Sequence[PlanWarning]


def isolate(
    request: Request, swarm: Swarm, specs: Mapping[str, ServiceSpec], others: Sequence[VisibleNames]
) -> Mapping[str, ServiceSpec]:
    """Returns the specs without the automatic DNS aliases, such as `db`, that could be confused with another
    stack's services on a shared network.

    specs: keyed by compose service name.
    others: the DNS names of the other stacks' services."""
    labelled = {key: with_explicit_aliases(request, swarm, key, spec) for key, spec in specs.items()}
    visible_names = {key: visible_names_of(swarm, spec) for key, spec in labelled.items()}
    index = NameIndex([*others, *visible_names.values()])
    return {key: with_allowed_names(swarm, index, spec, visible_names[key]) for key, spec in labelled.items()}


def with_explicit_aliases(request: Request, swarm: Swarm, key: str, spec: ServiceSpec) -> ServiceSpec:
    """Adds a service label with the network aliases that are listed explicitly in the compose file. The
    service's compose name and its `container_name` are implicit aliases, and are left out."""
    shared = {
        network: list(aliases)
        for network, aliases in aliases_of(swarm, spec).items()
        if is_foreign(swarm, request.name, network)
    }
    for aliases in shared.values():
        for name in {key, request.release_of(key).get("container_name", "")} & set(aliases):
            aliases.remove(name)

    explicit = " ".join(f"{network}={alias}" for network, aliases in shared.items() for alias in aliases)
    return spec.with_labels({EXPLICIT_ALIASES_LABEL: explicit}) if shared else spec


def with_allowed_names(
    swarm: Swarm, index: NameIndex, spec: ServiceSpec, visible: VisibleNames
) -> ServiceSpec:
    """Returns the spec without the automatic DNS aliases that it may not have on shared networks. An
    unchanged service keeps exactly its current aliases, so that its tasks do not restart."""
    running = swarm.services.get(spec.name)
    current_aliases = aliases_of(swarm, running.spec) if running else {}
    is_same_version = running is not None and running.spec.label(VERSION_LABEL) == spec.label(VERSION_LABEL)

    def is_allowed(network: str, name: str) -> bool:
        """Returns whether the service may have the DNS alias `name` on a network. An unchanged service keeps
        its aliases. A changed service gets no new alias on the ingress's network, and none that another stack
        needs."""
        has_alias = name in current_aliases.get(network, ())
        if is_same_version:
            return has_alias
        return (has_alias or network != INGRESS_NETWORK) and not index.must_give_up(visible, network, name)

    for network, names in visible.short_names.items():
        spec = spec.without_aliases(network, [name for name in names if not is_allowed(network, name)])
    return spec


def plan_isolation(
    request: Request,
    swarm: Swarm,
    planned: Sequence[VisibleNames],
    running: Sequence[VisibleNames],
    others: Sequence[VisibleNames],
) -> IsolationPlan:
    """Plans which DNS aliases to remove from running services, and reports each remaining leak: a name by
    which one stack would reach another stack's service.

    planned: the DNS and Traefik names that the stack's services will have after the deployment.
    running: the names that they have now.
    others: the names of the other stacks' services."""
    before = NameIndex([*others, *running])
    after = NameIndex([*others, *planned])
    staying = {visible.service for visible in planned}
    candidates = [*others, *(visible for visible in running if visible.service in staying)]

    # A deployment of the ingress removes the ambiguous aliases of all stacks, not only those that involve its
    # own stack.
    is_ingress = any(
        service.spec.label(INGRESS_LABEL) for service in swarm.services_of(request.name).values()
    )
    removals = [
        AliasRemoval(visible.service, network, name, is_required=not before.rivals(visible, network, name))
        for visible in candidates
        for network, name in aliases_to_drop(after, visible)
        if is_ingress or request.name in {visible.stack, *after.rivals(visible, network, name)}
    ]

    # Refuse each leak that is new and unintended, and warn about this stack's other leaks.
    removed = {(removal.service, removal.network, removal.name) for removal in removals}
    existing_leaks = {leak for _, leak in before.leaks()}
    refusals = []
    warnings = [warning for visible in planned for warning in kept_alias_warnings(visible, removed)]
    for visible, leak in after.leaks():
        is_closed = (leak.service, leak.network, leak.name) in removed and leak.name != visible.hostname
        if is_closed or request.name not in (leak.caller, visible.stack):
            continue
        text = f"{leak}. {how_to_close(visible, leak)}"
        if leak not in existing_leaks and after.is_unintended(visible, leak):
            refusals.append(text)
        else:
            warnings.append(PlanWarning(text))
    return IsolationPlan(removals, refusals, warnings)


def aliases_to_drop(index: NameIndex, visible: VisibleNames) -> Iterator[tuple[str, str]]:
    """Yields the (network, alias) pairs that a service must drop because another stack needs the alias. A
    one-off, for which `answers` is False, keeps its aliases, because any change would run it again.

    index: the DNS names of all services.
    visible: the DNS names of this service."""
    for network, names in visible.short_names.items() if visible.answers else ():
        yield from ((network, name) for name in names if index.must_give_up(visible, network, name))


def kept_alias_warnings(visible: VisibleNames, removed: set[tuple[str, str, str]]) -> Iterator[PlanWarning]:
    """Warns about each automatic alias that a service keeps on the ingress's network.

    removed: the (service, network, alias) entries that this deployment removes."""
    for name in visible.short_names.get(INGRESS_NETWORK, ()) if visible.answers else ():
        if (visible.service, INGRESS_NETWORK, name) not in removed:
            yield PlanWarning(
                f"other stacks reach {visible.service} as `{name}` only until one of those stacks has a"
                f" service of that name. Make those stacks use the name `{visible.service}`"
            )
