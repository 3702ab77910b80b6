"""Keeps the nodes' records of volumes in step with a deployment."""

from collections.abc import Collection, Iterable

from data.labels import key_of, pins_of
from data.pins import pin_services
from data.survey import Survey
from deploy.model.spec import ServiceSpec
from deploy.plan.operations import Record


def pin_running_services(survey: Survey, stack: str) -> None:
    """Saves what the survey has recorded, and pins the stack's services of one replica where they run."""
    pin_services(
        survey, lambda service: (spec := ServiceSpec(service["Spec"])).stack == stack and not spec.is_step
    )


def save_records(survey: Survey, records: Iterable[Record]) -> None:
    for record in records:
        node = survey.node(record.node.id)
        if node:
            survey.label(node, key_of(record.name), record.mark)
    survey.save()


def forget_unused_records(
    survey: Survey, records: Iterable[Record], mounted: Collection[tuple[str, str]]
) -> None:
    """Removes the records of volumes that a failed deployment has not created, unless a service that stays
    is waiting for them. mounted: the IDs of nodes, each with a volume that a container has had there."""
    pins = {pin for service in survey.services for pin in pins_of(service["Spec"]).items()}
    unused = [
        Record(record.node, record.name, None)
        for record in records
        if record.mark and record.is_new
        if (record.node.id, record.name) not in mounted and (record.name, record.mark) not in pins
    ]
    save_records(survey, unused)
