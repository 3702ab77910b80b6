"""Reads a deployment request from stdin, and prints the keys of its compose file that have no effect."""

import json
import sys
from collections.abc import Iterator
from copy import deepcopy

from deploy.model.request import CONTENT_KINDS, Request
from deploy.plan.networks import wanted_networks
from deploy.plan.pre_start import hook_service
from deploy.plan.translate import translate
from deploy.plan.versions import versions_of


def docker_objects(request: Request) -> list[object]:
    """Returns the networks, configs, secrets and service specs that the compose file translates to."""
    objects: list[object] = [wanted_networks(request)]
    for kind in CONTENT_KINDS:
        objects.extend(versions_of(request, kind, "salt"))

    for name, service in request.compose["services"].items():
        hooks = [hook_service(service, hook, {}) for hook in service.get("pre_start", [])]
        objects.extend(translate(request, request.compose, name, settings) for settings in [service, *hooks])
    return objects


def nested_keys(value: object, path: str) -> Iterator[tuple[str, dict[str, object], str]]:
    """Yields the path, the enclosing mapping and the name of each key in a value, at any depth."""
    if isinstance(value, list):
        for item in value:
            yield from nested_keys(item, f"{path}.*")
    elif isinstance(value, dict):
        for key, child in list(value.items()):
            yield f"{path}.{key}", value, key
            yield from nested_keys(child, f"{path}.{key}")


def has_effect(request: Request, mapping: dict[str, object], key: str) -> bool:
    """Returns whether the translation needs the key, or has a different result without the key."""
    with_key = deepcopy(docker_objects(request))
    original = mapping.copy()

    del mapping[key]
    try:
        return docker_objects(request) != with_key
    except KeyError as error:
        if error.args != (key,):
            raise
        return True
    finally:
        mapping.clear()
        mapping.update(original)


def main() -> None:
    fields = json.load(sys.stdin)
    request = Request(**fields)
    keys = [
        found
        for section, entries in fields["compose"].items()
        for found in nested_keys(list(entries.values()), section)
    ]

    effective = {path for path, mapping, key in keys if has_effect(request, mapping, key)}
    json.dump(sorted({path for path, _, _ in keys} - effective), sys.stdout)


main()
