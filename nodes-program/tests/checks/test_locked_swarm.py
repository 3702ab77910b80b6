"""`status` and the alerts report at once that a locked swarm has no backups."""

from dataclasses import replace

import pytest
from helpers.cluster import Cluster

from checks.backups import overdue_backups
from client import timers


@pytest.mark.parametrize("has_autolock", [False, True])
@pytest.mark.parametrize("has_backups", [False, True])
def test_autolock_is_a_problem_only_with_backups(tmp_path, monkeypatch, has_autolock, has_backups):
    monkeypatch.setattr(timers, "UNITS", tmp_path)
    monkeypatch.setattr(timers, "next_runs", lambda *_: [])
    if has_backups:
        timers.timer_of("backup").touch()

    problems = overdue_backups(replace(Cluster().swarm, has_autolock=has_autolock))
    assert ["--autolock=false" in problem.fix for problem in problems] == [True] * (
        has_autolock and has_backups
    )
