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
    """Returns the specs without the implicit aliases that are not allowed on shared networks. `specs` is
    keyed by compose service name."""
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
    swarm: Swarm, index: NameIndex, spec: ServiceSpec, exposure: VisibleNames
) -> ServiceSpec:
    running = swarm.services.get(spec.name)
    present = aliases_of(swarm, running.spec) if running else {}
    is_same_version = running is not None and running.spec.label(VERSION_LABEL) == spec.label(VERSION_LABEL)

    def is_allowed(network: str, name: str) -> bool:
        has_it = name in present.get(network, ())
        if is_same_version:
            return has_it
        return (has_it or network != INGRESS_NETWORK) and not index.must_give_up(exposure, network, name)

    for network, names in exposure.short_names.items():
        spec = spec.without_aliases(network, [name for name in names if not is_allowed(network, name)])
    return spec


def plan_isolation(
    request: Request,
    swarm: Swarm,
    own: Sequence[VisibleNames],
    running: Sequence[VisibleNames],
    others: Sequence[VisibleNames],
) -> IsolationPlan:
    """Plans which network aliases to remove from running services. own: the DNS and Traefik names that the
    stack's services will have after the deployment. running: the names that they have now."""
    before, after = NameIndex([*others, *running]), NameIndex([*others, *own])
    staying = {exposure.service for exposure in own}
    candidates = [*others, *(exposure for exposure in running if exposure.service in staying)]
    # A deployment of the ingress removes the ambiguous aliases of all stacks, not only those that involve its
    # own stack.
    is_ingress = any(
        service.spec.label(INGRESS_LABEL) for service in swarm.services_of(request.name).values()
    )
    removals = [
        AliasRemoval(exposure.service, network, name, is_required=not before.rivals(exposure, network, name))
        for exposure in candidates
        for network, name in contested_names(after, exposure)
        if is_ingress or request.name in {exposure.stack, *after.rivals(exposure, network, name)}
    ]
    removed = {(removal.service, removal.network, removal.name) for removal in removals}
    known = {leak for _, leak in before.leaks()}
    refusals, warnings = [], [warning for exposure in own for warning in kept_names(exposure, removed)]
    for exposure, leak in after.leaks():
        is_closed = (leak.service, leak.network, leak.name) in removed and leak.name != exposure.hostname
        if is_closed or request.name not in (leak.caller, exposure.stack):
            continue
        text = f"{leak}. {how_to_close(exposure, leak)}"
        if leak not in known and after.is_unintended(exposure, leak):
            refusals.append(text)
        else:
            warnings.append(PlanWarning(text))
    return IsolationPlan(removals, refusals, warnings)


def contested_names(index: NameIndex, exposure: VisibleNames) -> Iterator[tuple[str, str]]:
    """Yields the (network, alias) pairs that a service must drop. A one-off keeps its aliases, because any
    change would run it again."""
    for network, names in exposure.short_names.items() if exposure.answers else ():
        yield from ((network, name) for name in names if index.must_give_up(exposure, network, name))


def kept_names(exposure: VisibleNames, removed: set[tuple[str, str, str]]) -> Iterator[PlanWarning]:
    for name in exposure.short_names.get(INGRESS_NETWORK, ()) if exposure.answers else ():
        if (exposure.service, INGRESS_NETWORK, name) not in removed:
            yield PlanWarning(
                f"other stacks reach {exposure.service} as `{name}` only until one of them has a service of"
                f" that name. Make those stacks call it `{exposure.service}`"
            )
