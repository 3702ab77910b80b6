"""The manager's part of `volumes remove`."""

from backups.history import record_deletions
from cli.dialog import COMMAND, Refusal, begin_changes, expect, reply
from data.abandoned import unmark_copies
from data.inventory import take_inventory
from model.swarm import titles
from model.volume import Volume
from shared.service_labels import UNMOUNT_LABEL
from shared.swarm import membership_lock
from volumes.find_nodes import LIST_ADVICE, find_node


def remove(name: str, source: str) -> None:
    """Lets the CLI delete one node's copy of the volume or path `name`, and then removes the node's label for
    it. Raises a Refusal if a service uses that copy. Records the deletion of the last current copy.

    source: the node's hostname, or empty if only one node has the data.
    """
    with membership_lock(COMMAND):
        inventory = take_inventory(COMMAND)
        swarm = inventory.swarm
        nodes = [node for node in swarm.nodes if name in node.copies and source in ("", node.hostname)]
        if not nodes:
            raise Refusal(f"{name} is not known on {source or 'any node'}; {LIST_ADVICE}")
        if len(nodes) > 1:
            raise Refusal(f"{name} exists on {titles(nodes)}; choose a node with --from")

        node = find_node(swarm, nodes[0].hostname)
        copy = node.copies[name]
        for user in swarm.users(name) if copy.id else []:
            # A service may start on a current copy if its constraints select this copy, or select no copy.
            may_start = copy.is_current and user.spec.pins.get(name) in (None, copy.id)
            if may_start or node in swarm.nodes_used(user, name):
                raise Refusal(
                    f"{user.name} uses {name}, so nothing was removed. To keep the mount, see"
                    ' "Start again with an empty volume" in docs/data.md. Otherwise remove the mount from'
                    f" the compose file, add the label `{UNMOUNT_LABEL}: {name}` to the service's"
                    " `deploy.labels`, run `pulumi up`, and repeat this command"
                )

        reply({"from": node.hostname})
        expect("done")

        begin_changes()
        inventory.set_copies(node, {name: None}).save()
        if not copy.is_current:
            # A new copy on this node may get the same ID, and must not inherit the mark.
            unmark_copies(COMMAND, node, [])
        elif not Volume(inventory.swarm, name).current_nodes:
            record_deletions(COMMAND, [name])
