"""Refuses replicas that would damage a service's data, or run without it.

- Two tasks of a database write to the same files, as replicas or during a `start-first` update.
- Replicas that are spread over the nodes get an empty volume on each further node.
- So does a global service on a node that its data is not on.

If the service already runs like that, or if the stack is being recovered, the deployment only warns. It also
only warns of a supposed database that may be a worker.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from deploy.plan.continuity import has_protected_data
from deploy.plan.copies import IF_A_CACHE, keeps_access
from deploy.plan.decisions import Decisions
from deploy.plan.drafts import Draft
from deploy.plan.operations import PlanWarning, Role
from deploy.plan.placement_checks import start_empty_advice
from deploy.plan.recovery import is_as_last_deployed, is_recovery
from model.spec import ServiceSpec
from model.swarm import titles
from model.volume import Volume
from model.volume_templates import is_template
from shared.service_labels import ROLE_LABEL


class Breach(NamedTuple):
    draft: Draft
    text: str
    is_tolerated: bool


@dataclass(frozen=True)
class ReplicaRules:
    decided: Decisions

    def refusals(self) -> Iterator[str]:
        return (breach.text for breach in self.breaches() if not breach.is_tolerated)

    def warnings(self) -> Iterator[PlanWarning]:
        for breach in self.breaches():
            if breach.is_tolerated:
                yield PlanWarning(breach.text, breach.draft.name, is_in_preview=True)

    def breaches(self) -> Iterator[Breach]:
        decided = self.decided
        is_restored = is_recovery(decided.request, decided.swarm, decided.drafts, decided.facts)
        for draft in decided.planned_drafts:
            if draft.spec.mode.is_global:
                found = self.global_breaches(draft)
            elif draft.key in decided.placement.spread:
                found = self.spread_breaches(draft)
            else:
                found = self.database_breaches(draft)
            is_unchanged = is_as_last_deployed(decided.request, draft, ("mode", "replicas", "placement"))
            for breach in found:
                is_tolerated = breach.is_tolerated or is_restored or is_unchanged
                yield breach._replace(is_tolerated=is_tolerated)

            for breach in self.overlap_breaches(draft):
                is_known = is_restored or is_as_last_deployed(decided.request, draft, ("update_config",))
                # Without a new version, no two tasks overlap in this deployment.
                if not (breach.is_tolerated and draft.has_same_version):
                    yield breach._replace(is_tolerated=breach.is_tolerated or is_known)

    def database_breaches(self, draft: Draft) -> Iterator[Breach]:
        spec = draft.spec
        names = self.database_files(draft)
        if spec.replicas < 2 or not names:
            return

        before = draft.running.spec if draft.running else None
        yield Breach(
            draft,
            f"services.{draft.key}: may be a database, and its {spec.replicas} replicas write to the same"
            f" files in {', '.join(names)}, which corrupts a database. Set `deploy.replicas: 1`. If the"
            " replicas can share these files, as an application shares its uploads, add the label"
            f" `{ROLE_LABEL}: application` to the service's `deploy.labels`. {IF_A_CACHE}",
            self.decided.services[draft.name].may_be_worker
            or (before is not None and before.replicas > 1 and written_by(before).issuperset(names)),
        )

    def overlap_breaches(self, draft: Draft) -> Iterator[Breach]:
        names = self.database_files(draft)
        if not (draft.spec.starts_first and names):
            return

        before = draft.running.spec if draft.running else None
        yield Breach(
            draft,
            f"services.{draft.key}: may be a database, and with `order: start-first` its old and its new task"
            f" write to the same files in {', '.join(names)}, which corrupts a database. Remove"
            " `deploy.update_config.order`. If two tasks can share these files, as an application shares its"
            f" uploads, add the label `{ROLE_LABEL}: application` to the service's `deploy.labels`."
            f" {IF_A_CACHE}",
            self.decided.services[draft.name].may_be_worker
            or (before is not None and before.starts_first and written_by(before).issuperset(names)),
        )

    def database_files(self, draft: Draft) -> Sequence[str]:
        """Returns the volumes and paths in which only one of a service's tasks may write at a time."""
        is_database = self.decided.services[draft.name].role is Role.DATABASE and not draft.spec.mode.is_job
        names = (draft.spec.data or draft.spec.persistent) if is_database else ()
        return sorted(name for name in names if not is_template(name))

    def spread_breaches(self, draft: Draft) -> Iterator[Breach]:
        swarm = self.decided.swarm
        names = self.decided.placement.spread[draft.key]
        before = draft.running.spec if draft.running else None

        def was_spread(name: str) -> bool:
            if before is None or before.replicas < 2 or before.is_pinned:
                return False
            return keeps_access(draft, name) or name in written_by(before)

        def is_allowed(name: str) -> bool:
            return bool(swarm.consents.valid_for(name)) and not has_protected_data(swarm, name)

        setting = "max_replicas_per_node" if draft.spec.needs_several_nodes else "preferences"
        fix = (
            "Set `deploy.replicas: 1`"
            if self.database_files(draft)
            else "Remove that setting, so that all replicas run on one node, or keep the files on NFS"
        )
        nodes_by_name = {name: Volume(swarm, name).current_nodes for name in names}
        copies = "".join(f" {name} is on {titles(nodes)}." for name, nodes in nodes_by_name.items() if nodes)
        yield Breach(
            draft,
            f"services.{draft.key}: `deploy.placement.{setting}` spreads its replicas, and each node has its"
            f" own copy of {', '.join(names)}, which begins empty.{copies} {fix}. {IF_A_CACHE}",
            all(is_allowed(name) or was_spread(name) for name in names),
        )

    def global_breaches(self, draft: Draft) -> Iterator[Breach]:
        """Finds the data that a global service leaves behind, or that it gets a second, empty copy of."""
        swarm = self.decided.swarm
        allowed = swarm.fitting(draft.spec.user_constraints)
        for name in sorted(draft.spec.data):
            # The service may already run on these nodes, perhaps under another name.
            users = (user.spec for user in swarm.users(name) if user.spec.mode.is_global)
            earlier = {
                node for spec in users if name in spec.data for node in swarm.fitting(spec.user_constraints)
            }
            nodes = Volume(swarm, name).current_nodes
            without_data = [node for node in allowed if node not in nodes and node not in earlier]
            # A service whose nodes each have their own data may get further nodes.
            is_growing = len(nodes) > 1 and any(node in allowed for node in nodes)
            if not (nodes and without_data and has_protected_data(swarm, name)):
                continue
            if not is_growing and not self.has_replicated_writer(name):
                yield Breach(
                    draft,
                    f"services.{draft.key}: is global, and starts on {titles(without_data)} without its data"
                    f" in {name}, which is on {titles(nodes)}. Give the service the placement constraint"
                    f" `node.hostname == {nodes[0].hostname}`. {start_empty_advice(swarm, name)}",
                    is_tolerated=False,
                )

    def has_replicated_writer(self, name: str) -> bool:
        """Returns whether a volume or path belongs to a replicated service after the deployment."""
        decided = self.decided
        others = (user.spec for user in decided.swarm.users(name) if user.spec.stack != decided.request.name)
        specs = (*others, *(draft.spec for draft in decided.drafts))
        return any(name in spec.data and not spec.mode.is_global for spec in specs)


def written_by(spec: ServiceSpec) -> frozenset[str]:
    """Returns the places to which a service writes. A running service loses nothing by no longer being
    disposable, so its disposable files count too."""
    return spec.persistent | spec.disposable
