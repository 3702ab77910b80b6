"""Backups pause the container of `run SERVICE COMMAND` like a server, and ignore its start and its end."""

import subprocess
import time
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import pytest

from backups import BackupError, freeze, job_runs, journal
from backups.plan import BackupPlan, WritingJob
from backups.sources import Container
from shared.locks import try_lock

SERVER = Container("server", "web", "running", "", frozenset(["files"]))
COMMAND = replace(SERVER, id="command", is_run=True)
JOB = replace(COMMAND, id="job", job="dump")


@pytest.fixture
def copy_while(monkeypatch, tmp_path):
    """Returns a function that makes a copy during which a container starts. It returns the IDs of the
    containers that were paused during each attempt."""
    monkeypatch.setattr(journal, "PAUSE_LOCK", tmp_path / "pause")
    monkeypatch.setattr(journal, "FILE", tmp_path / "journal")

    def copy(newcomer):
        containers, attempts = {SERVER.id: SERVER}, []

        def ask(_method, path):
            _, _, key, action = path.split("/")
            containers[key] = replace(containers[key], status="paused" if action == "pause" else "running")

        def update(_deadline):
            with journal.PAUSE_LOCK.open() as lock:
                assert not try_lock(lock.fileno())
            attempts.append({key for key, container in containers.items() if container.status == "paused"})
            containers.setdefault(newcomer.id, newcomer)
            return ""

        monkeypatch.setattr(freeze, "ask", ask)
        monkeypatch.setattr(freeze, "writers_of", lambda _: set(containers.values()))
        pause = freeze.Pause(journal.Journal(), ["files"], [Mock(update=update)], 600, "")
        pause.copy_with_retries(repeats_for_jobs=False)
        return attempts

    return copy


def test_a_command_that_starts_during_the_copy_is_paused_in_a_second_attempt(copy_while):
    assert copy_while(COMMAND) == [{"server"}, {"server", "command"}]


@pytest.mark.parametrize("newcomer", [JOB, replace(SERVER, id="other")])
def test_another_container_still_ends_the_copy(copy_while, newcomer):
    with pytest.raises(BackupError, match="was started or stopped"):
        copy_while(newcomer)


def test_the_script_of_a_command_waits_for_the_same_lock():
    script = Path(__file__).parents[3] / "commands/remote/scripts/run-command.sh"
    assert f"PAUSE_LOCK={journal.PAUSE_LOCK}\n" in script.read_text()


def test_the_events_of_a_command_belong_to_no_job(monkeypatch):
    lines = ["1  start \n", "2 dump start \n", "3  die 7\n", "4 dump die 0\n"]
    monkeypatch.setattr(subprocess, "Popen", lambda *_, **__: Mock(stdout=lines))
    monkeypatch.setattr(job_runs, "Thread", lambda target, daemon: Mock(start=target))
    plan = BackupPlan(time.time(), jobs=[WritingJob("dump", ["files"], False, False, True)])

    with job_runs.following_runs(plan) as runs:
        events = [(event.action, event.exit_code) for event in runs.events if event.job]
    assert events == [("start", ""), ("die", "0")]
