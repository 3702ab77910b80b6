"""Deploys a stack on a manager, waits until its services are healthy, and prints them as JSON.

compose: the file for `docker stack deploy`, with `pre_start`. contents: its configs and secrets, in base64.
release: for some services depends_on, once (it gets no second try) and always_pull. hidden: values that no
message may show, but for those in plain. filled: the volumes that stand for folders with files.
owner: the URN of the SwarmStack. seconds: its timeoutSeconds. The other values are its arguments of the same
names. On the command line, the stack's name is followed by those of the stacks that this `pulumi up` removes.
"""

import json
import os
import sys
from collections.abc import Sequence
from typing import NoReturn, Optional

from data.pins import pin_services
from data.survey import Survey
from release.order import Order, add_steps, order_of
from release.rollback import roll_back
from release.stages import Stages
from release.turn import Turn, lock_all_stacks
from release.watch import Watch
from shared.engine import EngineError, Json, look_at_engine
from shared.progress import fail, run_step, wait_until
from shared.swarm import HERE
from stack.changes import refused_changes
from stack.checks import obstacles, of_others
from stack.contents import create_versions, remove_unused_versions
from stack.defaults import escape_templates, judge_by_exit, keep_scale, note_version, start_first
from stack.homes import Homes
from stack.images import pin_images
from stack.networks import Networks
from stack.objects import OWNER_LABEL, REDEPLOY_LABEL, SERVICES_LABEL, STACK_LABEL, STEP_LABEL, VERSION_LABEL
from stack.objects import Stack, label, ports_of
from stack.renames import filled_folders, renamed_stacks, renamed_volumes
from stack.routes import ROUTES_LABEL, Routes


def main(
    name: str,
    *,
    owner: str,
    compose: Json,
    contents: Json,
    hidden: list[str],
    registries: list[Json],
    redeploy: str,
    prune: bool,
    rollback: bool,
    seconds: int,
    release: Optional[Json] = None,
    plain: Sequence[str] = (),
    filled: Sequence[Json] = (),
) -> None:
    secret = list(set(hidden) - set(plain)) + [login["password"] for login in registries]
    stack = Stack(name, secret, contents["secrets"])
    if not look_at_engine().get("Swarm", {}).get("ControlAvailable"):
        fail(
            stack.who,
            f"{HERE} manages no swarm, is locked, or does not let this user run docker; see 'docker info'",
        )
    turn = Turn(stack, owner, 2 * seconds)
    running = stack.services()
    refuse(stack, list(of_others(running, owner)))
    release, services = release or {}, compose["services"]
    labels = {OWNER_LABEL: owner, REDEPLOY_LABEL: redeploy, SERVICES_LABEL: " ".join(sorted(services))}
    for service in services.values():
        service.setdefault("deploy", {}).setdefault("labels", {}).update(labels)
    escape_templates(compose)
    own = [running[stack.full(key)] for key in services if stack.full(key) in running]
    is_redeployed = any(label(service, REDEPLOY_LABEL) != redeploy for service in own)
    looked_up = {key for key in services if is_redeployed or release.get(key, {}).get("always_pull")}
    found = pin_images(stack, compose, running, registries, looked_up)
    routes = Routes(stack, compose)
    found += routes.obstacles()
    homes, before = check_and_place(stack, compose, turn, prune, seconds, found, filled)

    def before_each_look(changing: set[str]) -> None:
        turn.give_way(before)
        turn.note(changing)

    stages = None
    try:
        Networks(stack, compose, before).remove_dead()
        create_versions(stack, compose, contents)
        order = complete(stack, compose, release, running, is_redeployed)
        stages = Stages(stack, compose, order, turn.unproven, seconds)
        kept = {} if prune else {key: one["Spec"] for key, one in running.items()}
        failures = stages.run(registries, kept, before_each_look) or routes.failures()
    except EngineError as error:
        failures = [str(error)]
    if failures:
        Survey(stack.who).record_services().save()
        outcome = ["Nothing was rolled back."]
        if rollback:
            homes.forget_unused()
        if rollback and stages:
            outcome = roll_back(stages, before, lambda: turn.give_way(before))
            if outcome[-1] == "The stack was rolled back.":
                turn.settle(set() if turn.has_taken_over else turn.unproven)
        clean_up(stack, compose, [], seconds)
        report_failure(stack, [*failures, *outcome])
    turn.settle(set())
    pin_running(stack)
    leaving = running.keys() - {stack.full(key) for key in services} if prune else set()
    clean_up(stack, compose, sorted(leaving), seconds)
    for one in stages.bystanders() if stages else []:
        stack.say(f"warning: {one} is unchanged, and fails as it did before: see 'docker service ps {one}'")
    routes.await_certificates()
    print(json.dumps(describe(stack)))


def check_and_place(
    stack: Stack,
    compose: Json,
    turn: Turn,
    prune: bool,
    seconds: int,
    found: list[str],
    filled: Sequence[Json],
) -> tuple[Homes, dict[str, Json]]:
    """Fails if anything is in the way, beside what was found. Otherwise it pins the services to their data.
    Returns their homes, and the services as a rollback would restore them."""
    # Two stacks that share a new volume must choose the same node for it.
    lock = lock_all_stacks(stack, seconds)
    survey = pin_running(stack)
    homes = Homes(survey, stack.name, compose)
    running = {key: one for key, one in stack.services().items() if not label(one, STEP_LABEL)}
    before = turn.inherited if turn.has_taken_over else running
    wanted = {stack.full(key) for key in compose["services"]}
    replaced = [service for key, service in running.items() if prune or key in wanted]
    refuse(
        stack,
        [
            *found,
            *obstacles(stack, compose),
            *refused_changes(stack, compose, survey.services, survey.nodes, prune),
            *Networks(stack, compose, before).obstacles(),
            *homes.obstacles,
            *filled_folders(homes, filled),
            *renamed_volumes(homes, replaced),
            *renamed_stacks(homes, stack.name, compose, [] if running else sys.argv[2:]),
        ],
    )
    homes.pin(compose)
    os.close(lock)
    for warning in homes.warnings:
        stack.say(f"warning: {warning}")
    return homes, before


def complete(stack: Stack, compose: Json, release: Json, running: dict[str, Json], resets: bool) -> Order:
    """Gives the services their defaults, and those that change their steps. Returns the order of all. resets:
    whether a scale that was set by hand is undone."""
    order = order_of(stack, compose, release)
    for key, service in list(compose["services"].items()):
        before = running.get(stack.full(key))
        note_version(compose, service)
        is_changed = not before or label(before, VERSION_LABEL) != service["deploy"]["labels"][VERSION_LABEL]
        keep_scale(stack, service, None if resets else before)
        if key in order.ending:
            judge_by_exit(service)
        else:
            start_first(stack, key, service, is_changed)
        steps = service.pop("pre_start", [])
        if is_changed and service["deploy"].get("replicas") != 0:
            add_steps(stack, compose, order, key, steps)
    return order


def refuse(stack: Stack, found: list[str]) -> None:
    if found:
        lines = "".join(f"\n  - {one}" for one in found)
        fail(stack.who, f"the swarm cannot run this stack, and nothing was changed:{stack.hide(lines)}")


def pin_running(stack: Stack) -> Survey:
    """Records where the services have their data, and pins those of this stack there."""
    survey = Survey(stack.who).record_services()
    pin_services(survey, lambda one: label(one, STACK_LABEL) == stack.name and not label(one, STEP_LABEL))
    return survey


def clean_up(stack: Stack, compose: Json, leaving: list[str], seconds: int) -> None:
    """Removes these services and all steps, and then what no service uses any more."""
    watch = Watch(stack)
    for name, service in watch.services.items():
        if name in leaving or label(service, STEP_LABEL):
            stack.remove(service)

    def have_stopped() -> bool:
        watch.look()
        there = {service["ID"] for service in watch.services.values()}
        return not watch.working([task for task in watch.all_tasks() if task["ServiceID"] not in there])

    wait_until(stack.who, seconds, "the tasks of removed services to stop", have_stopped)
    remove_unused_versions(stack)
    Networks(stack, compose, {}).remove_dead()


def report_failure(stack: Stack, lines: list[str]) -> NoReturn:
    now = [f"  {one['name']}: {one['replicas']} of {one['image']}" for one in describe(stack)]
    text = "\n".join([*lines, "These tasks run now:" if now else "Nothing of the stack runs now.", *now])
    fail(stack.who, f"the deployment failed.\n{stack.hide(text)}")


def describe(stack: Stack) -> list[Json]:
    running = [
        task["ServiceID"]
        for task in stack.list("tasks")
        if task["DesiredState"] == task["Status"]["State"] == "running"
    ]
    return [
        {
            "name": name,
            "image": stack.hide(service["Spec"]["TaskTemplate"]["ContainerSpec"]["Image"]),
            "replicas": running.count(service["ID"]),
            "ports": ports_of(service),
            "urls": [f"https://{host}" for host in label(service, ROUTES_LABEL).split()],
        }
        for name, service in sorted(stack.services().items())
    ]


if __name__ == "__main__":
    run_step(main)
