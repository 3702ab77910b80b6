"""Which data is backed up and how, which backups are kept, and when one is reported."""

from types import SimpleNamespace

import pytest
from cluster import Cluster, request, said, service

from backups.restic import Snapshot, expired
from backups.sources import Container, Source, groups_of
from checks import backups as checks
from model.backups import BACKUP_LABEL, Target, backup_targets, name_in_key


def labelled(mode):
    return {"labels": {BACKUP_LABEL: mode}} if mode else {}


@pytest.mark.parametrize(
    ("volume", "writers", "mode"),
    [("", [""], "pause"), ("", [" Live"], "live"), ("", ["off", ""], "pause"), ("off", ["live", ""], "off")],
)
def test_the_mode_of_a_volume(volume, writers, mode):
    cluster = Cluster()
    services = {f"s{i}": service("rows", deploy=labelled(word)) for i, word in enumerate(writers)}
    cluster.deploy(request(services, volumes={"rows": labelled(volume)}))
    assert [(name_in_key(found.key), found.mode) for found in backup_targets(cluster.swarm)] == [
        ("shop_rows", mode)
    ]


def test_a_mistyped_mode_is_refused():
    assert "must be `pause`" in said(Cluster().plan(request({"db": service("rows", **labelled("of"))})))


def test_data_with_a_writer_in_common_is_copied_in_one_pause():
    modes = {"a": "pause", "b": "pause", "/c": "pause", "d": "live", "/cc": "pause"}
    sources = [Source(Target(name, "here", "n0", mode), name, None) for name, mode in modes.items()]
    running = [
        Container("", "", "running", "", frozenset(names)) for names in (["a", "b", "d"], ["b", "/c/x"])
    ]
    groups = [sorted(source.name for source in group) for group in groups_of(sources, running)]
    assert sorted(groups) == [["/c", "a", "b"], ["/cc"], ["d"]]


@pytest.mark.parametrize(
    ("later", "kept"),
    [
        ({}, [17, 18, 19]),
        ({"size": 0}, [7, 8, 9, 18, 19]),
        ({"is_good": False}, [7, 8, 9]),
        ({"owner": "new"}, [7, 8, 9, 17, 18, 19]),
        ({"owner": "", "is_good": False}, list(range(7, 20))),
    ],
)
def test_retention_keeps_the_last_good_copies(later, kept):
    usual = {"node": "n0", "owner": "old", "size": 1, "is_good": True}
    snapshots = [Snapshot(day, day * 86400, **(usual | (later if day >= 10 else {}))) for day in range(20)]
    assert [snapshot.id for snapshot in snapshots if snapshot not in expired(snapshots, 1)] == kept


@pytest.mark.parametrize(
    ("plan", "result", "state"),
    [
        ({"time": 9}, {}, "pending"),
        ({"time": 1}, {}, "overdue"),
        ({"time": 9, "since": {"here.volume.shop_rows": 1}}, {}, "overdue"),
        ({"time": 9, "since": {"here.volume.shop_rows": 1}}, {"time": 2, "good": 2}, "overdue"),
        ({"time": 1}, {"time": 9, "good": 9}, "good"),
        ({"time": 9}, {"time": 9, "good": 2, "error": "refused"}, "failed"),
    ],
)
def test_the_state_of_a_backup(monkeypatch, tmp_path, plan, result, state):
    cluster = Cluster()
    cluster.deploy(request({"db": service("rows")}))
    monkeypatch.setattr(checks, "timer_of", lambda _: tmp_path)
    monkeypatch.setattr(checks, "load_settings", lambda: SimpleNamespace(storage=None))
    monkeypatch.setattr(checks, "is_overdue", lambda _kind, since, _now: since < 5)
    monkeypatch.setattr(checks.Bucket, "read", lambda _, name: plan if name == "plan" else result)
    states = checks.volume_backups(cluster.swarm)
    assert [found.state for found in states] == [state]
    assert len(list(checks.failed_volume_backups(states))) == (state in ("failed", "overdue"))
