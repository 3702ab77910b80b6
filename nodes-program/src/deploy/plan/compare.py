"""Compares a spec that the swarm has returned with a spec translated from the compose file. The defaults and
IDs that the engine adds are ignored."""

import json
from collections.abc import Mapping

from deploy.plan.translate import PREDEFINED_NETWORKS, familiar
from model.spec import ServiceSpec, TaskTemplate

IDS = ("SecretID", "ConfigID")
DEFAULTS = {"Isolation": "default", "Runtime": "container", "Condition": "any"}
# The spec fields whose lists are compared without regard to order, because the order depends on which client
# wrote the spec.
UNORDERED = ("Mounts", "Networks", "Secrets", "Configs", "Aliases", "Ports")


def same_tasks(running: TaskTemplate, wanted: TaskTemplate, network_names: Mapping[str, str]) -> bool:
    """Returns whether two templates differ in nothing but their placement. network_names: the network names,
    keyed by ID."""

    def comparable(template: TaskTemplate, names: list[str]) -> object:
        """Returns a normalized template without its placement, and with the network names `names` in place of
        its network targets."""
        attachments = zip(template.body.get("Networks") or [], names)
        networks = [{**attachment, "Target": name} for attachment, name in attachments]
        plain = template.with_container(Image=familiar(template.image))
        return normal(plain.changed(Networks=networks, Placement=None, ForceUpdate=None).body)

    # The engine does not list the swarm IDs of predefined networks such as `host`, so both sides use an empty
    # name for those networks in the comparison.
    running_names = [network_names.get(target, "") for target in running.networks]
    wanted_names = ["" if name in PREDEFINED_NETWORKS else name for name in wanted.networks]
    return comparable(running, running_names) == comparable(wanted, wanted_names)


def same_endpoint(running: ServiceSpec, wanted: ServiceSpec) -> bool:
    return normal(running.body.get("EndpointSpec")) == normal(wanted.body.get("EndpointSpec"))


def normal(value: object) -> object:
    """Normalizes part of a service spec for comparison. Recursively drops IDs, defaults and empty fields, and
    sorts the lists whose order does not matter."""
    if isinstance(value, list):
        return [normal(item) for item in value]
    if not isinstance(value, dict):
        return value

    fields = {key: normal(item) for key, item in value.items() if key not in IDS}
    return {
        key: sorted(item, key=as_json) if key in UNORDERED and isinstance(item, list) else item
        for key, item in fields.items()
        if item and item != DEFAULTS.get(key)
    }


def as_json(value: object) -> str:
    return json.dumps(value, sort_keys=True)
