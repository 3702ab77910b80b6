"""Deploys a stack on a manager, and prints its services as JSON once they are healthy.

stdin has the fields of `Request`, as JSON. The command line has the stack's name, and then the names of the
stacks that the same `pulumi up` removes.
"""

import json
import sys
from collections.abc import Mapping
from dataclasses import replace

from alerts.stacks import deploying, expect_stack, has_alerts
from backups.history import record_deletions
from checks.proxy import Proxy
from client.inspect import poll_stack
from client.timers import has_volume_backups, timer_of
from data.contents import record_use
from data.history import record_deployment, record_new_data
from data.inventory import Inventory, take_inventory
from deploy.apply.aliases import remove_aliases
from deploy.apply.client import StackClient
from deploy.apply.data_labels import pin_running_services, save_data_labels
from deploy.apply.extra_replica import remove_extra_replicas
from deploy.apply.jobs import job_refusals, store_job_logins
from deploy.apply.locks import DeploymentLock, SwarmLock, claim, claims_of_others, placement_lock
from deploy.apply.readiness import add_readiness_checks
from deploy.apply.recovery import find_templated, track_mounts
from deploy.apply.report import output_of, routes_output
from deploy.apply.shadowed import resume_copies
from deploy.console import Console
from deploy.deployment import Deployment, specs_of
from deploy.inspect.backups import with_bucket_facts
from deploy.inspect.images import look_up_tags, read_images, with_images_of_nodes
from deploy.inspect.shadowed import read_shadowed_files
from deploy.inspect.silent_registries import silent_registry_refusals
from deploy.inspect.swarm import inspect_for_plan
from deploy.inspect.volumes import search_paths, search_volumes
from deploy.model.facts import Facts, ImageConfig
from deploy.model.request import Request
from deploy.plan.external import volumes_to_search
from deploy.plan.health_checks import with_health_checks
from deploy.plan.image_volumes import image_volume_warnings, specs_to_check
from deploy.plan.operations import Plan
from deploy.plan.outages import outage_warnings
from deploy.plan.planner import plan_deployment
from deploy.plan.pre_start import unawaited_hook_notes
from deploy.plan.summary import summarize
from deploy.plan.versions import tags_to_look_up
from images import store
from images.sync import await_second_copy
from images.usage import images_in
from model.backups import OFF, global_data_without_backups, mode_of
from model.labels import MEMORY
from model.mounts import DISPOSABLE_LABEL
from model.ports import port_routes
from model.swarm import Swarm
from nodes.listening import observe_and_save_listening
from nodes.observed import watch_nodes
from nodes.temporary import remove_leftovers
from release.history import read_releases
from shared.engine import EngineError, look_at_engine
from shared.failed_engine import refuse_failed_engine
from shared.swarm import HERE, refuse_damaged


def main() -> None:
    """Reads the request from the arguments and stdin, deploys the stack, and prints the outputs as JSON."""
    request = Request(name=sys.argv[1], removed_stacks=sys.argv[2:], **json.load(sys.stdin))
    console = Console(request)
    swarm_info = look_at_engine().get("Swarm", {})
    if not swarm_info:
        refuse_failed_engine(console.who)
    refuse_damaged(console.who, swarm_info)
    if not swarm_info.get("ControlAvailable"):
        console.fail(
            f"{HERE} manages no swarm, is locked, or does not let this user run docker; see 'docker info'"
        )

    try:
        lock = DeploymentLock(console, request.owner, 2 * request.seconds)
        if store.is_installed():
            store.keep_files(console.who)
        client = StackClient(request, console)
        swarm, facts, plan = Preparation(client, lock).run()
        specs = [
            *specs_to_check(plan),
            *(service.spec for service in plan.services.values() if service.is_new_version),
        ]
        images = read_images((spec.template.image for spec in specs), request.registries)
        images = with_images_of_nodes(images, swarm, specs)

        # Complete the plan with what the images show, and print the plan.
        plan = with_health_checks(plan, swarm, images)
        fallback = lock.inherited or specs_of(swarm.services_of(request.name))
        plan = add_readiness_checks(client, swarm, plan, lambda: lock.hand_over_if_requested(fallback))
        print_plan(client, swarm, facts, plan, images)
        plan = store_job_logins(client, plan, swarm.created_at)
        # The services may take that long, and then their URLs.
        seconds = 2 * request.seconds + plan.extra_seconds
        with deploying(console.who, swarm, request.name, plan.services, seconds):
            deployment = Deployment(client, lock, swarm, facts, plan, images)
            outcome = deployment.run()
            if outcome.error:
                console.fail(outcome.error)

        # Record the success, wait until a second manager has the built images, and print the outputs.
        services = output_of(console, deployment.monitor.services)
        record_deployment(console.who, request.name)
        stored = images_in(service.spec.template.image for service in deployment.monitor.services.values())
        if warning := await_second_copy(console.who, stored):
            console.warn(warning)
        if swarm.ingress and any(service["urls"] for service in services):
            address = Proxy(swarm.ingress.spec).address
            print(json.dumps(routes_output(address, plan.routes, deployment.route_check.allowed_to_fail)))
        if ports := [
            route.as_json
            for service in plan.services.values()
            for route in port_routes(service.spec)
            if route.allows_5xx or route.allows_4xx
        ]:
            print(json.dumps({"ports": ports}))
        print(json.dumps(services))
    except EngineError as error:
        console.fail(str(error))


class Preparation:
    """Inspects the swarm and computes the plan. Then reserves the plan's volumes, aliases and Traefik names,
    so that concurrent deployments of other stacks see them."""

    def __init__(self, client: StackClient, lock: DeploymentLock) -> None:
        """Takes the swarm's shared lock, finishes what an interrupted deployment has left, and looks up the
        images' tags."""
        self.client = client
        self.lock = lock
        self.request = request = client.request
        self.before_recovery = track_mounts(client.who, request)
        self.swarm_lock = SwarmLock(client.console, 2 * request.seconds)
        stack = poll_stack(client.who, request.name)[0]
        remove_leftovers()
        watch_nodes(stack, request.name)
        resume_copies(client, stack)
        remove_extra_replicas(client.console, stack)

        running = stack.services
        self.lookups = look_up_tags(tags_to_look_up(request, running), request.registries)
        self.listening = observe_and_save_listening(client.who, running.values())

    def run(self) -> tuple[Swarm, Facts, Plan]:
        """Plans the deployment and reserves its names. If network aliases conflict with another stack, first
        removes those aliases while no other deployment runs, and then plans again."""
        with placement_lock(self.client.console, self.request.seconds):
            inventory, swarm, facts, plan = self.plan()
            if not plan.alias_removals:
                self.reserve(inventory, swarm, plan)
                return swarm, facts, plan

        with self.swarm_lock.alone():
            _, swarm, _, plan = self.plan()
            remove_aliases(self.client, swarm, plan.alias_removals)
            inventory, swarm, facts, plan = self.plan()
            self.reserve(inventory, swarm, plan)
        return swarm, facts, plan

    def plan(self) -> tuple[Inventory, Swarm, Facts, Plan]:
        """Inspects the swarm and plans the deployment. Exits the script with an error if the plan refuses the
        stack. A plan can call for more facts (about backups, host paths, or files that a new mount would
        hide), so the plan is computed again after each lookup."""
        who = self.client.who
        request = self.request
        inventory = take_inventory(who, request.name)
        find_templated(inventory, self.before_recovery)
        swarm = inspect_for_plan(who, inventory.swarm, request)
        searches = search_volumes(who, request, swarm, volumes_to_search(request, swarm))
        claims, claimed_names = claims_of_others()
        facts = Facts(
            **vars(self.client.attempt.read()),
            live=next(reversed(read_releases(who, request.name)), None),
            lookups=self.lookups,
            searches=searches,
            claims=claims,
            claimed_names=claimed_names,
            before_recovery=self.before_recovery,
            listening=self.listening,
        )
        fallback = list((self.lock.inherited or {}).values())
        plan = plan_deployment(request, swarm, facts, fallback)
        if (new_facts := with_bucket_facts(who, request, swarm, facts, plan)) != facts:
            facts = new_facts
            plan = plan_deployment(request, swarm, new_facts, fallback)
        if plan.paths_to_search and not plan.refusals:
            facts = replace(facts, paths=search_paths(who, request, swarm, plan.paths_to_search))
            plan = plan_deployment(request, swarm, facts, fallback)
        if not plan.refusals and (shadowed := read_shadowed_files(swarm, plan)):
            facts = replace(facts, shadowed=shadowed)
            plan = plan_deployment(request, swarm, facts, fallback)
        if plan.waits_for_data and has_alerts():
            expect_stack(who, swarm, request.name)
        refusals = [*plan.refusals, *job_refusals(plan)]
        if refusals := refusals or silent_registry_refusals(request, swarm, plan, self.lookups):
            reasons = "".join(f"\n  - {refusal}" for refusal in refusals)
            self.client.console.fail(f"the swarm cannot run this stack, and nothing was changed:{reasons}")
        return inventory, swarm, facts, plan

    def reserve(self, inventory: Inventory, swarm: Swarm, plan: Plan) -> None:
        """Reserves the plan's volumes and network names against other deployments, and records in the swarm
        which node has each volume."""
        running = swarm.services_of(self.request.name)

        # Include the running specs, because a rollback may restore them.
        specs = [old.spec for old in running.values()] + [new.spec for new in plan.services.values()]
        claim({name for spec in specs for name in spec.owned}, plan.visible_names)
        # Pin the running services to their nodes before changing them. A rollback then restores specs that
        # include the pins, so the services stay on the nodes that have their data.
        pin_running_services(inventory, self.request.name)
        new = plan.new_data | {label.name for label in plan.data_labels if label.is_new and label.copy_id}
        record_new_data(self.client.who, self.request.name, new)
        record_use(self.client.who, {name for spec in specs for name in spec.data})
        record_deletions(self.client.who, new & swarm.may_be_deleted)
        save_data_labels(inventory, plan.data_labels)


def new_volumes_without_backup(plan: Plan) -> list[str]:
    """Returns the names of the new volumes and host paths that neither backups nor snapshots cover. Volumes
    in memory are left out."""
    if has_volume_backups():
        return []
    new = (label for label in plan.data_labels if label.is_new and label.copy_id not in (None, MEMORY))
    has_snapshots = timer_of("snapshots").exists()
    return sorted(
        {label.name for label in new if not (has_snapshots and label.node.is_persistent(label.name))}
    )


def print_plan(
    client: StackClient, swarm: Swarm, facts: Facts, plan: Plan, images: Mapping[str, ImageConfig]
) -> None:
    """Prints the plan, with its notes and warnings."""
    console = client.console
    for line in summarize(plan, swarm):
        console.say(f"plan: {line}")

    for note in unawaited_hook_notes(client.request, plan):
        console.say(f"note: {note}")

    if names := new_volumes_without_backup(plan):
        console.say(
            f"note: no backup is set up for {', '.join(names)}: see `volumeBackups` in docs/backups.md"
        )

    for spec in (service.spec for service in plan.services.values()):
        for name in global_data_without_backups(swarm, spec):
            if name not in plan.locations and mode_of([spec], name) != OFF:
                console.say(
                    f"note: {name} is not backed up, because {spec.name} is global. If its files matter,"
                    f" remove `mode: {spec.mode.in_compose}`. Otherwise give the service the label"
                    f" {DISPOSABLE_LABEL}=true"
                )

    for tag in sorted(tag for tag, lookup in facts.lookups.items() if lookup.error):
        console.say(
            f"no registry has returned {tag}; only nodes that have this image can run it"
            f" ({facts.lookups[tag].error})"
        )

    for warning in (*plan.warnings, *outage_warnings(client.request, plan, swarm)):
        console.warn(warning.text)

    specs = specs_to_check(plan)
    for image in sorted({spec.template.image for spec in specs}):
        if error := images[image].error:
            console.warn(f"could not check whether {image} has a VOLUME that is not mounted: {error}")

    for spec in specs:
        for warning in image_volume_warnings(spec, images[spec.template.image], swarm):
            console.warn(warning.text)
