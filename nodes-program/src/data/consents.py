"""Records in the swarm which data each entry of `deleteData` covers. model/consent.py has the rule."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace

from data.inventory import Inventory
from model.consent import Consent, Consents, name_in_entry
from model.disk_report import DiskReport
from model.labels import REPORTED_LABEL
from model.records import global_writers_on
from model.swarm import Node, Swarm


def give_consents(inventory: Inventory, entries: Sequence[str], spent: Collection[str] = ()) -> Consents:
    """Returns the consents for the entries of `deleteData`. An entry that the swarm knows keeps what it
    covers. A new entry covers the present copies, which get their data labels in memory.

    spent: the entries that were given before this swarm was formed, or to a version up to 0.13.0."""
    known = {consent.entry for consent in inventory.swarm.consents.listed}
    label_existing_copies(inventory, {name_in_entry(entry) for entry in set(entries) - known - set(spent)})

    swarm = inventory.swarm
    stored = {consent.entry: consent for consent in swarm.consents.listed}
    return Consents(
        [
            Consent(entry, is_spent=True)
            if entry in spent
            else stored.get(entry) or new_consent(swarm, entry)
            for entry in dict.fromkeys(entries)
        ]
    )


def label_existing_copies(inventory: Inventory, names: set[str]) -> None:
    """Labels the copies that services have written to, so that those copies do not count as later copies."""
    swarm = Inventory(inventory.who, inventory.swarm).label_service_data().swarm
    for node in swarm.nodes:
        for name in sorted(names & node.copies.keys()):
            # A global service starts at once on a node that this very update has added.
            is_on_new_node = REPORTED_LABEL not in node.labels and global_writers_on(swarm, node, name)
            if not is_on_new_node:
                inventory.set_copies(node, {name: node.copies[name]})


def new_consent(swarm: Swarm, entry: str) -> Consent:
    name = name_in_entry(entry)
    # The oldest node comes first, and its replacement may already have joined under the same name.
    named = next((node for node in swarm.nodes if name in (node.hostname, node.name)), None)
    return Consent(
        entry,
        hostnames=[node.hostname for node in swarm.nodes if name in node.copies],
        node_id=named.id if named and named.is_ready else "",
        former_id=named.id if named and not named.is_ready else "",
        awaits_reports=True,
    )


def cover_reported_copies(inventory: Inventory, before: Swarm, reports: Mapping[str, DiskReport]) -> None:
    """Extends the entries that this update has given to the copies that hosts have just brought along, as
    they do in a new swarm.

    before: the swarm before the reports were applied.
    reports: the reports by node ID."""

    def has_brought(node: Node, name: str) -> bool:
        report = reports.get(node.id, DiskReport())
        was_labelled = any(name in old.copies for old in before.nodes if old.hostname == node.hostname)
        return name in report.found - report.new and name in node.copies and not was_labelled

    def with_reported_copies(consent: Consent) -> Consent:
        for node in (node for node in inventory.swarm.nodes if has_brought(node, consent.name)):
            consent = consent.without_later_copy(node.copy_id(consent.name) or "")
            consent = replace(consent, hostnames=[*consent.hostnames, node.hostname])
        return replace(consent, awaits_reports=False)

    waiting = [consent.entry for consent in inventory.swarm.consents.listed if consent.awaits_reports]
    inventory.change_consents(waiting, with_reported_copies)
    inventory.save()
