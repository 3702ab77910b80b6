"""Arranges the end of a failure's message: the evidence, and then one action."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass

from client.excerpt import Line, Rank, excerpt, fold, highest_rank, without_terminal_codes
from deploy.console import Console
from model.service import Task
from model.spec import ServiceSpec
from model.swarm import Swarm
from model.visible_names import key_of
from shared.service_labels import HELPER_OF_LABEL

QUOTE = "  | "
# With this many rows of logs, a failure's description and its action fit in the last 12 rows of a terminal.
LOG_ROWS = 7
FEWEST_LOG_ROWS = 3
DELETED_LOG_ROWS = 40


@dataclass(frozen=True)
class TaskLog:
    spec: ServiceSpec
    task: Task
    lines: Sequence[Line]
    heading: str = ""

    @property
    def has_error(self) -> bool:
        return highest_rank(self.lines) >= Rank.ERROR


@dataclass(frozen=True)
class Finding:
    """Something that has failed a deployment."""

    text: str
    details: Sequence[str] = ()
    # The most telling log is the last.
    logs: Sequence[TaskLog] = ()
    # What to do, if the observation tells that. Otherwise the action is to read the log.
    advice: str = ""
    # The URL that has failed, if the advice applies only when a rollback repairs that URL.
    url: str = ""
    # Whether a service has crashed. The other findings may only be consequences.
    is_crash: bool = False


def findings_of(errors: Iterable[str]) -> list[Finding]:
    return [Finding(error) for error in errors]


def masked_lines(console: Console, log: Sequence[str]) -> list[Line]:
    """Prepares a log for printing. Secrets are masked before a line is shortened, so that no part of a secret
    remains."""
    return fold([console.mask(without_terminal_codes(line)) for line in log])


def quoted(console: Console, lines: Sequence[Line], rows: int = LOG_ROWS) -> list[str]:
    """Returns an excerpt of a log as quoted lines, or a notice if secrets cannot be masked."""
    if lines and not console.knows_secrets:
        return ["  (The log is not shown, as it may contain secrets.)"]
    return [QUOTE + text for text in excerpt(lines, rows)]


def with_command(introduction: str, command: str) -> str:
    return f"{introduction}\n    {command}"


def rows_for_each_log(finding: Finding) -> int:
    """Returns how many terminal rows each of a finding's logs may fill."""
    rows = LOG_ROWS - len(finding.details) - sum(bool(log.heading) for log in finding.logs)
    # The action for a log without an error is longer.
    rows -= not any(log.has_error or log.task.has_exited for log in finding.logs)
    return max(FEWEST_LOG_ROWS, rows // max(1, len(finding.logs)))


def evidence_of(console: Console, finding: Finding) -> Iterator[str]:
    """Yields the lines that describe a failure: its text, its details, and excerpts of its logs."""
    yield finding.text
    yield from finding.details
    for log in finding.logs:
        if log.heading:
            yield log.heading
        yield from quoted(console, log.lines, rows_for_each_log(finding))


def lines_of(console: Console, findings: Sequence[Finding]) -> list[str]:
    """Returns each finding's evidence and advice. Advice that several findings share follows the last."""
    lines: list[str] = []
    for index, finding in enumerate(findings):
        lines += evidence_of(console, finding)
        if finding.advice and all(finding.advice != later.advice for later in findings[index + 1 :]):
            lines.append(finding.advice)
    return lines


def closing_lines(console: Console, swarm: Swarm, findings: Sequence[Finding], action: str = "") -> list[str]:
    """Returns the end of a failure's message: the findings, and then what the user should do. Crashes come
    first. Apart from that, findings with an error in their logs come last. `swarm` is the state after any
    rollback. `action` replaces the default advice, which is to investigate the last log, or that of the last
    crash."""
    ordered = sorted(
        findings, key=lambda finding: (not finding.is_crash, any(log.has_error for log in finding.logs))
    )
    last = ([finding for finding in ordered if finding.is_crash] or ordered)[-1]
    if not action and not last.advice and last.logs:
        action = how_to_investigate(console, swarm, last.logs[-1])
    return [*lines_of(console, ordered), *([action] if action else [])]


def how_to_investigate(console: Console, swarm: Swarm, log: TaskLog) -> str:
    """Returns advice on finding out why a task failed: read its whole log if the log looks useful, and
    otherwise look at the container's files."""
    name = log.spec.name
    service = swarm.services.get(name)
    log_may_explain_failure = log.has_error or (
        bool(log.lines) and (log.task.has_exited or not console.knows_secrets)
    )
    if log_may_explain_failure and service:
        return with_command("For the whole log, run:", f"digitalocean-swarm logs {name} --tail all")
    if log_may_explain_failure:
        return "Fix the error that this log shows, and deploy again."

    if not service:
        key = log.spec.label(HELPER_OF_LABEL) or key_of(name, console.stack)
        return with_command(
            "The container was removed. To look inside a new container on your machine, run:",
            f"docker compose run --rm --no-deps --entrypoint sh {key}",
        )

    # After a rollback, `exec` enters the old version, which shares only its volumes with the failed version.
    running = [task.id for task in service.tasks if task.is_running]
    node = swarm.node(log.task.node_id)
    if log.task.id in running or (running and log.spec.data) or not node:
        place = "inside the container" if log.task.id in running else "in its volumes"
        return with_command(
            f"The program may log its errors to a file. To look {place}, run:",
            f"digitalocean-swarm exec {name}",
        )

    copy = f"docker cp {log.task.container_id[:12]}:PATH - | tar -xO"
    return with_command(
        "The program may log to a file. To read a file of the stopped container, run:",
        f"digitalocean-swarm ssh {node.name or node.hostname} '{copy}'",
    )


def show_deleted_logs(console: Console, swarm: Swarm, findings: Sequence[Finding]) -> None:
    """Prints a longer excerpt of each removed service's log, because Docker has deleted that log."""
    for finding in findings:
        for log in (log for log in finding.logs if log.spec.name not in swarm.services):
            longer = quoted(console, log.lines, DELETED_LOG_ROWS)
            if longer != quoted(console, log.lines, rows_for_each_log(finding)):
                console.say("\n".join([f"the removed service {log.spec.name} had this log:", *longer]))
