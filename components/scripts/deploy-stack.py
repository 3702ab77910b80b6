"""Deploys a stack on a manager, waits until its services are whole, and prints them as JSON.

compose: the file for `docker stack deploy`. contents: its configs and secrets, in base64. hidden: values
that no message may show. owner: the URN of the SwarmStack. seconds: its timeoutSeconds. The other values
are its arguments of the same names. On the command line, the stack's name is followed by those of the stacks
that this `pulumi up` removes."""

import fcntl
import json
import os
import sys

from data.pins import pin_services
from data.survey import Survey
from shared.engine import EngineError, Json, look_at_engine
from shared.progress import fail, run_step, wait_until
from shared.swarm import HERE
from stack.checks import obstacles
from stack.client import docker_stack_deploy
from stack.contents import create_versions, remove_unused_versions
from stack.homes import Homes
from stack.objects import OWNER_LABEL, REDEPLOY_LABEL, STACK_LABEL, Stack, is_job, label, ports_of
from stack.renames import renamed_stacks, renamed_volumes
from stack.watch import Watch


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
) -> None:
    stack = Stack(name, hidden + [login["password"] for login in registries], contents["secrets"])
    if not look_at_engine().get("Swarm", {}).get("ControlAvailable"):
        fail(
            stack.who,
            f"{HERE} manages no swarm, is locked, or does not let this user run docker; see 'docker info'",
        )
    take_turn(stack, 2 * seconds, ".")
    wanted = {f"{name}_{service}" for service in compose["services"]}
    # Two stacks that share a new volume must choose the same node for it.
    turn = take_turn(stack, 2 * seconds, "..")
    found = obstacles(stack, compose, stack.services(), owner)
    homes = Homes(Survey(stack.who) if found else pin_running(stack), name, compose)
    before = stack.services()
    replaced = [service for key, service in before.items() if prune or key in wanted]
    if not found:
        found = [*homes.obstacles, *renamed_volumes(homes, replaced)]
        found += renamed_stacks(homes, name, compose, [] if before else sys.argv[2:])
    if found:
        lines = "".join(f"\n  - {one}" for one in found)
        fail(stack.who, f"the swarm cannot run this stack, and nothing was changed:{stack.hide(lines)}")
    homes.pin(compose)
    os.close(turn)
    for warning in homes.warnings:
        stack.say(f"warning: {warning}")

    leaving = [before[service] for service in sorted(before.keys() - wanted)] if prune else []
    for service in compose["services"].values():
        labels = service.setdefault("deploy", {}).setdefault("labels", {})
        labels.update({OWNER_LABEL: owner, REDEPLOY_LABEL: redeploy})
    looks_up = any(label(before[one], REDEPLOY_LABEL) != redeploy for one in wanted & before.keys())
    watch = Watch(stack, seconds)
    try:
        create_versions(stack, compose, contents)
        free_ports(stack, leaving, compose)
        docker_stack_deploy(stack, compose, registries, looks_up, seconds)
        failures = watch.until_whole(wanted)
    except EngineError as error:
        failures = [str(error)]
    if failures:
        Survey(stack.who).record_services().save()
        if rollback:
            homes.forget_unused()
        outcome = roll_back(stack, before, seconds) if rollback else ["Nothing was rolled back."]
        remove_unused_versions(stack)
        now = [f"  {one['name']}: {one['replicas']} of {one['image']}" for one in describe(stack)]
        lines = "\n".join(
            [*failures, *outcome, "These tasks run now:" if now else "Nothing of the stack runs now.", *now]
        )
        fail(stack.who, f"the deployment failed.\n{stack.hide(lines)}")
    pin_running(stack)
    for service in leaving:
        stack.remove(service)
    remove_unused_versions(stack)
    print(json.dumps(describe(stack)))


def pin_running(stack: Stack) -> Survey:
    """Records where the services have their data, and pins those of this stack there."""
    survey = Survey(stack.who).record_services()
    pin_services(survey, lambda service: label(service, STACK_LABEL) == stack.name)
    return survey


def take_turn(stack: Stack, seconds: int, path: str) -> int:
    """Locks a folder until this script ends, or closes the descriptor that is returned. The script of an
    interrupted `up` may still run."""
    folder = os.open(path, os.O_RDONLY)

    def lock() -> bool:
        try:
            fcntl.flock(folder, fcntl.LOCK_EX | fcntl.LOCK_NB)
            return True
        except BlockingIOError:
            return False

    if not lock():
        stack.say("waits for an earlier deployment to end")
        if not wait_until(stack.who, seconds, "its turn", lock):
            fail(stack.who, "another deployment of this stack has not ended; try again later")
    return folder


def free_ports(stack: Stack, leaving: list[Json], compose: Json) -> None:
    """Takes the ports from a service that leaves if another one needs them, as one that was renamed does."""
    ports = [port for service in compose["services"].values() for port in service.get("ports", [])]
    needed = {f"{port.get('published')}/{port.get('protocol', 'tcp')}" for port in ports}
    for service in leaving:
        if needed.intersection(ports_of(service)):
            stack.update({**service["Spec"], "EndpointSpec": {}})


def roll_back(stack: Stack, before: dict[str, Json], seconds: int) -> list[str]:
    """Gives all services what they had, and returns what came of it. Jobs stay, as they would run again."""
    stack.say("goes back to what it had")
    watch = Watch(stack, seconds, goes_back=True)
    try:
        now = stack.services()
        for name in sorted(now.keys() - before.keys()):
            stack.remove(now[name])
        former = {name for name in now.keys() & before.keys() if not is_job(now[name])}
        for name in sorted(former):
            stack.update(before[name]["Spec"])
        failures = watch.until_whole(former)
    except EngineError as error:
        failures = [str(error)]
    return ["The rollback failed, too.", *failures] if failures else ["The stack was rolled back."]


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
        }
        for name, service in sorted(stack.services().items())
    ]


if __name__ == "__main__":
    run_step(main)
