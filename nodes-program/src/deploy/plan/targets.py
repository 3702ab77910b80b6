"""Finds the release that `rollback` returns to in a stack's history."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from deploy.model.facts import Facts
from release.parts import IMAGE, changed_parts, differing, has_same_code
from release.record import ReleaseRecord, Version, pre_start_of

REVERT = "Use `git revert` and `pulumi up` instead"
CHOOSE = "`digitalocean-swarm releases` lists the releases for `--to`"

# Oldest first. The last one is live.
History = Sequence[ReleaseRecord]


class NoRollbackError(Exception):
    """The message says why, and what to do."""


def previous_release_number(history: History, databases: frozenset[str]) -> int:
    """Returns the number of the last release that differs from the live one by more than its replicas, its
    secrets, or the settings of these databases. Releases that were rolled back are left out."""
    live = history[-1]
    records = {record.summary.number: record for record in history}
    number = live.summary.previous
    while record := records.get(number):
        has_removed_services = bool(record.services.keys() - live.services.keys())
        # For a database, only another image counts as a difference.
        if has_removed_services or any(
            name not in databases or IMAGE in changed_parts(version, live.versions[name])
            for name, version in differing(record.versions, live.versions).items()
        ):
            return number
        number = record.summary.previous

    raise NoRollbackError(f"the stack has no earlier release with a different version. {REVERT}")


def find_release(history: History, number: int) -> ReleaseRecord:
    """Returns the record to restore for release `number`. If that release was itself a rollback, the result
    has the summary of the release that first deployed its versions.

    Raises NoRollbackError if the release does not exist."""
    live = history[-1]
    records = {record.summary.number: record for record in history}
    if number not in records:
        raise NoRollbackError(f"the stack has no release {number}. {CHOOSE}")

    record = records[number]
    original = records.get(record.summary.original, record)
    # Returning to the last deployed release undoes a rollback, so bring back the rolled-back versions.
    if number == live.summary.deployed and live.hold.rejected:
        # What deployments have changed during the hold stays.
        services = {
            name: replace(
                original.services.get(name, service), version=live.hold.rejected.get(name, service.version)
            )
            for name, service in live.services.items()
        }
        one_offs = {
            one_off: version for one_off, version in live.steps.items() if one_off not in live.hold.steps
        }
        restored = replace(original, services=services, steps={**original.steps, **one_offs})
        shipped = [
            other for other in history if other.summary.number > number and has_later_code(other, records)
        ]
        if not shipped:
            return restored
        # That code runs too, and its commit also has the versions that were rolled back.
        later = shipped[-1].summary
        summary = replace(original.summary, commit=later.commit, subject=later.subject, dirty=later.dirty)
        return replace(restored, summary=summary)

    if has_later_code(record, records):
        return replace(record, summary=replace(record.summary, restores=None))

    # The services that have stayed new in a partial rollback, and the services that share their new images.
    partial = record.summary.partial
    kept = [version for name, version in record.versions.items() if name in partial]
    missed = {
        name: service
        for name, service in original.services.items()
        if (version := record.versions.get(name))
        if name in partial
        or (
            not has_same_code(version, service.version)
            and any(has_same_code(version, other) for other in kept)
        )
    }
    return replace(record, summary=original.summary, services={**record.services, **missed})


def has_later_code(record: ReleaseRecord, records: Mapping[int, ReleaseRecord]) -> bool:
    """Returns whether a deployment has made this release during a hold, with the code of a later commit than
    the restored one."""
    original = records.get(record.summary.original, record)
    return record.summary.keeps and record.summary.commit != original.summary.commit


def may_have_moved_files_since(history: History, target: ReleaseRecord, name: str, now: Version) -> bool:
    """Returns whether the `move-files` label may have moved files of the service `name` into a volume since
    the release `target`. Looks for a later version that both changed the mounts and added to that label.

    now: the running version. A version's `moved` lists the label's targets, or is None if they are
    unknown."""
    before = target.versions[name]
    if before.shape["mounts"] == now.shape["mounts"]:
        return False

    # The running service still has the labels of the last deployment.
    deployed = history[-1].summary.last_deployed
    later = (record for record in history if record.summary.number > target.summary.number)
    versions = [
        version
        for record in later
        if (version := record.versions.get(name))
        and (version.moved is not None or record.summary.number < deployed)
    ]
    for version in (*versions, now):
        is_moved = version.moved is None or set(version.moved) - set(before.moved or ())
        if is_moved and version.shape["mounts"] != before.shape["mounts"]:
            return True
        before = version
    return False


def one_offs_since(target: ReleaseRecord, history: History, facts: Facts) -> Iterator[str]:
    """Yields the one-offs and `pre_start` hooks that have run in a different version since release
    `target`.

    Includes the hooks that unfinished deployments have started, which are stored as `SERVICE:VERSION`."""
    for record in history:
        if record.summary.number > target.summary.number and not record.summary.restores:
            yield from (
                one_off for one_off, version in record.steps.items() if target.steps.get(one_off) != version
            )
    yield from (pre_start_of(entry.partition(":")[0]) for entry in facts.begun_steps)
