"""LEGACY: tells which containers are from before the upgrade from version 0.13.0 or older.

Those versions let a release drop most files of unknown format. So that the first hotfix after the upgrade
goes through, a release archives such files of these containers, instead of being refused.

A service without the label has only such containers. The label comes with the service's next version, and has
the second after its newest task was created, because a failed deployment may leave that task running.
"""

from collections.abc import Iterable
from typing import Optional

from model.service import Service
from model.spec import ServiceSpec
from shared.service_labels import UPGRADED_LABEL


def with_upgrade_time(spec: ServiceSpec, running: Optional[Service], is_new_version: bool) -> ServiceSpec:
    """Returns the spec with the label of the running service. A new version gets a missing label."""
    value = running.spec.label(UPGRADED_LABEL) if running else ""
    if is_new_version and not value:
        tasks = running.tasks if running else ()
        value = str(max((int(task.created_at) + 1 for task in tasks), default=0))
    return spec.with_labels({UPGRADED_LABEL: value}) if value else spec


def containers_before_upgrade(services: Iterable[Service]) -> set[str]:
    return {
        task.container_id
        for service in services
        for task in service.tasks
        if task.created_at < upgrade_time_of(service.spec)
    }


def upgrade_time_of(spec: ServiceSpec) -> float:
    try:
        return float(spec.label(UPGRADED_LABEL) or "inf")
    except ValueError:
        # Somebody has edited the label.
        return 0
