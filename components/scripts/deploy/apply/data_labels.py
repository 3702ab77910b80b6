"""Updates the node labels that record which node has which volume, as a deployment proceeds."""

from collections.abc import Collection, Iterable

from data.inventory import Inventory
from data.pins import pin_services
from deploy.plan.operations import DataLabel


def pin_running_services(inventory: Inventory, stack: str) -> None:
    """Saves the nodes' data labels, and pins each single-replica service of the stack to the node that it
    runs on."""
    pin_services(inventory, lambda spec: spec.stack == stack and not spec.is_hook_or_helper)


def save_data_labels(inventory: Inventory, records: Iterable[DataLabel]) -> None:
    for record in records:
        inventory.set_data_labels(record.node, {record.name: record.copy_id})
    inventory.save()


def remove_unused_data_labels(
    inventory: Inventory, records: Iterable[DataLabel], mounted: Collection[tuple[str, str]]
) -> None:
    """After a failed deployment, removes the node labels of volumes that were never created, unless a
    remaining service is pinned to them. mounted: pairs of a node ID and a volume that a container has mounted
    on that node."""
    pins = {pin for service in inventory.swarm.services.values() for pin in service.spec.pins.items()}
    unused = [
        DataLabel(record.node, record.name, None)
        for record in records
        if record.copy_id and record.is_new
        if (record.node.id, record.name) not in mounted and (record.name, record.copy_id) not in pins
    ]
    save_data_labels(inventory, unused)
