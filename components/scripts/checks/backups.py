"""Checks that the swarm's backups and the snapshots of block volumes are taken on schedule."""

import os
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

from checks.violation import Rule, Violation
from client.parse import parse_time
from model.swarm import Swarm

UNITS = Path(os.environ.get("UNITS", "/etc/systemd/system"))
MISSED = {
    "backup": "the last two scheduled backups were missed",
    "snapshots": "the last two scheduled runs did not take a snapshot of each volume",
}


def overdue_backups(swarm: Swarm) -> Iterator[Violation]:
    for kind, missed in MISSED.items():
        times = (node.labels.get(f"digitalocean-swarm.{kind}", "") for node in swarm.nodes)
        last = max((time for time in times if re.fullmatch(r"[-\d]{10}T[:.\d]{8,}Z", time)), default="")
        if is_overdue(kind, parse_time(last) if last else 0, swarm.now):
            state = f"the last success was at {last}" if last else "no success is recorded"
            todo = f"`journalctl -u digitalocean-swarm-{kind}` on the managers shows the reason"
            yield Violation(Rule.BACKUP, "swarm", f"{missed}: {state}", todo)


def is_overdue(kind: str, last: float, now: float) -> bool:
    """Returns whether this host's timer has been due twice since the last success, and since its schedule
    was set."""
    timer = UNITS / f"digitalocean-swarm-{kind}.timer"
    if not timer.exists():
        return False
    schedule = re.findall(r"^OnCalendar=(.*)", timer.read_text(), re.MULTILINE)[0]
    since = int(max(last, timer.stat().st_mtime))
    command = ["systemd-analyze", "calendar", f"--base-time=@{since}", "--iterations=2", schedule]
    printed = subprocess.run(command, capture_output=True, text=True, timeout=30, check=True).stdout
    # Each run is printed in UTC, whatever the host's time zone is. Lines with "form:" repeat the schedule.
    runs = re.findall(r"^(?!.*form:).* ([-\d]+) ([:\d]+) UTC$", printed, re.MULTILINE)
    return len(runs) > 1 and now > parse_time("T".join(runs[1]))
