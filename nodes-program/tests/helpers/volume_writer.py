"""A container for a `BackupNode`: a real process that writes to a volume, and that a signal pauses."""

import os
import signal
import subprocess
import sys
import time
from contextlib import contextmanager

IDLE = "import sys; print(flush=True); sys.stdin.read()"


class Writer:
    def __init__(self, node, volume, process):
        self.process, self.status = process, "running"
        self.mounts = [{"Name": volume, "RW": True}]
        # The length of each pause, in seconds.
        self.pauses = []
        # These are called while the process is paused, at the start and at the end of each pause.
        self.after_pausing = self.before_resuming = lambda: None
        self.other_response, node.engine_response = node.engine_response, self.engine_response

    def engine_response(self, method, path, body):
        if path == "/containers/json":
            return [{"Id": "app", "Mounts": self.mounts}]
        if path == "/containers/app/json":
            state = {"Status": self.status, "StartedAt": ""}
            details = {"Id": "app", "Name": "/app", "State": state, "Mounts": self.mounts}
            return {**details, "HostConfig": {}, "Config": {}}
        if path == "/containers/app/pause":
            self.status, self.paused_at = "paused", time.monotonic()
            self.process.send_signal(signal.SIGSTOP)
            os.waitpid(self.process.pid, os.WUNTRACED)
            self.after_pausing()
            return {}
        if path == "/containers/app/unpause":
            self.before_resuming()
            self.process.send_signal(signal.SIGCONT)
            self.status = "running"
            self.pauses.append(time.monotonic() - self.paused_at)
            return {}
        return self.other_response(method, path, body)

    def ask(self, line=""):
        """Sends the process a line, and returns the line with which it responds."""
        print(line, file=self.process.stdin, flush=True)
        return self.process.stdout.readline().strip()


@contextmanager
def writing(node, volume, program=IDLE):
    """Runs a Python program in a volume, from when it has printed its first line."""
    pipe = subprocess.PIPE
    command = [sys.executable, "-c", program]
    with subprocess.Popen(command, cwd=node.path(volume), stdin=pipe, stdout=pipe, text=True) as process:
        try:
            assert process.stdout.readline()
            yield Writer(node, volume, process)
        finally:
            process.kill()
            vars(node).pop("engine_response", None)


def let_files_age():
    """Waits until the files that exist now count as older than a backup that starts next."""
    until = time.time_ns() + 1.3e9
    while time.time_ns() < until:
        time.sleep(0.05)
