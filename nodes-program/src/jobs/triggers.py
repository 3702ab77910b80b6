"""Reads a job's triggers, and says why this manager cannot follow them."""

import time
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Optional
from zoneinfo import TZPATH, ZoneInfoNotFoundError

from model.cron import zone_of
from model.jobs import Triggers
from model.spec import ServiceSpec
from shared.service_labels import JOB_LABEL


@dataclass(frozen=True)
class JobProblem:
    """Why a job cannot be scheduled. Both fields are sentences without a final full stop."""

    what: str
    fix: str


def read_triggers(spec: ServiceSpec) -> tuple[Triggers, Optional[JobProblem]]:
    """Returns the part of a job's triggers that this manager can follow, and the problem with the rest."""
    try:
        triggers = Triggers.of(spec)
        if not is_known_zone(triggers.timezone):
            return replace(triggers, cron=""), unknown_zone(triggers.timezone)
        # An invalid cron expression fails only when it is used.
        next(triggers.after(time.time()), None)
    except (ValueError, TypeError):
        fix = "The stack's next release repairs the label. To force a release, change the stack's `redeploy`"
        return Triggers(manual=False), JobProblem(f"its label {JOB_LABEL} is damaged", fix)
    return triggers, None


def is_known_zone(name: str) -> bool:
    try:
        zone_of(name)
    except (ZoneInfoNotFoundError, ValueError, OSError):
        return False
    return True


def unknown_zone(name: str) -> JobProblem:
    if current := current_name_of(name):
        fix = f"Set the job's `timezone` to {current}, which is that zone's current name"
    else:
        example = "Europe/Berlin" if is_known_zone("Europe/Berlin") else "UTC"
        fix = f"Set the job's `timezone` to a zone that the manager knows, such as {example}"
    return JobProblem(f"the manager does not know the `timezone` {name}", f"{fix}, and run `pulumi up`")


def current_name_of(former: str) -> Optional[str]:
    """Returns the name under which this host knows a zone such as US/Eastern. Debian 13 and Ubuntu 24.04 have
    no files for former names, but their tzdata.zi lists each as `L CURRENT FORMER`. See zic(8)."""
    lists = (Path(folder, "tzdata.zi") for folder in TZPATH)
    lines = (
        line for file in lists if file.is_file() for line in file.read_text(errors="replace").split("\n")
    )
    links = (line.split() for line in lines if line.startswith("L "))
    return next((link[1] for link in links if link[2:] == [former] and is_known_zone(link[1])), None)
