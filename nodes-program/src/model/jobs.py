"""Decides when a job runs."""

import json
from collections.abc import Iterator
from dataclasses import asdict, dataclass, replace
from itertools import islice, takewhile
from typing import TypeVar

from model.cron import due_times
from model.spec import ServiceSpec
from shared.service_labels import JOB_LABEL

# A due time counts as missed if no manager has handled it for this long.
MISSED_SECONDS = 90
# A daily run that takes this long is reported, which leaves time to stop it before the next is due.
STUCK_SECONDS = 20 * 3600
DAY_SECONDS = 86400
# A later Unix time is damaged. Python cannot calculate with dates after the year 9999.
LATEST_TIME = 10**11

Stored = TypeVar("Stored", "Triggers", "History")


def parse_stored(kind: type[Stored], values: object) -> Stored:
    """Builds triggers or a history from stored JSON. Raises ValueError if the JSON is damaged. Ignores
    unknown fields, which a later version may have written."""
    if not isinstance(values, dict):
        raise ValueError("the value is not an object")

    defaults = asdict(kind())
    known = {key: value for key, value in values.items() if key in defaults}
    for key, value in known.items():
        is_number = isinstance(value, (int, float)) and 0 <= value < LATEST_TIME
        if not (isinstance(value, str) if isinstance(defaults[key], str) else is_number):
            raise ValueError(f"{key} is invalid")
    return kind(**known)


@dataclass(frozen=True)
class Triggers:
    manual: bool = True
    cron: str = ""
    timezone: str = "UTC"
    concurrency: str = "forbid"
    missed_fires: str = "one"

    @staticmethod
    def of(spec: ServiceSpec) -> "Triggers":
        return parse_stored(Triggers, json.loads(spec.label(JOB_LABEL)))

    @property
    def schedule(self) -> str:
        return f"{self.cron} {self.timezone}"

    def after(self, moment: float) -> Iterator[float]:
        return due_times(self.cron, self.timezone, moment) if self.cron else iter(())

    def stuck_at(self, started: float) -> float:
        """Returns the Unix time at which a run that began at `started` counts as stuck. That is the earlier
        of the job's second next due time and a time limit. The limit is STUCK_SECONDS for each day between
        two runs, and at least STUCK_SECONDS."""
        upcoming = list(islice(self.after(started), 4))
        shortest_gap = min((later - earlier for earlier, later in zip(upcoming, upcoming[1:])), default=0)
        time_limit = started + STUCK_SECONDS * max(1, shortest_gap / DAY_SECONDS)
        return min(upcoming[1], time_limit) if len(upcoming) > 1 else time_limit


@dataclass(frozen=True)
class History:
    """What the managers remember of a job. Times are Unix times."""

    schedule: str = ""
    # All due times up to this one have been started, queued or skipped.
    handled: float = 0
    # Whether a run waits for the run in progress, or is late and waits for services.
    is_queued: bool = False
    # When the run in progress was started; 0 if there is none.
    started: float = 0
    # The last run that has ended. `error` is empty if it has succeeded.
    last_started: float = 0
    status: int = 0
    error: str = ""

    def with_schedule(self, triggers: Triggers, deployed_at: float) -> "History":
        """Returns the history adjusted to the job's current schedule. A new schedule counts from its
        deployment, so that a deployment starts no run."""
        if self.schedule == triggers.schedule:
            return self
        return replace(
            self, schedule=triggers.schedule, handled=max(self.handled, deployed_at), is_queued=False
        )

    def advanced_to(self, triggers: Triggers, now: float) -> "History":
        """Advances a job's history to `now`, and returns the new history. If the job is idle, a due or queued
        run sets `started`, and the caller must start that run. If the job is running, a due run is queued or
        skipped, as `concurrency` says. A long overdue run counts only if `missed_fires` is "one"."""
        # `handled` is the latest due time that was already started, queued or skipped.
        unhandled_times = takewhile(lambda moment: moment <= now, triggers.after(self.handled))
        latest_due_time = max(unhandled_times, default=0)
        is_on_time = now - latest_due_time <= MISSED_SECONDS
        repeats_missed_run = triggers.missed_fires == "one"
        is_due = bool(latest_due_time) and (is_on_time or repeats_missed_run)
        history = replace(self, handled=latest_due_time or self.handled)

        is_running = bool(self.started)
        if is_running:
            must_queue = is_due and triggers.concurrency == "queue"
            return replace(history, is_queued=self.is_queued or must_queue)
        if is_due or self.is_queued:
            return replace(history, started=now, is_queued=False)
        return history

    def ended(self, status: int, error: str) -> "History":
        return replace(self, started=0, last_started=self.started, status=status, error=error)
