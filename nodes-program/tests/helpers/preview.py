"""Runs preview-stack.py on a swarm in memory."""

import io
import json
import runpy
from dataclasses import asdict
from pathlib import Path
from unittest.mock import Mock

import deploy
from release.record import Attempt


def preview_on(cluster, asked, monkeypatch, capsys, *arguments):
    """Runs preview-stack.py for a request, and returns its messages."""
    monkeypatch.setattr("data.inventory.take_inventory", Mock())
    monkeypatch.setattr("deploy.inspect.swarm.inspect_for_plan", lambda *_: cluster.swarm)
    monkeypatch.setattr("deploy.inspect.swarm.specs_of_runs", lambda _: [])
    monkeypatch.setattr("release.history.read_releases", lambda *_: [])
    monkeypatch.setattr("release.attempt.AttemptStore", lambda *_: Mock(read=Attempt))
    monkeypatch.setattr("client.inspect.local_node_id", lambda: "n0")
    monkeypatch.setattr("sys.argv", ["preview-stack.py", "shop", *arguments])
    monkeypatch.setattr("sys.stdin", io.StringIO(json.dumps(asdict(asked))))

    capsys.readouterr()
    runpy.run_path(str(Path(deploy.__file__).parents[1] / "preview-stack.py"))
    return json.loads(capsys.readouterr().out)
