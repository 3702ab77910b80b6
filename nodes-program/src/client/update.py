"""Updates a service."""

from collections.abc import Callable
from typing import Optional

from model.service import UpdateState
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


def prepare_rollback(who: str, new: ServiceSpec) -> None:
    """Gives a service the rollback order of the spec that it is about to get, because Docker takes a
    rollback's settings from the old spec. This restarts no task.

    Does nothing while an update is unfinished, or if a start-first rollback might find no room on the node.

    who: the prefix of log messages."""
    current = retry(who, lambda: ask("GET", f"/services/{new.name}"))
    old = ServiceSpec(current["Spec"])
    if rollback_order(old) == rollback_order(new):
        return

    # A limit that the new spec lifts, such as `max_replicas_per_node`, could keep the old task from starting.
    may_lack_room = old.needs_room and not old.starts_first and rollback_order(new) == "start-first"
    # Any change would resume the paused update of a failed version.
    update = UpdateState((current.get("UpdateStatus") or {}).get("State", ""))
    if update.is_over and not may_lack_room:
        update_service(
            who, new.name, lambda spec: spec.changed(RollbackConfig=new.body.get("RollbackConfig"))
        )


def rollback_order(spec: ServiceSpec) -> str:
    return str((spec.body.get("RollbackConfig") or {}).get("Order", "stop-first"))


def restore_service(who: str, spec: ServiceSpec) -> None:
    """Restores an earlier spec of a service. If that spec is the service's PreviousSpec, this uses the
    swarm's own rollback, which follows `rollback_config` and restores the registry login."""

    def is_restored_spec(body: Json) -> bool:
        # `prepare_rollback` may have changed the RollbackConfig.
        return ServiceSpec(body).changed(RollbackConfig=None) == spec.changed(RollbackConfig=None)

    def attempt() -> None:
        current = ask("GET", f"/services/{spec.name}")
        if not is_restored_spec(current["Spec"]):
            rollback = "previous" if is_restored_spec(current.get("PreviousSpec") or {}) else "none"
            version = current["Version"]["Index"]
            ask("POST", f"/services/{current['ID']}/update", spec.body, version=version, rollback=rollback)

    retry(who, attempt)
