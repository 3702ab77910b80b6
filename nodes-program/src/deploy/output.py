"""Prints a deployment's plan on stderr, and its outputs on stdout."""

import json

from checks.proxy import Proxy
from client.timers import has_volume_backups, timer_of
from deploy.advice import warnings_to_print
from deploy.apply.client import StackClient
from deploy.apply.report import output_of, routes_output
from deploy.deployment import Deployment
from deploy.inspect.anonymous_volumes import new_volume_warnings, specs_to_check
from deploy.plan.operations import Action, Plan
from deploy.plan.outages import outage_warnings
from deploy.plan.pre_start import unawaited_hook_notes
from deploy.plan.summary import summarize
from deploy.prepare import Prepared
from model.backups import OFF, global_data_without_backups, mode_of
from model.ports import port_routes


def new_volumes_without_backup(plan: Plan) -> list[str]:
    """Returns the names of the new volumes and host paths that neither backups nor snapshots cover. Volumes
    in memory are left out."""
    if has_volume_backups():
        return []
    new = (label for label in plan.data_labels if label.is_new and label.copy and not label.copy.is_in_memory)
    has_snapshots = timer_of("snapshots").exists()
    return sorted(
        {label.name for label in new if not (has_snapshots and label.node.is_persistent(label.name))}
    )


def print_plan(client: StackClient, prepared: Prepared) -> None:
    """Prints the plan, with its notes and warnings."""
    console = client.console
    swarm, facts, plan, images, losses = prepared
    for line in summarize(plan, swarm):
        console.say(f"plan: {line}")

    for note in unawaited_hook_notes(client.request, plan):
        console.say(f"note: {note}")

    if names := new_volumes_without_backup(plan):
        console.say(
            f"note: no backup is set up for {', '.join(names)}: see `volumeBackups` in docs/backups.md"
        )

    for spec in (service.spec for service in plan.services.values() if service.action is Action.CREATE):
        for name in global_data_without_backups(swarm, spec):
            if name not in plan.locations and mode_of([spec], name) != OFF:
                console.say(
                    f"note: {name} is not backed up, and is deleted with each node, because {spec.name}"
                    ' counts as an agent: see "Global services" in docs/data.md'
                )

    for tag in sorted(tag for tag, lookup in facts.lookups.items() if lookup.error):
        console.say(
            f"no registry has returned {tag}; only nodes that have this image can run it"
            f" ({facts.lookups[tag].error})"
        )

    # The check after the deployment says where a search for files was incomplete.
    outages = outage_warnings(client.request, plan, swarm, with_files=losses.services)
    for text in (*(warning.text for warning in (*warnings_to_print(plan), *outages)), *losses.warnings()):
        console.warn(text)

    # More or fewer replicas of a running service bring no new kind of volume.
    specs = [
        spec
        for spec in specs_to_check(plan)
        if plan.services[spec.name].action is not Action.SCALE or not swarm.services[spec.name].is_running
    ]
    for image in sorted({spec.template.image for spec in specs}):
        if error := images[image].error:
            console.warn(f"could not check whether {image} has a VOLUME that is not mounted: {error}")

    for spec in specs:
        existing = losses.anonymous_paths(spec.name)
        for warning in new_volume_warnings(spec, images[spec.template.image], swarm, existing):
            console.warn(warning.text)


def print_outputs(deployment: Deployment) -> None:
    """Prints up to three lines of JSON: the routes, the ports that may respond with errors, and the
    services."""
    plan = deployment.plan
    ingress = deployment.swarm.ingress
    services = output_of(deployment.console, deployment.monitor.services)
    if ingress and any(service["urls"] for service in services):
        address = Proxy(ingress.spec).address
        print(json.dumps(routes_output(address, plan.routes, deployment.route_check.allowed_to_fail)))

    if ports := [
        route.as_json
        for service in plan.services.values()
        for route in port_routes(service.spec)
        if route.allows_5xx or route.allows_4xx
    ]:
        print(json.dumps({"ports": ports}))
    print(json.dumps(services))
