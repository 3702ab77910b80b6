"""LEGACY: converts the records and attempts that earlier versions have stored, as `history` and `attempt`
read them."""

from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path

from release.parts import differing
from release.record import NAME_SETS, Hold, ReleaseRecord
from shared.engine import Json

# Up to version 0.8.0, each of an attempt's sets of names was a file in the stack's folder.
ATTEMPT_FILES = {name: Path(name.replace("_", "-")) for name in NAME_SETS}


def with_attempt_files(value: Json) -> Json:
    """Returns a stored attempt with the names in `ATTEMPT_FILES` added. Every set of names is present."""
    stored = {key: file.read_text().split() if file.is_file() else [] for key, file in ATTEMPT_FILES.items()}
    return {**value, **{key: sorted({*value.get(key, []), *names}) for key, names in stored.items()}}


def remove_attempt_files() -> None:
    """Call this only after the attempt was written, which stores the names of those files."""
    for file in ATTEMPT_FILES.values():
        file.unlink(missing_ok=True)


def with_derived_hold(record: ReleaseRecord, records: Mapping[int, ReleaseRecord]) -> ReleaseRecord:
    """Adds the rolled-back versions to a rollback's record if version 0.8.0 wrote it without them. They are
    derived by comparing the restored release with the last deployed release.

    records: all of the stack's releases, keyed by number."""
    summary = record.summary
    # The record already lists those versions, or nothing is rolled back.
    if summary.held is not None or summary.restores == summary.deployed:
        return record

    one_offs = records.get(summary.original, record).steps
    hold = Hold(
        rejected=differing(records.get(summary.last_deployed, record).versions, record.versions),
        steps=sorted(name for name, version in record.steps.items() if one_offs.get(name) != version),
    )
    return replace(record, steps=one_offs, hold=hold)
