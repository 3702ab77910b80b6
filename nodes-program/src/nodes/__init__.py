"""Calls a function of these scripts as root on any node, without a port, a key or an installed agent.

`call` is the interface. For another node, `task` starts a temporary service with the modules that `code`
packs. There, `run_call` calls the function, and prints its result as `messages` encodes it.

`observed` and `listening` use such calls to track the containers of all nodes.

A task is the only way to reach another node. The swarm's API shows no container's files or sockets, SSH
between nodes would need a key, and a daemon would need a port. A node's answer is untrusted: it comes through
the task's log, has a size limit, and is parsed into the expected type.
"""


class ExpectedError(Exception):
    """A called function raises this error to send a message to its caller, instead of a traceback."""


class NodeError(Exception):
    """A node gave no usable result. That never means that there is nothing to find."""


class NodeUnavailableError(NodeError):
    """The node is down, or has no Python, so calling again would not help."""


class CallFailedError(NodeError):
    """The node has reported that the function failed."""
