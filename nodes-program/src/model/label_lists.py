"""Reads the labels in which users list names or paths for a service."""

import posixpath

from shared.engine import Json
from shared.service_labels import ROLE_LABEL


def listed_in(spec: Json, key: str) -> list[str]:
    """Returns the comma-separated names or paths in the label `key`, from both the service's and the
    container's labels. Paths are normalized."""
    container = spec["TaskTemplate"].get("ContainerSpec") or {}
    values = ((labelled.get("Labels") or {}).get(key, "") for labelled in (spec, container))
    entries = (entry.strip() for value in values for entry in value.split(","))
    return [posixpath.normpath(entry) for entry in entries if entry]


def declared_role_of(spec: Json) -> str:
    """Returns `application`, `database`, or an empty string."""
    return next(iter(listed_in(spec, ROLE_LABEL)), "").lower()
