"""Runs `run_call` on another node, in a task that mounts the host's root and starts the host's Python.

Docker's default AppArmor profile permits that: it allows all files outside /proc and /sys, and reading the
processes of other containers. Nothing here mounts anything, or reads a process of the host.
"""

import base64
import json
import threading
import time
from collections.abc import Generator, Iterator
from functools import cache
from typing import Optional

from client.parse import parse_node, parse_task
from model.service import State, Task
from model.swarm import Availability, Node
from nodes import NodeError, NodeUnavailableError
from nodes.messages import Messages
from nodes.temporary import LOG_PREFIX, caller_label, create, remove
from shared.engine import EngineError, Json, ask
from shared.progress import retry
from shared.task_log import read_task_log
from shared.words import printable

# shared/host-image.sh creates the first on each node. It has no program, and its registry refuses at once.
HOST_IMAGE = "127.0.0.1:1/digitalocean-swarm-host:1"
# For a node without that image. It is then tagged as the first, so each node pulls it only once.
PUBLIC_IMAGE = "busybox:1.37"
START_SECONDS = 45
NO_PYTHON = 90

PROGRAM = f"""import sys
if sys.version_info < (3, 9): sys.exit({NO_PYTHON})
try: import dataclasses, json
except ImportError: sys.exit({NO_PYTHON})
sys.path.insert(0, "/proc/self/fd/0")
from nodes.run_call import main
main()"""
# The task waits for its removal, because following the log of one that exits can lose the last lines.
ON_HOST = f"""[ "$0" = {HOST_IMAGE} ] || docker tag "$0" {HOST_IMAGE}
command -v python3 >/dev/null || exit {NO_PYTHON}
timeout -s KILL "$1" python3 -ISB -c "$2" "$3" && sleep 5"""

# The nodes on which no task has started in START_SECONDS. Calling them again would only repeat that wait.
stalled: set[str] = set()
packing = threading.Lock()


class RejectedError(NodeError):
    pass


def messages_from(
    node_id: str, module: str, encoded_call: str, seconds: float, start_seconds: float = START_SECONDS
) -> Generator[str, None, None]:
    """Runs a call in a task on another node, and yields the task's messages until the generator is closed.
    Raises NodeError if the task fails.

    If the node rejects the task because it lacks the local image, the call is repeated with a public image.

    seconds: the time limit of the called function."""
    task = NodeTask(node_id, seconds, start_seconds)
    try:
        try:
            yield from task.run(HOST_IMAGE, module, encoded_call)
        except RejectedError:
            yield from task.run(PUBLIC_IMAGE, module, encoded_call)
    except (EngineError, OSError) as error:
        raise NodeError(str(error)) from error


class NodeTask:
    def __init__(self, node_id: str, seconds: float, start_seconds: float) -> None:
        """Prepares a call on a node. Its task has `start_seconds` to start, and `seconds` more to finish."""
        self.node_id = node_id
        self.seconds = seconds
        self.start_seconds = start_seconds
        self.began = time.monotonic()
        self.service_id = ""

    def run(self, image: str, module: str, encoded_call: str) -> Iterator[str]:
        """Creates a temporary service for the call, yields its task's messages, and then removes the
        service."""
        node = self.node()
        if node.availability is not Availability.ACTIVE:
            raise NodeError(f"the node's availability is `{node.availability.value}`, so no task can start")
        if self.node_id in stalled:
            raise NodeError("the node is not starting tasks")

        with packing:
            config = config_for(module)
        self.service_id, _ = create("services", self.spec(image, config, encoded_call))
        try:
            task = self.await_start()
            # A new leader ends the stream, which then starts from the first line again.
            while True:
                yield from self.read(task)
        finally:
            remove("services", self.service_id)

    def node(self) -> Node:
        """Returns the node's current state, or raises NodeUnavailableError if the node is down."""
        details = retry(LOG_PREFIX, lambda: ask("GET", f"/nodes/{self.node_id}"))
        # After an election, all nodes are "unknown" for a moment.
        if details["Status"]["State"] in ("down", "disconnected"):
            raise NodeUnavailableError("the node is down")
        return parse_node(details)

    def poll(self) -> Optional[Task]:
        """Returns the service's first task, if it exists yet. Raises NodeError if the node cannot run the
        task."""
        self.node()
        listed = retry(
            LOG_PREFIX, lambda: ask("GET", "/tasks", filters=json.dumps({"service": [self.service_id]}))
        )
        task = min(map(parse_task, listed), key=lambda task: task.created_at, default=None)
        if task and task.exit_code == NO_PYTHON:
            raise NodeUnavailableError("the node lacks Python 3.9 or newer")
        if task and task.state is State.REJECTED:
            raise RejectedError(f"the node cannot run {task.template.image}: {printable(task.error[:200])}")
        return task

    def await_start(self) -> Task:
        """Returns the task once it has started. After a long wait, later calls on this node fail at once."""
        while (waited := time.monotonic() - self.began) < self.start_seconds:
            task = self.poll()
            if task and (task.state is State.RUNNING or task.has_exited):
                return task
            time.sleep(max(0.05, waited / 20))
        if self.start_seconds >= START_SECONDS:
            stalled.add(self.node_id)
        raise NodeError(f"the node did not start a task within {self.start_seconds:g} s")

    def read(self, task: Task) -> Iterator[str]:
        """Follows the task's log, and yields its messages. Raises NodeError if the task fails or times
        out."""
        messages = Messages()
        try:
            for frames in read_task_log(task.id, follow=1):
                for _, line in frames:
                    if (message := messages.add(line.decode(errors="replace"))) is not None:
                        yield message
                self.raise_if_timed_out()
                if not frames:
                    self.raise_if_task_ended(messages.noise)
        except EngineError as error:
            # The task's state decides whether to read again.
            messages.noise = messages.noise or printable(str(error)[:200])

        self.raise_if_task_ended(messages.noise)
        self.raise_if_timed_out()
        time.sleep(1)

    def raise_if_task_ended(self, last_output: str) -> None:
        """Raises NodeError if the task was removed, or has exited without a result."""
        task = self.poll()
        if not task:
            raise NodeError("the temporary task on the node was removed")
        # The result of a completed task may still be on its way.
        if task.has_exited and (task.has_failed or time.time() - task.state_since > START_SECONDS):
            raise NodeError(
                f"the node returned no result ({last_output or printable(task.error[:200]) or 'status 0'})"
            )

    def raise_if_timed_out(self) -> None:
        if time.monotonic() - self.began > self.start_seconds + self.seconds:
            raise NodeError(f"the node returned no result within {self.start_seconds + self.seconds:g} s")

    def spec(self, image: str, config: tuple[str, str], encoded_call: str) -> Json:
        """Returns the spec of a service that runs the call with the Python of the node's host.
        config: the ID and name of the swarm config that contains the code."""
        file = {"Name": "/code", "UID": "0", "GID": "0", "Mode": 0o400}
        container = {
            "Image": image,
            "Labels": caller_label(),
            "Command": ["/bin/sh", "-c", 'exec chroot /host /bin/sh -c "$0" "$@" </code', ON_HOST],
            "Args": [image, str(self.seconds), PROGRAM, encoded_call],
            "Env": ["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"],
            "Init": False,
            "StopSignal": "SIGKILL",
            "CapabilityAdd": ["CAP_SYS_PTRACE"],
            "Mounts": [{"Type": "bind", "Source": "/", "Target": "/host"}],
            "Configs": [{"ConfigID": config[0], "ConfigName": config[1], "File": file}],
        }
        template = {
            "ContainerSpec": container,
            "Networks": [{"Target": "host"}],
            "Placement": {"Constraints": [f"node.id=={self.node_id}"]},
            "RestartPolicy": {"Condition": "none"},
            "LogDriver": {"Name": "json-file", "Options": {"max-size": "10m", "max-file": "2"}},
        }
        # The mounts of a global service never count as data, and it delays no drain.
        return {"Mode": {"Global": {}}, "TaskTemplate": template}


@cache
def config_for(module: str) -> tuple[str, str]:
    """Creates a swarm config with a zip of a module and its imports, and returns the config's ID and name."""
    # A single droplet never needs these imports.
    from nodes.code import zip_of

    return create("configs", {"Data": base64.b64encode(zip_of("nodes.run_call", module)).decode()})
