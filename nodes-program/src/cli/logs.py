"""The manager's part of `logs`: sends the old lines of each task, then a summary, and then follows.

Each task is read separately, because Docker's log of a service with many tasks stalls, and can omit tasks.
"""

import json
import re
import threading
import time
from collections.abc import Iterable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from typing import Optional

from cli.dialog import COMMAND
from cli.log_entries import entry, exit_with_cli, seconds_of, send, time_text
from logs.store import Store
from shared.engine import EngineError, Json, ask
from shared.progress import retry
from shared.task_log import QUIET_SECONDS, STDERR, Frame, read_task_log

AT_A_TIME = 16
# Docker waits without limit for a node that has stopped responding.
SILENT_SECONDS = 15
# A busy node searches its whole log for the first line since a time.
FIRST_LINE_SECONDS = 60
# How many lines a task may write between two requests. Without a limit, Docker reads its whole log again.
OVERLAP = 100_000
# With the nodes' default settings, a log of this size may have been rotated. Docker adds to each line.
ROTATED_BYTES = 19_000_000
LINE_BYTES = 40
# A service's first tasks are created within this time.
FIRST_TASKS_SECONDS = 3
NOT_FOUND = 404
TIME = re.compile(r"\d{4}-[\dT:-]{14}\.\d{9}Z")


class TaskLog:
    def __init__(self, task: Json, name: str) -> None:
        self.task = task
        self.name = name
        self.has_tty = bool(task["Spec"].get("ContainerSpec", {}).get("TTY"))
        self.is_running = has_process(task)
        # The times of the lines that were sent, by stream.
        self.oldest: dict[str, str] = {}
        self.newest: dict[str, str] = {}
        self.count = self.size = 0
        # The time before which Docker has deleted its lines.
        self.lost_until = 0.0

    def request(self, follow: bool = False, **query: object) -> Iterator[list[Frame]]:
        """Requests the task's log from Docker, and yields batches of frames. Without `follow`, raises
        EngineError if the node stays silent for too long."""
        seconds_left = FIRST_LINE_SECONDS if query.get("since") else SILENT_SECONDS
        for frames in read_task_log(self.task["ID"], self.has_tty, timestamps=1, follow=int(follow), **query):
            seconds_left = SILENT_SECONDS if frames else seconds_left - QUIET_SECONDS
            if frames:
                yield frames
            elif follow and not self.is_running:
                return
            elif not follow and seconds_left <= 0:
                raise EngineError(0, "its node does not respond")

    def relay(self, batches: Iterable[list[Frame]]) -> None:
        """Sends log lines to the CLI, except the lines that an earlier request has sent.

        `sent` has the time of the last line of each stream that the CLI already has. Also updates the times,
        the number and the estimated size on disk of the lines that were sent."""
        sent = dict(self.newest)
        first = b""
        for frames in batches:
            entries = []
            for number, data in frames:
                stream = "stderr" if number == STDERR else "stdout"
                moment, text = self.parse(data)
                # A node that reconnects answers the request again.
                has_log_restarted = data == first and moment < max(self.newest.values())
                if has_log_restarted:
                    sent = dict(self.newest)
                first = first or data

                if moment > sent.get(stream, ""):
                    entries.append(entry(moment, self.name, stream, text))
                    self.oldest.setdefault(stream, moment)
                    self.newest[stream] = moment
                    self.size += len(data) + data.count(b'"') + LINE_BYTES
            self.count += len(entries)
            send({"entries": entries})

    def parse(self, data: bytes) -> tuple[str, bytes]:
        """Splits a log line into its timestamp and its text. With a terminal, a line without a timestamp is
        an error from Docker, and a long line repeats its timestamp."""
        stamp, space, text = data.partition(b" ")
        if not TIME.fullmatch(moment := stamp.decode("latin1")):
            raise EngineError(0, data[:200].decode(errors="replace").strip())
        return moment, text.replace(stamp + space, b"") if self.has_tty else text

    def read_backlog(self, tail: str, since: float) -> str:
        """Sends the task's existing log to the CLI. Returns a warning if the log is incomplete.

        Sets `lost_until` if Docker seems to have deleted lines: a stopped task has no log at all, or the log
        is large enough to have been rotated.

        tail: a number of lines, or `all`.
        since: a Unix time, or 0 for the whole log."""
        ended = seconds_of(self.task["Status"]["Timestamp"]) + 1
        if not self.is_running and ended < since:
            return ""

        try:
            self.relay(self.request(tail=tail, since=f"{since:.9f}" if since else 0))
            if since and not (self.count or self.is_running or any(self.request(tail=1))):
                self.lost_until = ended
        except (EngineError, OSError) as error:
            if getattr(error, "status", 0) != NOT_FOUND:
                return f"the log of {self.name} is incomplete: {error}"

        if self.size > ROTATED_BYTES:
            self.lost_until = seconds_of(min(self.oldest.values()))
        return ""

    def follow(self, since: float) -> None:
        """Sends new lines to the CLI until the task ends. Repeats the request, because a change of leader
        ends it. The last request does not follow the log, because following can miss the lines just before an
        exit."""
        warned = False
        while True:
            is_last = not self.is_running
            try:
                self.relay(self.request(follow=not is_last, tail=OVERLAP, since=f"{since:.9f}"))
            except (EngineError, OSError) as error:
                if not warned and self.is_running:
                    send({"warning": f"the log of {self.name} is interrupted: {error}"})
                    warned = True
            if is_last:
                return
            since = max([since, *(seconds_of(moment) - 1 for moment in self.newest.values())])
            time.sleep(QUIET_SECONDS)


def has_process(task: Json) -> bool:
    return task["Status"]["State"] in ("starting", "running")


def has_started(task: Json) -> bool:
    status = task["Status"]
    has_container = bool((status.get("ContainerStatus") or {}).get("ContainerID"))
    return has_container and (has_process(task) or status["State"] in ("complete", "failed", "shutdown"))


class ServiceLogs:
    def __init__(self, services: Mapping[str, str]) -> None:
        self.services = services
        # By task ID.
        self.logs: dict[str, TaskLog] = {}
        self.tasks: list[Json] = []
        self.down: set[str] = set()

    def poll(self) -> list[TaskLog]:
        """Returns the logs of the tasks that have started since the last call.

        Also refreshes `tasks` and each known log's `is_running`. A task on a node that is down is skipped,
        and its hostname is added to `down`."""
        nodes = {node["ID"]: node for node in retry(COMMAND, lambda: ask("GET", "/nodes"))}
        self.tasks = [task for service in self.services for task in tasks_of(service)]
        running = {task["ID"] for task in self.tasks if has_process(task)}
        for task_id, log in self.logs.items():
            log.is_running = task_id in running

        new = {}
        for task in filter(has_started, self.tasks):
            node = nodes.get(task["NodeID"])
            if node and task["ID"] not in self.logs:
                host = node["Description"]["Hostname"]
                if node["Status"]["State"] == "down":
                    self.down.add(host)
                    continue
                name = f"{self.services[task['ServiceID']]}.{task.get('Slot', 0)}.{task['ID'][:12]}@{host}"
                new[task["ID"]] = TaskLog(task, name)
        self.logs.update(new)
        return list(new.values())

    def log_coverage_of(self, service: str, history_limit: int) -> Json:
        """Returns since when a service exists, and the time before which Docker may have deleted its logs.

        Logs disappear with their tasks. Earlier tasks are assumed to be deleted if the oldest task of the
        service, or of a replica with a full history, is younger than the service.

        service: the service's ID.
        history_limit: how many tasks the swarm keeps for each replica. Negative for all."""
        try:
            details = retry(COMMAND, lambda: ask("GET", f"/services/{service}"))
        except EngineError as error:
            if error.status != NOT_FOUND:
                raise
            return {"created": 0, "lostUntil": time.time()}
        created = seconds_of(details["CreatedAt"])

        task_times_by_replica: dict[object, list[float]] = {}
        for task in (task for task in self.tasks if task["ServiceID"] == service):
            replica = task.get("Slot") or task.get("NodeID")
            task_times_by_replica.setdefault(replica, []).append(seconds_of(task["CreatedAt"]))
        histories = task_times_by_replica.values()
        full_histories = [times for times in histories if 0 <= history_limit <= len(times)]
        oldest_task_time = min(map(min, histories), default=seconds_of(details["UpdatedAt"]))
        oldest_times = [oldest_task_time, *(min(times) for times in full_histories)]

        tasks_deleted_until = [oldest for oldest in oldest_times if oldest > created + FIRST_TASKS_SECONDS]
        lines_deleted_until = [
            log.lost_until for log in self.logs.values() if log.task["ServiceID"] == service
        ]
        return {"created": created, "lostUntil": max([0, *lines_deleted_until, *tasks_deleted_until])}

    def follow(self, began: float) -> None:
        """Follows the log of each running or future task in a thread, and sends heartbeats. Never returns."""
        new = [log for log in self.logs.values() if log.is_running]
        while True:
            for log in new:
                threading.Thread(target=log.follow, args=(began,), daemon=True).start()
            time.sleep(QUIET_SECONDS)
            send({"entries": []})
            new = self.poll()


def tasks_of(service: str) -> list[Json]:
    """Returns a service's tasks, or an empty list if the service was removed."""
    try:
        return list(retry(COMMAND, lambda: ask("GET", "/tasks", filters=json.dumps({"service": [service]}))))
    except EngineError as error:
        if error.status != NOT_FOUND:
            raise
        return []


def logs(services: Mapping[str, str], tail: str, since: Optional[float], follow: bool) -> None:
    """Sends the CLI the existing logs of services, then a summary, and with `follow` all new lines.

    With `since`, the summary says what was sent, so that the CLI can fetch the rest from the nodes' archives.

    services: the services' names by ID.
    since: a Unix time, or, if it is not positive, seconds from now.
    tail: the number of lines for each task, or `all`."""
    exit_with_cli()
    began = time.time()
    start = 0 if since is None else since if since > 0 else max(1, began + since)
    service_logs = ServiceLogs(services)
    with ThreadPoolExecutor(AT_A_TIME) as pool:
        warnings = list(
            filter(None, pool.map(lambda log: log.read_backlog(tail, start), service_logs.poll()))
        )

    summary: Json = {"warnings": warnings, "down": sorted(service_logs.down)}
    if start:
        info = ask("GET", "/info")
        history = info["Swarm"]["Cluster"]["Spec"]["Orchestration"].get("TaskHistoryRetentionLimit", 5)
        summary["history"] = {
            "since": start,
            "until": time_text(began),
            "isKept": Store(info["DockerRootDir"]).root.exists(),
            "sent": {
                key[:12]: (log.oldest, log.count) for key, log in service_logs.logs.items() if log.count
            },
            "services": {name: service_logs.log_coverage_of(key, history) for key, name in services.items()},
        }
    send({"summary": summary})
    if follow:
        service_logs.follow(max(began, start))
