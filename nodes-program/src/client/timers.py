"""Reads the schedules of this host's timers, which shared/units.sh installs."""

import os
import re
import subprocess
from pathlib import Path

from client.parse import parse_time

UNITS = Path(os.environ.get("UNITS", "/etc/systemd/system"))


def timer_of(kind: str) -> Path:
    return UNITS / f"digitalocean-swarm-{kind}.timer"


def has_volume_backups() -> bool:
    return timer_of("volume-backups").exists()


def is_overdue(kind: str, last: float, now: float) -> bool:
    """Returns whether a systemd timer has missed two runs, counted from its last success or from the last
    change to its schedule, whichever is later. False if the timer is not installed.

    kind: the timer's short name, such as `backup`.
    last: the Unix time of the last success."""
    timer = timer_of(kind)
    runs = next_runs(kind, max(last, timer.stat().st_mtime)) if timer.exists() else []
    return len(runs) > 1 and now > runs[1]


def next_runs(kind: str, since: float) -> list[float]:
    """Returns the next two times at which this host's timer is due, or fewer if its schedule ends.

    kind: the systemd timer's short name, such as `backup`.
    since: the Unix time from which to count."""
    schedule = re.findall(r"^OnCalendar=(.*)", timer_of(kind).read_text(), re.MULTILINE)[0]
    command = ["systemd-analyze", "calendar", f"--base-time=@{int(since)}", "--iterations=2", schedule]
    printed = subprocess.run(command, capture_output=True, text=True, timeout=30, check=True).stdout
    # Each run is printed in UTC, whatever the host's time zone is. Lines with "form:" repeat the schedule.
    runs = re.findall(r"^(?!.*form:).* ([-\d]+) ([:\d]+) UTC$", printed, re.MULTILINE)
    return [parse_time("T".join(run)) for run in runs]
