"""Creates the services and configs for calls on other nodes, and removes those that are left over."""

import atexit
import json
import os
import threading
import time
from contextlib import suppress
from functools import cache

from client.inspect import local_node_id
from client.parse import parse_time
from shared.engine import EngineError, Json, ask
from shared.progress import retry, say
from shared.service_labels import CALLER_LABEL

LOG_PREFIX = "swarm"
IN_USE = 400
NOT_FOUND = 404
# Only its own manager can tell whether a process has ended. Any other waits this long.
ABANDONED_SECONDS = 24 * 3600

creating = threading.Lock()


def caller_label() -> dict[str, str]:
    return {CALLER_LABEL: f"{local_node_id()} {os.getpid()}"}


def create(kind: str, spec: Json) -> tuple[str, str]:
    """Creates a service or config that is removed when this process exits, and returns its ID and name."""
    name = f"digitalocean-swarm-ask-{os.urandom(6).hex()}"
    with creating:
        remove_at_exit()
        body = {**spec, "Name": name, "Labels": caller_label()}
        return retry(LOG_PREFIX, lambda: ask("POST", f"/{kind}/create", body))["ID"], name


def remove(kind: str, object_id: str) -> None:
    """Removes a temporary service or config. A failure is not fatal, as the next deployment tries again."""
    try:
        retry(LOG_PREFIX, lambda: ask("DELETE", f"/{kind}/{object_id}"))
    except EngineError as error:
        if error.status not in (IN_USE, NOT_FOUND):
            say(LOG_PREFIX, f"the next deployment removes the temporary {kind}/{object_id}: {error}")


def remove_leftovers(is_exiting: bool = False) -> None:
    """Removes the temporary services and configs of processes that have ended.

    Each object's label names its creator as `NODE_ID PID`. Another manager's processes cannot be checked, so
    any object older than ABANDONED_SECONDS is removed too.

    is_exiting: whether this process counts as ended."""
    for kind in ("services", "configs"):
        listed = retry(
            LOG_PREFIX, lambda: ask("GET", f"/{kind}", filters=json.dumps({"label": [CALLER_LABEL]}))
        )
        for entry in listed or []:
            node_id, _, pid = entry["Spec"]["Labels"][CALLER_LABEL].partition(" ")
            is_this_process = is_exiting and int(pid) == os.getpid()
            has_ended = node_id == local_node_id() and (is_this_process or not is_running(int(pid)))
            if has_ended or time.time() - parse_time(entry["CreatedAt"]) > ABANDONED_SECONDS:
                remove(kind, entry["ID"])


def is_running(pid: int) -> bool:
    """Returns whether a process exists, even if it belongs to another user."""
    try:
        with suppress(PermissionError):
            os.kill(pid, 0)
    except ProcessLookupError:
        return False
    return True


@cache
def remove_at_exit() -> None:
    """Registers, only once, an exit handler that removes this process's temporary services and configs."""

    @atexit.register
    def clean_up() -> None:
        """Removes this process's temporary services and configs, and only logs a failure."""
        # The lock is kept, so that no other thread creates anything afterwards.
        creating.acquire()
        try:
            remove_leftovers(is_exiting=True)
        except EngineError as error:
            say(
                LOG_PREFIX,
                f"could not remove temporary services, so the next deployment removes them: {error}",
            )
