"""Plans the command `rollback`, which changes what runs in a stack's containers, and never the stack's shape.
apply/rollback.py undoes a failed deployment instead."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Optional

from deploy.model.facts import Facts
from deploy.plan.operations import Notice, Plan
from deploy.plan.outages import outage_warnings
from deploy.plan.partial import plan_partial
from deploy.plan.releases import is_one_off, pre_start_of, steps_of
from deploy.plan.restore import Restored, restore
from model.mounts import has_lasting_files
from model.releases import ReleaseRecord, Summary
from model.swarm import Swarm

REVERT = "Use `git revert` and `pulumi up` instead"
CHOOSE = "`digitalocean-swarm releases` lists the releases for `--to`"


class NoRollbackError(Exception):
    """The message says why, and what to do."""


@dataclass(frozen=True)
class RollbackPlan:
    target: Summary
    plan: Plan
    # The record to write afterwards, except for its time and person.
    record: ReleaseRecord
    changes: Sequence[str]
    stays: Sequence[str]


def plan_rollback(
    stack: str, swarm: Swarm, facts: Facts, history: Sequence[ReleaseRecord], to: Optional[int]
) -> RollbackPlan:
    for name, service in sorted(swarm.services_of(stack).items()):
        if is_one_off(service) and swarm.active_tasks(service):
            raise NoRollbackError(f"{name} is still running. Try again when it has finished")

    live = history[-1].summary
    if to is None:
        # A failed deployment or a manual update may have left a version that has no record.
        has_drifted = bool(plan_return(stack, swarm, facts, history, history[-1]).changes)
        to = live.number if has_drifted else live.original - 1
    rollback = plan_return(stack, swarm, facts, history, find_release(history, to))

    number = rollback.target.original
    if rollback.plan.refusals:
        raise NoRollbackError(f"in release {number},{as_list(rollback.plan.refusals)}\n{REVERT}")
    ends_rollback = number == live.deployed != live.restores
    if not (rollback.changes or ends_rollback):
        stays = f" What stays:{as_list(rollback.stays)}" if rollback.stays else ""
        raise NoRollbackError(f"nothing that can go back differs from release {number}.{stays}\n{CHOOSE}")
    return rollback


def as_list(lines: Sequence[str]) -> str:
    return "".join(f"\n  - {line}" for line in lines)


def find_release(history: Sequence[ReleaseRecord], number: int) -> ReleaseRecord:
    records = {record.summary.number: record for record in history}
    if number < 1:
        raise NoRollbackError(f"it has no earlier release. {REVERT}")
    if number not in records:
        raise NoRollbackError(f"it has no release {number}. {CHOOSE}")
    return records.get(records[number].summary.original, records[number])


def plan_return(
    stack: str, swarm: Swarm, facts: Facts, history: Sequence[ReleaseRecord], target: ReleaseRecord
) -> RollbackPlan:
    live = history[-1]
    running = swarm.services_of(stack)
    configs = swarm.external_contents["configs"]
    services = {
        name: restore(running[name].spec, record, target.services.get(name), configs, swarm.created_at)
        for name, record in sorted(live.services.items())
        if name in running and not is_one_off(running[name])
    }
    specs = {name: service.spec for name, service in services.items() if service.changes}

    # The old version need not listen on a port if only a later one has done so.
    silent = {name: False for name in specs if target.services[name].has_listened is False}
    plan = plan_partial(
        stack, swarm, replace(facts, listening={**facts.listening, **silent}), live.services, specs
    )
    removed = sorted(target.services.keys() - running.keys())
    refusals = [f"there was {name}, which has been removed or renamed" for name in removed]
    refusals += [refusal for service in services.values() for refusal in service.refusals]

    summary = replace(
        target.summary,
        number=live.summary.number + 1,
        restores=target.summary.original,
        deployed=live.summary.deployed or live.summary.number,
    )
    records = {name: service.record for name, service in services.items()}
    record = ReleaseRecord(summary, live.settings, records, steps_of(running))

    stays = [line for service in services.values() for line in service.stays]
    stays += [f"{name}, which is not in the live release" for name in sorted(plan.services.keys() - services)]
    stays += [
        f"the effects of {step}, which has run since. It is neither undone nor run again"
        for step in sorted(set(steps_since(target, [*history, record], facts)))
    ]
    stays += [
        f"the effects of {name}, which a failed release may have run"
        for name in sorted(facts.failed_one_offs)
    ]
    return RollbackPlan(
        target.summary,
        replace(plan, refusals=refusals, warnings=[*outage_warnings(plan, swarm), *risks_of(services)]),
        record,
        changes=[f"{name}: {', '.join(services[name].changes)}" for name in specs],
        stays=stays,
    )


def risks_of(services: Mapping[str, Restored]) -> Iterator[Notice]:
    for name, service in services.items():
        if "image" in service.changes and has_lasting_files(service.spec.body):
            yield Notice(
                f"the old image of {name} will run on its present files. Do not continue if the new one has"
                " upgraded a database there"
            )
        if "configs" in service.changes:
            yield Notice(f"the old configs of {name} return with any password that is written in them")


def steps_since(target: ReleaseRecord, history: Sequence[ReleaseRecord], facts: Facts) -> Iterator[str]:
    for record in history:
        if record.summary.number > target.summary.number:
            yield from (step for step, version in record.steps.items() if target.steps.get(step) != version)
    yield from (pre_start_of(entry.partition(":")[0]) for entry in facts.begun_steps)
