"""Takes a port or data from the service that has it, before another one gets it."""

from data.mounts import data_of, disposable_of, mounted_by
from release.replicas import state_of
from shared.engine import EngineError, Json
from shared.listing import is_ready
from shared.progress import wait_until
from shared.swarm import list_nodes, with_labels
from stack.objects import SCALE_LABEL, Stack, is_job
from stack.ports import port_name, published


def make_way(stack: Stack, takers: list[Json], final: dict[str, Json], seconds: int) -> None:
    """takers: the specs that are about to be given. final: the spec that each service has in the end, by its
    name; a service that goes is not among them."""
    ports = {port for spec in takers for port in published(spec)}
    data = {name for spec in takers for name in data_of(spec)}
    if not ports and not data:
        return
    # The data that passes from a service, by its ID.
    passing: dict[str, set[str]] = {}
    for name, service in stack.services().items():
        spec, kept = service["Spec"], final.get(name)
        # A service that has marked its mounts as no data shares them on purpose.
        passing[service["ID"]] = data - (mounted_by(kept) if kept else set()) - disposable_of(spec)
        lost_ports = (published(spec).keys() & ports) - (published(kept).keys() if kept else set())
        lost_data = data_of(spec) & passing[service["ID"]]
        if is_job(service) or not (
            lost_ports or (lost_data and runs_with(stack, {service["ID"]: lost_data}))
        ):
            continue
        stack.say(f"takes {', '.join(sorted(lost_ports | lost_data))} from {name}")
        if lost_data:
            spec = with_labels({**spec, "Mode": {"Replicated": {"Replicas": 0}}}, {SCALE_LABEL: "stopped"})
        endpoint = spec.get("EndpointSpec") or {}
        left = [one for one in endpoint.get("Ports") or [] if port_name(one) not in lost_ports]
        stack.update({**spec, "EndpointSpec": {**endpoint, "Ports": left}})
    what = "a service to let go of data that passes to another one"
    if data and not wait_until(stack.who, seconds, what, lambda: not runs_with(stack, passing)):
        raise EngineError(0, f"A task that writes to {', '.join(sorted(data))} has not stopped.")


def runs_with(stack: Stack, data: dict[str, set[str]]) -> bool:
    """Returns whether a task of some service still writes to the data that is given for its ID."""

    def written(task: Json) -> set[str]:
        return data_of({"Mode": {}, "TaskTemplate": task["Spec"]})

    tasks = [task for task in stack.list("tasks") if state_of(task) in ("starting", "running")]
    nodes = {task["NodeID"] for task in tasks if written(task) & data.get(task["ServiceID"], set())}
    return bool(nodes) and any(is_ready(node) and node["ID"] in nodes for node in list_nodes())
