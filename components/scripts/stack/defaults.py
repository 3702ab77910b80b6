"""Adds to the services of a compose file what a swarm needs to run them as they are meant."""

import hashlib
import json
import re
from typing import Optional

from shared.engine import Json
from stack.objects import SCALE_LABEL, VERSION_LABEL, Stack, label

ACTION = re.compile(r"\{\{(?:(?!\{\{).)*?\}\}|\{\{", re.DOTALL)
# What Docker fills in:
# https://docs.docker.com/reference/cli/docker/service/create/#create-services-using-templates
FIELD = re.compile(
    r"(?<![\w.])\.(Service\.(ID|Name|Labels)|Node\.(ID|Hostname|Platform)|Task\.(ID|Name|Slot))\b"
)
# A quoted text, by which people escape braces themselves.
QUOTED = re.compile(r"""\{\{-? *("[^"]*"|`[^`]*`) *-?\}\}""")


def escape_templates(compose: Json) -> None:
    """Keeps `{{` as text in the values that a swarm reads as Go templates, but for Docker's own templates."""
    services = compose["services"].values()
    steps = [step for service in services for step in service.get("pre_start", [])]
    places = [one.get("environment", {}) for one in [*services, *steps]]
    places += [one.get(key, {}) for one in compose["volumes"].values() for key in ("driver_opts", "labels")]
    for values in places:
        values.update({key: as_text(value) for key, value in values.items() if value and "{{" in value})


def as_text(value: str) -> str:
    actions = [one for one in ACTION.findall(value) if FIELD.search(one)]
    # The other actions of a block belong to it.
    if any(re.match(r"\{\{-? *(if|range|with)\b", one) for one in actions):
        return value
    parts = re.split(f"({QUOTED.pattern})", value)
    escaped = [
        ACTION.sub(lambda one: one[0] if one[0] in actions else '{{"{{"}}' + one[0][2:], part)
        for part in parts[::3]
    ]
    return "".join(text + quoted for text, quoted in zip(escaped, [*parts[1::3], ""]))


def start_first(stack: Stack, key: str, service: Json, is_changed: bool) -> None:
    """Lets the new task of a service that takes requests start before the old one stops, if both can run."""
    deploy = service["deploy"]
    ports = service.get("ports", [])
    has_route = any(name.startswith(("traefik.http.", "traefik.tcp.", "caddy")) for name in deploy["labels"])
    writes = [
        one for one in service.get("volumes", []) if one.get("type") != "tmpfs" and not one.get("read_only")
    ]
    order = deploy.get("update_config", {}).get("order")
    if (
        order == "start-first"
        and is_changed
        and any(one.get("type") != "bind" and one.get("source") for one in writes)
    ):
        stack.say(
            f"warning: services.{key} has `order: start-first`, so two tasks write to its volume at once"
        )
    is_in_its_own_way = (
        writes
        or any(port.get("mode") == "host" for port in ports)
        or deploy.get("resources", {}).get("reservations")
        or deploy.get("placement", {}).get("max_replicas_per_node")
    )
    if order or is_in_its_own_way or not (ports or has_route) or deploy.get("mode", "").endswith("-job"):
        return
    check = service.get("healthcheck")
    if check and not check.get("disable") and check.get("test") not in ("NONE", ["NONE"]):
        for kind in ("update_config", "rollback_config"):
            deploy.setdefault(kind, {}).setdefault("order", "start-first")
    elif is_changed:
        stack.say(
            f"warning: services.{key} has no `healthcheck`. With one, its new task would start before the old"
            " one stops, and a deployment would lose no request"
        )


def judge_by_exit(service: Json) -> None:
    """Keeps the swarm from pausing or taking back the update of a service that ends within seconds."""
    if not service["deploy"].get("mode", "").endswith("-job"):
        service["deploy"].setdefault("update_config", {})["failure_action"] = "continue"


def keep_scale(stack: Stack, service: Json, before: Optional[Json]) -> None:
    """Keeps the replicas that were set by hand, if neither this file nor the last one has named any."""
    deploy = service["deploy"]
    if "replicas" in deploy:
        deploy["labels"][SCALE_LABEL] = "file"
    elif before and "Replicated" in before["Spec"]["Mode"] and not label(before, SCALE_LABEL):
        deploy["replicas"] = before["Spec"]["Mode"]["Replicated"].get("Replicas", 1)
        if deploy["replicas"] == 0:
            stack.say(f"warning: {before['Spec']['Name']} stays at the 0 replicas that were set by hand")


def note_version(compose: Json, service: Json) -> None:
    """Labels a service with a hash of all that its containers are made of."""
    volumes = [compose["volumes"].get(one.get("source")) for one in service.get("volumes", [])]
    named = [compose[kind][one["source"]] for kind in ("configs", "secrets") for one in service.get(kind, [])]
    networks = [compose["networks"].get(key) for key in service.get("networks") or ["default"]]
    steps = [{**step, "digest": ""} for step in service.get("pre_start", [])]
    deploy = {key: service["deploy"].get(key) for key in ("resources", "restart_policy", "endpoint_mode")}
    parts = [{**service, "deploy": deploy, "pre_start": steps}, volumes, named, networks]
    version = hashlib.sha256(json.dumps(parts, sort_keys=True).encode()).hexdigest()[:12]
    service["deploy"]["labels"][VERSION_LABEL] = version
