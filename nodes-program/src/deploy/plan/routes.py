"""Checks the URLs and the Traefik labels of a stack against the ingress and against other stacks."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Optional

from deploy.model.request import Request
from deploy.plan.operations import PlanWarning
from deploy.plan.traefik_labels import custom_routers, unmatched_routers
from model.spec import ServiceSpec
from model.swarm import Swarm
from model.traefik import is_enabled, objects_of, option, router_of, urls_of
from model.visible_names import VisibleNames, rule_hash
from shared.service_labels import INGRESS_LABEL


def route_refusals(
    request: Request, swarm: Swarm, specs: Mapping[str, ServiceSpec], others: Sequence[VisibleNames]
) -> Iterator[str]:
    """Yields the reasons to refuse the stack's URLs and routers. specs: the specs as the compose file defines
    them. others: the services of the other stacks that remain deployed."""
    if swarm.ingress is None:
        if any(map(urls_of, specs.values())):
            yield (
                "x-ports: the swarm has no ingress; add `ingress` to the cluster's configuration, or a"
                " SwarmIngress"
            )
        return

    ingress = swarm.ingress.spec
    if ingress.stack != request.name and any(spec.label(INGRESS_LABEL) for spec in specs.values()):
        yield (
            f"the swarm has an ingress already, {ingress.stack}, and can have only one. If you have renamed"
            " the ingress, restore its former name"
        )

    owners = {url: other.service for other in others for url in other.urls}
    rules = {rule: other.service for other in others for rule in other.rules}
    for key, spec in specs.items():
        for url in urls_of(spec):
            reason = refusal_of_url(ingress, url, owners.get(url))
            yield from [f"services.{key}.x-ports: {reason}"] if reason else []
        yield from (
            f"services.{key}.deploy.labels: {reason}" for reason in duplicate_rule_errors(swarm, spec, rules)
        )


def refusal_of_url(ingress: ServiceSpec, url: str, owner: Optional[str]) -> str:
    """Returns why a URL cannot be served, or an empty string if it can. The checks that the ingress's
    certificate covers the host are duplicated in applications/stack/served-names.ts, for previews.

    url: `HOST[/PATH]`.
    owner: the service of another stack that already has the URL, if any."""
    host = url.partition("/")[0]
    names = certificate_names(ingress)
    if owner:
        return (
            f"the service {owner} has the name {url} in its `x-ports`; choose another name, or first deploy"
            f" {owner} without that name"
        )
    if host.startswith("*") and ingress.label(INGRESS_LABEL) == "direct":
        return (
            f"{host} needs a wildcard certificate, which requires a load balancer; list each host name in"
            " `x-ports` instead of the wildcard"
        )

    wildcard = f"*.{host.partition('.')[2]}"
    if names and host not in names and wildcard not in names:
        return (
            f"the certificate is for {', '.join(names)}, and not for {host}; add the host's domain to"
            " the `domains` of the ingress"
        )
    return ""


def certificate_names(ingress: ServiceSpec) -> Sequence[str]:
    """Returns the names on the ingress's certificate, or an empty list if they are unknown. The ingress's
    labels have either a single domain or a list of names."""
    domain = ingress.label(f"{INGRESS_LABEL}.domain")
    return [domain, f"*.{domain}"] if domain else ingress.label(f"{INGRESS_LABEL}.names").split()


def duplicate_rule_errors(swarm: Swarm, spec: ServiceSpec, rules: Mapping[str, str]) -> Iterator[str]:
    """Finds the Traefik routers that have the same rule as a router of another stack. rules: the service that
    has each rule, keyed by the rule's hash."""
    for name, options in custom_routers(spec).items() if is_enabled(spec) else ():
        owner = rules.get(rule_hash(swarm, options))
        if owner and option(options, "rule"):
            yield (
                f"{name} has the same rule as a router of {owner}; use a variable to give each stack its own"
                " host name"
            )


def removed_definition_errors(
    request: Request,
    desired: Sequence[VisibleNames],
    running: Sequence[VisibleNames],
    others: Sequence[VisibleNames],
) -> Iterator[str]:
    """Yields an error for each Traefik middleware or service that this deployment would remove although
    another stack refers to it.

    desired, running: the names that this stack defines after and before the deployment."""
    planned = {visible.service for visible in desired}
    unpruned = [] if request.prune else [visible for visible in running if visible.service not in planned]
    staying = {name for visible in (*desired, *unpruned, *others) for name in visible.definitions}
    removed = {name for visible in running for name in visible.definitions} - staying

    for other in others:
        for name in sorted(removed.intersection(other.references)):
            yield (
                f"{other.service} needs {name}, which only this stack defines; first define {name} in the"
                f" stack of {other.service}"
            )


def label_warnings(swarm: Swarm, specs: Mapping[str, ServiceSpec]) -> Iterator[PlanWarning]:
    """Warns about Traefik labels that have no effect: a router without a rule, labels on a service that
    Traefik ignores, and `ipStrategy.depth`. A deployment of the ingress checks all stacks for the last
    case."""
    has_routes = any(map(urls_of, specs.values()))
    for key, spec in specs.items():
        at = f"services.{key}.deploy.labels"
        routers = ", ".join(router_of(url).name for url in urls_of(spec))
        for name in unmatched_routers(spec):
            yield PlanWarning(
                f"{at}: {name} has no effect, because it has no rule and is not one of the service's routers"
                f" ({routers}). Use the name of one of those routers, or give {name} a rule"
            )
        if has_routes and objects_of(spec) and not option(spec.labels, "traefik.enable"):
            yield PlanWarning(
                f"{at}: Traefik ignores these labels. Move them to the service that has the `x-ports`"
            )

    is_ingress = any(spec.label(INGRESS_LABEL) for spec in specs.values())
    checked = [service.spec for service in swarm.services.values()] if is_ingress else specs.values()
    for spec in checked if swarm.ingress else ():
        if is_enabled(spec) and any(label.lower().endswith(".ipstrategy.depth") for label in spec.labels):
            yield PlanWarning(
                f"{spec.name} has a middleware with `ipStrategy.depth`, which finds no address. Remove that"
                " label: the proxy knows the client's address without it"
            )
