"""Holds the services of a compose file against those that run, and finds what a swarm cannot make of them."""

import re
from collections.abc import Iterator

from data.mounts import DISPOSABLE_LABEL, data_of, mounts_of
from shared.engine import Json
from shared.placement import constraints_of, meets
from stack.objects import STACK_LABEL, Stack, label
from stack.ports import published
from stack.specs import spec_of

RESOURCES = {"NanoCPUs": "cpus", "MemoryBytes": "memory"}


def refused_changes(
    stack: Stack, compose: Json, services: list[Json], nodes: list[Json], prune: bool
) -> Iterator[str]:
    """services: all of the swarm."""
    specs = {key: spec_of(stack.name, key, compose) for key in compose["services"]}
    own = {one["Spec"]["Name"]: one["Spec"] for one in services if label(one, STACK_LABEL) == stack.name}
    wanted = {spec["Name"] for spec in specs.values()}
    left = [] if prune else [spec for name, spec in own.items() if name not in wanted]
    # A port that Docker has chosen is only in a service's Endpoint.
    others = [
        {**one["Spec"], "EndpointSpec": one.get("Endpoint")}
        for one in services
        if one["Spec"]["Name"] not in own
    ]
    for key, spec in specs.items():
        reasons = [
            *contradictions(compose["services"][key], spec),
            *too_large(spec, nodes),
            *taken_ports(spec, [*others, *left, *(one for other, one in specs.items() if other < key)]),
            *taken_data(spec, own.get(spec["Name"]), left),
        ]
        if any(one["Name"] == spec["Name"] for one in others):
            reasons.append(
                f": the swarm has a {spec['Name']} that is not this stack's; rename one of the two"
            )
        if spec["Name"] in own and own[spec["Name"]]["Mode"].keys() != spec["Mode"].keys():
            reasons.append(
                f".deploy.mode: is {mode_of(own[spec['Name']])} in the swarm, which cannot change a mode;"
                " give the service another name, or take it out for one deployment"
            )
        yield from (f"services.{key}{reason}" for reason in reasons)
    for name, (was, now) in redeclared_volumes(list(own.values()), list(specs.values())).items():
        if driver_of(was) != driver_of(now):
            yield (
                f"volumes: {name} has another `driver` or `driver_opts`, and nodes keep a volume as they made"
                " it; give it another `name`"
            )
        elif labels_in(was) != labels_in(now):
            stack.say(f"warning: nodes that have the volume {name} keep its labels as they made it")


def contradictions(service: Json, spec: Json) -> Iterator[str]:
    deploy = service["deploy"]
    ingress = [one for one in service.get("ports", []) if one.get("mode") != "host"]
    if ingress and deploy.get("endpoint_mode") == "dnsrr":
        yield ".deploy.endpoint_mode: `dnsrr` has no ports in the routing mesh; give its ports `mode: host`"
    for key in ("update_config", "rollback_config"):
        if key in deploy and mode_of(spec).endswith("-job"):
            yield f".deploy.{key}: a job has no updates; remove it"


def too_large(spec: Json, nodes: list[Json]) -> Iterator[str]:
    fitting = [node for node in nodes if meets(node, constraints_of(spec))]
    [mode] = spec["Mode"].values()
    for kind, reserved in spec["TaskTemplate"]["Resources"]["Reservations"].items():
        most = max((node["Description"].get("Resources", {}).get(kind, 0) for node in fitting), default=0)
        if 0 < most < reserved and mode["Replicas"] > 0:
            has = f"{most / 1e9:g}" if kind == "NanoCPUs" else f"{most // 2**20}m"
            yield (
                f": it reserves more {RESOURCES[kind]} than any of its nodes has, which is {has}; lower the"
                " reservation, or give a pool a larger `size`"
            )


def taken_ports(spec: Json, others: list[Json]) -> Iterator[str]:
    """Two services can have one port only if both have it on their own nodes."""
    for port, mode in published(spec).items():
        for other in others:
            if port in published(other) and "ingress" in (mode, published(other)[port]):
                yield f".ports: {other['Name']} has {port}; publish another port, or take it from there"


def taken_data(spec: Json, before: object, left: list[Json]) -> Iterator[str]:
    for other in left if before is None else []:
        for name in sorted(data_of(spec) & data_of(other)):
            yield (
                f".volumes: {other['Name']} has left the file, but `prune` is false, so both would write to"
                f" {name}; run 'docker service rm {other['Name']}' on a manager first"
            )


def redeclared_volumes(before: list[Json], specs: list[Json]) -> dict[str, tuple[Json, Json]]:
    """Returns the old and the new options of each volume that the stack has declared, and still does."""

    def declared(some: list[Json]) -> dict[str, Json]:
        mounts = [mount for spec in some for mount in mounts_of(spec) if mount.get("Source")]
        return {
            one["Source"]: one["VolumeOptions"]
            for one in mounts
            if "Labels" in (one.get("VolumeOptions") or {})
        }

    old, new = declared(before), declared(specs)
    return {name: (old[name], new[name]) for name in sorted(old.keys() & new.keys())}


def driver_of(options: Json) -> tuple[str, Json]:
    driver = options.get("DriverConfig") or {}
    return driver.get("Name") or "local", driver.get("Options") or {}


def labels_in(options: Json) -> Json:
    return {
        key: value
        for key, value in (options["Labels"] or {}).items()
        if key not in (STACK_LABEL, DISPOSABLE_LABEL)
    }


def mode_of(spec: Json) -> str:
    return re.sub("(?<=.)Job", "-job", next(iter(spec["Mode"]))).lower()
