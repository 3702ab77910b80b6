"""Stores what the entries of `deleteData` cover, and `deletionProtection`, in labels of the swarm.
Runs before any node leaves, and before any stack is removed.

In: cluster: the swarm's ID. names: deleteData. is_protected: deletionProtection.
    spent: the entries of deleteData that cover nothing. See model/consent.py.
    unrecorded: as for record-data.py, the droplets with block volumes, which are deleted before that script
    runs. drain_seconds: as for leave.py.
"""

from collections.abc import Sequence

from client.inspect import inspect_swarm
from data.consents import give_consents
from data.former import guard_earlier_versions
from data.inventory import Inventory
from drain.departure import remove_nodes_of
from model.consent import Consents
from model.labels import PROTECTED_LABEL
from shared.earlier_runs import replace_earlier_runs
from shared.progress import run_step
from shared.settings import label_swarm
from shared.swarm import require_manager_of


def main(
    node: str,
    cluster: str,
    names: list[str],
    is_protected: bool,
    spent: Sequence[str] = (),
    unrecorded: Sequence[str] = (),
    drain_seconds: int = 0,
) -> None:
    """Stores the cluster's deletion settings in swarm labels, and makes older installed versions of the node
    removal script obey them.

    node: this manager's name.
    cluster: the ID of the swarm that this node must manage.
    names: the data that the user allows to be deleted.
    """
    replace_earlier_runs(node, "permit-deletion")
    require_manager_of(node, cluster)

    consents = Consents()
    if names:
        inventory = Inventory(node, inspect_swarm(node))
        consents = give_consents(inventory, names, spent)
        inventory.save()
    label_swarm(node, {**consents.labels, PROTECTED_LABEL: "true" if is_protected else None})

    guard_earlier_versions()
    remove_nodes_of(node, unrecorded, drain_seconds, leaves_first=True)


run_step(main)
