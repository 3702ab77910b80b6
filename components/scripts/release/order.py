"""The order of a deployment: what each service waits for, and the steps of `pre_start` as services."""

import hashlib
from dataclasses import dataclass, field

from shared.engine import Json
from stack.objects import OWNER_LABEL, STEP_LABEL, Stack

COMPLETED = "service_completed_successfully"
LONGEST_NAME = 63
# The keys of a service that a step does not inherit.
NOT_INHERITED = ("command", "entrypoint", "healthcheck", "hostname", "labels", "ports", "tty", "stdin_open")


@dataclass
class Order:
    """All names are those in the compose file."""

    # The services that each one waits for, with the condition of `depends_on`.
    needs: dict[str, dict[str, str]] = field(default_factory=dict)
    # The services that are meant to end, and those of them that get no second try.
    ending: set[str] = field(default_factory=set)
    once: set[str] = field(default_factory=set)


def order_of(stack: Stack, compose: Json, release: Json) -> Order:
    """release: for some services their `depends_on`, and whether they run `once`."""
    services = compose["services"]
    asked = {key: release.get(key, {}).get("depends_on", {}) for key in services}
    order = Order(once={key for key in services if release.get(key, {}).get("once")})
    order.ending = {
        other for needs in asked.values() for other, condition in needs.items() if condition == COMPLETED
    }
    order.ending |= {key for key, one in services.items() if one["deploy"].get("mode", "").endswith("-job")}
    reached = {key: reach_of(key, asked) for key in services}
    for key, needs in asked.items():
        # The services of a cycle start together, once all that any of them waits for is there.
        cycle = sorted(other for other in reached[key] if key in reached[other])
        merged = {other: condition for member in cycle for other, condition in asked[member].items()}
        order.needs[key] = {other: one for other, one in {**merged, **needs}.items() if other not in cycle}
        if cycle and key == cycle[0]:
            stack.say(f"warning: the `depends_on` of {', '.join(cycle)} form a cycle, so they start together")
    return order


def reach_of(key: str, asked: dict[str, dict[str, str]]) -> set[str]:
    """Returns all that a service waits for, also through others."""
    found = list(asked[key])
    for one in found:
        found += [other for other in asked[one] if other not in found]
    return set(found)


def add_steps(stack: Stack, compose: Json, order: Order, key: str, steps: list[Json]) -> None:
    """Puts a temporary service for each step before a service. It is no job, as a failed task of a job is
    replaced whatever its restart policy is."""
    service = compose["services"][key]
    deploy = service["deploy"]
    for number, step in enumerate(steps, 1):
        name = step_name(stack, key, number)
        compose["services"][name] = {
            **{own: value for own, value in service.items() if own not in NOT_INHERITED},
            **{own: value for own, value in step.items() if own != "digest"},
            **({"image": f"{step['image']}@{step['digest']}"} if step.get("digest") else {}),
            "environment": {**service.get("environment", {}), **step.get("environment", {})},
            "networks": {network: {} for network in service.get("networks") or ["default"]},
            "healthcheck": {"disable": True},
            "deploy": {
                "labels": {OWNER_LABEL: deploy["labels"][OWNER_LABEL], STEP_LABEL: key},
                "endpoint_mode": "dnsrr",
                "placement": {"constraints": deploy.get("placement", {}).get("constraints", [])},
                "resources": {"limits": deploy.get("resources", {}).get("limits", {})},
                "restart_policy": {"condition": "none"},
                "update_config": {"failure_action": "continue"},
            },
        }
        order.needs[name], order.needs[key] = order.needs[key], {name: COMPLETED}
        order.ending.add(name)
        order.once.add(name)


def step_name(stack: Stack, key: str, number: int) -> str:
    name = f"{key}-pre-start-{number}"
    if len(stack.full(name)) <= LONGEST_NAME:
        return name
    return f"{hashlib.sha256(key.encode()).hexdigest()[:8]}-pre-start-{number}"
