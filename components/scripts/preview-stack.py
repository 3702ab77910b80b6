"""Prints the notes and warnings that a preview shows for a deployment, as JSON. It takes the input of
deploy-stack.py, also from a later version, and changes nothing in the stack."""

import json
import sys
from collections.abc import Collection, Iterator
from dataclasses import fields, replace
from typing import Optional

from data.inventory import take_inventory
from deploy.console import Console
from deploy.inspect.swarm import inspect_for_plan
from deploy.model.facts import Facts, ImageConfig
from deploy.model.request import Request
from deploy.plan.health_checks import with_health_checks
from deploy.plan.hold import hold_warnings
from deploy.plan.operations import Plan
from deploy.plan.outages import IF_REBUILT, outage_warnings, possible_outage_notes
from deploy.plan.planner import plan_deployment
from deploy.plan.pre_start import unawaited_hook_notes
from deploy.plan.readiness import with_readiness_checks
from deploy.plan.rebuilds import uncertain_restarts
from files.across_nodes import scan_nodes
from files.advice import warnings_of
from files.archives import ARCHIVES
from files.scan import scan
from files.scan_targets import ScanTarget, scan_targets_of
from model.mounts import has_disposable_label
from model.swarm import Swarm
from nodes.listening import read_listening_services
from release.attempt import AttemptStore
from release.history import read_releases
from release.record import ReleaseRecord
from shared.service_labels import IMAGE_CHECK_LABEL, NO_SHELL_LABEL

# For a task to start, and again for its scan. The preview waits ten seconds for this script.
SCAN_SECONDS = 3


def planned_messages(who: str, request: Request) -> dict[str, list[str]]:
    """Plans a deployment without applying it, and returns its `notes` and `warnings`."""
    swarm = inspect_for_plan(who, take_inventory(who, request.name).swarm, request)
    # The newest release is the release that is running.
    live_release = next(reversed(read_releases(who, request.name)), None)
    listening_services = read_listening_services()
    listening = {name: True for name, service in swarm.services.items() if service.id in listening_services}
    facts = Facts(**vars(AttemptStore(who, request.name).read()), live=live_release, listening=listening)
    plan = with_assumed_checks(request, swarm, plan_deployment(request, swarm, facts))
    uncertain = uncertain_restarts(request, swarm, facts, plan)

    return {
        "notes": [
            *unawaited_hook_notes(request, plan),
            *possible_outage_notes(request, plan, swarm, uncertain),
        ],
        "warnings": list(planned_warnings(request, swarm, live_release, plan, uncertain)),
    }


def planned_warnings(
    request: Request,
    swarm: Swarm,
    live_release: Optional[ReleaseRecord],
    plan: Plan,
    uncertain: Collection[str],
) -> Iterator[str]:
    """Yields warnings about rollbacks, abandoned copies, outages and lost files. `uncertain` names the
    services that restart only if their rebuilt image differs."""
    # After a rollback, `hold` lists the services that are kept at their rolled-back versions.
    # The rollback ends if the running release keeps such versions, and the new plan keeps none.
    if live_release and live_release.hold.versions and not plan.hold.services:
        yield f"this release ends the rollback of {request.name} to release {live_release.summary.original}"
    for warning in (
        *(hold_warnings(request, live_release, plan.hold) if live_release else ()),
        *(warning for warning in plan.warnings if warning.is_in_preview),
        *outage_warnings(request, plan, swarm, uncertain),
    ):
        yield warning.text
    yield from dict.fromkeys(lost_file_warnings(swarm, plan, uncertain))


def lost_file_warnings(swarm: Swarm, plan: Plan, uncertain: Collection[str]) -> Iterator[str]:
    """Yields warnings about the files outside volumes in containers that the plan replaces or removes. Leaves
    out the nodes that do not respond in time."""
    new_specs = {
        name: service.spec for name, service in plan.services.items() if service.action.changes_tasks
    }
    services = [swarm.services[name] for name in (*new_specs, *plan.removals) if name in swarm.services]

    def without_handled_paths(target: ScanTarget) -> ScanTarget:
        """Makes a scan ignore the paths that the deployment copies, or that the new spec declares
        disposable."""
        name = target.service
        handled = [source.path for source in plan.sources_to_read if source.service == name]
        if name in new_specs:
            handled += ["/"] if has_disposable_label(new_specs[name].body) else new_specs[name].ignored_paths
        return replace(target, ignored=[*target.ignored, *handled])

    targets = [without_handled_paths(target) for target in scan_targets_of(swarm, services) if target.is_live]
    scans = scan_nodes(targets, scan, SCAN_SECONDS, start_seconds=SCAN_SECONDS)
    for target, what, fix in warnings_of(scans):
        if target.service in new_specs:
            condition = IF_REBUILT if target.service in uncertain else ""
            yield f"{condition}this release drops files: {what}. {fix}"
        else:
            yield f"this release removes {target.service}, and saves its files outside volumes in {ARCHIVES}"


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
    secrets masked. The first command-line argument is the stack's name."""
    given = {**json.load(sys.stdin), "name": sys.argv[1]}
    request = Request(**{field.name: given[field.name] for field in fields(Request) if field.name in given})
    console = Console(request)
    messages = planned_messages(console.who, request)
    print(json.dumps({kind: [console.mask(text) for text in texts] for kind, texts in messages.items()}))


main()
