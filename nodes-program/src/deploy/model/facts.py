"""The planner's inputs other than the request and the swarm's state."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Optional

from model.published import PublishedPorts
from model.shadowed import ShadowedFiles
from model.visible_names import VisibleNames
from release.record import Attempt, ReleaseRecord


@dataclass(frozen=True)
class Lookup:
    """The result of looking up an image tag in its registry: the digest, or the reason why there is none."""

    digest: str = ""
    error: str = ""
    # Whether the registry has not responded at all, so that the tag may well exist.
    is_unanswered: bool = False


@dataclass(frozen=True)
class ImageConfig:
    """What a deployment needs to know of an image, or why it is not known."""

    # The paths of its VOLUME instructions.
    paths: Sequence[str] = ()
    error: str = ""
    has_health_check: bool = False
    # The health check's durations in nanoseconds, such as `Interval`.
    durations: Mapping[str, int] = field(default_factory=dict)
    environment: Sequence[str] = ()
    working_dir: str = ""
    user: str = ""


@dataclass(frozen=True)
class VolumeSearch:
    """The result of searching the nodes for an external volume that is not recorded in any node label. The
    sets contain node IDs."""

    found_on: frozenset[str] = frozenset()
    unresponsive: frozenset[str] = frozenset()
    # Whether the manager has the volume with a network driver, so that its files are the same on every node.
    is_remote: bool = False


@dataclass(frozen=True)
class UserlandProxy:
    """Whether a node's engine runs Docker's userland proxy, or why that is not known."""

    is_on: Optional[bool] = None
    error: str = ""


@dataclass(frozen=True)
class Facts(Attempt):
    live: Optional[ReleaseRecord] = None
    # The release before the live release.
    previous: Optional[ReleaseRecord] = None
    lookups: Mapping[str, Lookup] = field(default_factory=dict)
    searches: Mapping[str, VolumeSearch] = field(default_factory=dict)
    # For each volume that a concurrent deployment will write to: the name of that deployment's stack.
    claims: Mapping[str, str] = field(default_factory=dict)
    # The network aliases and Traefik names that concurrent deployments of other stacks have reserved.
    claimed_names: Sequence[VisibleNames] = ()
    # The ports that those deployments will publish.
    claimed_ports: Sequence[PublishedPorts] = ()
    # By node ID. Like `paths`, they are read after the first plan.
    userland_proxies: Mapping[str, UserlandProxy] = field(default_factory=dict)
    # For each host path, the IDs of the nodes that have it. Empty when the planner first runs: the planner
    # says which paths to search for, and runs again with the results.
    paths: Mapping[str, frozenset[str]] = field(default_factory=dict)
    # The volumes and paths that the stack mounted before the swarm was last recovered.
    before_recovery: frozenset[str] = frozenset()
    # Whether this deployment completes that recovery.
    is_recovery: bool = False
    # The data that no node has, but that the bucket of the backups remembers.
    in_bucket: frozenset[str] = frozenset()
    # Why the bucket could not be searched for new data.
    bucket_error: str = ""
    # By name: whether a service listens on a port or has done so. Absent if that is unknown.
    listening: Mapping[str, bool] = field(default_factory=dict)
    # By name: the ports on which a service's running tasks listen.
    open_ports: Mapping[str, Sequence[int]] = field(default_factory=dict)
    # The files that new volumes would hide. Like `paths`, they are read after the first plan.
    shadowed: Sequence[ShadowedFiles] = ()
