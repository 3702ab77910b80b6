"""Updates the node labels that record which node has which volume, as a deployment proceeds."""

from collections.abc import Collection, Iterable

from data.labels import key_of, pins_of
from data.pins import pin_services
from data.survey import Survey
from deploy.model.spec import ServiceSpec
from deploy.plan.operations import Record


def pin_running_services(survey: Survey, stack: str) -> None:
    """Saves the nodes' data labels, and pins each single-replica service of the stack to the node that it
    runs on."""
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
    """After a failed deployment, removes the node labels of volumes that were never created, unless a
    remaining service is pinned to them. mounted: pairs of a node ID and a volume that a container has mounted
    on that node."""
    pins = {pin for service in survey.services for pin in pins_of(service["Spec"]).items()}
    unused = [
        Record(record.node, record.name, None)
        for record in records
        if record.mark and record.is_new
        if (record.node.id, record.name) not in mounted and (record.name, record.mark) not in pins
    ]
    save_records(survey, unused)
