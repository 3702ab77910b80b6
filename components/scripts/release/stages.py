"""Hands the services of a stack to the swarm, each one as soon as those that it waits for are ready."""

import time
from collections.abc import Callable

from release.judge import Judge
from release.order import COMPLETED, Order
from release.replicas import is_given_up, state_of
from release.watch import Watch
from release.way import make_way
from shared.engine import Json
from shared.placement import constraints_of
from shared.swarm import without_label
from stack.client import docker_stack_deploy
from stack.objects import DOCKER_IMAGE_LABEL, VERSION_LABEL, Stack, is_job, label
from stack.specs import spec_of

POLL_SECONDS = 0.2


class Stages:
    """One deployment. unproven: the services that an earlier one has changed, and not seen healthy."""

    def __init__(self, stack: Stack, compose: Json, order: Order, unproven: set[str], seconds: int) -> None:
        self.stack = stack
        self.compose = compose
        self.order = order
        self.seconds = seconds
        self.watch = Watch(stack)
        ending, once = ({stack.full(key) for key in keys} for keys in (order.ending, order.once))
        self.judge = Judge(self.watch, seconds, ending, once)
        self.specs = {stack.full(key): spec_of(stack.name, key, compose) for key in compose["services"]}
        # The services that were failing in a version that has been healthy. If they stay as they are, that is
        # not this deployment's failure.
        self.were_failing = self.watch.failing - unproven - ending
        self.waiting = list(compose["services"])

    def run(
        self, registries: list[Json], kept: dict[str, Json], note: Callable[[set[str]], None]
    ) -> list[str]:
        """Returns lines that say what has failed, if anything has. kept: the specs of services that stay
        though the file lacks them. note: gets the services that are about to change, before each look."""
        while True:
            batch = self.next_batch()
            note({self.stack.full(key) for key in batch if self.will_change(key)})
            if batch:
                make_way(
                    self.stack,
                    [self.specs[self.stack.full(key)] for key in batch],
                    {**kept, **self.specs},
                    self.seconds,
                )
                self.deploy(batch, registries)
                continue
            if not self.watch.watched.keys() <= self.watch.services.keys():
                return ["Somebody has removed a service meanwhile."]
            blocking = {
                self.stack.full(other)
                for key in self.waiting
                for other, condition in self.order.needs[key].items()
                if other not in self.waiting and not self.is_ready(other, condition)
            }
            lacking = sorted(name for name in self.watch.watched if name in blocking or self.lacks(name))
            if not lacking:
                return []
            failures = self.judge.failures(lacking, set(lacking) - blocking if self.waiting else set())
            if failures:
                return failures
            time.sleep(POLL_SECONDS)
            self.watch.look()

    def bystanders(self) -> list[str]:
        """Returns the services that are failing, as they were before, and that this has not changed."""
        return sorted(
            name for name in self.watch.watched if self.is_bystander(name) and not self.watch.is_healthy(name)
        )

    def is_bystander(self, name: str) -> bool:
        return name in self.were_failing and not self.watch.watched[name].is_changed

    def lacks(self, name: str) -> bool:
        return not self.is_bystander(name) and not self.watch.is_healthy(name)

    def is_ready(self, key: str, condition: str) -> bool:
        name = self.stack.full(key)
        if name not in self.watch.services:
            return False
        if condition == COMPLETED:
            return (
                self.watch.has_finished(name) or self.compose["services"][key]["deploy"].get("replicas") == 0
            )
        return (name in self.watch.watched and self.is_bystander(name)) or self.watch.is_started(name)

    def will_change(self, key: str) -> bool:
        """Returns whether the file gives a service other tasks. It does not know of changes by hand."""
        service = self.watch.services.get(self.stack.full(key))
        version = self.compose["services"][key]["deploy"]["labels"].get(VERSION_LABEL)
        return not service or is_job(service) or label(service, VERSION_LABEL) != version

    def next_batch(self) -> list[str]:
        """Returns the services whose turn it is. One that stays as it is holds up nobody, so it and those
        after it are in one batch."""
        batch: list[str] = []

        def is_there(key: str, condition: str) -> bool:
            has_had_turn = key not in self.waiting or (key in batch and self.stays(key))
            return has_had_turn and self.is_ready(key, condition)

        while True:
            left = [key for key in self.waiting if key not in batch]
            more = [key for key in left if all(is_there(*need) for need in self.order.needs[key].items())]
            if not more:
                return batch
            batch += more

    def stays(self, key: str) -> bool:
        name = self.stack.full(key)
        if self.will_change(key):
            return False
        now, wanted = self.watch.services[name]["Spec"], self.specs[name]
        image = now["TaskTemplate"]["ContainerSpec"]["Image"]
        is_scaled = now["Mode"].get("Replicated") != wanted["Mode"].get("Replicated")
        return (
            image == label(self.watch.services[name], DOCKER_IMAGE_LABEL)
            and not is_scaled
            and constraints_of(now) == constraints_of(wanted)
        )

    def deploy(self, batch: list[str], registries: list[Json]) -> None:
        stack, watch = self.stack, self.watch
        changing = [key for key in batch if self.will_change(key)]
        if changing:
            stack.say(f"deploys {', '.join(map(stack.full, changing))}")
        for key in batch:
            self.take_back_image(key)
        for takes_login in (True, False):
            keys = [key for key in batch if self.takes_login(key) == takes_login]
            if keys:
                part = {**self.compose, "services": {key: self.compose["services"][key] for key in keys}}
                docker_stack_deploy(stack, part, registries if takes_login else None, self.seconds)
        self.waiting = [key for key in self.waiting if key not in batch]
        names = [stack.full(key) for key in batch]
        watch.add(names)
        # The swarm does not try an unchanged service again that it has given up.
        again = [name for name in names if name in watch.watched and self.needs_another_try(name)]
        for name in again:
            spec = watch.services[name]["Spec"]
            task = spec["TaskTemplate"]
            stack.update({**spec, "TaskTemplate": {**task, "ForceUpdate": task.get("ForceUpdate", 0) + 1}})
        if again:
            watch.add(again)

    def needs_another_try(self, name: str) -> bool:
        is_left_alone = self.watch.watched[name].is_changed or name in self.were_failing
        return not is_left_alone and any(map(is_given_up, self.watch.replicas(name)))

    def take_back_image(self, key: str) -> None:
        """Docker keeps an image that was set by hand while its label says that the file's is deployed."""
        service = self.watch.services.get(self.stack.full(key))
        image = self.compose["services"][key]["image"]
        if (
            service
            and label(service, DOCKER_IMAGE_LABEL) == image
            and "@" in image
            and service["Spec"]["TaskTemplate"]["ContainerSpec"]["Image"].partition("@")[2]
            != image.partition("@")[2]
        ):
            self.stack.update(without_label(service["Spec"], DOCKER_IMAGE_LABEL))

    def takes_login(self, key: str) -> bool:
        """Returns whether a service gets the present login of its registry. A running task may have another
        login or another placement than its service, but not both, and a finished task is run again for
        another login. Such a service gets the login when it changes."""
        name = self.stack.full(key)
        service = self.watch.services.get(name)
        if not service or is_job(service) or (label(service, VERSION_LABEL) and self.will_change(key)):
            return True
        if (
            service["Spec"]["TaskTemplate"]["ContainerSpec"]["Image"]
            != self.compose["services"][key]["image"]
        ):
            return True

        def lasts(task: Json) -> bool:
            is_placed_so = constraints_of({"TaskTemplate": task["Spec"]}) == constraints_of(self.specs[name])
            return (
                state_of(task) != "complete"
                and is_placed_so
                and not (task["Spec"].get("Placement") or {}).get("Platforms")
            )

        return all(map(lasts, self.watch.replicas(name)))
