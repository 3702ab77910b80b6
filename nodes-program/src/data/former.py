"""Decides whether the droplet of a former member may be deleted.

The labels of a node say which data it has. They are lost with the swarm, in a restore, and by
`docker node rm`. So a node that the swarm does not list may have data, unless the swarm has recorded that its
removal is safe, or `deleteData` names its droplet.

The Command `leave` makes this check, because `leave` runs last, and runs again for as long as it is pending
deletion. A refusal in the Pulumi program would also prevent the deployment of the stacks.
"""

import json
from collections.abc import Callable, Collection, Mapping
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Optional

from data.inventory import update_consents
from model.consent import Consent, parse_consents
from model.labels import FORMER_LABEL
from shared.progress import fail, retry
from shared.settings import update_swarm
from shared.swarm import find_node, labels_of, look_at_swarm, with_labels
from shared.words import to_file

# The entry of a former member whose removal loses no data. The entry of any other is its droplet's name.
SAFE = ""
# How many entries are kept in addition to those that Pulumi's state is known to need.
SPARE_ENTRIES = 100


def update_former_members_label(who: str, changed: Callable[[dict[str, str]], dict[str, str]]) -> None:
    """Applies a function to the swarm label that lists the former members by node ID."""

    def attempt() -> None:
        """Reads the swarm's label of former members, applies `changed`, and saves the result if it
        differs."""
        swarm = look_at_swarm()
        before = json.loads(labels_of(swarm["Spec"]).get(FORMER_LABEL, "{}"))
        if (after := changed(before)) != before:
            update_swarm(swarm, with_labels(swarm["Spec"], {FORMER_LABEL: json.dumps(after)}))

    retry(who, attempt)


def record_safe_removal(who: str, node_id: str) -> None:
    """Records that a node was checked for data. Call this before the node is removed with its labels."""
    update_former_members_label(who, lambda entries: {**entries, node_id: entries.get(node_id, SAFE)})


def record_former_members(
    who: str, departing: Mapping[str, str], staying_ids: Collection[str], ids_in_swarm: Collection[str]
) -> None:
    """Saves in a swarm label which departing nodes may still have data.
    departing: for the ID of each node that Pulumi is about to remove, its droplet's name, or SAFE.
    staying_ids: the IDs of the nodes that stay.
    ids_in_swarm: the IDs of all nodes of the swarm."""

    def changed(before: dict[str, str]) -> dict[str, str]:
        """Returns the updated map of former members: the departing nodes, and the latest other entries. Each
        node ID maps to SAFE if removing the node loses no data, and otherwise to its droplet's name."""
        others = [
            entry for entry in before.items() if entry[0] not in departing and entry[0] not in staying_ids
        ]
        entries = dict(others[-SPARE_ENTRIES:])
        for node_id, droplet in departing.items():
            # A former member has the ID of a present one if the swarm was restored from its backup.
            if droplet == SAFE or node_id in staying_ids:
                entries[node_id] = droplet
            # A node that is still in the swarm needs no new entry, because its node labels show its data.
            elif node_id in before or node_id not in ids_in_swarm:
                entries[node_id] = before.get(node_id, droplet)
        return entries

    update_former_members_label(who, changed)


def refuse_removed_members(who: str, missing_ids: Collection[str]) -> None:
    """Fails if an interrupted update has removed a node that the program keeps.
    missing_ids: the IDs of the program's nodes that the swarm does not list."""
    if not missing_ids:
        return
    entries = json.loads(labels_of(retry(who, look_at_swarm)["Spec"]).get(FORMER_LABEL, "{}"))
    if removed := sorted(node_id for node_id in missing_ids if entries.get(node_id) == SAFE):
        fail(
            who,
            f"an interrupted update has removed nodes that this update keeps: {', '.join(removed)}. Set"
            " swarm.reconcile to another value, then run 'pulumi up' again",
        )


def droplet_that_may_have_data(
    labels: Mapping[str, str], node: str, node_id: str, is_listed: bool
) -> Optional[str]:
    """Returns the name of a node's droplet, or None if the swarm knows that the droplet has no data to lose.

    labels: the swarm's labels.
    is_listed: whether the swarm still lists `node_id`. The node's own labels then show its data."""
    entry: Optional[str] = json.loads(labels.get(FORMER_LABEL, "{}")).get(node_id)
    if entry is not None:
        return None if entry == SAFE else entry
    # A node with block volumes is replaced before its entry is written, so it goes by its node name.
    return None if is_listed else node


def refuse_unchecked(node: str, node_id: str, is_listed: bool = False) -> None:
    """Fails if a former member's droplet may have data, unless `deleteData` allows its deletion."""
    labels = labels_of(retry(node, look_at_swarm)["Spec"])
    droplet = droplet_that_may_have_data(labels, node, node_id, is_listed)
    if droplet is None:
        return

    consents = parse_consents(labels)
    if any(gives_up_former_member(node, node_id, consent) for consent in consents.valid_for(droplet)):
        return

    fail(
        node,
        f"{droplet} may have data, so it is not deleted. The droplet was a member of the swarm, but the"
        " swarm has no record of what is on the droplet's disk.\n"
        "  - To copy the data, power the droplet on if it is off, and run these commands for each"
        " volume or path:\n"
        f"      digitalocean-swarm volumes export --stop --from {droplet} NAME {to_file('data.tar')} &&\n"
        "      digitalocean-swarm volumes import NAME <data.tar\n"
        f"    This lists the droplet's volumes: digitalocean-swarm ssh {droplet} docker volume ls\n"
        f"  - When you need nothing more from the droplet, {consents.advice(droplet)}, and run"
        " `pulumi up` again",
    )


def gives_up_former_member(node: str, node_id: str, consent: Consent) -> bool:
    """Returns whether an entry with the name of a former member, or of its droplet, covers all its data."""
    if consent.former_id:
        return consent.former_id == node_id
    # The entry was given for the files of a working member, which may have got volumes since.
    if consent.node_id and not find_node(node, consent.node_id):
        return False

    # The member's replacement gets the same node name, so the entry must remember which node it has covered.
    if consent.name == node:
        remember = partial(replace, former_id=node_id)
        update_consents(node, [lambda consents: consents.changed([consent.entry], remember)])
    return True


def guard_earlier_versions() -> None:
    """LEGACY: replaces older installed versions of leave.py, which remove a node without fully checking for
    data, with links to the current version. Pulumi may still run an older version, because it removes a node
    with the command line that an earlier `up` stored."""
    here = Path.cwd()
    # Each version's folder is named with seven hexadecimal digits. consent.py has the newest checks.
    for folder in here.parent.glob("[0-9a-f]" * 7):
        script = folder / "leave.py"
        if folder == here or (folder / "model" / "consent.py").exists():
            continue
        # Delete a scripts.tar that was never unpacked, because unpacking it later would overwrite the link.
        (folder / "scripts.tar").unlink(missing_ok=True)
        link = folder / "leave.new"
        link.unlink(missing_ok=True)
        link.symlink_to(here / script.name)
        link.replace(script)
