"""Remembers in the swarm's configs which stacks should be there, while alerts are on.

A deployment writes its stack's record, and remove-stack.sh deletes it. `docker stack rm` does not, because
the record lacks the stack's label. A new swarm gets the records from Pulumi's state.
"""

import os
from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import asdict, dataclass, replace

from alerts import URL_FILE
from backups.settings import load_settings
from checks.violation import Rule, Violation, redeploy_setting
from client.inspect import list_objects
from client.state import State, find_config
from client.timers import has_volume_backups
from model.swarm import Swarm
from shared.progress import retry

# Its value is the stack's name.
EXPECTED_STACK_LABEL = "digitalocean-swarm.expected-stack"
EMPTY_TAKEOVER = (
    "this cluster has taken over another cluster's backups, and runs no application yet.\n  Run `pulumi up`,"
    " which deploys the stacks or lists the data that they need. If the cluster should stay empty, remove"
    " `volumeBackups.takeOver`."
)


@dataclass(frozen=True)
class ExpectedStack:
    # Whether the stack has been deployed successfully, or has had data before.
    is_expected: bool = False
    # Whether it has been missing since the swarm was formed. Only a successful deployment ends that.
    is_awaited: bool = False
    # The services that a deployment is creating, and until when that may take.
    new: Collection[str] = ()
    until: float = 0


def config_name_of(stack: str) -> str:
    return f"expected-{stack}-stack"


def expected_stacks(who: str) -> Mapping[str, ExpectedStack]:
    """Reads from the swarm's configs which stacks should be running."""
    return {
        config["Spec"]["Labels"][EXPECTED_STACK_LABEL]: ExpectedStack(**State("", config).value)
        for config in list_objects(who, "configs", label=[EXPECTED_STACK_LABEL])
    }


def change_expected_stack(who: str, stack: str, change: Callable[[ExpectedStack], ExpectedStack]) -> None:
    """Applies `change` to the config that says whether a stack should be running."""

    def attempt() -> None:
        state = State(
            config_name_of(stack), find_config(config_name_of(stack)), {EXPECTED_STACK_LABEL: stack}
        )
        state.write(asdict(change(ExpectedStack(**state.value))))

    retry(who, attempt)


def expect_stack(who: str, swarm: Swarm, stack: str) -> None:
    """Records that a stack should be running, so that its absence causes an alert."""
    is_missing = not swarm.services_of(stack)
    change_expected_stack(
        who, stack, lambda old: replace(old, is_expected=True, is_awaited=old.is_awaited or is_missing)
    )


def has_alerts() -> bool:
    return os.path.exists(URL_FILE)


@contextmanager
def deploying(
    who: str, swarm: Swarm, stack: str, services: Collection[str], seconds: float
) -> Iterator[None]:
    """Records a deployment, so that its new services give no alert while they start."""
    if not has_alerts():
        yield
        return

    new = sorted(set(services) - swarm.services.keys())
    change_expected_stack(who, stack, lambda old: replace(old, new=new, until=swarm.now + seconds))
    try:
        yield
    finally:
        change_expected_stack(who, stack, lambda old: replace(old, new=[]))
    change_expected_stack(who, stack, lambda _: ExpectedStack(is_expected=bool(services)))


def starting_services(swarm: Swarm, stacks: Mapping[str, ExpectedStack]) -> set[str]:
    """Returns the new services that a deployment is still starting."""
    return {name for stack in stacks.values() if swarm.now < stack.until for name in stack.new}


def is_empty_takeover(swarm: Swarm, stacks: Mapping[str, ExpectedStack]) -> bool:
    """Returns whether the cluster replaces another, and has nothing but an ingress so far. Pulumi's state
    then remembers no stack, and a YAML or Python program declares its stacks only after the set-up."""
    ingress = swarm.services_of(swarm.ingress.spec.stack) if swarm.ingress else {}
    deployed = swarm.services.keys() - ingress.keys() - starting_services(swarm, stacks)
    return not deployed and has_volume_backups() and bool(load_settings().take_over)


def awaited_stacks(swarm: Swarm, stacks: Mapping[str, ExpectedStack]) -> list[Violation]:
    """Reports the stacks that have been missing since the swarm was formed."""
    return [missing for missing in missing_stacks(swarm, stacks) if stacks[missing.about].is_awaited]


def missing_stacks(swarm: Swarm, stacks: Mapping[str, ExpectedStack]) -> Iterator[Violation]:
    """Reports the stacks that should be running, but have no services or still await their deployment."""
    for stack, expectation in sorted(stacks.items()):
        # The run of a job is a temporary service, which does not count.
        is_empty = all(service.spec.is_run for service in swarm.services_of(stack).values())
        # While a stack that was removed by hand is deployed again, all its services are new.
        is_starting = swarm.services_of(stack).keys() <= starting_services(swarm, {stack: expectation})
        has_vanished = expectation.is_expected and (is_empty or is_starting)
        if has_vanished or expectation.is_awaited:
            yield Violation(
                Rule.STACK,
                stack,
                f"the stack {stack} is missing, or waits for its data",
                "Run `pulumi up`, which deploys the stack or lists the missing data. If that changes"
                f" nothing, change `{redeploy_setting(stack)}`. If no program declares the stack any more,"
                f" run `docker config rm {config_name_of(stack)}` on a manager",
            )
