"""Reports where data is, how many tasks each service runs, and which checks the services fail. Changes
nothing."""

import posixpath

from data.labels import HELD, INCOMING, MEMORY, MOVED, is_pinned, records_of
from data.mounts import is_disposable
from data.survey import Survey
from deploy.inspect.swarm import inspect_swarm
from deploy.model.service import Lifecycle, Service
from deploy.model.swarm import Node, Swarm
from deploy.model.volume_templates import is_template, patterns_of
from deploy.verify.checks import isolation_violations, task_counts, violations
from shared.engine import Json
from volumes.dialog import COMMAND, reply


def look() -> None:
    survey = Survey(COMMAND).record_services()
    swarm = inspect_swarm(survey)
    services = sorted(swarm.services.values(), key=lambda service: service.name)
    copies = [
        describe_copy(survey, swarm, node, listed, name)
        for listed in survey.nodes
        if (node := swarm.node(listed["ID"]))
        for name in records_of(listed)
        if node.mark(name) != MEMORY and not survey.is_disposable(name)
    ]
    missed = [
        {"name": name, "services": [service["Spec"]["Name"] for service in waiting]}
        for (name, mark), waiting in survey.missing_data().items()
        if mark != MEMORY
    ]
    reply(
        {
            "copies": sorted(copies, key=lambda copy: (copy["name"], copy["hostname"])),
            "missed": missed,
            "services": [describe_service(swarm, service) for service in services],
            "violations": [
                {"about": found.service, "what": found.what, "todo": found.todo}
                for found in (*violations(swarm, services), *isolation_violations(swarm))
            ],
        }
    )


def describe_copy(survey: Survey, swarm: Swarm, node: Node, listed: Json, name: str) -> Json:
    """Describes a node's copy of a volume or path for the CLI. listed: the same node, as an entry of
    `survey.nodes`."""
    users, value = survey.users_on(listed, name), node.records[name]
    states = {INCOMING: "incomplete", MOVED: "old"}
    return {
        "name": name,
        "hostname": node.hostname,
        "nodeId": node.id,
        "services": users,
        "state": "held" if value.startswith(HELD) else states.get(value, "current"),
        "isPinned": all(is_pinned(swarm.services[user].spec.body) for user in users),
        "outlivesNode": node.is_persistent(name),
        "holdsNode": name in survey.at_stake(listed) and name not in survey.may_be_deleted,
        "mayBeDeleted": name in survey.may_be_deleted,
        **({"patterns": patterns_of(swarm, node, name)} if is_template(name) else {}),
    }


def describe_service(swarm: Swarm, service: Service) -> Json:
    spec = service.spec
    running, desired = task_counts(swarm, service)
    is_cache = is_disposable(spec.body) or is_disposable(spec.template.container)
    mounts = [(posixpath.normpath(mount.target), mount) for mount in spec.template.mounts]
    return {
        "name": spec.name,
        "running": running,
        "desired": desired,
        "keepsFiles": service.lifecycle is not Lifecycle.ONE_OFF and not is_cache,
        "namedPaths": [path for path, mount in mounts if mount.source],
        "disposablePaths": [path for path, mount in mounts if mount.is_disposable or mount.kind == "tmpfs"],
    }
