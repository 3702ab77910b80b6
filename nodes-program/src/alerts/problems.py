"""Decides which findings are worth an alert, and words them for a third party."""

from collections.abc import Mapping, Sequence
from typing import TypedDict

from checks.violation import Rule, Violation
from model.quorum import ASK_STATUS
from model.swarm import Availability, Swarm

# For how many minutes in a row a finding must be seen before an alert, and be absent before a recovery.
MINUTES = 3
# A node that is drained may be rebooting for an update.
DRAINED_MINUTES = 15


class TrackedProblem(TypedDict):
    text: str
    # The number of checks that must still see the problem before an alert.
    wait: int
    # The number of checks since it was last seen.
    absent: int


Problems = Mapping[str, TrackedProblem]


def with_current_keys(stored: Problems) -> Problems:
    """Returns the stored problems under the keys that today's checks give them, so that an upgrade neither
    repeats an alert nor keeps it forever. LEGACY: version 0.11.0 stored a blocked encrypted network under the
    rule of the overlay probe, and only its text tells them apart."""
    problems = {}
    for key, problem in stored.items():
        rule, _, about = key.partition(" ")
        if rule == Rule.OVERLAY.value and problem["text"].startswith("the encrypted network "):
            problems[f"{Rule.ENCRYPTED_NETWORK.value} {about}"] = problem
        else:
            problems[key] = problem
    return problems


def advance(previous: Problems, swarm: Swarm, violations: Sequence[Violation]) -> dict[str, TrackedProblem]:
    """Returns the tracked problems after a check that has found `violations`. A problem that has caused an
    alert stays until it has been absent for `MINUTES` checks. In each problem, `wait` counts the checks that
    remain before an alert, and `absent` counts the checks since the problem was last seen."""
    problems = {
        key: TrackedProblem(text=problem["text"], wait=0, absent=problem["absent"] + 1)
        for key, problem in previous.items()
        if not problem["wait"] and problem["absent"] + 1 < MINUTES
    }

    for violation in violations:
        # A service in a crash loop alternates between these two rules.
        rule = Rule.RUNNING if violation.rule is Rule.CRASH_LOOP else violation.rule
        key = f"{rule.value} {violation.about}"
        wait = previous[key]["wait"] if key in previous else minutes_before_alert(swarm, violation)
        problems[key] = TrackedProblem(text=public_text(swarm, violation), wait=max(0, wait - 1), absent=0)
    return problems


def immediate_alerts(swarm: Swarm, violations: Sequence[Violation]) -> dict[str, TrackedProblem]:
    """Returns the violations as problems that cause an alert without the usual delay."""
    return {
        key: TrackedProblem(text=problem["text"], wait=0, absent=0)
        for key, problem in advance({}, swarm, violations).items()
    }


def failing_urls(problems: Problems) -> dict[str, bool]:
    """Maps each URL that has a problem to whether the problem has caused an alert."""
    prefix = f"{Rule.URL.value} "
    return {
        key.removeprefix(prefix): not problem["wait"]
        for key, problem in problems.items()
        if key.startswith(prefix)
    }


def alerted(problems: Problems) -> dict[str, str]:
    """Returns the texts of the problems that have lasted long enough for an alert, by key."""
    return {key: problem["text"] for key, problem in problems.items() if not problem["wait"]}


def minutes_before_alert(swarm: Swarm, violation: Violation) -> int:
    """Returns how long a problem must last to cause an alert. A drained node gets longer, because it may be
    rebooting. A failed job causes an alert at the first check."""
    node = swarm.node(violation.node_id)
    if node and node.availability is Availability.DRAIN:
        return DRAINED_MINUTES
    return 1 if violation.rule is Rule.JOB else MINUTES


def public_text(swarm: Swarm, violation: Violation) -> str:
    """Returns a violation's text for the receiver of alerts. Leaves out the errors of tasks and the output of
    programs, which may quote secrets or file names."""
    what = violation.public_what or violation.what
    for task in (task for service in swarm.services.values() for task in service.tasks if task.error):
        if what.endswith(task.error):
            what = what.removesuffix(task.error) + task.public_error
    # For the overlay networks, `status` adds a restart of Docker to the fix.
    next_step = f" If the problem remains, run {ASK_STATUS}." if violation.rule is Rule.OVERLAY else ""
    return f"{what}.\n  {violation.fix}.{next_step}"
