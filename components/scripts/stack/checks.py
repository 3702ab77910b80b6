"""Finds what keeps this swarm from running a stack, before anything is changed."""

from collections.abc import Iterator

from shared.engine import Json, ask
from shared.placement import meets
from shared.progress import retry
from shared.swarm import list_nodes
from stack.objects import OWNER_LABEL, Stack, label
from stack.ports import reserved_ports
from stack.routes import INGRESS_NETWORK

SUBPATH_FROM = 28


def obstacles(stack: Stack, compose: Json) -> list[str]:
    checks = (reserved_ports, unplaced, missing, too_new)
    return retry(stack.who, lambda: [one for check in checks for one in check(compose)])


def of_others(services: dict[str, Json], owner: str) -> Iterator[str]:
    """Names the services of another Pulumi stack: staging must not deploy over production."""
    for name, service in services.items():
        other = label(service, OWNER_LABEL)
        if other and other.split("::")[:2] != owner.split("::")[:2]:
            yield (
                f"{name} belongs to {other}; give this stack another name, or free the service with"
                f" 'docker service update --label-rm {OWNER_LABEL} {name}'"
            )


def unplaced(compose: Json) -> Iterator[str]:
    nodes = list_nodes()
    for name, service in compose["services"].items():
        deploy = service.get("deploy", {})
        constraints = deploy.get("placement", {}).get("constraints", [])
        if deploy.get("replicas") != 0 and not any(meets(node, constraints) for node in nodes):
            yield (
                f"services.{name}.deploy.placement.constraints: no node has {' and '.join(constraints)};"
                " change them, or the labels of a pool"
            )


def missing(compose: Json) -> Iterator[str]:
    for kind in ("networks", "configs", "secrets"):
        there = {one.get("Spec", one)["Name"] for one in ask("GET", f"/{kind}") or []}
        for key, declared in compose[kind].items():
            name = declared.get("name", key)
            if declared.get("external") and name not in there and name != INGRESS_NETWORK:
                yield f"{kind}.{key}: is external, but the swarm has no {name}; create it first"


def too_new(compose: Json) -> Iterator[str]:
    """Before Docker 28, `docker stack deploy` drops a subpath without a word, and mounts the whole volume."""
    for name, service in compose["services"].items():
        mounts = service.get("volumes", [])
        if any(one.get("type") == "image" or one.get("volume", {}).get("subpath") for one in mounts):
            engines = [one["Description"].get("Engine", {}).get("EngineVersion", "") for one in list_nodes()]
            old = [one for one in engines if one[:2].isdigit() and int(one[:2]) < SUBPATH_FROM]
            if old:
                yield (
                    f"services.{name}.volumes: a subpath or an image as a mount needs Docker"
                    f" {SUBPATH_FROM}, and"
                    f" a node has {min(old)}; raise the cluster's dockerVersion"
                )
