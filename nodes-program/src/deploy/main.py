"""Deploys a stack on a manager, and prints its services as JSON once they are healthy.

stdin has the fields of `Request`, as JSON. The command line has the stack's name, and then the names of the
stacks that the same `pulumi up` removes.
"""

import json
import sys

from alerts.stacks import deploying
from client.inspect import poll_stack
from data.history import record_deployment
from deploy.advice import record_advice
from deploy.apply.client import StackClient
from deploy.apply.extra_replica import remove_extra_replicas
from deploy.apply.jobs import store_job_logins
from deploy.apply.locks import DeploymentLock, SwarmLock
from deploy.apply.recovery import record_generation, track_mounts
from deploy.apply.shadowed import resume_copies
from deploy.console import Console
from deploy.deployment import Deployment
from deploy.maintenance_page import behind_any_page
from deploy.model.request import Request
from deploy.output import print_outputs, print_plan
from deploy.prepare import Prepared, prepare, read_initial_facts
from images import store
from images.sync import await_second_copy
from images.usage import images_in
from model.swarm import Swarm
from nodes.observed import watch_nodes
from nodes.temporary import remove_leftovers
from shared.engine import EngineError, look_at_engine
from shared.failed_engine import refuse_failed_engine
from shared.swarm import HERE, refuse_damaged


def main() -> None:
    """Reads the request from the arguments and stdin, deploys the stack, and prints the outputs as JSON."""
    request = Request(name=sys.argv[1], removed_stacks=sys.argv[2:], **json.load(sys.stdin))
    console = Console(request)
    require_manager(console)
    try:
        deploy(StackClient(request, console))
    except EngineError as error:
        console.fail(str(error))


def require_manager(console: Console) -> None:
    """Exits the script with an error unless this host is a working manager."""
    swarm_info = look_at_engine().get("Swarm", {})
    if not swarm_info:
        refuse_failed_engine(console.who)
    refuse_damaged(console.who, swarm_info)
    if not swarm_info.get("ControlAvailable"):
        console.fail(
            f"{HERE} manages no swarm, is locked, or does not let this user run docker; see 'docker info'"
        )


def deploy(client: StackClient) -> None:
    """Locks the stack, plans the deployment, and runs the plan. The locks last until the script exits."""
    console = client.console
    request = client.request
    lock = DeploymentLock(console, request.owner)
    lock.acquire(2 * request.seconds)
    if store.is_installed():
        store.keep_files(console.who)
    before_recovery = track_mounts(console.who, request)
    swarm_lock = SwarmLock(console, 2 * request.seconds)
    swarm_lock.acquire()

    stack = poll_stack(console.who, request.name)[0]
    repair_interrupted(client, stack)

    initial_facts = read_initial_facts(client, stack.services, before_recovery)
    prepared = prepare(client, lock, swarm_lock, initial_facts)
    print_plan(client, prepared)

    deployment = run_plan(client, lock, prepared)
    record_deployment(console.who, request.name)
    record_advice(console, prepared.plan)
    record_generation(console.who, request.name)
    stored = images_in(service.spec.template.image for service in deployment.monitor.services.values())
    if warning := await_second_copy(console.who, stored):
        console.warn(warning)
    print_outputs(deployment)


def repair_interrupted(client: StackClient, stack: Swarm) -> None:
    """Finishes or removes what an interrupted deployment has left. Also starts to watch the stack's
    containers, which the rest of the deployment relies on."""
    remove_leftovers()
    watch_nodes(stack, client.request.name)
    resume_copies(client, stack)
    remove_extra_replicas(client.console, stack)


def run_plan(client: StackClient, lock: DeploymentLock, prepared: Prepared) -> Deployment:
    """Runs the plan, while the alerts expect the stack's services to change. Exits the script with an error
    if the deployment fails."""
    request = client.request
    swarm, facts, plan, images, losses = prepared
    plan = store_job_logins(client, plan, swarm.created_at)

    # The services may take that long, and then their URLs.
    seconds = 2 * request.seconds + plan.extra_seconds
    with deploying(client.who, swarm, request.name, plan.services, seconds):
        deployment = Deployment(client, lock, swarm, facts, plan, images, losses.scans)
        with behind_any_page(client.console):
            error = deployment.run().error
        if error:
            client.console.fail(error)
    return deployment
