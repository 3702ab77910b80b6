"""Takes an inventory of which nodes have which data, and maintains the node labels that record this."""

import json
from collections import defaultdict
from collections.abc import Sequence
from functools import cached_property
from typing import Optional

from data import labels
from data.labels import HERE, MOVED, is_pinned, key_of, mark_of, pinned_to, pins_of, records_of
from data.mounts import data_of, disposable_of, marked_disposable, mounted_by, replicas_of
from shared.engine import EngineError, Json, ask
from shared.listing import hostname_of
from shared.progress import retry
from shared.swarm import change_node, labels_of, list_nodes, look_at_swarm, name_of, with_labels

NOT_FOUND = 404


def tasks_of_services(who: str, ids: Sequence[str]) -> list[Json]:
    """Returns the tasks of these services. If another deployment has just removed one of the services, the
    engine rejects the filter, so all tasks are listed and filtered here."""
    try:
        return retry(who, lambda: ask("GET", "/tasks", filters=json.dumps({"service": ids}))) if ids else []
    except EngineError as error:
        if error.status != NOT_FOUND:
            raise
    return [task for task in retry(who, lambda: ask("GET", "/tasks")) if task["ServiceID"] in ids]


class Survey:
    """A snapshot of the swarm's nodes and services. Label changes apply to this object immediately, and are
    written to the swarm by `save`."""

    def __init__(self, who: str) -> None:
        self.who = who
        self.nodes: list[Json] = retry(who, list_nodes)
        self.services: list[Json] = retry(who, lambda: ask("GET", "/services")) or []
        self.unsaved: dict[str, dict[str, Optional[str]]] = defaultdict(dict)
        self.known_tasks: dict[str, list[Json]] = {}

    def record_services(self) -> "Survey":
        """Adds a node label for each volume and path of each service. The labels go on the service's current
        node, and on other nodes that have run the service."""
        for service in self.services:
            spec = service["Spec"]
            names = data_of(spec)
            data_node = self.data_node_of(service) if names else None
            for name in sorted(names - pins_of(spec).keys()):
                if data_node and replicas_of(spec) <= 1:
                    self.record(data_node, name)
            for task in self.tasks(service) if names and not is_pinned(spec) else []:
                node = self.node(task["NodeID"])
                for name in sorted(names & mounted_by({"TaskTemplate": task["Spec"]})):
                    if node and name not in records_of(node):
                        self.record(node, name, is_first=False)
        return self

    @cached_property
    def swarm_labels(self) -> dict[str, str]:
        return labels_of(retry(self.who, look_at_swarm)["Spec"])

    @property
    def may_be_deleted(self) -> list[str]:
        """The volumes and paths that the cluster's `deleteData` lists."""
        return list(json.loads(self.swarm_labels.get(labels.DELETE_LABEL, "[]")))

    def node(self, node_id: str) -> Optional[Json]:
        return next((node for node in self.nodes if node["ID"] == node_id), None)

    def tasks(self, service: Json) -> list[Json]:
        """Returns the tasks of a service that have had a container: running tasks first, then the others from
        newest to oldest."""
        if service["ID"] not in self.known_tasks:
            tasks = tasks_of_services(self.who, [service["ID"]])
            started = [task for task in tasks if task["Status"].get("ContainerStatus", {}).get("ContainerID")]
            self.known_tasks[service["ID"]] = sorted(
                started, key=lambda task: (runs(task), task["CreatedAt"])
            )[::-1]
        return self.known_tasks[service["ID"]]

    def is_running(self, service: Json) -> bool:
        return any(map(runs, self.tasks(service)))

    def data_node_of(self, service: Json) -> Optional[Json]:
        """Returns the node that a service is pinned to, or else the node of its most recent task."""
        spec = service["Spec"]
        if pins_of(spec):
            return next(filter(None, (self.holder(*pin) for pin in pins_of(spec).items())), None)
        if pinned_to(spec):
            named = [node for node in self.nodes if name_of(node) == pinned_to(spec)]
            return max(named, key=lambda node: str(node["CreatedAt"]), default=None)
        return next((self.node(task["NodeID"]) for task in self.tasks(service)), None)

    def holders(self, name: str) -> list[Json]:
        return [node for node in self.nodes if mark_of(node, name)]

    def holder(self, name: str, mark: str) -> Optional[Json]:
        return next((node for node in self.nodes if mark_of(node, name) == mark), None)

    def writers(self, name: str) -> list[Json]:
        return [service for service in self.services if name in data_of(service["Spec"])]

    def users_on(self, node: Json, name: str) -> list[str]:
        """Returns the names of the services that use this node's copy of the volume or path `name`."""

        def uses(service: Json) -> bool:
            if is_pinned(service["Spec"]):
                return self.data_node_of(service) is node
            return any(task["NodeID"] == node["ID"] for task in self.tasks(service))

        return sorted(service["Spec"]["Name"] for service in self.writers(name) if uses(service))

    def missing_data(self) -> dict[tuple[str, str], list[Json]]:
        """Returns the services that are pinned to data that no node has, keyed by the data's name and the
        required label value (mark)."""
        found: dict[tuple[str, str], list[Json]] = defaultdict(list)
        for service in self.services:
            for name, mark in pins_of(service["Spec"]).items():
                if not self.holder(name, mark):
                    found[name, mark].append(service)
        return found

    def lasting(self, node: Json) -> list[str]:
        """Returns the paths and volumes that survive the deletion of a node's droplet. Until record-data.py
        has labelled the nodes, everything under /mnt is assumed to survive."""
        if labels.LASTING_LABEL in labels_of(node["Spec"]):
            return labels_of(node["Spec"])[labels.LASTING_LABEL].split()
        return ["/mnt"] if name_of(node) and labels.KNOWN_LABEL not in self.swarm_labels else []

    def is_persistent(self, node: Json, name: str) -> bool:
        return labels.is_persistent(self.lasting(node), name)

    def is_disposable(self, name: str) -> bool:
        """Returns whether a label marks a volume or path as disposable, and no other service stores data in
        it."""
        specs = (service["Spec"] for service in self.services)
        return not self.writers(name) and any(name in marked_disposable(spec) for spec in specs)

    def needs_no_record(self, name: str) -> bool:
        """Returns whether a volume or path needs no node label, because it is written only by global services
        or through mounts that are labelled as disposable."""
        return not self.writers(name) and any(
            name in disposable_of(service["Spec"]) for service in self.services
        )

    def at_stake(self, node: Json) -> list[str]:
        """Returns the volumes and paths that would be lost if a node's droplet were deleted."""

        def counts(name: str, value: str) -> bool:
            if value == MOVED:
                # After data has been moved to another node, the copy on the old node is still protected from
                # deletion until a service is running with the copy on the new node.
                writers = self.writers(name)
                return not self.holders(name) or (bool(writers) and not any(map(self.is_running, writers)))
            return labels.mark_in(value) not in (None, labels.MEMORY) and not self.is_disposable(name)

        records = sorted(records_of(node).items())
        return [name for name, value in records if counts(name, value) and not self.is_persistent(node, name)]

    def record(self, node: Json, name: str, is_first: bool = True) -> None:
        """Adds a node label saying that the node has the volume or path `name`, unless a label already says
        so and services may use that data. The label gets a value that no other node has for `name` and that
        no service's constraint requires, so a constraint on it matches only this node. is_first: whether the
        value may be HERE, which is meant for the first node that has `name`."""
        if mark_of(node, name):
            return
        taken = {mark_of(other, name) for other in self.nodes}
        taken |= {pins_of(service["Spec"]).get(name) for service in self.services}
        marks = [HERE if is_first else "", name_of(node), hostname_of(node), node["ID"]]
        self.label(node, key_of(name), labels.free_mark(marks, taken))

    def label(self, node: Json, key: str, value: Optional[str]) -> None:
        """Sets a label of a node, or removes the label if `value` is None. `save` writes the change to the
        swarm."""
        if labels_of(node["Spec"]).get(key) != value:
            node["Spec"] = with_labels(node["Spec"], {key: value})
            self.unsaved[node["ID"]][key] = value

    def save(self) -> "Survey":
        for node_id, changes in self.unsaved.items():
            change_node(self.who, node_id, lambda spec: with_labels(spec, changes))
        self.unsaved.clear()
        return self


def runs(task: Json) -> bool:
    return bool(task["Status"]["State"] == task["DesiredState"] == "running")


def title_of(node: Json) -> str:
    """Returns a node's name and hostname, for messages. The name alone is ambiguous while a node is being
    replaced."""
    return f"{name_of(node)} ({hostname_of(node)})" if name_of(node) else hostname_of(node)
