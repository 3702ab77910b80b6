"""The types that make up a deployment plan: its operations, warnings and refusals."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import Optional

from model.copy import Copy
from model.service import Lifecycle, Task
from model.shadowed import Source
from model.spec import ServiceSpec
from model.swarm import ContentKind, Network, Node
from model.traefik import Route
from model.visible_names import VisibleNames
from release.record import ReleaseRecord, Version


class Kind(Enum):
    """The planner that has made a plan. Only UP runs one-offs and changes networks."""

    UP = auto()
    ROLLBACK = auto()
    # A rollback that has stopped a running deployment. The site may be down, so it does nothing first.
    TAKEOVER = auto()
    RESTART = auto()


class Action(Enum):
    CREATE = auto()
    # The service's tasks are replaced. A one-off runs again.
    RESTART = auto()
    # The number of replicas changes, and the remaining tasks keep running.
    SCALE = auto()
    # The service's tasks keep running. Its labels, placement or registry login may change.
    KEEP = auto()
    # The service is a one-off that an earlier deployment started. This deployment does not run it again, and
    # uses the outcome of that earlier run instead.
    AWAIT_EARLIER_RUN = auto()

    @property
    def changes_tasks(self) -> bool:
        return self not in (Action.KEEP, Action.AWAIT_EARLIER_RUN)


class Condition(Enum):
    """The conditions of `depends_on`."""

    STARTED = "service_started"
    HEALTHY = "service_healthy"
    COMPLETED = "service_completed_successfully"


class Role(Enum):
    """What a service is to the others. sites.py decides."""

    # It has data, and nothing shows that it is an application. Two of its tasks must not run at once.
    DATABASE = auto()
    # Its volumes are likely to have only files such as uploads.
    APPLICATION = auto()
    OTHER = auto()


Needs = Mapping[str, Condition]
# The task that has tried to pull an image, keyed by the image and the node's ID. None after a timeout.
Pulls = Mapping[tuple[str, str], Optional[Task]]


@dataclass(frozen=True)
class ServicePlan:
    # The service's complete spec, except for the IDs of its configs and secrets.
    spec: ServiceSpec
    action: Action
    lifecycle: Lifecycle
    # The services that must be ready before this service is deployed, by name.
    needs: Needs = field(default_factory=dict)
    # Whether its containers differ from the running ones.
    is_new_version: bool = False
    # Whether this deployment also changes a service that this one seems to need.
    has_changing_dependency: bool = False
    # The changing services that it cannot be shown to do without. None if that is unknown.
    may_need: Optional[frozenset[str]] = None
    # Whether the service needs new tasks even if its spec stays the same.
    is_forced: bool = False
    # Whether the service is left exactly as it is, without an update.
    is_skipped: bool = False
    # Whether a one-off must not be retried after a failure.
    runs_once: bool = False
    # Whether the service is scaled to 0 if it exits with status 0, because the swarm would otherwise restart
    # it.
    may_be_one_off: bool = False
    # Whether the update sends the current registry login. Otherwise the service keeps its stored login.
    gets_login: bool = True
    # Whether the service is unchanged and was already failing. Such a service does not fail the deployment.
    was_failing: bool = False
    # Whether an earlier deployment has changed the service, and has not confirmed it as healthy.
    is_unverified: bool = False
    # Whether the service has listened on a port. None if that is unknown.
    has_listened: Optional[bool] = None
    # The ports on which its running tasks were seen listening.
    open_ports: Sequence[int] = ()
    is_built: bool = False
    # See `Sites.may_be_worker`.
    may_be_worker: bool = False
    role: Role = Role.OTHER
    # Whether the compose file declares or shows that the service is an application. Unlike `role`, this also
    # judges a service whose files are not data on one node.
    is_application: bool = False
    # LEGACY: versions up to 0.13.0 took such an application for a database.
    depends_only_on_migration: bool = False
    # For a service that takes requests: the other servers that are known to belong to its site.
    behind: frozenset[str] = frozenset()
    # The IDs of the service's tasks that are running on a node that does not have the service's volume.
    misplaced: frozenset[str] = frozenset()

    @property
    def name(self) -> str:
        return self.spec.name

    @property
    def has_changed(self) -> bool:
        """Whether its tasks differ from those of the last successful deployment."""
        return self.action.changes_tasks or self.is_unverified

    @property
    def is_expected_to_serve(self) -> bool:
        return self.spec.replicas > 0 and not self.was_failing

    @property
    def must_listen(self) -> bool:
        """Whether its new tasks count as healthy only once they listen on a port."""
        is_server = bool(self.has_listened) and self.lifecycle is not Lifecycle.ONE_OFF
        return is_server and self.has_changed and self.spec.may_listen and not self.spec.has_health_check


@dataclass(frozen=True)
class Content:
    """A version of a config or secret. Configs and secrets are immutable in a swarm, so each version has its
    own name."""

    kind: ContentKind
    name: str
    # The body of the API request that creates the config or secret, without the name.
    body: Mapping[str, object]


@dataclass(frozen=True)
class DataLabel:
    """A node label to write, which says that the node has a volume or path. If `copy_id` is None, the label
    is removed."""

    node: Node
    name: str
    copy_id: Optional[str]
    # Whether the volume does not exist yet. It is created when a task first mounts it.
    is_new: bool = True

    @property
    def copy(self) -> Optional[Copy]:
        return Copy(self.copy_id) if self.copy_id else None


@dataclass(frozen=True)
class AliasRemoval:
    """The removal of a DNS alias that a running service got automatically, such as its compose name `db`, on
    a network that several stacks share."""

    service: str
    network: str
    name: str
    # Whether this deployment would make the alias resolve to services of more than one stack. If so, the
    # deployment fails if the alias cannot be removed.
    is_required: bool


@dataclass(frozen=True)
class PlanWarning:
    """A warning."""

    text: str
    # The name of the service, for a warning about a service's volumes or state. The checks that run after the
    # deployment use this name to avoid warning about the same service again.
    service: str = ""
    # Whether the preview shows the warning too, because the user may want to cancel the deployment.
    is_in_preview: bool = False
    # Whether the user may have no need to act. Such a warning is printed only when it is new.
    is_advice: bool = False


@dataclass(frozen=True)
class PortCheck:
    """The verdict on the number of ports that the nodes would publish."""

    # The IDs of the nodes to ask about Docker's userland proxy. After that, the deployment is planned again.
    nodes_to_ask: frozenset[str] = frozenset()
    # Whether their answers can refuse the deployment. Otherwise they only decide about a warning.
    may_refuse: bool = False
    refusals: Sequence[str] = ()
    warnings: Sequence[PlanWarning] = ()


@dataclass(frozen=True)
class HeldService:
    """A service that stays rolled back: its restored and rejected versions, and the parts that differ."""

    restored: Version
    rejected: Version
    parts: frozenset[str]


@dataclass(frozen=True)
class KeptHold:
    """What a deployment keeps of a rollback. It is empty if there is none, or if the deployment ends it."""

    services: Mapping[str, HeldService] = field(default_factory=dict)
    # The one-offs and `pre_start` hooks that must not run.
    steps: frozenset[str] = frozenset()


@dataclass(frozen=True)
class Plan:
    """Everything that a deployment will do. If `refusals` is not empty, no part of the plan may be
    applied."""

    refusals: Sequence[str] = ()
    # The refusals that a preview shows too. The others may depend on facts that only a deployment reads, or
    # on nodes that the same `pulumi up` adds.
    refusals_in_preview: Sequence[str] = ()
    warnings: Sequence[PlanWarning] = ()
    kind: Kind = Kind.UP
    # For a rollback: the record to write once it is live.
    record: Optional[ReleaseRecord] = None
    hold: KeptHold = field(default_factory=KeptHold)
    # The plan for each service by name, including the temporary services that run `pre_start` hooks.
    services: Mapping[str, ServicePlan] = field(default_factory=dict)
    # The services to remove once all others are healthy.
    removals: Sequence[str] = ()
    # The services that are kept without a plan, because `prune` is false or they must not run.
    unpruned: Mapping[str, ServiceSpec] = field(default_factory=dict)
    # The one-offs that are still running, each with the services that must not change until it exits.
    running_one_offs: Mapping[str, frozenset[str]] = field(default_factory=dict)
    contents: Sequence[Content] = ()
    networks_to_remove: Sequence[Network] = ()
    networks_to_create: Sequence[Network] = ()
    data_labels: Sequence[DataLabel] = ()
    # The nodes that have, or will have, each volume and path.
    locations: Mapping[str, Sequence[Node]] = field(default_factory=dict)
    # The host paths whose location is unknown, and must be searched for on the nodes. After the search, the
    # deployment is planned again.
    paths_to_search: frozenset[str] = frozenset()
    # The paths of running containers that get a volume. They are read, and the deployment is planned again.
    sources_to_read: Sequence[Source] = ()
    port_check: PortCheck = field(default_factory=PortCheck)
    # The paths whose files are copied into their volumes.
    copies: Sequence[Source] = ()
    # The volumes and paths that would start empty. The bucket is searched for their backups.
    new_data: frozenset[str] = frozenset()
    # Whether the stack is refused because its data must be restored first.
    waits_for_data: bool = False
    # The aliases to remove from running services before anything else. After that, the deployment is planned
    # again.
    alias_removals: Sequence[AliasRemoval] = ()
    # The aliases and Traefik names that the services will have. Concurrent deployments of other stacks need
    # them for their plans.
    visible_names: Sequence[VisibleNames] = ()
    # The URLs that must respond after the deployment.
    routes: Sequence[Route] = ()
    # The seconds added to `timeoutSeconds` for delays that the services' own settings cause, such as
    # `stop_grace_period`.
    extra_seconds: float = 0
    # The pulls that were made for the readiness check. They are not repeated before a task is stopped.
    pulls: Pulls = field(default_factory=dict)


def with_dependencies(names: Iterable[str], services: Mapping[str, ServicePlan]) -> frozenset[str]:
    """Returns `names` together with all services that they depend on, directly or indirectly."""
    result = set(names)
    pending = list(result)
    while pending:
        service = services.get(pending.pop())
        new = service.needs.keys() - result if service else set()
        result |= new
        pending += new
    return frozenset(result)
