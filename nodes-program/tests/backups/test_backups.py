"""Which data is backed up and how, which backups are kept, and when one is reported."""

import time
from contextlib import nullcontext
from dataclasses import replace
from types import SimpleNamespace

import pytest
from helpers.cluster import Cluster, request, said, service

from backups import job_runs, results
from backups.plan import BackupPlan, WritingJob
from backups.restic import cause_in, only_lacks_deleted_files
from backups.sources import Container, Source, groups_of
from checks import backups as checks
from model.backups import BACKUP_LABEL, Target, backup_targets, name_in_key
from model.snapshots import Snapshot, expired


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
        ({"size": 0}, [7, 8, 9, 10, 18, 19]),
        ({"is_good": False}, [7, 8, 9]),
        ({"is_good": False, "is_incomplete": True}, [7, 8, 9, 18, 19]),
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
def test_the_state_of_a_backup(monkeypatch, plan, result, state):
    cluster = Cluster()
    cluster.deploy(request({"db": service("rows")}))
    monkeypatch.setattr(checks, "has_volume_backups", lambda: True)
    monkeypatch.setattr(checks, "load_settings", lambda: SimpleNamespace(storage=None))
    monkeypatch.setattr(checks, "is_overdue", lambda _kind, since, _now: since < 5)
    monkeypatch.setattr(
        checks.Bucket, "read", lambda _, name: {"plan": plan, "owner": {"id": "ours"}}.get(name, result)
    )
    monkeypatch.setattr(checks, "can_be_listed", lambda *_: True)
    states = checks.volume_backups(cluster.swarm)
    assert [found.state for found in states] == [state]
    assert len(list(checks.failed_volume_backups(states))) == (state in ("failed", "overdue"))


@pytest.mark.parametrize(
    ("sizes", "deleted_at", "kept"),
    [
        ([345, 345, 39, 100, 200, 200, 200, 200], 0, [1, 2]),
        ([345, 39, 40, 50, 9, 9, 9, 9], 0, [0, 1, 3, 4]),
        ([100, 100, 50, 50, 50, 50, 50, 50], 0, []),
        ([50] * 8, 2.5 * 86400, [0, 1]),
    ],
)
def test_daily_pruning_keeps_the_backups_from_before_a_loss(sizes, deleted_at, kept):
    snapshots = []
    for day, size in enumerate(sizes):
        snapshots.append(Snapshot(day, (1 + day) * 86400, "n0", "own", size, True))
        snapshots = [snapshot for snapshot in snapshots if snapshot not in expired(snapshots, 1, deleted_at)]
    assert [snapshot.id for snapshot in snapshots] == [*kept, 5, 6, 7]


@pytest.mark.parametrize(
    ("error", "may_cache", "reads"), [("", True, 96), ("full", True, 1440), ("", False, 1440)]
)
def test_the_requests_of_a_day(monkeypatch, tmp_path, error, may_cache, reads):
    cluster, asked = Cluster(), []
    cluster.deploy(request({"db": service(*"abcde")}))
    monkeypatch.setattr(results, "CACHE", tmp_path / "cache")
    monkeypatch.setattr(results, "STARTED", tmp_path / "started")
    monkeypatch.setattr("os.fsync", lambda _: None)
    # The fake bucket answers at once, so starting threads each minute would be most of this test's work.
    monkeypatch.setattr(results, "ThreadPoolExecutor", lambda _: nullcontext(SimpleNamespace(map=map)))
    monkeypatch.setattr(checks, "has_volume_backups", lambda: True)
    monkeypatch.setattr(checks, "load_settings", lambda: SimpleNamespace(storage=None))
    monkeypatch.setattr(
        checks.Bucket, "read", lambda _, name: asked.append(name) or {"time": 1, "good": 1, "error": error}
    )
    monkeypatch.setattr(checks, "unlisted", lambda *_: [])
    for minute in range(1440):
        checks.volume_backups(replace(cluster.swarm, now=1e6 + 60 * minute), may_cache)
    assert asked.count("results/here.volume.shop_a") == reads
    assert len(asked) <= 7 * reads


DUMPS = Source(Target("dumps", "here", "n0", "live"), "dumps", None)


def runs_of(events, has_failed=False, began=0):
    plan = BackupPlan(jobs=[WritingJob("dump", ["dumps"], has_failed, False, True)])
    return job_runs.JobRuns(plan, began, [job_runs.Event(1, "dump", *text.split()) for text in events])


@pytest.mark.parametrize(
    ("runs", "is_complete"),
    [
        (runs_of([]), True),
        (runs_of([], has_failed=True), False),
        (runs_of([], began=86400), False),
        (runs_of(["start", "die 0"], has_failed=True), True),
        (runs_of(["start", "die 1"]), False),
        (runs_of(["start", "kill", "die 0"]), False),
    ],
)
def test_the_output_of_a_job_is_complete_only_after_a_known_success(monkeypatch, runs, is_complete):
    monkeypatch.setattr(job_runs, "writers_of", lambda _: set())
    assert (not runs.failures(DUMPS, 2).get("dump")) == is_complete


def test_a_run_that_comes_and_goes_during_the_copy_is_noticed(monkeypatch):
    monkeypatch.setattr(job_runs, "writers_of", lambda _: set())

    def copy(may_retry):
        runs = runs_of([])
        with job_runs.between_runs(runs, [DUMPS], may_retry) as doubts:
            runs.events.append(job_runs.Event(time.time(), "dump", "die", "0"))
        return doubts[DUMPS]["dump"]

    assert copy(False) == "dump was running during the copy"
    with pytest.raises(job_runs.JobStarted):
        copy(True)


def test_the_errors_of_restic():
    trace = "main.main\n\tcmd/restic/main.go:192\nruntime.goexit\n\truntime/asm_amd64.s:1700\n"
    assert (
        cause_in(f"Load(<data/1>) failed: 403\nagain\nFatal: errors\n{trace}")
        == "Load(<data/1>) failed: 403 Fatal: errors"
    )
    deleted = "error: lstat x.tmp: no such file or directory\n"
    assert only_lacks_deleted_files(f"{deleted}Warning: at least one source file could not be read")
    assert not only_lacks_deleted_files(f"{deleted}error: read y: input/output error")
