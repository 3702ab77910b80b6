"""Decides which data the entries of `deleteData` cover.

An entry covers the copies of its volume or path that existed when the entry was given, whatever was written
to them since. If the data was missing by then, the entry covers that loss. It covers no later copy, and not
the loss of a later copy. To consent again, the user gives another entry for the same name: `shop_data@2`.

data/consents.py stores the consents in the swarm. components/last-state/consents.ts remembers the entries
that were given before this swarm was formed, and applies the same rule to block volumes.
"""

import json
import re
import shlex
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from itertools import chain, count
from typing import Optional

from model.labels import CONSENTS_LABEL, DELETE_LABEL

CLUSTER_SETTING = "the cluster's deleteData"
SWARM_SETTING = "the `deleteData` of the Swarm"


@dataclass(frozen=True)
class Consent:
    """One entry of `deleteData`. The field names are the stored format."""

    entry: str
    # Whether the entry covers nothing, because it is unknown which data existed when the entry was given.
    is_spent: bool = False
    # The hosts whose copy is covered. A host keeps its hostname when it joins again.
    hostnames: Sequence[str] = ()
    # The ID of each copy that was created after the entry was given. An ID may have been used several times.
    later_ids: Sequence[str] = ()
    # If the entry names a working node or its droplet: the ID of that node, whose files outside volumes are
    # covered.
    node_id: str = ""
    # If the entry names a node that was down, or has let a former member go by its node's name: the ID of
    # that node.
    former_id: str = ""
    # Whether the hosts that join in the entry's own update have yet to report their copies.
    awaits_reports: bool = False

    @property
    def name(self) -> str:
        return name_in_entry(self.entry)

    def with_later_copy(self, hostname: str, copy_id: str) -> "Consent":
        hostnames = [other for other in self.hostnames if other != hostname]
        return replace(self, hostnames=hostnames, later_ids=[*self.later_ids, copy_id])

    def without_later_copy(self, copy_id: str) -> "Consent":
        """Undoes one call of `with_later_copy`, for a copy that has turned out not to be a later copy."""
        later_ids = list(self.later_ids)
        if copy_id in later_ids:
            later_ids.remove(copy_id)
        return replace(self, later_ids=later_ids)


@dataclass(frozen=True)
class Consents:
    """All entries of `deleteData`."""

    listed: Sequence[Consent] = ()

    def lists(self, name: str) -> bool:
        """Returns whether any entry has this name, even if that entry covers nothing."""
        return any(consent.name == name for consent in self.listed)

    def valid_for(self, name: str) -> list[Consent]:
        return [consent for consent in self.listed if consent.name == name and not consent.is_spent]

    @property
    def without_later_copies(self) -> frozenset[str]:
        """The names that were given up, and under which no copy has been created since. An entry covers
        whatever is left of that data, including what only Pulumi's state or a backup remembers."""
        return frozenset(
            consent.name for consent in self.listed if not consent.is_spent and not consent.later_ids
        )

    def cover_copy(self, name: str, hostname: str) -> bool:
        return any(hostname in consent.hostnames for consent in self.valid_for(name))

    def cover_loss(self, name: str, copy_id: Optional[str]) -> bool:
        """Returns whether the services that wait for a missing copy may start without it."""
        return any(copy_id not in consent.later_ids for consent in self.valid_for(name))

    def cover_node(self, name: str, node_id: str) -> bool:
        return any(node_id in (consent.node_id, consent.former_id) for consent in self.valid_for(name))

    def changed(self, entries: Collection[str], change: Callable[[Consent], Consent]) -> "Consents":
        return Consents([change(consent) if consent.entry in entries else consent for consent in self.listed])

    def new_entry(self, name: str) -> str:
        """Returns an entry that gives up the data that now has this name."""
        listed = {consent.entry for consent in self.listed}
        candidates = chain([name], (f"{name}@{number}" for number in count(2)))
        return next(entry for entry in candidates if entry not in listed and name_in_entry(entry) == name)

    def advice(self, name: str, setting: str = CLUSTER_SETTING) -> str:
        """Returns the end of a sentence that says how to give up the data that now has this name."""
        reason = f" (its earlier entry for {name} does not cover this data)" if self.lists(name) else ""
        return f"add {shlex.quote(self.new_entry(name))} to {setting}{reason}"

    @property
    def labels(self) -> dict[str, Optional[str]]:
        """The swarm's labels that store these consents. None removes a label."""
        names = sorted(self.without_later_copies)
        return {
            CONSENTS_LABEL: json.dumps([asdict(consent) for consent in self.listed]) if self.listed else None,
            DELETE_LABEL: json.dumps(names) if names else None,
        }


def name_in_entry(entry: str) -> str:
    return re.sub(r"@[0-9]+$", "", entry)


def parse_consents(labels: Mapping[str, str]) -> Consents:
    """Returns the consents that a swarm's labels store."""
    if CONSENTS_LABEL in labels:
        return Consents([Consent(**fields) for fields in json.loads(labels[CONSENTS_LABEL])])
    # LEGACY: versions up to 0.13.0 store only the entries.
    return Consents([Consent(entry, is_spent=True) for entry in json.loads(labels.get(DELETE_LABEL, "[]"))])
