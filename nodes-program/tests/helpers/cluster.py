"""A swarm in memory. It plans with the real planner, and schedules each task on any node that it may."""

from dataclasses import replace
from itertools import count

from helpers.scheduler import has_room, is_allowed

from data.consents import give_consents
from data.inventory import Inventory
from deploy.model.facts import Facts
from deploy.model.request import Request
from deploy.plan.operations import Action
from deploy.plan.planner import plan_deployment
from model.consent import Consents
from model.labels import key_of
from model.service import Service, State, Task
from model.spec import ServiceSpec
from model.swarm import Node, Swarm
from shared.service_labels import EXPLICIT_RESTART_LABEL, LIFECYCLE_LABEL

GIB = 2**30
# The label with which the replicas of a service may share its files.
APPLICATION = {"digitalocean-swarm.role": "application"}


def service(*mounts, replicas=1, on=None, deploy=None, **keys):
    """Returns a service of a compose file. A mount is `source` or `source:ro`."""
    volumes = [
        {
            "type": "bind" if source.startswith("/") else "volume",
            "source": source,
            "target": f"/mnt/{source.strip('/')}",
            "read_only": mode == "ro",
        }
        for source, _, mode in (mount.partition(":") for mount in mounts)
    ]
    placement = {"placement": {"constraints": [f"node.hostname=={on}"]}} if on else {}
    deploy = {"replicas": replicas, **placement, **(deploy or {})}
    if deploy.get("mode", "").startswith("global"):
        del deploy["replicas"]
    return {"image": "app:1", "volumes": volumes, "deploy": deploy, **keys}


def request(services, name="shop", volumes=None, **fields):
    mounts = [mount for entry in services.values() for mount in entry["volumes"] if mount["type"] == "volume"]
    declared = {**{mount["source"]: {} for mount in mounts}, **(volumes or {})}
    file = {"services": services, "volumes": declared, "networks": {}, "configs": {}, "secrets": {}}
    return Request(name, "urn:pulumi:dev::shop::stack", file, {"configs": {}, "secrets": {}}, 60, **fields)


class Cluster:
    def __init__(self, size=3):
        self.nodes = {
            f"n{i}": Node(
                f"n{i}",
                f"n{i}",
                f"n{i}",
                reported={"node.ip": f"10.0.0.{i}", "node.platform.os": "linux"},
                resources={"MemoryBytes": 4 * GIB},
            )
            for i in range(size)
        }
        self.services = {}
        self.networks = {}
        # The nodes that have a host path, unless all have it.
        self.paths = {}
        self.consents = Consents()
        self.serial = count()

    @property
    def swarm(self):
        nodes = list(self.nodes.values())
        return Swarm(nodes, dict(self.services), dict(self.networks), {}, self.consents, now=1e6)

    @property
    def may_be_deleted(self):
        """The entries of `deleteData`. Setting them does what permit-deletion.py does."""
        return frozenset(consent.entry for consent in self.consents.listed)

    @may_be_deleted.setter
    def may_be_deleted(self, entries):
        inventory = Inventory("test", self.swarm)
        consents = give_consents(inventory, sorted(entries))
        self.save(inventory)
        self.consents = consents

    def give_up(self, name):
        """Adds the entry to `deleteData` that covers the present copies of a volume or path."""
        self.may_be_deleted |= {self.consents.new_entry(name)}

    def save(self, inventory):
        self.nodes = {node.id: node for node in inventory.swarm.nodes}
        self.consents = inventory.swarm.consents

    def plan(self, asked, **facts):
        plan = plan_deployment(asked, self.swarm, Facts(**facts))
        paths = {path: frozenset(self.paths.get(path, self.nodes)) for path in plan.paths_to_search}
        return plan_deployment(asked, self.swarm, Facts(**facts, paths=paths)) if paths else plan

    def deploy(self, asked, **facts):
        """Applies the plan unless it is refused, and returns it."""
        plan = self.plan(asked, **facts)
        if plan.refusals:
            return plan
        for removal in plan.alias_removals:
            self.run(self.services[removal.service].spec.without_aliases(removal.network, [removal.name]))
        if plan.alias_removals:
            plan = self.plan(asked, **facts)
        self.save(Inventory("test", self.swarm).note_returns(plan.locations))
        for record in plan.data_labels:
            self.save(Inventory("test", self.swarm).set_copies(record.node, {record.name: record.copy}))
        self.networks.update({net.name: replace(net, id=net.name) for net in plan.networks_to_create})
        for name in plan.removals:
            del self.services[name]
        for planned in plan.services.values():
            if planned.action is not Action.AWAIT_EARLIER_RUN and not planned.spec.is_hook_or_helper:
                self.run(planned.spec)
        return plan

    def run(self, spec, on=()):
        """Gives a service a spec. A task stays if only its placement differs and its node fits."""
        fitting = [node.id for node in self.nodes.values() if node.is_ready and is_allowed(node, spec.body)]
        same = spec.template.changed(Placement=None)
        old = self.services[spec.name].tasks if spec.name in self.services and not on else []
        tasks = [
            task for task in old if task.template.changed(Placement=None) == same and task.node_id in fitting
        ]
        if spec.mode.is_global:
            kept = {task.node_id: task for task in tasks}
            tasks = [kept.get(node) or self.start(spec, node, node, next(self.serial)) for node in fitting]
            self.services[spec.name] = Service(spec.name, spec, tasks, ports=spec.ports)
            return

        tasks = tasks[: spec.replicas]
        for slot in sorted({str(i) for i in range(spec.replicas)} - {task.replica for task in tasks}):
            serial = next(self.serial)
            roomy = [
                node
                for node in fitting
                if has_room(self.nodes[node], spec.body, self.bodies_on(node, spec, tasks))
            ]
            if (on or roomy) and len(tasks) < spec.replicas:
                node = on[int(slot)] if on else roomy[serial % len(roomy)]
                tasks.append(self.start(spec, node, slot, serial))
        self.services[spec.name] = Service(spec.name, spec, tasks, ports=spec.ports)

    def start(self, spec, node, slot, serial):
        running = State.RUNNING
        return Task(f"t{serial}", node, slot, spec.template, running, running, container_id="container")

    def take_inventory(self):
        """Gives the nodes the data labels that the services imply, as the scripts do before and after a
        deployment."""
        self.save(Inventory("test", self.swarm).label_service_data())

    def bodies_on(self, node_id, spec, tasks):
        """Yields the service spec of each task on a node, if the service of `spec` has these tasks."""
        for other in {**self.services, spec.name: Service(spec.name, spec, tasks)}.values():
            yield from (
                other.spec.body for task in other.tasks if task.is_running and task.node_id == node_id
            )

    def set_data_label(self, node_id, name, mark):
        labels = {**self.nodes[node_id].labels, key_of(name): mark}
        self.change(node_id, labels={key: value for key, value in labels.items() if value})

    def change(self, node_id, **fields):
        self.nodes[node_id] = replace(self.nodes[node_id], **fields)

    def exit(self, name, state=State.COMPLETE, seconds=1):
        tasks = [
            replace(task, state=state, desired_state=State.SHUTDOWN, state_since=seconds)
            for task in self.services[name].tasks
        ]
        self.services[name] = replace(self.services[name], tasks=tasks)

    def as_released(self, name, on, **template):
        """Makes a service what earlier versions left: without pins and a lifecycle, on the given nodes."""
        spec = self.services[name].spec
        labels = {
            key: value
            for key, value in spec.labels.items()
            if key not in (LIFECYCLE_LABEL, EXPLICIT_RESTART_LABEL)
        }
        spec = ServiceSpec({**spec.body, "Labels": labels}).with_constraints(spec.user_constraints)
        self.run(spec.with_template(spec.template.changed(**template)), on)

    def nodes_of(self, name):
        return {task.node_id for task in self.services[name].tasks if task.is_running}


def actions(plan):
    return {name.removeprefix("shop_"): planned.action for name, planned in plan.services.items()}


def said(plan):
    return "\n".join([*plan.refusals, *(warning.text for warning in plan.warnings)])
