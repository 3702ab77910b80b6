"""Runs on each node as the unit digitalocean-swarm-logs. Arguments: Docker's data root, and the days."""

import json
import re
import subprocess
import sys
import time
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Optional
from urllib.parse import urlencode

from logs.store import Origin, Store
from shared.engine import EngineError, Json, ask
from shared.progress import say
from shared.service_labels import RUN_LABEL, STACK_LABEL
from shared.task_log import response_to

TICK_SECONDS = 1
TRIM_SECONDS = 60
# It also trims as soon as it has taken over this share of the limit.
TRIM_SHARE = 10
LOG_FILE = re.compile(r".*-json\.log(\.\d+)?")
NAME = re.compile(r"[\w.-]{1,70}", re.ASCII)
TASK_LABEL = "com.docker.swarm.task.name"


class Keeper:
    def __init__(self, docker_root: str, days: int) -> None:
        self.containers_folder = Path(docker_root, "containers")
        self.store = Store(docker_root)
        self.days = days
        # By container ID.
        self.running: dict[str, Origin] = {}
        self.list_at = self.trim_at = 0.0
        self.bytes_until_trim = 0
        self.last_error = ""

    def run(self) -> None:
        """Calls `tick` forever: each second, and whenever a task's container starts or exits, because a
        container may live for less than a second."""
        filters = {"type": ["container"], "event": ["start", "die"], "label": [TASK_LABEL]}
        events = f"/events?{urlencode({'filters': json.dumps(filters)})}"
        while True:
            # Logs must also be trimmed while Docker is down, as on a full disk.
            self.tick(has_changed=True)
            with suppress(EngineError, OSError):
                for i, event in enumerate(response_to(events) if is_docker_active() else ()):
                    self.tick(has_changed=bool(event) or i == 0)
            time.sleep(TICK_SECONDS)

    def tick(self, has_changed: bool) -> None:
        """Does one round of log retention: hard-links the containers' log files, collects the files that
        Docker has deleted, deletes old logs, and compresses the rest. A failed action, as on a full disk, is
        logged and does not stop the others.

        has_changed: whether the containers must be listed again.
        """
        if has_changed:
            self.list_at = 0
        for action in (self.link_all, self.link_running, self.take_over, self.trim, self.compress):
            try:
                self.store.create()
                with self.store.locked():
                    action()
            except (EngineError, OSError) as error:
                if str(error) != self.last_error:
                    say("logs", f"error: {error}")
                self.last_error = str(error)

    def link_all(self) -> None:
        """Lists the containers of all stacks, if a new listing is due, and hard-links their log files."""
        if time.monotonic() < self.list_at or not is_docker_active():
            return

        listed = ask(
            "GET", "/containers/json", all=1, filters=json.dumps({"label": [TASK_LABEL, STACK_LABEL]})
        )
        origins = {entry["Id"]: origin for entry in listed if (origin := origin_of_container(entry))}
        stopped = {entry["Id"] for entry in listed if entry["State"] == "exited"}
        self.running = {container: origins[container] for container in origins.keys() - stopped}

        self.link(origins)
        self.list_at = time.monotonic() + TRIM_SECONDS

    def link_running(self) -> None:
        self.link(self.running)

    def link(self, origins: Mapping[str, Origin]) -> None:
        """Hard-links each log file of these containers into the store. origins: by container ID."""
        for container, origin in origins.items():
            # Docker has just deleted or rotated it.
            with suppress(FileNotFoundError):
                for file in (self.containers_folder / container).iterdir():
                    if LOG_FILE.fullmatch(file.name):
                        self.store.link(file, origin)

    def take_over(self) -> None:
        self.bytes_until_trim -= self.store.take_over()

    def trim(self) -> None:
        if self.bytes_until_trim < 0 or time.monotonic() >= self.trim_at:
            self.bytes_until_trim = self.store.trim(self.days) // TRIM_SHARE
            self.trim_at = time.monotonic() + TRIM_SECONDS

    def compress(self) -> None:
        self.store.compress(TICK_SECONDS / 2)


def is_docker_active() -> bool:
    """Returns whether systemd reports Docker as active. A connection to its socket would make systemd start
    an engine that somebody has stopped."""
    return subprocess.call(["systemctl", "--quiet", "is-active", "docker.service"]) == 0


def origin_of_container(container: Json) -> Optional[Origin]:
    """Returns a container's stack, service, task and creation time, or None if they do not fit a file
    name."""
    labels = container["Labels"]
    # Docker names a task SERVICE.SLOT.TASK_ID.
    name, _, task_id = labels[TASK_LABEL].rpartition(".")
    service, _, slot = name.rpartition(".")
    # A global service has its node's ID in place of a slot.
    task = f"{slot if slot.isdigit() else 0}.{task_id[:12]}"
    origin = Origin(labels[STACK_LABEL], labels.get(RUN_LABEL) or service, task, str(container["Created"]))
    return origin if all(map(NAME.fullmatch, origin)) else None


if __name__ == "__main__":
    Keeper(sys.argv[1], int(sys.argv[2])).run()
