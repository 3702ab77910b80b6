"""What the planner needs to know beside the swarm's own state."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from deploy.model.exposure import Exposure


@dataclass(frozen=True)
class Lookup:
    """A registry's answer for a tag: its digest, or the reason why there is none."""

    digest: str = ""
    error: str = ""


@dataclass(frozen=True)
class VolumeSearch:
    """The result of asking the nodes for an external volume that has no record. The sets have node IDs."""

    found_on: frozenset[str] = frozenset()
    unanswered: frozenset[str] = frozenset()
    # Whether the manager has it with a network driver, so that it is the same on every node.
    is_remote: bool = False


@dataclass(frozen=True)
class Facts:
    lookups: Mapping[str, Lookup] = field(default_factory=dict)
    searches: Mapping[str, VolumeSearch] = field(default_factory=dict)
    # The services that an earlier deployment has changed, and has not seen healthy.
    unproven: frozenset[str] = frozenset()
    # The one-offs that an earlier deployment has left running, so that nobody has seen their result.
    unfinished: frozenset[str] = frozenset()
    # The stack that is being deployed at this moment and writes to a volume, by the volume's name.
    claims: Mapping[str, str] = field(default_factory=dict)
    # The services of the stacks that are being deployed at this moment, as they will be.
    claimed_names: Sequence[Exposure] = ()
    # The IDs of the nodes that have a host path, for the paths that an earlier plan has asked about.
    paths: Mapping[str, frozenset[str]] = field(default_factory=dict)
