"""Checks what the program's `availability` and `labels` of running nodes do to the services."""

from dataclasses import dataclass
from functools import partial

from client.inspect import inspect_swarm
from drain.tasks import left_worse_off, may_be_lost, running_counts, runs_nothing
from model.service import Service
from model.swarm import Availability, Swarm
from shared.engine import Json
from shared.progress import fail, say, wait_until
from shared.swarm import AVAILABILITY_LABEL, change_node, labels_of, with_labels


@dataclass(frozen=True)
class NodeChange:
    who: str
    before: Swarm
    # The nodes that the change drains, as they were before.
    drained: list[Json]

    def confirm(self, seconds: int) -> None:
        """Waits until the tasks of the drained nodes run elsewhere. If a task fails to start there, gives all
        those nodes their tasks back, and fails. Only warns of a service that may run on no node: a drain
        asks for that outage, and the same update may give the service other constraints."""
        for node in self.drained:
            if lost := self.lost_tasks(node["ID"], seconds):
                self.undo_drains()
                fail(
                    self.who,
                    f"the drain was undone, because services have lost tasks: {'; '.join(lost)}. Set"
                    " `availability` back, deploy a fix for those services, and then drain again. To drain"
                    " anyway, first set swarm.allowMissingReplicas to true",
                )

        swarm = inspect_swarm(self.who)
        for name, service in sorted(swarm.services.items()):
            if self.has_lost_its_nodes(swarm, service):
                say(
                    self.who,
                    f"warning: {name} stops, because this change leaves no active node that meets its"
                    " placement constraints",
                )

    def lost_tasks(self, node_id: str, seconds: int) -> list[str]:
        running = running_counts(self.before, node_id)
        if not running:
            return []

        wait_until(self.who, seconds, "the drained tasks to stop", partial(runs_nothing, self.who, node_id))
        lost = left_worse_off(self.who, node_id, running, seconds, comes_back=True)
        return [] if may_be_lost() else lost

    def undo_drains(self) -> None:
        for node in self.drained:
            change_node(self.who, node["ID"], partial(with_availability_of, node["Spec"]))

    def has_lost_its_nodes(self, swarm: Swarm, service: Service) -> bool:
        former = self.before.services.get(service.name)
        if not (former and former.is_running):
            return False

        nodes = swarm.fitting(service.spec.template.constraints)
        # data/pins.py has announced that a service stays with its data on a drained node.
        if nodes and service.spec.is_pinned:
            return False
        return all(node.availability is Availability.DRAIN for node in nodes)


def with_availability_of(former: Json, spec: Json) -> Json:
    """Also restores the label, so that the next update drains the node again."""
    given = labels_of(former).get(AVAILABILITY_LABEL)
    return {**with_labels(spec, {AVAILABILITY_LABEL: given}), "Availability": former["Availability"]}
