"""How long a task has worked decides whether its clean exit fails a release."""

from dataclasses import replace

import pytest
from helpers.cluster import Cluster, request, service

from client.containers import ExitInfo
from deploy.apply import monitor


@pytest.mark.parametrize(
    ("exit_after", "had_health_check", "has_worked"),
    [(-0.2, False, False), (0.1, False, False), (2, False, True), (0.1, True, True)],
)
def test_a_slow_start_does_not_count_as_work(monkeypatch, exit_after, had_health_check, has_worked):
    cluster = Cluster()
    cluster.deploy(request({"worker": service()}))
    monkeypatch.setattr(monitor, "poll_stack", lambda *_: (cluster.swarm, []))
    monkeypatch.setattr(monitor, "watch_nodes", lambda *_: None)
    watcher = monitor.Monitor("test", "shop")
    [task] = watcher.tasks()

    watcher.exit_infos[task.id] = ExitInfo(
        seconds=5 + exit_after, finished_at=task.state_since + exit_after, had_health_check=had_health_check
    )
    seconds = watcher.working_seconds(replace(task, state_since=task.state_since + 9))
    assert (seconds >= monitor.IMMEDIATE_SECONDS) == has_worked
