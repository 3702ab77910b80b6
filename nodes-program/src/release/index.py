"""Lists the records of releases, which are configs of the swarm. It does not load the model, because the
image store needs it too."""

import json
from collections.abc import Sequence

from shared.engine import Json, ask
from shared.progress import retry
from shared.service_labels import RELEASE_LABEL, STACK_LABEL

# How many of a stack's latest distinct versions keep their images and configs from being deleted.
PROTECTED_VERSIONS = 5


def label_of(config: Json) -> Json:
    return dict(json.loads(config["Spec"]["Labels"][RELEASE_LABEL]))


def record_configs(who: str) -> dict[str, list[Json]]:
    """Returns the swarm configs that store each stack's releases, oldest first."""
    configs = retry(who, lambda: ask("GET", "/configs", filters=json.dumps({"label": [RELEASE_LABEL]})))
    stacks: dict[str, list[Json]] = {}
    for config in sorted(configs or [], key=lambda config: label_of(config)["number"]):
        stacks.setdefault(config["Spec"]["Labels"][STACK_LABEL], []).append(config)
    return stacks


def list_releases(who: str) -> list[Json]:
    """Returns a summary of every stored release, by stack and newest first. `live` marks a stack's current
    release."""
    return [
        {"stack": stack, **label_of(config), "live": config is configs[-1]}
        for stack, configs in sorted(record_configs(who).items())
        for config in reversed(configs)
    ]


def required_pages(who: str) -> set[str]:
    """Returns the URLs at which 400, 403 or 404 is an error."""
    live = (label_of(configs[-1]) for configs in record_configs(who).values())
    return {url for label in live for url, is_required in label.get("pages", {}).items() if is_required}


def configs_of_recent_versions(configs: Sequence[Json], key: str) -> list[Json]:
    """Returns the configs of a stack's latest releases, and of the newest release of each recent version.

    key: the label's field that tells versions apart. LEGACY: version 0.8.0 did not store it, so the images
    are the fallback."""
    newest: dict[str, Json] = {}
    for config in reversed(configs):
        label = label_of(config)
        newest.setdefault(str(label.get(key, label["images"])), config)
    return [*configs[-PROTECTED_VERSIONS:], *list(newest.values())[:PROTECTED_VERSIONS]]


def protected_records(configs: Sequence[Json]) -> list[Json]:
    return [
        *configs_of_recent_versions(configs, "imagesHash"),
        *configs_of_recent_versions(configs, "versionHash"),
    ]


def protected_images(who: str) -> set[str]:
    configs = (config for configs in record_configs(who).values() for config in protected_records(configs))
    return {image for config in configs for image in label_of(config)["images"]}
