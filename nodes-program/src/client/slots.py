"""Finds out whether a service's tasks depend on their slot numbers."""

import base64
import json
from functools import partial

from model.spec import ServiceSpec
from shared.engine import ask
from shared.progress import retry

SLOT = ".Task.Slot"


def may_use_slot(spec: ServiceSpec) -> bool:
    """Returns whether a service's container settings, configs or secrets may use `{{.Task.Slot}}`. The engine
    does not return the content of a secret, so every templated secret counts."""
    container = spec.template.container
    paths = [
        *(f"/configs/{config['ConfigID']}" for config in container.get("Configs") or []),
        *(f"/secrets/{secret['SecretID']}" for secret in container.get("Secrets") or []),
    ]
    contents = (retry(spec.name, partial(ask, "GET", path))["Spec"] for path in paths)
    templates = (content.get("Data") for content in contents if content.get("Templating"))

    return SLOT in json.dumps(container) or any(
        not data or SLOT.encode() in base64.b64decode(data) for data in templates
    )
