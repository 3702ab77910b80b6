"""The settings of the swarm that can be changed while it lives."""

from typing import Any, Optional

from shared.engine import EngineError, Json, ask
from shared.progress import fail, retry, say
from shared.swarm import labels_of, look_at_swarm, with_labels, without_label

# On the swarm: nodes may leave even if services then lack replicas (leave.py).
MISSING_LABEL = "digitalocean-swarm.allow-missing-replicas"


def update_swarm(swarm: Json, spec: Json, **rotate: Any) -> None:
    """Changes the swarm. The engine refuses the spec if the swarm has changed since `swarm` was read."""
    ask("POST", "/swarm/update", spec, version=swarm["Version"]["Index"], **rotate)


def label_swarm(who: str, changes: dict[str, Optional[str]]) -> None:
    """Sets labels of the swarm. None removes one."""

    def change() -> None:
        swarm = look_at_swarm()
        spec = with_labels(swarm["Spec"], changes)
        if labels_of(spec) != labels_of(swarm["Spec"]):
            update_swarm(swarm, spec)

    retry(who, change)


def apply_settings(who: str, cert_hours: int, autolock: str, external_cas: str, missing: bool) -> None:
    """Changes the swarm's settings. cert_hours: how long a node's certificate lasts; 0 keeps the present
    value. autolock: true, false, or empty to keep it. external_cas: URLs, as words; empty to keep them.
    missing: whether nodes may leave even if services then lack replicas."""

    def change() -> bool:
        swarm = look_at_swarm()
        spec = wanted_settings(swarm["Spec"], cert_hours, autolock, external_cas.split(), missing)
        if spec == swarm["Spec"]:
            return False
        update_swarm(swarm, spec)
        return True

    try:
        if retry(who, change):
            say(who, "changed the swarm's settings")
    except EngineError as error:
        fail(who, f"the swarm's settings could not be changed: {error}")


def wanted_settings(spec: Json, cert_hours: int, autolock: str, urls: list[str], missing: bool) -> Json:
    authority = {**spec["CAConfig"]}
    if cert_hours:
        # The engine counts nanoseconds.
        authority["NodeCertExpiry"] = cert_hours * 3600 * 10**9
    if urls and urls != [one["URL"] for one in authority.get("ExternalCAs") or []]:
        authority["ExternalCAs"] = [{"Protocol": "cfssl", "URL": url} for url in urls]
    encryption = {**spec["EncryptionConfig"]}
    if autolock:
        encryption["AutoLockManagers"] = autolock == "true"
    spec = {
        **without_label(spec, MISSING_LABEL),
        "CAConfig": authority,
        "EncryptionConfig": encryption,
    }
    return {**spec, "Labels": {**labels_of(spec), MISSING_LABEL: "true"}} if missing else spec
