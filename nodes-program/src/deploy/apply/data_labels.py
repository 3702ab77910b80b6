"""Updates the node labels that record which node has which volume, as a deployment proceeds."""

from collections.abc import Collection, Iterable
from functools import partial

from data.inventory import Inventory
from data.pins import pin_services
from deploy.plan.operations import DataLabel
from model.consent import Consent


def pin_running_services(inventory: Inventory, stack: str) -> None:
    """Saves the nodes' data labels, and pins each single-replica service of the stack to the node that it
    runs on."""
    pin_services(inventory, lambda spec: spec.stack == stack and not spec.is_hook_or_helper)


def save_data_labels(inventory: Inventory, labels: Iterable[DataLabel]) -> None:
    for label in labels:
        inventory.set_copies(label.node, {label.name: label.copy})
    inventory.save()


def remove_unused_data_labels(
    inventory: Inventory, labels: Iterable[DataLabel], mounted: Collection[tuple[str, str]]
) -> None:
    """After a failed deployment, removes the node labels of volumes that were never created, unless a
    remaining service is pinned to them. mounted: pairs of a node ID and a volume that a container has mounted
    on that node."""
    pins = {pin for service in inventory.swarm.services.values() for pin in service.spec.pins.items()}
    unused = [
        label
        for label in labels
        if label.copy_id and label.is_new
        if (label.node.id, label.name) not in mounted and (label.name, label.copy_id) not in pins
    ]
    for label in unused:
        inventory.set_copies(label.node, {label.name: None})
        # The entries of `deleteData` must cover as much as before, for the next attempt.
        inventory.change_consents(
            inventory.entries_for(label.node, label.name),
            partial(Consent.without_later_copy, copy_id=label.copy_id or ""),
        )
    inventory.save()
