"""The manager's part of `volumes remove`."""

from backups.history import record_deletions
from cli.dialog import COMMAND, Refusal, expect, reply
from data.inventory import take_inventory
from model.swarm import titles
from shared.swarm import membership_lock
from volumes.find_nodes import LIST_ADVICE, find_node


def remove(name: str, source: str) -> None:
    """Lets the CLI delete one node's copy of the volume or path `name`, and then removes the node's label for
    it. Raises a Refusal if a service uses that copy. Records the deletion if no copy is left.

    source: the node's hostname, or empty if only one node has the data.
    """
    with membership_lock(COMMAND):
        inventory = take_inventory(COMMAND)
        swarm = inventory.swarm
        nodes = [node for node in swarm.nodes if name in node.data_labels and source in ("", node.hostname)]
        if not nodes:
            raise Refusal(f"{name} is not known on {source or 'any node'}; {LIST_ADVICE}")
        if len(nodes) > 1:
            raise Refusal(f"{name} exists on {titles(nodes)}; choose a node with --from")

        node = find_node(swarm, nodes[0].hostname)
        for user in swarm.users(name) if node.copy_id(name) else []:
            # A service may use this copy if its constraints select this copy, or select no copy.
            if user.spec.pins.get(name) in (None, node.copy_id(name)):
                raise Refusal(
                    f"{user.name} uses {name}: remove that mount from the compose file, and run `pulumi up`"
                )

        reply({"from": node.hostname})
        expect("done")
        inventory.set_data_labels(node, {name: None}).save()
        if node.copy_id(name) and not inventory.swarm.nodes_with(name):
            record_deletions(COMMAND, [name])
