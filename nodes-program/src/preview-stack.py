"""Prints the notes, warnings and refusals that a preview shows for a deployment, as JSON. It takes the input
of deploy-stack.py, also from a later version, and changes nothing in the stack."""

import json
import sys
from collections.abc import Collection, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import fields, replace
from functools import partial
from typing import Optional

from client.containers import running_containers
from client.inspect import local_node_id
from data.inventory import take_inventory
from deploy.apply.recovery import is_being_recovered
from deploy.console import Console
from deploy.inspect.losses import find_losses
from deploy.inspect.swarm import inspect_for_plan, specs_of_runs
from deploy.inspect.userland_proxy import read_userland_proxies
from deploy.model.facts import Facts, ImageConfig
from deploy.model.request import Request
from deploy.plan.health_checks import with_health_checks
from deploy.plan.hold import hold_warnings
from deploy.plan.operations import Plan
from deploy.plan.outages import outage_warnings, possible_outage_notes, services_named_by_open_ports
from deploy.plan.planner import plan_deployment
from deploy.plan.pre_start import unawaited_hook_notes
from deploy.plan.readiness import with_readiness_checks
from deploy.plan.rebuilds import uncertain_restarts
from model.swarm import Swarm
from nodes import NodeError
from nodes.call import call_on_nodes
from nodes.listening import open_ports_of, read_listening_services
from nodes.observed import use_report
from release.attempt import AttemptStore
from release.history import read_releases
from release.record import ReleaseRecord
from shared.service_labels import IMAGE_CHECK_LABEL, NO_SHELL_LABEL
from shared.swarm import noted_generation

# For a task to start on another node, and again for its work. The preview waits ten seconds for this script.
NODE_SECONDS = 3


def planned_messages(
    who: str, request: Request, generation: int, turns_proxy_off: bool
) -> dict[str, list[str]]:
    """Plans a deployment without applying it, and returns its `notes`, `warnings` and `refusals`.

    generation: the value of `swarm.generation` that the update will apply.
    turns_proxy_off: whether the update first turns Docker's userland proxy off on all nodes."""
    swarm = inspect_for_plan(who, take_inventory(who, request.name).swarm, request)
    is_running = bool(swarm.services_of(request.name))
    is_recovery = generation > max(0, noted_generation()) or is_being_recovered(who, request, is_running)
    # The newest release is the release that is running.
    newest_first = reversed(read_releases(who, request.name))
    live_release = next(newest_first, None)
    listening_services = read_listening_services()
    listening = {name: True for name, service in swarm.services.items() if service.id in listening_services}
    attempt = AttemptStore(who, request.name).read()
    facts = Facts(
        **vars(attempt),
        live=live_release,
        previous=next(newest_first, None),
        listening=listening,
        is_recovery=is_recovery,
    )
    plan = with_assumed_checks(request, swarm, plan_deployment(request, swarm, facts, specs_of_runs(who)))
    uncertain = uncertain_restarts(request, swarm, facts, plan)

    # Each of these calls may wait for a node, so they share their time.
    with ThreadPoolExecutor() as pool:
        ports = pool.submit(read_open_ports, swarm, services_named_by_open_ports(request, plan, swarm))
        too_many_ports = (
            None if turns_proxy_off else pool.submit(port_limit_warnings, request, swarm, facts, plan)
        )
        losses = find_losses(swarm, plan, may_refuse=not is_recovery, is_quick=True)
    services = {
        name: replace(service, open_ports=ports.result().get(name, ()))
        for name, service in plan.services.items()
    }
    plan = replace(plan, services=services)

    return {
        "notes": [
            *unawaited_hook_notes(request, plan),
            *possible_outage_notes(request, plan, swarm, uncertain),
            *losses.notes(),
        ],
        "warnings": [
            *(f"the deployment would be refused: {refusal}" for refusal in plan.refusals_in_preview),
            *(too_many_ports.result() if too_many_ports else ()),
            *rollback_warnings(request, live_release, plan),
            *(warning.text for warning in plan.warnings if warning.is_in_preview),
            *(warning.text for warning in outage_warnings(request, plan, swarm, uncertain, losses.services)),
            *losses.warnings(uncertain),
        ],
        "refusals": losses.refusals(request, uncertain),
    }


def rollback_warnings(request: Request, live_release: Optional[ReleaseRecord], plan: Plan) -> Iterator[str]:
    """Yields warnings about a rollback that the deployment ends or keeps."""
    if not live_release:
        return

    # After a rollback, `hold` lists the services that are kept at their rolled-back versions.
    # The rollback ends if the running release keeps such versions, and the new plan keeps none.
    if live_release.hold.versions and not plan.hold.services:
        yield f"this release ends the rollback of {request.name} to release {live_release.summary.original}"
    for warning in hold_warnings(request, live_release, plan.hold):
        yield warning.text


def port_limit_warnings(request: Request, swarm: Swarm, facts: Facts, plan: Plan) -> list[str]:
    """Returns a warning if a node with Docker's userland proxy would publish too many ports. That refuses no
    preview, because the same update may change the `daemon` of the right pools first."""
    if not plan.port_check.may_refuse:
        return []

    answers = read_userland_proxies(plan.port_check.nodes_to_ask, NODE_SECONDS)
    proxies = {node_id: proxy for node_id, proxy in answers.items() if proxy.is_on}
    check = plan_deployment(request, swarm, replace(facts, userland_proxies=proxies)).port_check
    return [
        f"the deployment would be refused, unless this update turns the userland proxy off: {refusal}"
        for refusal in check.refusals
    ]


def read_open_ports(swarm: Swarm, names: Collection[str]) -> dict[str, list[int]]:
    """Returns the ports on which these services listen. If a node does not respond in time, a warning only
    lacks the port's number."""
    services = [swarm.services[name] for name in names if name in swarm.services]
    node_ids = {task.node_id for service in services for task in service.tasks if task.is_running}
    calls = {node_id: partial(running_containers) for node_id in node_ids - {local_node_id()}}
    for node_id, containers in call_on_nodes(calls, NODE_SECONDS, NODE_SECONDS).items():
        if not isinstance(containers, NodeError):
            use_report(node_id, containers)
    return open_ports_of(services)


def with_assumed_checks(request: Request, swarm: Swarm, plan: Plan) -> Plan:
    """Returns the plan with its health checks and readiness checks. The new images may not be built yet, so
    each is assumed to have a health check and a shell if the service's running image has them."""
    running_labels = {
        name: swarm.services[name].spec.labels for name in plan.services.keys() & swarm.services.keys()
    }
    images_with_check = {
        plan.services[name].spec.template.image
        for name in running_labels
        if IMAGE_CHECK_LABEL in running_labels[name]
    }
    images_without_check = {
        plan.services[name].spec.template.image for name in running_labels
    } - images_with_check
    images = {service.spec.template.image for service in plan.services.values()}
    plan = with_health_checks(
        plan,
        swarm,
        {image: ImageConfig(has_health_check=image not in images_without_check) for image in images},
    )

    with_shell = [name for name in plan.services if NO_SHELL_LABEL not in running_labels.get(name, {})]
    return with_readiness_checks(plan, swarm, with_shell) if request.readiness_check else plan


def main() -> None:
    """Reads a deployment request from stdin, ignoring unknown fields, and prints its messages as JSON with
    secrets masked. The arguments are the stack's name and, optionally, `swarm.generation` and the word
    `without-proxy`."""
    given = {**json.load(sys.stdin), "name": sys.argv[1]}
    request = Request(**{field.name: given[field.name] for field in fields(Request) if field.name in given})
    console = Console(request)
    generation = int(sys.argv[2]) if sys.argv[2:] else 0
    messages = planned_messages(console.who, request, generation, "without-proxy" in sys.argv[3:])
    print(json.dumps({kind: [console.mask(text) for text in texts] for kind, texts in messages.items()}))


main()
