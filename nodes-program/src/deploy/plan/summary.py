"""Describes a plan in a few lines."""

from collections import defaultdict
from collections.abc import Iterator

from deploy.plan.operations import Action, Plan, ServicePlan
from model.jobs import Triggers
from model.service import Lifecycle
from model.spec import ServiceSpec
from model.swarm import Swarm
from shared.service_labels import JOB_LABEL


def summarize(plan: Plan, swarm: Swarm) -> Iterator[str]:
    """Yields the lines that tell the user which services a plan changes, and where it creates volumes."""
    by_verb: dict[str, list[str]] = defaultdict(list)
    for service in plan.services.values():
        if service.action is Action.SCALE:
            by_verb["scale"].append(f"{service.name} to {service.spec.replicas}")
        elif service.action is not Action.KEEP:
            by_verb[verb_of(service)].append(service.name)

    by_verb["wait for"] = sorted({*by_verb["wait for"], *plan.running_one_offs})
    by_verb["remove"] = list(plan.removals)

    verbs = [
        verb
        for verb in ("wait for", "create", "run", "define", "restart", "scale", "remove")
        if by_verb[verb]
    ]
    yield from (f"{verb} {', '.join(by_verb[verb])}" for verb in verbs)
    yield from changed_triggers(plan, swarm)
    if not verbs:
        yield "no task changes"

    for source in plan.copies:
        yield f"stop {source.service}, and copy its {source.path} into {source.volume}"

    new = {(label.node, label.name) for label in plan.data_labels if label.is_new}
    by_node: dict[str, list[str]] = defaultdict(list)
    for name, nodes in sorted(plan.locations.items()):
        for node in (node for node in nodes if (node, name) in new):
            by_node[node.name or node.hostname].append(f"{name} (new)")

    yield from (f"volumes on {node}: {', '.join(names)}" for node, names in sorted(by_node.items()))


def changed_triggers(plan: Plan, swarm: Swarm) -> Iterator[str]:
    """Yields a line for each job whose schedule or other triggers change."""
    for name, service in plan.services.items():
        running = swarm.services.get(name)
        if running and running.spec.defines_job and service.spec.defines_job:
            # A rollback keeps the running label, even if it is damaged.
            if service.spec.label(JOB_LABEL) == running.spec.label(JOB_LABEL):
                continue
            triggers = Triggers.of(service.spec)
            if not has_triggers(running.spec, triggers):
                when = f"at {triggers.schedule}" if triggers.cron else "only manually"
                yield f"change the triggers of {name}, which then runs {when}"


def has_triggers(spec: ServiceSpec, triggers: Triggers) -> bool:
    try:
        return Triggers.of(spec) == triggers
    except ValueError:
        # The deployment replaces the damaged label.
        return False


def verb_of(service: ServicePlan) -> str:
    """Returns the verb under which the plan's summary lists a service."""
    if service.action is Action.AWAIT_EARLIER_RUN:
        return "wait for"
    if service.spec.defines_job:
        return "define"
    if service.lifecycle is Lifecycle.ONE_OFF:
        return "run"
    return "create" if service.action is Action.CREATE else "restart"
