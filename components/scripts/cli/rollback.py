"""The manager's part of the command `rollback`. It runs to its end even if the command is interrupted."""

from collections.abc import Mapping
from dataclasses import asdict, replace
from typing import Optional

from cli.dialog import Refusal, read_line, reply
from cli.stack import LiveStack, in_folder_of, inspect_stack, relaying_progress
from client.releases import timestamp, write_release
from deploy.apply.releases import recording
from deploy.inspect.images import read_images
from deploy.model.facts import ImageConfig
from deploy.plan.rollback import REVERT, NoRollbackError, RollbackPlan, plan_rollback
from images import PREFIX
from shared.releases import PROTECTED_RECORDS


def rollback(stack: str, who: str, to: Optional[int] = None) -> None:
    try:
        with in_folder_of(stack):
            ask_and_run(stack, who, to)
    except NoRollbackError as error:
        raise Refusal(f"{stack} was not rolled back: {error}") from error


def ask_and_run(name: str, who: str, to: Optional[int]) -> None:
    stack = inspect_stack(name)
    shown = plan_rollback(name, stack.swarm, stack.facts, stack.history, to)
    images, warnings = check_images(stack, shown)
    reply(
        {
            "live": asdict(stack.history[-1].summary),
            "target": asdict(shown.target),
            "restores": shown.record.summary.restores,
            "deployed": shown.record.summary.deployed,
            "changes": shown.changes,
            "stays": shown.stays,
            "warnings": [*warnings, *(warning.text for warning in shown.plan.warnings)],
        }
    )
    if read_line() != "go":
        return

    # No lock is held during the question, which may stay open for hours.
    lock = stack.lock()
    stack = inspect_stack(name)
    planned = plan_rollback(name, stack.swarm, stack.facts, stack.history, to)
    if planned.record != shown.record:
        raise NoRollbackError("it has changed meanwhile. Run the command again")

    is_live = False

    def record(*_: object) -> None:
        nonlocal is_live
        is_live = True
        summary = replace(planned.record.summary, time=timestamp(), who=who)
        with recording(stack.console):
            write_release(stack.console.who, name, replace(planned.record, summary=summary))

    with relaying_progress():
        has_passed = stack.deploy(lock, planned.plan, images, record)
    reply({"hasPassed": has_passed, "isLive": is_live})


def check_images(stack: LiveStack, planned: RollbackPlan) -> tuple[Mapping[str, ImageConfig], list[str]]:
    """Returns the old images, and warnings. While a registry is down, the nodes may still have its images."""
    specs = [service.spec for service in planned.plan.services.values() if service.is_new_version]
    images = read_images((spec.template.image for spec in specs), stack.request.registries)
    warnings = []
    for spec in specs:
        error = stack.console.mask(images[spec.template.image].error)
        if error and spec.template.image.startswith(PREFIX):
            raise NoRollbackError(
                f"the image store has not returned the old image of {spec.name} ({error}). It keeps those of"
                f" the last {PROTECTED_RECORDS} releases. {REVERT}"
            )
        if error:
            warnings.append(f"only nodes that still have the old image of {spec.name} can run it: {error}")
    return images, warnings
