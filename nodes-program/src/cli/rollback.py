"""The manager's part of the command `rollback`. It runs to its end even if the command is interrupted."""

from collections.abc import Mapping, Sequence
from dataclasses import asdict, replace
from typing import Optional

from cli.dialog import COMMAND, Refusal, read_line, reply
from cli.stack import LiveStack, in_folder_of, inspect_stack, is_locked, relaying_progress
from deploy.inspect.images import read_images
from deploy.inspect.losses import find_losses
from deploy.model.facts import ImageConfig
from deploy.plan.rollback import Choices, RollbackPlan, plan_rollback, require_effect
from deploy.plan.targets import REVERT, NoRollbackError
from images import PREFIX
from release.history import read_releases, timestamp
from release.index import PROTECTED_VERSIONS
from shared.words import printable

CHANGED = "the stack has changed meanwhile. Run the command again"


def rollback(
    stack: str, who: str, to: Optional[int] = None, include: Sequence[str] = (), asks: bool = False
) -> None:
    """Rolls a stack back to an earlier release, once the CLI has confirmed the plan.
    who: the author of the rollback.
    to: the number of the release, if the user has chosen a release.
    include: the services to roll back even if they may be databases.
    asks: whether the CLI can prompt the user about such services."""
    try:
        with in_folder_of(stack):
            confirm_and_run(stack, who, Choices(to, include, takes_over=is_locked()), asks)
    except NoRollbackError as error:
        raise Refusal(f"{stack} was not rolled back: {error}") from error


def confirm_and_run(name: str, author: str, choices: Choices, asks: bool) -> None:
    """Sends the plan of a rollback to the CLI. If the CLI confirms, locks the stack, plans again in case the
    stack has changed, and runs the rollback.

    asks: whether the CLI can prompt the user about services that may be databases.
    name: the stack's name.
    choices: the target release, the databases to include, and whether to stop a running deployment
    (`takes_over`). `lock.inherited` has what an unfinished deployment would have rolled back to."""
    stack = inspect_stack(name)
    live = stack.history[-1]
    included = [f"{name}_{key}" if f"{name}_{key}" in live.services else key for key in choices.included]
    choices = replace(choices, included=included)
    proposed = plan_for(stack, choices)
    # Ask the user about each service that may be a database.
    for service, change in proposed.undecided.items() if asks else ():
        reply({"service": service, "change": stack.console.mask(change)})
        if read_line() == "yes":
            included.append(service)

    # Show the resulting plan, and wait for the confirmation.
    choices = replace(choices, to=proposed.number, included=included)
    proposed = plan_for(stack, choices)
    require_effect(proposed, live)
    images, warnings = check_images(stack, proposed)
    warnings += lost_file_warnings(stack, proposed)
    reply(
        {
            "live": asdict(live.summary),
            "target": asdict(proposed.target),
            "takesOver": choices.takes_over,
            "changes": proposed.changes,
            "stays": proposed.stays,
            "warnings": [*warnings, *(warning.text for warning in proposed.plan.warnings)],
        }
    )
    if read_line() != "go":
        return

    with relaying_progress():
        # No lock is held during the question, which may stay open for hours.
        has_release_changed = read_releases(COMMAND, name)[-1:] != [live]
        if has_release_changed or (is_locked() and not choices.takes_over):
            raise NoRollbackError(CHANGED)
        if choices.takes_over:
            # The lock stops the deployment, which may have done what rules a rollback out since the plan.
            plan_for(inspect_stack(name), choices)
        lock = stack.lock(
            f"{printable(author)} has stopped this deployment with `digitalocean-swarm rollback`, to return"
            f" to release {proposed.target.original}. `digitalocean-swarm status` shows what is live"
        )

        stack = inspect_stack(name)
        has_stopped = lock.inherited is not None
        final_choices = replace(choices, takes_over=has_stopped, fallback=lock.inherited)
        planned = plan_with_lock(stack, final_choices)
        if not (choices.takes_over or has_stopped) and planned.record != proposed.record:
            raise NoRollbackError(CHANGED)

        stack = stack.begin_changes()
        planned = plan_for(stack, final_choices)
        summary = replace(planned.record.summary, time=timestamp(), who=author)
        plan = replace(planned.plan, record=replace(planned.record, summary=summary))
        outcome = stack.run(lock, plan, images)
    reply({"hasPassed": not outcome.error, "isLive": outcome.is_live, "release": asdict(summary)})


def plan_for(stack: LiveStack, choices: Choices) -> RollbackPlan:
    return plan_rollback(stack.request.name, stack.swarm, stack.facts, stack.history, choices)


def lost_file_warnings(stack: LiveStack, planned: RollbackPlan) -> list[str]:
    """Returns the warnings about files that a rollback takes from services. They never stop the rollback."""
    losses = find_losses(stack.swarm, planned.plan, may_refuse=False, is_quick=True)
    return [stack.console.mask(text) for text in (*losses.warnings(), *losses.notes())]


def plan_with_lock(stack: LiveStack, choices: Choices) -> RollbackPlan:
    """Plans a confirmed rollback. If the lock has stopped a deployment, an error says so."""
    try:
        return plan_for(stack, choices)
    except NoRollbackError as error:
        if not choices.takes_over:
            raise
        raise NoRollbackError(
            f"{error}\nThe running deployment was stopped, and its changes stay."
            " `digitalocean-swarm status` shows what is live"
        ) from error


def check_images(stack: LiveStack, planned: RollbackPlan) -> tuple[Mapping[str, ImageConfig], list[str]]:
    """Returns the configs of the images that a rollback restores, and a warning for each unreadable image,
    which the nodes may still have. Raises NoRollbackError if a built image cannot be read from the image
    store."""
    specs = [service.spec for service in planned.plan.services.values() if service.is_new_version]
    images = read_images((spec.template.image for spec in specs), stack.request.registries)
    warnings = []
    for spec in specs:
        error = stack.console.mask(images[spec.template.image].error)
        is_in_image_store = spec.template.image.startswith(PREFIX)
        if error and is_in_image_store:
            raise NoRollbackError(
                f"the image store has not returned the old image of {spec.name} ({error}). The store keeps"
                f" the images of the last {PROTECTED_VERSIONS} versions. {REVERT}"
            )
        if error:
            warnings.append(
                f"only nodes that still have the old image of {spec.name} can run the service: {error}."
                " If the rollback fails, push that image to its registry again"
            )
    return images, warnings
