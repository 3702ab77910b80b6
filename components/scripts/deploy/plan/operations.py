"""The plan: what a deployment does, warns of, or refuses."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import Optional

from deploy.model.exposure import Exposure
from deploy.model.request import ContentKind
from deploy.model.service import Lifecycle
from deploy.model.spec import ServiceSpec
from deploy.model.swarm import Network, Node
from deploy.model.traefik import Route


class Action(Enum):
    CREATE = auto()
    # Its tasks are replaced. A one-off runs again.
    RESTART = auto()
    # It gets more or fewer tasks, and the others stay.
    SCALE = auto()
    # Its tasks stay. Its labels, placement or registry login may change.
    KEEP = auto()
    # A one-off that an earlier deployment has started. It is left as it is, and its result counts.
    ADOPT = auto()

    @property
    def changes_tasks(self) -> bool:
        return self not in (Action.KEEP, Action.ADOPT)


class Condition(Enum):
    """The conditions of `depends_on`."""

    STARTED = "service_started"
    HEALTHY = "service_healthy"
    COMPLETED = "service_completed_successfully"


Needs = Mapping[str, Condition]


@dataclass(frozen=True)
class ServicePlan:
    # Complete, except for the IDs of its configs and secrets.
    spec: ServiceSpec
    action: Action
    lifecycle: Lifecycle
    # The services that must be ready before it is deployed, by name.
    needs: Needs = field(default_factory=dict)
    # Whether it needs new tasks even if its spec stays the same.
    is_forced: bool = False
    # Whether the service is left exactly as it is, without an update.
    is_skipped: bool = False
    # Whether a one-off gets no second try.
    runs_once: bool = False
    # Whether it is stopped if it exits with 0, because the swarm would start it again.
    may_be_one_off: bool = False
    # Whether it gets the current login of its registry. Otherwise it keeps the one that it has.
    gets_login: bool = True
    # Whether it is unchanged and was failing before. That does not fail the deployment.
    was_failing: bool = False
    # Whether it has data and others depend on it. A rollback does not downgrade such a service.
    is_database: bool = False
    # The IDs of its tasks that run on a node without their volume.
    misplaced: frozenset[str] = frozenset()

    @property
    def name(self) -> str:
        return self.spec.name


@dataclass(frozen=True)
class Content:
    """A version of a config or secret. A swarm cannot change one, so each version has its own name."""

    kind: ContentKind
    name: str
    # The body of the API request that creates it, without the name.
    body: Mapping[str, object]


@dataclass(frozen=True)
class Record:
    """Notes that a node has a volume or path. Without a mark, the record is removed."""

    node: Node
    name: str
    mark: Optional[str]
    # Whether the volume exists only once a task has mounted it.
    is_new: bool = True


@dataclass(frozen=True)
class AliasRemoval:
    """A running service gives up a short name on a shared network."""

    service: str
    network: str
    name: str
    # Whether it is this deployment that makes the name ambiguous.
    is_required: bool


@dataclass(frozen=True)
class Notice:
    """A warning."""

    text: str
    # The service whose volumes or state it is about. The checks after the deployment do not repeat it.
    service: str = ""


@dataclass(frozen=True)
class Plan:
    """If there is a refusal, nothing may be applied."""

    refusals: Sequence[str] = ()
    warnings: Sequence[Notice] = ()
    # With the temporary services of `pre_start`, by name.
    services: Mapping[str, ServicePlan] = field(default_factory=dict)
    # The services to remove once all others are healthy.
    removals: Sequence[str] = ()
    # The services that stay although the file no longer has them.
    unpruned: Mapping[str, ServiceSpec] = field(default_factory=dict)
    # The one-offs that are still running, each with the services that must not change until it exits.
    running_one_offs: Mapping[str, frozenset[str]] = field(default_factory=dict)
    contents: Sequence[Content] = ()
    networks_to_remove: Sequence[Network] = ()
    networks_to_create: Sequence[Network] = ()
    records: Sequence[Record] = ()
    # The nodes that have, or will have, each volume and path.
    locations: Mapping[str, Sequence[Node]] = field(default_factory=dict)
    # The host paths to look for on the nodes. Then the deployment is planned again.
    paths_to_search: frozenset[str] = frozenset()
    # These come first, and then the deployment is planned again.
    alias_removals: Sequence[AliasRemoval] = ()
    # The names that the services will have, for the plans of other stacks.
    exposures: Sequence[Exposure] = ()
    # The URLs that must answer afterwards.
    routes: Sequence[Route] = ()
    # The waits that the services' settings ask for. They come on top of `timeoutSeconds`.
    extra_seconds: float = 0


def with_dependencies(names: Iterable[str], services: Mapping[str, ServicePlan]) -> frozenset[str]:
    """Returns some services and all that they need, also through others."""
    found = set(names)
    pending = list(found)
    while pending:
        service = services.get(pending.pop())
        new = service.needs.keys() - found if service else set()
        found |= new
        pending += new
    return frozenset(found)
