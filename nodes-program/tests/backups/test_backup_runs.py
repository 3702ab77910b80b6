"""What a backup stores and what the checks make of it, with a bucket, restic and swarm labels in memory."""

import hashlib
import json
import os
from contextlib import nullcontext
from dataclasses import replace
from io import BytesIO
from itertools import count
from unittest.mock import Mock

import pytest
from helpers.cluster import Cluster, request, service

from alerts.problems import public_text
from backups import BackupError, WrongPassword, capture, history, job_runs, ownership, restic, restore, take
from backups.bucket import Bucket
from backups.journal import Journal
from backups.plan import BackupPlan, WritingJob, current_outcomes
from backups.restic import Repository, parse_snapshot
from backups.retries import Retries
from backups.set_up import set_up
from backups.settings import Settings
from backups.sources import Container, Source
from checks import backups as checks
from client.parse import iso_time
from data import contents
from deploy.inspect import backups as inspection
from deploy.model.facts import Facts
from deploy.prepare import reserve
from jobs import runs
from model.backups import Target
from model.jobs import History
from shared.storage import Storage
from volumes.backups import record_origins

SETTINGS = Settings(Storage("https://storage", "", "files", "prod", "", ""), "", 1, 30, "ours", 0, "")
NAME = "shop_dumps"
TARGET = Target(NAME, "here", "n0", "live")
FOLDER = f"data/{TARGET.key}"


class Site:
    """A cluster with one volume, of which each backup is taken a day after the last."""

    def __init__(self, path):
        self.source = Source(TARGET, NAME, path)
        self.objects = {"owner": {"id": "ours", "generation": 0}}
        self.repositories = {}
        self.labels = {}
        self.days = count(1)

    def restic(self, repository, verb, *args):
        if verb == "init":
            self.repositories[repository.folder] = {}
        entries = self.repositories[repository.folder]
        if verb == "backup":
            day = next(self.days)
            tags = args[args.index("--tag") + 1].split(",")
            entries[str(day)] = {"id": str(day), "time": iso_time(day * 86400), "hostname": "", "tags": tags}
            return f"snapshot {day} saved"
        if verb == "tag":
            entries[args[-1]]["tags"].remove(restic.UNFINISHED)
            entries[args[-1]]["tags"] += args[1].split(",")
        for snapshot in args[1:] if verb == "forget" else ():
            del entries[snapshot]
        return ""

    def files(self):
        """Returns the objects of the repositories, named by their hashes as restic names them."""
        files = {}
        for folder, entries in self.repositories.items():
            files[f"{folder}/config"] = bytes(64)
            for kind, value in [("keys", "a key"), *(("snapshots", entry) for entry in entries.values())]:
                content = json.dumps(value).encode()
                files[f"{folder}/{kind}/{hashlib.sha256(content).hexdigest()}"] = content
        return files

    def listing(self, folder):
        names = (name for name in self.files() if name.startswith(f"{folder}/"))
        return {name.removeprefix(f"{folder}/"): 64 for name in names}

    def download(self, key, read=lambda response: response.read()):
        content = self.files().get(key.removeprefix("prod/"))
        return read(Mock(read=BytesIO(content).read, length=0)) if content else b""

    def snapshots(self, folder=FOLDER):
        return [parse_snapshot(entry) for entry in self.repositories[folder].values()]

    def back_up(self, events=(), **fields):
        plan = BackupPlan(outcomes=contents.read_outcomes(""), restored=contents.read_origins(""), **fields)
        ownership.keep_ownership(SETTINGS)
        run = take.Run("n0", SETTINGS, Journal(), Retries())
        run.take([self.source], job_runs.JobRuns(plan, 0, list(events)), may_retry=False)
        run.report(TARGET.key)
        return self.snapshots()[-1]


@pytest.fixture
def site(monkeypatch, tmp_path):
    site, patch = Site(tmp_path), monkeypatch.setattr
    (tmp_path / "db.sql").write_text("rows")
    patch(Bucket, "read", lambda _, name: dict(site.objects.get(name, {})))
    patch(Bucket, "write", lambda _, name, value: site.objects.update({name: value}))
    patch(Bucket, "request", lambda _, _method, key, **options: site.download(key, **options))
    patch(Bucket, "objects", lambda _, folder: site.listing(folder))
    patch("backups.retries.save_json", lambda *_: None)
    patch(Bucket, "repositories", lambda _: [TARGET.key] if FOLDER in site.repositories else [])
    patch(Repository, "run", lambda repository, *args, **_: site.restic(repository, *args))
    patch(Repository, "snapshots", lambda repository: site.snapshots(repository.folder))
    patch(Journal, "save", lambda _: None)
    patch(take, "release", lambda _: None)
    patch(capture, "disk_usage", lambda _: 4096)
    patch(capture, "survey", lambda *_, **__: Mock(open_databases=set(), changed_databases=set()))

    def swarm():
        return {"Spec": {"Labels": {key: value for key, value in site.labels.items() if value}}}

    patch("data.history.look_at_swarm", swarm)
    for module in (contents, history):
        patch(module, "label_swarm", lambda _, changes: site.labels.update(changes))
    for module in (capture, job_runs):
        patch(module, "writers_of", lambda _: set())
    for module in (checks, history):
        patch(module, "load_settings", lambda: SETTINGS)
    for module in (checks, contents, history, inspection):
        patch(module, "has_volume_backups", lambda: True)
    return site


def problems():
    cluster = Cluster(1)
    cluster.deploy(request({"db": service("dumps")}))
    return [found.what for found in checks.failed_volume_backups(checks.volume_backups(cluster.swarm))]


def end_run(job, has_succeeded):
    contents.record_outcome("", job, [NAME], has_succeeded)


@pytest.mark.parametrize(
    ("fields", "is_good"), [({}, False), ({"served": [NAME]}, True), ({"spare": [NAME]}, True)]
)
def test_an_incomplete_tag_outlasts_its_job_and_the_last_backup_without_it_is_kept(site, fields, is_good):
    site.back_up(**fields)
    complete = site.back_up(**fields)
    later = [site.back_up(jobs=[WritingJob("dump", [NAME], True, False, True)], **fields)]
    later += [site.back_up(**fields) for _ in range(5)]

    states = {(found.incomplete_jobs, found.is_good, found.is_incomplete, found.is_spare) for found in later}
    assert states == {(("dump",), is_good, not is_good, "spare" in fields)}
    assert complete in site.snapshots()
    assert later[0] not in site.snapshots()
    assert bool(problems()) != is_good


@pytest.mark.parametrize(
    ("event", "doubts"),
    [
        (lambda site: site.labels.clear(), ("dump",)),
        (lambda site: site.repositories.clear(), ("dump",)),
        (lambda _: end_run("tidy", True), ("dump",)),
        (lambda _: end_run("dump", True), ()),
        (lambda _: history.record_deletions("", [NAME]), ()),
        (lambda _: record_origins([{"name": NAME}]), ()),
        (lambda _: record_origins([{"name": NAME, "doubts": ["older"]}]), ("older",)),
        (lambda _: record_origins([{"name": "rehearsal", "spare": "a backup"}]), ("dump",)),
    ],
)
def test_only_a_success_of_its_job_or_other_files_end_an_incomplete_tag(site, event, doubts):
    end_run("dump", False)
    assert site.back_up().is_incomplete
    event(site)
    assert site.back_up().incomplete_jobs == doubts


def test_any_success_ends_the_incomplete_tag_of_a_release_that_named_no_job(site):
    site.back_up()
    site.repositories[FOLDER]["1"]["tags"] = ["owner=ours", "size=1", "incomplete"]
    assert site.back_up().is_incomplete
    end_run("dump", True)
    assert site.back_up().is_good


def test_former_files_take_their_incomplete_tag_with_them(site):
    end_run("dump", False)
    record_origins([{"name": "kept", "spare": "former files", "doubts": ["dump"]}, {"name": NAME}])
    assert contents.read_outcomes("") == {"kept": {"?": False}}


@pytest.mark.parametrize("lost", [["objects"], ["repositories"], ["objects", "repositories"]])
def test_a_loss_is_a_problem_until_the_user_is_told_and_does_not_stop_backups(site, lost):
    site.back_up()
    for part in lost:
        getattr(site, part).clear()

    assert ["has lost its backups" in text for text in problems()] == [True]
    assert site.back_up().is_good
    site.objects["owner"] = ownership.owner_to_set_up(SETTINGS, was_set_up=True)
    assert ["has lost its backups" in text for text in problems()] == [True]

    assert "has lost its backups" in ownership.end_loss(SETTINGS)
    assert "probe" in site.repositories
    assert not problems()


@pytest.mark.parametrize("was_set_up", [False, True])
def test_an_empty_prefix_is_a_loss_only_after_the_set_up(site, was_set_up):
    site.objects.clear()
    assert ("lost" in ownership.owner_to_set_up(SETTINGS, was_set_up)) == was_set_up


def test_a_lost_owner_file_gives_no_other_cluster_the_backups(site):
    site.back_up()
    site.objects.clear()
    other = replace(SETTINGS, owner="other")
    with pytest.raises(BackupError, match="takeOver` to ours"):
        ownership.keep_ownership(other)
    with pytest.raises(BackupError, match="takeOver` to unknown"):
        ownership.owner_to_set_up(other, was_set_up=False)
    assert not site.objects
    assert ownership.owner_to_set_up(replace(other, take_over="unknown"), was_set_up=False)["id"] == "other"


@pytest.mark.parametrize(
    ("objects", "remembered"),
    [({}, {NAME}), ({"deleted": {NAME: 1e10}}, set()), ({"off": {"shop_rows": 1}}, {NAME, "shop_rows"})],
)
def test_a_deployment_learns_which_new_volumes_the_bucket_remembers(site, objects, remembered):
    site.back_up()
    site.objects.update(objects)
    cluster, asked = Cluster(), request({"db": service("dumps", "rows")})
    facts = inspection.with_bucket_facts("", asked, cluster.swarm, Facts(), cluster.plan(asked))
    assert facts.in_bucket == remembered


@pytest.mark.parametrize("written", ["rows", "kept"])
@pytest.mark.parametrize("status", ["running", "paused", "exited"])
def test_files_are_not_swapped_under_a_writer(monkeypatch, tmp_path, written, status):
    writer, swapped = Container("", "db", status, "", frozenset([written])), []
    monkeypatch.setattr("backups.sources.containers", lambda: [writer])
    monkeypatch.setattr(restore, "path_of", lambda name: tmp_path / name)
    monkeypatch.setattr(restore, "exchange", lambda *folders: swapped.append(folders))
    monkeypatch.setattr("os.sync", lambda: None)
    with nullcontext() if status == "exited" else pytest.raises(BackupError, match="db writes to the data"):
        restore.swap_all([restore.Swap("rows", "kept", [])])
    assert bool(swapped) == (status == "exited")


@pytest.fixture
def job(monkeypatch):
    monkeypatch.setattr(runs, "ask", lambda *_: None)
    cluster, dump = Cluster(1), service("dumps", deploy={"labels": {"digitalocean-swarm.job": "{}"}})
    cluster.deploy(request({"dump": dump}, release={"dump": {"lifecycle": "one-off"}}))
    return lambda: runs.job_of(cluster.services, "shop_dump")


@pytest.mark.usefixtures("configs")
def test_a_run_is_incomplete_until_it_is_seen_to_succeed(site, job):
    end_run("shop_dump", True)
    runs.start("", job(), History(started=1))
    assert site.back_up().incomplete_jobs == ("shop_dump",)

    awaited = WritingJob("shop_dump", [NAME], False, True, True)
    assert not site.back_up([job_runs.Event(2, "shop_dump", "die", "0")], jobs=[awaited]).incomplete_jobs
    assert current_outcomes("", [(job(), job().history.ended(0, ""))]) == {NAME: {"shop_dump": True}}


@pytest.mark.usefixtures("site", "configs")
def test_a_success_from_before_the_outcome_labels_ends_no_incomplete_tag(job):
    assert current_outcomes("", [(job(), History(last_started=1))]) == {}


@pytest.mark.usefixtures("site")
def test_a_copy_that_had_a_writer_is_not_spare_again(monkeypatch):
    for step in ("claim", "pin_running_services", "record_new_data", "save_data_labels"):
        monkeypatch.setattr(f"deploy.prepare.{step}", Mock())
    record_origins([{"name": name, "spare": "a backup"} for name in (NAME, "rehearsal")])
    cluster, asked = Cluster(1), request({"db": service("dumps", "rows")})
    reserve("", asked.name, Mock(), cluster.swarm, cluster.plan(asked))
    assert contents.read_origins("") == {NAME: contents.RESTORED, "rehearsal": "a backup"}


@pytest.mark.parametrize("doubts", [[], ["?"], ["older"]])
def test_an_unconfirmed_swap_leaves_the_incomplete_tags_of_both_sides(site, capsys, doubts):
    end_run("dump", False)
    end_run("tidy", True)
    record_origins([{"name": NAME, "doubts": doubts, "isPending": True}])
    assert json.loads(capsys.readouterr().out) == {"formerDoubts": {NAME: ["dump"]}}
    assert set(site.back_up().incomplete_jobs) == {"dump", *doubts}


def test_another_password_is_refused_without_the_probe(site, monkeypatch):
    site.back_up()
    monkeypatch.setattr("backups.set_up.is_set_up_for", lambda _: True)
    monkeypatch.setattr(Bucket, "delete", Mock())
    monkeypatch.setattr(Repository, "version", (0, 14))
    monkeypatch.setattr(Repository, "run", Mock(side_effect=WrongPassword("it does not open")))
    with pytest.raises(BackupError, match="have another password"):
        set_up("n0", replace(SETTINGS, password="other"))
    assert "probe" not in site.repositories


def test_a_node_from_before_a_recovery_is_shut_out_again_after_a_loss(site):
    site.objects.clear()
    ownership.keep_ownership(SETTINGS)
    ownership.keep_ownership(replace(SETTINGS, generation=1))
    assert "lost" in site.objects["owner"]
    with pytest.raises(BackupError, match="recovered without this node"):
        ownership.keep_ownership(SETTINGS)


@pytest.mark.parametrize("events", [[], [job_runs.Event(1, "dump", "die", "1")]])
def test_a_restore_ends_the_incomplete_tag_of_a_failed_job_that_stays_deployed(site, events):
    plan = {"time": 2, "jobs": [WritingJob("dump", [NAME], True, False, True)]}
    assert site.back_up(events, **plan).is_incomplete
    record_origins([{"name": NAME}])
    assert site.back_up(events, **plan).is_good
    assert site.back_up([job_runs.Event(3, "dump", "die", "1")], **plan).is_incomplete


@pytest.mark.parametrize("complete", [0, 2])
def test_the_advised_restore_selects_the_last_backup_without_incomplete_tag(site, complete):
    times = [iso_time(site.back_up().time) for _ in range(complete)]
    end_run("dump", False)
    site.back_up(served=[NAME])
    site.back_up()
    error = site.objects[f"results/{TARGET.key}"]["error"]
    assert f"restore {NAME} --at {times[-1]}`" in error if times else "restore" not in error


def alert_and_status():
    """Returns what an alert and what `status` say about the failed backup."""
    cluster = Cluster(1)
    cluster.deploy(request({"db": service("dumps")}))
    [found] = checks.failed_volume_backups(checks.volume_backups(cluster.swarm))
    return public_text(cluster.swarm, found), found.what


def test_an_alert_quotes_no_output_of_a_failed_backup(site):
    run = take.Run("n0", SETTINGS, Journal(), Retries())
    with run.recording_errors([TARGET]):
        raise BackupError("a program has stopped: /payroll.xls", "a program has stopped")
    run.report(TARGET.key)

    alert, status = alert_and_status()
    assert "failed: a program has stopped.\n" in alert
    assert status.endswith("failed: a program has stopped: /payroll.xls")


@pytest.mark.parametrize("kept", [{}, {"public_error": ""}, {"public_error": "an earlier failure"}])
@pytest.mark.parametrize("failure", ["`restic backup` exited with 1", "the backup's local copy failed"])
def test_an_alert_quotes_no_output_that_version_0_11_0_has_stored(site, failure, kept):
    site.objects[f"results/{TARGET.key}"] = {**kept, "error": f"{failure}: /payroll.xls", "time": 1}

    alert, status = alert_and_status()
    assert f"failed: {failure}.\n" in alert
    assert "payroll" in status


@pytest.mark.parametrize(
    ("output", "kind", "public"),
    [
        ("Fatal: unable to read /payroll.xls", restic.ResticFailed, "`restic list` exited with 1"),
        ("Fatal: wrong password or no key found", WrongPassword, restic.WRONG_PASSWORD),
    ],
)
def test_the_errors_of_restic_have_a_kind_and_a_public_message(monkeypatch, tmp_path, output, kind, public):
    program = tmp_path / "restic"
    program.write_text(f"#!/bin/sh\necho '{output}' >&2\nexit 1\n")
    program.chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")

    with pytest.raises(BackupError) as raised:
        Repository(SETTINGS, FOLDER).run("list", "keys")
    assert (raised.type, raised.value.public_message) == (kind, public)
