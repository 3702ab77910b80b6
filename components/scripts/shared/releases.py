"""Lists the records of releases, which are configs of the swarm. It does not load the model, because the
image store needs it too."""

import json

from shared.engine import Json, ask
from shared.progress import retry
from shared.service_labels import RELEASE_LABEL, STACK_LABEL

# How many of a stack's newest records keep their images and configs from being deleted.
PROTECTED_RECORDS = 5


def label_of(config: Json) -> Json:
    return dict(json.loads(config["Spec"]["Labels"][RELEASE_LABEL]))


def record_configs(who: str) -> dict[str, list[Json]]:
    """Returns the records of each stack, oldest first."""
    configs = retry(who, lambda: ask("GET", "/configs", filters=json.dumps({"label": [RELEASE_LABEL]})))
    stacks: dict[str, list[Json]] = {}
    for config in sorted(configs or [], key=lambda config: label_of(config)["number"]):
        stacks.setdefault(config["Spec"]["Labels"][STACK_LABEL], []).append(config)
    return stacks


def list_releases(who: str) -> list[Json]:
    """Returns the labels of all records for the CLI, each stack's newest first."""
    return [
        {"stack": stack, **label_of(config), "live": config is configs[-1]}
        for stack, configs in sorted(record_configs(who).items())
        for config in reversed(configs)
    ]


def protected_images(who: str) -> set[str]:
    configs = (config for configs in record_configs(who).values() for config in configs[-PROTECTED_RECORDS:])
    return {image for config in configs for image in label_of(config)["images"]}
