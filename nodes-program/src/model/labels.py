"""Defines the node labels and service constraints that track which node has which data.

A data label is a node label. Its key names a volume or host path. Its value is a copy ID, which
distinguishes this node's copy from copies on other nodes. A pin is a service constraint that requires a data
label with a specific copy ID. model/copy.py reads and writes the labels' values.

A pinned service therefore runs only on the node that has its data, and follows the label when the data
is moved. A service with a path on a block volume is pinned by the node's name instead, because a replacement
droplet starts without labels.
"""

import re
from typing import Optional

from shared.swarm import NAME_LABEL

PREFIX = "digitalocean-swarm.data."
# Node label: a space-separated list of the data that survives the deletion of the node's droplet. Each entry
# is a path or ALL_VOLUMES.
PERSISTENT_LABEL = f"{PREFIX}lasting"
ALL_VOLUMES = "volumes"
# Node label: set once the list of volumes and paths that the host found on its disk has been turned into node
# labels. The value is made of the arguments swarm.generation and swarm.reconcile at that time, so the list,
# which soon becomes outdated, is not used again until one of those arguments changes.
REPORTED_LABEL = f"{PREFIX}reported"
# Node label: the node was removed from the Pulumi program, and is about to leave the swarm.
RETIRING_LABEL = f"{PREFIX}retiring"
# Node label, followed by a volume's name: the volume was imported, and no service has mounted it yet.
IMPORTED_LABEL = f"{PREFIX}imported."
# Node label: the node's abandoned copies, as JSON. See model/abandoned.py.
ABANDONED_LABEL = f"{PREFIX}abandoned"
# Node label: the names of the abandoned copies that the node has listed on its disk, as JSON.
ABANDONED_ON_DISK_LABEL = f"{PREFIX}abandoned-on-disk"
# Swarm label: set once PERSISTENT_LABEL is up to date on all nodes.
KNOWN_LABEL = f"{PREFIX}known"
# Swarm label: what each entry of the cluster's `deleteData` covers, as JSON. See model/consent.py.
CONSENTS_LABEL = f"{PREFIX}consents"
# Swarm label: the names in `deleteData` of which every copy is covered, as JSON. remove-stack.sh reads it.
DELETE_LABEL = f"{PREFIX}delete"
# Swarm label: "true" while the cluster has `deletionProtection`. remove-stack.sh reads it.
PROTECTED_LABEL = f"{PREFIX}protected"
# Swarm label: the nodes that have left the swarm while Pulumi still has to remove them. See former.py.
FORMER_LABEL = f"{PREFIX}former"
# Swarm label, followed by a stack's name: the stack's volumes and paths that are new since the last recovery.
NEW_LABEL = f"{PREFIX}new."
# Swarm label, followed by a stack's name: the last generation for which the stack needs no recovery.
RECOVERED_LABEL = f"{PREFIX}recovered."
# Swarm label, followed by a stack's name: the stack's new data, until a deployment succeeds.
UNDEPLOYED_LABEL = f"{PREFIX}undeployed."
# Swarm label, followed by the name of a volume or path: the Unix time at which the user deleted it.
DELETED_LABEL = f"{PREFIX}deleted."
# Swarm label, followed by JOB:NAME: how that job's last run on the files of a volume or path has ended.
OUTCOME_LABEL = f"{PREFIX}outcome."
# Swarm label, followed by the name of a volume or path: what a restore has put there.
ORIGIN_LABEL = f"{PREFIX}origin."
# Swarm label, followed by a random ID: what a `volumes` command has stopped, as JSON. See model/lease.py.
LEASE_LABEL = f"{PREFIX}lease."
# Swarm label: set while the nodes are meant to have the tunnel of `swarm.encryptedOverlays`.
TUNNEL_LABEL = "digitalocean-swarm.encrypted-overlays"
# Service label: the name of the node that the service is pinned to.
PINNED_LABEL = f"{PREFIX}pinned-to"


def key_of(name: str) -> str:
    """Returns the key of the node label that records a volume or path. Paths are hex-encoded, because a
    constraint accepts only the characters that are valid in a volume name."""
    if re.fullmatch(r"[\w.-]+", name, re.ASCII):
        return f"{PREFIX}volume.{name}"
    return f"{PREFIX}hex.{name.encode().hex()}"


def name_in(key: str) -> Optional[str]:
    """Returns the volume or path in the key of a data label, or None for the key of any other label.

    A data label is a node label whose key is PREFIX plus `volume.NAME` or `hex.HEX_ENCODED_PATH`."""
    match = re.fullmatch(rf"{re.escape(PREFIX)}(?:volume\.(.+)|hex\.((?:[0-9a-f]{{2}})+))", key)
    if not match:
        return None
    return match[1] or bytes.fromhex(match[2]).decode(errors="replace")


def pin_to_copy(name: str, copy_id: str) -> str:
    return f"node.labels.{key_of(name)}=={copy_id}"


def pin_to_node(name: str) -> str:
    return f"node.labels.{NAME_LABEL}=={name}"
