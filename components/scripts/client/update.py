"""Updates a service."""

from collections.abc import Callable
from typing import Optional

from model.spec import ServiceSpec
from shared.engine import Json, ask
from shared.progress import retry

Change = Callable[[ServiceSpec], ServiceSpec]


def update_service(who: str, name: str, change: Change, login: Optional[Json] = None) -> ServiceSpec:
    """Applies `change` to a service's current spec, and returns the result. If `login` is None, the service
    keeps its registry login. Any update also resumes a paused update."""

    def attempt() -> ServiceSpec:
        current = ask("GET", f"/services/{name}")
        spec = change(ServiceSpec(current["Spec"]))
        ask(
            "POST", f"/services/{current['ID']}/update", spec.body, login, version=current["Version"]["Index"]
        )
        return spec

    return retry(who, attempt)


def restore_service(who: str, spec: ServiceSpec) -> None:
    """Restores an earlier spec of a service. If that spec is the service's PreviousSpec, this uses the
    swarm's own rollback, which follows `rollback_config` and restores the registry login."""

    def attempt() -> None:
        current = ask("GET", f"/services/{spec.name}")
        if current["Spec"] != spec.body:
            rollback = "previous" if current.get("PreviousSpec") == spec.body else "none"
            version = current["Version"]["Index"]
            ask("POST", f"/services/{current['ID']}/update", spec.body, version=version, rollback=rollback)

    retry(who, attempt)
