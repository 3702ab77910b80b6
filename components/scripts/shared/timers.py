"""Reads the schedules of this host's timers, which shared/units.sh installs."""

import os
import re
import subprocess
from pathlib import Path

from client.parse import parse_time

UNITS = Path(os.environ.get("UNITS", "/etc/systemd/system"))


def timer_of(kind: str) -> Path:
    return UNITS / f"digitalocean-swarm-{kind}.timer"


def is_overdue(kind: str, last: float, now: float) -> bool:
    """Returns whether this host's timer has been due twice since the last success, and since its schedule
    was set."""
    timer = timer_of(kind)
    if not timer.exists():
        return False
    schedule = re.findall(r"^OnCalendar=(.*)", timer.read_text(), re.MULTILINE)[0]
    since = int(max(last, timer.stat().st_mtime))
    command = ["systemd-analyze", "calendar", f"--base-time=@{since}", "--iterations=2", schedule]
    printed = subprocess.run(command, capture_output=True, text=True, timeout=30, check=True).stdout
    # Each run is printed in UTC, whatever the host's time zone is. Lines with "form:" repeat the schedule.
    runs = re.findall(r"^(?!.*form:).* ([-\d]+) ([:\d]+) UTC$", printed, re.MULTILINE)
    return len(runs) > 1 and now > parse_time("T".join(runs[1]))
