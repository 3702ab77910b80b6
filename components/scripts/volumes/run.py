"""The manager's part of the command `run`. If the command is interrupted, the timer records the result."""

import subprocess
import time
from dataclasses import replace
from threading import Lock, Thread
from typing import IO, Optional

from client.logs import LOG_SECONDS
from jobs.runs import ended_task, finish_runs, inspect_jobs, job_of, name_for, settled, start
from model.health import last_error
from volumes.dialog import COMMAND, Refusal, reply

POLL_SECONDS = 1


class Output:
    """Sends a run's log to the CLI. The log can be read several times, and each line is sent once."""

    def __init__(self, service: str) -> None:
        self.service = service
        self.sent = {"stdout": 0, "stderr": 0}
        self.lock = Lock()

    def read(self, *flags: str) -> tuple["subprocess.Popen[str]", list[Thread]]:
        command, pipe = ["docker", "service", "logs", "--raw", *flags, self.service], subprocess.PIPE
        process = subprocess.Popen(command, stdout=pipe, stderr=pipe, text=True, errors="replace")
        threads = [
            Thread(target=self.forward, args=pair, daemon=True)
            for pair in zip(self.sent, (process.stdout, process.stderr))
        ]
        for thread in threads:
            thread.start()
        return process, threads

    def forward(self, stream: str, lines: IO[str]) -> None:
        for number, line in enumerate(lines, 1):
            with self.lock:
                if number > self.sent[stream]:
                    self.sent[stream] = number
                    reply({stream: line})


def run(name: str) -> None:
    finish_runs(COMMAND)
    job, now = job_of(inspect_jobs(COMMAND), name), time.time()
    history = settled(job, now)
    if not job.triggers.manual:
        raise Refusal(f"{name} has `manual: false` in its `triggers`, so only its schedule starts it")
    if history.started:
        raise Refusal(f"{name} is running already; `digitalocean-swarm logs --follow {name}` shows that run")
    start(job, replace(history, started=now))
    follow(name, now)
    finish_runs(COMMAND)
    history = job_of(inspect_jobs(COMMAND), name).history
    if history.last_started != now:
        raise Refusal(f"the run of {name} was removed before it ended")
    reply({"status": history.status, "error": history.error})


def follow(name: str, started: float) -> None:
    output, shown = Output(name_for(name, "run")), ""
    follower: Optional[subprocess.Popen[str]] = None
    try:
        while (job := job_of(inspect_jobs(COMMAND), name)).run and job.history.started == started:
            if ended_task(job.run):
                process, threads = output.read()
                for thread in threads:
                    thread.join(LOG_SECONDS)
                process.kill()
                return
            if job.run.is_running and not follower:
                follower = output.read("--follow")[0]
            with output.lock:
                if last_error(job.run) not in ("", shown):
                    reply({"progress": f"{name} waits: {(shown := last_error(job.run))}"})
                # This keeps the CLI waiting, and raises an error if it has exited.
                print(flush=True)
            time.sleep(POLL_SECONDS)
    finally:
        if follower:
            follower.kill()
