"""The result of a failed check."""

from collections.abc import Sequence
from dataclasses import dataclass
from enum import Enum


class Rule(Enum):
    # A task runs on a node that does not have its volume.
    CO_LOCATION = "co-location"
    # Services are writing to separate copies of the same volume on different nodes.
    ONE_COPY = "one-copy"
    ONE_OWNER = "one-owner"
    # A service has fewer running tasks than desired.
    RUNNING = "running"
    CRASH_LOOP = "crash-loop"
    # A server that has listened on a port no longer does.
    LISTENING = "listening"
    # Only some tasks of a service respond with a server error.
    REPLICA = "replica"
    # All replicas of a service run on one node, although another node has room.
    SPREAD = "spread"
    # A service of a stack was removed by hand.
    REMOVED = "removed"
    STACK = "stack"
    # A deployment has stopped a service, and has neither removed it nor started it again.
    HANDED_OVER = "handed-over"
    # A server was scaled to 0 by hand.
    SCALED_TO_ZERO = "scaled-to-zero"
    # A service has exited with status 0, and it is unknown whether it was meant to keep running.
    UNKNOWN_LIFECYCLE = "unknown-lifecycle"
    # A server has a restart policy that can leave it stopped.
    RESTART_POLICY = "restart-policy"
    PRE_START = "pre-start"
    # A stack's requests to one of its own service names can reach a service of another stack.
    ISOLATION = "isolation"
    # Data is missing, is being copied, or is not protected from deletion.
    DATA = "data"
    NODE = "node"
    QUORUM = "quorum"
    # The overlay networks do not carry packets between two nodes.
    OVERLAY = "overlay"
    # DigitalOcean's firewall drops the packets of an encrypted network.
    ENCRYPTED_NETWORK = "encrypted-network"
    # The ingress network is running out of addresses.
    ADDRESSES = "addresses"
    BACKUP = "backup"
    IMAGE = "image"
    JOB = "job"
    DISK = "disk"
    URL = "url"
    CERTIFICATE = "certificate"


@dataclass(frozen=True)
class Violation:
    rule: Rule
    # The name of a service, a node or a volume, or `swarm`.
    about: str
    # `what` describes the problem and `fix` the fix, each as a sentence without a final full stop.
    what: str
    fix: str
    # The volume or path that is missing on the task's node.
    volume: str = ""
    # The IDs of the containers that have failed. Only their nodes know whether they ran out of memory.
    containers: Sequence[str] = ()
    node_id: str = ""
    # The IDs of the nodes that a service is waiting for, because they are down and no other node fits.
    awaited_nodes: Sequence[str] = ()
    # Replaces `what` in an alert, if `what` quotes the output of a program.
    public_what: str = ""


def logs_or_restart(service: str) -> str:
    """Returns the advice to read a service's logs or to restart the service."""
    return (
        f"`digitalocean-swarm logs {service}` may show why, and `digitalocean-swarm restart {service}`"
        " replaces its tasks"
    )


def redeploy_setting(stack: str) -> str:
    """Returns the path of a stack's `redeploy` in the configuration, where the proxy is the stack ingress."""
    return "ingress.redeploy" if stack == "ingress" else f"stacks.{stack}.redeploy"
