"""Decides when a job runs."""

import json
from collections.abc import Iterator
from dataclasses import dataclass, replace
from itertools import islice, takewhile

from model.cron import due_times
from model.spec import ServiceSpec
from shared.service_labels import JOB_LABEL

# A due time counts as missed if no manager has handled it for this long.
MISSED_SECONDS = 90
# A daily run that takes this long is reported, which leaves time to stop it before the next is due.
STUCK_SECONDS = 20 * 3600
DAY_SECONDS = 86400


@dataclass(frozen=True)
class Triggers:
    manual: bool = True
    cron: str = ""
    timezone: str = "UTC"
    concurrency: str = "forbid"
    missed_fires: str = "one"

    @staticmethod
    def of(spec: ServiceSpec) -> "Triggers":
        return Triggers(**json.loads(spec.label(JOB_LABEL)))

    @property
    def schedule(self) -> str:
        return f"{self.cron} {self.timezone}"

    def after(self, moment: float) -> Iterator[float]:
        return due_times(self.cron, self.timezone, moment) if self.cron else iter(())

    def stuck_at(self, started: float) -> float:
        """Returns the Unix time at which a run that began at `started` counts as stuck. That is the earlier
        of the job's second next due time and a time limit. The limit is STUCK_SECONDS for each day between
        two runs, and at least STUCK_SECONDS."""
        times = list(islice(self.after(started), 4))
        period = min((later - earlier for earlier, later in zip(times, times[1:])), default=0)
        return min([*times[1:2], started + STUCK_SECONDS * max(1, period / DAY_SECONDS)])


@dataclass(frozen=True)
class History:
    """What the managers remember of a job. Times are Unix times."""

    schedule: str = ""
    # All due times up to this one have been started, queued or skipped.
    handled: float = 0
    is_queued: bool = False
    # When the run in progress was started; 0 if there is none.
    started: float = 0
    # The last run that has ended. `error` is empty if it has succeeded.
    last_started: float = 0
    status: int = 0
    error: str = ""

    def under(self, triggers: Triggers, deployed_at: float) -> "History":
        """Returns the history adjusted to the job's current schedule. A new schedule counts from its
        deployment, so that a deployment starts no run."""
        if self.schedule == triggers.schedule:
            return self
        return replace(
            self, schedule=triggers.schedule, handled=max(self.handled, deployed_at), is_queued=False
        )

    def at(self, triggers: Triggers, now: float) -> "History":
        """Advances a job's history to `now`, and returns the new history. If the job is idle, a due or queued
        run sets `started`, and the caller must start that run. If the job is running, a due run is queued or
        skipped, as `concurrency` says. A long overdue run counts only if `missed_fires` is "one"."""
        due = max(takewhile(lambda moment: moment <= now, triggers.after(self.handled)), default=0)
        is_due = bool(due) and (triggers.missed_fires == "one" or now - due <= MISSED_SECONDS)
        history = replace(self, handled=due or self.handled)
        if self.started:
            return replace(history, is_queued=self.is_queued or (is_due and triggers.concurrency == "queue"))
        return replace(history, started=now, is_queued=False) if is_due or self.is_queued else history

    def ended(self, status: int, error: str) -> "History":
        return replace(self, started=0, last_started=self.started, status=status, error=error)
