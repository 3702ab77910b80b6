"""Finds the node on which each service of a stack has its data, or chooses one for new data."""

import shlex
from collections.abc import Iterator
from typing import Optional

from data.labels import HELD, HERE, is_pinned, key_of, mark_of, pins_of, records_of
from data.mounts import DISPOSABLE_LABEL, data_of, is_path, may_have_data, mounted_by, mounts_of, replicas_of
from data.pins import best_of, pinned
from data.survey import Survey, title_of
from shared.engine import Json
from shared.listing import is_ready
from shared.placement import constraints_of, meets
from shared.swarm import labels_of
from stack.objects import STACK_LABEL, label
from stack.specs import spec_of


class Obstacle(Exception):
    """A service would not get its data. The message has the way on."""


class Homes:
    """Plans where the services with data run. The swarm changes only when the survey is saved."""

    def __init__(self, survey: Survey, stack: str, compose: Json) -> None:
        self.survey = survey
        self.stack = stack
        self.specs = {key: spec_of(stack, key, compose) for key in compose["services"]}
        self.running = {one["Spec"]["Name"]: one for one in survey.services}
        all_data = {name for spec in self.specs.values() for name in data_of(spec)}
        # The volumes that no node has yet.
        self.new = sorted(name for name in all_data if not is_path(name) and not survey.holders(name))
        self.obstacles: list[str] = []
        self.warnings: list[str] = []
        self.nodes: dict[str, Json] = {}
        # The records that this plan adds, each as its node and the data's name.
        self.added: list[tuple[Json, str]] = []
        singles = [key for key, spec in self.specs.items() if may_have_data(spec) and replicas_of(spec) <= 1]
        # Services whose data exists come first, and those that only read last: the others follow them.
        for key in sorted(singles, key=self.turn_of):
            try:
                self.place(key)
            except Obstacle as obstacle:
                self.obstacles.append(f"services.{key}: {obstacle}")
        self.warnings += [one for key, spec in self.specs.items() for one in unprotected(key, spec)]

    def turn_of(self, key: str) -> tuple[bool, bool]:
        names = data_of(self.specs[key])
        return not names, not any(map(self.survey.holders, names))

    def pin(self, compose: Json) -> None:
        """Writes the pins into the compose file, and the records into the swarm."""
        for key, node in self.nodes.items():
            spec = pinned(self.survey, self.specs[key], node)
            deploy = compose["services"][key].setdefault("deploy", {})
            deploy.setdefault("placement", {})["constraints"] = constraints_of(spec)
            deploy["labels"] = labels_of(spec)
        self.survey.save()

    def forget_unused(self) -> None:
        """Removes the added records for which no container was made, after a deployment has failed."""
        now = Survey(self.survey.who)
        for planned, name in self.added:
            node = now.node(planned["ID"])
            tasks = [task for service in now.writers(name) for task in now.tasks(service)]
            if node and now.writers(name) and not any(task["NodeID"] == node["ID"] for task in tasks):
                now.label(node, key_of(name), None)
        now.save()

    def place(self, key: str) -> None:
        spec = self.specs[key]
        fitting = [node for node in self.survey.nodes if meets(node, constraints_of(spec))]
        found = {name: node for name in sorted(data_of(spec)) if (node := self.home_of(spec, name, fitting))}
        if len({node["ID"] for node in found.values()}) > 1:
            places = " and ".join(f"{name} is on {title_of(node)}" for name, node in found.items())
            raise Obstacle(f"{places}; bring them together: digitalocean-swarm volumes move NAME NODE")
        node = next(iter(found.values()), None) or self.choose(key, fitting)
        if not node:
            return
        self.nodes[key] = node
        for name in sorted(data_of(spec)):
            if not mark_of(node, name):
                self.survey.record(node, name)
                self.added.append((node, name))

    def home_of(self, spec: Json, name: str, fitting: list[Json]) -> Optional[Json]:
        """Returns the node with the copy that a service is to use; None if it begins a new one."""
        survey, before = self.survey, self.running.get(spec["Name"])
        had_it = bool(before and name in data_of(before["Spec"]) and is_pinned(before["Spec"]))
        holders = survey.holders(name)
        if before and had_it:
            mark = pins_of(before["Spec"]).get(name)
            home = survey.holder(name, mark) if mark else survey.home_of(before)
            holders = [node for node in holders if node is home]
        is_missed = not holders and (had_it or any(other == name for other, _ in survey.missed()))
        usable = [node for node in holders if node in fitting and (is_ready(node) or replicas_of(spec) == 0)]
        if usable:
            return self.one_of(usable, name, before)
        if (not holders and not is_missed) or name in survey.may_be_deleted:
            return None
        word = shlex.quote(name)
        give_up = f"To start without it, add {word} to the cluster's deleteData"
        if is_missed:
            raise Obstacle(
                f"the node with its {name} is gone. Restore it: digitalocean-swarm volumes import {word}. If"
                f" `digitalocean-swarm volumes` lists a copy, choose it by `volumes move`. {give_up}"
            )
        places = " and ".join(map(title_of, holders))
        if any(node in fitting for node in holders):
            raise Obstacle(f"its {name} is on {places}, which is down. Bring that node back. {give_up}")
        if not had_it and self.is_used_by_others(spec, name):
            self.warnings.append(
                f"{spec['Name']} does not share the {name} on {places}, which its constraints exclude"
            )
            return None
        raise Obstacle(
            f"its {name} is on {places}, which its constraints exclude. Take them back, or move the data:"
            f" digitalocean-swarm volumes move {word} NODE. {give_up}"
        )

    def one_of(self, nodes: list[Json], name: str, before: Optional[Json]) -> Json:
        """Chooses among the copies of some data: the only one, the first one, or one that the service has."""
        ran_on = self.survey.home_of(before) if before and name in data_of(before["Spec"]) else None
        choices = [node for node in nodes if mark_of(node, name) == HERE] + [
            one for one in nodes if one is ran_on
        ]
        if len(nodes) > 1 and not choices:
            raise Obstacle(
                f"there is a {name} on {' and on '.join(map(title_of, nodes))}. Choose the right one:"
                f" digitalocean-swarm volumes move {shlex.quote(name)} NODE"
            )
        node = (choices or nodes)[0]
        if records_of(node)[name].startswith(HELD):
            raise Obstacle(
                f"its {name} is being copied; wait for that. If no `volumes` command runs any more, release"
                f" it: digitalocean-swarm volumes move {shlex.quote(name)} {node['Description']['Hostname']}"
            )
        return node

    def is_used_by_others(self, spec: Json, name: str) -> bool:
        """Returns whether another service uses some data already, and will go on to."""
        own = [one for key, one in self.specs.items() if key in self.nodes or one["Name"] in self.running]
        foreign = [one["Spec"] for one in self.survey.services if label(one, STACK_LABEL) != self.stack]
        return any(one is not spec and name in data_of(one) for one in own + foreign)

    def choose(self, key: str, fitting: list[Json]) -> Optional[Json]:
        """Returns the node for a service none of whose data exists; None to leave that to the swarm."""
        survey, spec = self.survey, self.specs[key]
        group = self.group_of(key)
        shared = {name for one in group for name in mounted_by(one) if not survey.is_disposable(name)}
        beside = [node for node in fitting if any(mark_of(node, name) for name in shared)]
        if not data_of(spec):
            # A service that only reads goes with a volume. A path may be on all nodes.
            volumes = [name for name in mounted_by(spec) & shared if not is_path(name)]
            return best_of(survey, (node for node in fitting if any(mark_of(node, one) for one in volumes)))
        for_all = [node for node in fitting if all(meets(node, constraints_of(one)) for one in group)]
        nodes = [node for node in for_all if node in beside] or for_all or fitting
        nodes = [node for node in nodes if self.has_room(node, group if for_all else [spec])]
        paths = [name for name in data_of(spec) if is_path(name)]
        with_paths = [node for node in nodes if all(survey.lasts(node, path) for path in paths)]
        # Only a task finds out which node has a path. Its service is pinned once it runs.
        if not with_paths and len(nodes) > 1 and all(is_path(name) or len(group) == 1 for name in shared):
            return None
        return best_of(survey, with_paths or nodes)

    def group_of(self, key: str) -> list[Json]:
        """Returns the services that share data with one, directly or through others, and that one."""
        all_data = {name for spec in self.specs.values() for name in data_of(spec)}
        group = [self.specs[key]]
        for member in group:
            for spec in self.specs.values():
                if (
                    spec not in group
                    and may_have_data(spec)
                    and mounted_by(spec) & mounted_by(member) & all_data
                ):
                    group.append(spec)
        return group

    def has_room(self, node: Json, group: list[Json]) -> bool:
        """Returns whether a node has what these services reserve, beside the services with a home there."""
        planned = [self.specs[key] for key, home in self.nodes.items() if home is node]
        own = {spec["Name"] for spec in self.specs.values()}
        pins = [one for name, one in self.running.items() if name not in own and is_pinned(one["Spec"])]
        others = [one["Spec"] for one in pins if self.survey.home_of(one) is node]
        specs = {spec["Name"]: spec for spec in others + planned + group}.values()
        reserved = [(one["TaskTemplate"].get("Resources") or {}).get("Reservations") or {} for one in specs]
        return all(
            sum(one.get(kind, 0) for one in reserved) <= has
            for kind, has in node["Description"].get("Resources", {}).items()
            if kind in ("NanoCPUs", "MemoryBytes")
        )


def unprotected(key: str, spec: Json) -> Iterator[str]:
    """Names what a service writes to that no pin can keep for it."""
    cache = f"or give a service with a cache the label {DISPOSABLE_LABEL}=true"
    if data_of(spec) and replicas_of(spec) > 1:
        yield (
            f"services.{key} has several replicas, so it cannot be pinned: each node has its own"
            f" {', '.join(sorted(data_of(spec)))}, which begins empty. Use one replica or NFS, {cache}"
        )
    for mount in mounts_of(spec) if may_have_data(spec) else []:
        if mount["Type"] == "volume" and not mount["Source"] and not mount["ReadOnly"]:
            yield (
                f"services.{key} has a volume without a name at {mount['Target']}, which each update empties."
                f" Name the volume, {cache}"
            )
