"""Records in a label of the swarm whether the nodes have the tunnel for encrypted overlay networks. Runs
after all reachable nodes have set the tunnel up, and before any node removes it.

In: cluster: the swarm's ID. is_on: the argument encryptedOverlays.
"""

from client.inspect import inspect_networks
from model.labels import TUNNEL_LABEL
from shared.progress import fail, run_step
from shared.settings import label_swarm
from shared.swarm import labels_of, require_manager_of


def main(node: str, cluster: str, is_on: bool) -> None:
    """Sets or removes the label. Refuses to remove the label while an encrypted network exists."""
    swarm = require_manager_of(node, cluster)

    if not is_on and TUNNEL_LABEL in labels_of(swarm["Spec"]):
        names = sorted(name for name, network in inspect_networks(node).items() if network.is_encrypted)
        if names:
            fail(
                node,
                "encryptedOverlays cannot be turned off while the swarm has encrypted networks:"
                f" {', '.join(names)}. Set encryptedOverlays to true again, and run 'pulumi up'. Turn the"
                " setting off after you have removed those networks",
            )

    label_swarm(node, {TUNNEL_LABEL: "true" if is_on else None})


run_step(main)
