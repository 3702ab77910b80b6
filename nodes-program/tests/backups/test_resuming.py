"""Backups with the real restic go on after damage, throttling and locks, and `status` tells what was lost."""

import json
import os
import re
import shutil
import subprocess
import time
from contextlib import nullcontext
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import pytest
from helpers.backup_node import DAY, PREFIX
from helpers.cluster import Cluster, request, service
from helpers.s3_bucket import Fault

from alerts.problems import public_text
from backups.plan import BackupPlan, WritingJob
from backups.restic import Repository
from backups.retries import note_refused_writes
from backups.settings import load_settings
from checks import backups as checks
from model.backups import Target

DATA, UPLOADS = "shop_data", "shop_uploads"
# The timer of first backups, which also repeats failed backups, runs this often.
TICK = 300


@pytest.fixture
def node(restic_node, monkeypatch):
    monkeypatch.setattr(checks, "is_overdue", lambda *_: False)
    restic_node.write(DATA, {"day": "monday", "rows": os.urandom(300_000)})
    return restic_node


def swarm_of(node):
    cluster = Cluster(1)
    cluster.deploy(request({"db": service(*(name.removeprefix("shop_") for name in node.modes))}))
    return replace(cluster.swarm, now=time.time())


def states(node):
    return [(backup.state, bool(backup.last)) for backup in checks.volume_backups(swarm_of(node))]


def problems(node, is_alert=False):
    """Returns what `status` or an alert says about the backups."""
    swarm = swarm_of(node)
    found = checks.failed_volume_backups(checks.volume_backups(swarm, may_cache=is_alert))
    return "\n".join(public_text(swarm, one) if is_alert else f"{one.what}. {one.fix}" for one in found)


def unreported(node):
    """Returns the error that disk-problems.sh passes to `status` and to the alerts."""
    return json.loads((node.root / "var/lib/digitalocean-swarm/volume-backups.json").read_text())[
        "unreported"
    ]


def back_up(node, **options):
    outcome = node.back_up(**options)
    assert outcome.status == 0, outcome.stderr
    return outcome.stderr


def run_volumes_backup(node):
    """Does what the command `volumes backup` does, and returns the loss that it prints."""
    back_up(node, after=60)
    return node.request("report_loss").reply["loss"]


def tick(node, times):
    for _ in range(times):
        node.wait(TICK)
        node.run("first")


def assert_last_backup_restores(node, name=DATA):
    location = node.result(name)["location"]
    target = node.root / "restored"
    shutil.rmtree(target, ignore_errors=True)
    args = ["restore", "latest", "--tag", "good", "--verify", "--no-lock", "--target", str(target)]
    restored = node.restic(f"{PREFIX}/{location['folder']}", *args)
    assert restored.returncode == 0, restored.stderr
    assert {file.name: file.read_bytes() for file in target.glob("_data/*")} == node.files(name)


def wrap_restic(node, monkeypatch, script):
    """Runs a line of shell before each restic of the node. $3 is restic's command."""
    program = node.root / "bin/restic"
    real = shutil.which("restic")
    program.parent.mkdir()
    program.write_text(f'#!/bin/sh\n{script}\nexec {real} "$@"\n')
    program.chmod(0o755)
    monkeypatch.setenv("PATH", f"{program.parent}:{os.environ['PATH']}")


def largest(node, pattern):
    return max(node.bucket.keys(pattern), key=lambda key: len(node.bucket.objects[key]))


def damage(node, key, kind):
    if kind == "delete":
        del node.bucket.objects[key]
    elif kind == "truncate":
        node.bucket.objects[key] = node.bucket.objects[key][:10]
    else:
        node.bucket.flip_bit(key)


def test_backups_resume_after_an_expiry_rule(node):
    back_up(node)
    oldest = node.bucket.keys()
    node.write(DATA, {"day": "tuesday"})
    back_up(node)
    for key in oldest:
        if not re.search("/(results|inventories)/|plan.json", key):
            del node.bucket.objects[key]
    remains = {key: node.bucket.objects[key] for key in node.bucket.keys(f"^{node.repository(DATA)}/")}
    assert states(node) == [("lost", False)]

    back_up(node)
    assert "has lost its backups" in problems(node)
    assert "its config is gone" in problems(node, is_alert=True)
    assert remains.items() <= node.bucket.objects.items()
    assert_last_backup_restores(node)

    assert "New backups go to shop/prod/swarm/data/here_2.volume.shop_data" in run_volumes_backup(node)
    assert (problems(node), states(node)) == ("", [("good", True)])
    assert len(node.backups()) == 2
    assert node.set_up().status == 0


@pytest.mark.parametrize("kind", ["delete", "truncate", "flip"])
@pytest.mark.parametrize("part", ["config", "keys/", "index/", "snapshots/", "data/"])
def test_the_next_backup_gets_past_any_damaged_object(node, part, kind):
    back_up(node)
    damage(node, largest(node, f"^{node.repository(DATA)}/{part}"), kind)
    remains = {key: node.bucket.objects[key] for key in node.bucket.keys(f"^{node.repository(DATA)}/")}
    assert states(node) == [("good", True) if part in ("index/", "data/") else ("lost", False)]

    back_up(node)
    assert_last_backup_restores(node)
    assert remains.items() <= node.bucket.objects.items()
    assert re.search("may be lost|has lost", problems(node, is_alert=True))


@pytest.mark.parametrize("kind", ["delete", "flip"])
def test_damage_is_found_in_a_repository_of_a_released_version(node, kind):
    back_up(node)
    del node.bucket.objects[f"{PREFIX}/inventories/here.volume.{DATA}.json"]
    result = {key: value for key, value in node.result(DATA).items() if key not in ("location", "shrinkage")}
    node.bucket.objects[f"{PREFIX}/results/here.volume.{DATA}.json"] = json.dumps(result).encode()
    assert states(node) == [("good", True)]

    damage(node, largest(node, f"^{node.repository(DATA)}/data/"), kind)
    back_up(node)
    assert_last_backup_restores(node)


@pytest.mark.parametrize("name", ["owner", "results/", "inventories/"])
def test_a_damaged_file_of_our_own_is_written_again(node, name):
    back_up(node)
    damage(node, largest(node, f"^{PREFIX}/{name}"), "truncate")
    run_volumes_backup(node)
    assert (problems(node), len(node.backups())) == ("", 2)
    assert not node.bucket.keys("here_2")


def test_an_upload_that_the_bucket_has_altered_is_no_backup(node):
    store = node.bucket.on_upload
    node.bucket.on_upload = lambda key, content: (key, content[::-1] if len(content) > 200_000 else content)
    assert "has changed during the upload" in node.back_up().stderr
    assert states(node) == [("failed", False)]

    node.bucket.on_upload = store
    tick(node, 3)
    assert_last_backup_restores(node)


def test_a_bucket_that_alters_each_upload_does_not_get_a_new_repository_with_each_attempt(node):
    store = node.bucket.on_upload
    node.bucket.on_upload = lambda key, body: store(key, body[::-1] if len(body) > 200_000 else body)
    node.back_up()
    tick(node, 14)
    assert "set another `volumeBackups.prefix`" in problems(node)
    assert len(node.bucket.keys(f"{DATA}/config")) == 3

    node.bucket.on_upload = store
    back_up(node)
    assert_last_backup_restores(node)


@pytest.mark.parametrize(
    "fault",
    [
        Fault("GET", "/data/[0-9a-f]{2}/", 500, "InternalError"),
        Fault("GET", "/config"),
        Fault("LIST", "keys", 503, "SlowDown"),
        None,
    ],
)
def test_an_outage_or_a_wrong_password_sets_no_repository_aside(node, fault):
    back_up(node)
    if fault:
        node.bucket.faults.append(fault)
    else:
        settings = node.root / "etc/digitalocean-swarm/volume-backups.json"
        settings.write_text(settings.read_text().replace("the password", "another password"))

    assert node.back_up().status == 1
    assert (fault.code if fault else "wrong password") in node.result(DATA)["error"]
    assert not node.bucket.keys("here_2")


@pytest.mark.parametrize("url", ["/config", "/index/", "/data/[0-9a-f]{2}/"])
def test_one_wrong_response_sets_no_repository_aside(node, url):
    back_up(node)
    node.bucket.faults.append(Fault("GET", url, 404, "NoSuchKey", times=2 if "config" in url else 1))
    back_up(node)
    assert not node.bucket.keys("here_2")


def test_packs_that_restic_cannot_list_are_not_called_missing(node):
    back_up(node)
    # Only restic lists the packs by themselves.
    node.bucket.faults.append(Fault("LIST", f"prefix={node.repository(DATA)}/data/"))
    assert node.back_up(after=8 * DAY).status == 1
    assert "could not list" in node.result(DATA)["error"]
    assert not node.bucket.keys("here_2")


def test_backups_that_the_user_has_pruned_are_no_damage(node):
    back_up(node)
    node.write(DATA, {"rows": os.urandom(300_000)})
    back_up(node)
    node.restic(node.repository(DATA), "forget", "--keep-last", "1", "--prune").check_returncode()
    back_up(node)
    assert (problems(node), node.bucket.keys("here_2")) == ("", [])


@pytest.mark.parametrize("times", [2, 12])
def test_throttling_costs_no_backup(node, times):
    node.write(UPLOADS, {"picture": "a picture"})
    node.bucket.faults.append(Fault("PUT", "results/", 503, "SlowDown", times=times))
    assert "for the storage, which is busy" in back_up(node)
    assert states(node) == [("good", True)] * 2


@pytest.mark.parametrize("url", [f"results/here.volume.{DATA}", f"/data/here.volume.{DATA}/config"])
def test_a_failure_stops_no_other_volume_and_is_repeated_within_the_hour(node, url):
    node.write(UPLOADS, {"picture": "a picture"})
    back_up(node)
    node.bucket.faults.append(Fault("PUT" if "results" in url else "GET", url))
    assert node.back_up().status == 1
    assert "AccessDenied" in unreported(node) + node.result(DATA)["error"]
    assert len(node.backups(UPLOADS)) == 2

    node.bucket.faults.clear()
    before = node.result(DATA)["good"]
    tick(node, 12)
    assert node.result(DATA)["good"] > before
    assert (problems(node), unreported(node), len(node.backups(UPLOADS))) == ("", "", 2)


@pytest.mark.parametrize("refused", ["PUT", "DELETE"])
def test_a_backup_is_repeated_three_times_and_a_refusal_of_writes_is_reported(node, refused):
    back_up(node)
    node.bucket.faults.append(Fault(refused))
    assert node.back_up().status == 1
    node.bucket.requests.clear()

    tick(node, 48)
    assert [method for method, _, _ in node.bucket.requests].count(refused) == 3
    assert re.search(f"refused {refused} .*AccessDenied.* storage limit", unreported(node))


def test_a_node_without_data_reports_a_refusal_until_it_can_write(restic_node):
    node = restic_node
    node.settings |= {"owner": "cluster-new", "take_over": "cluster-ours"}
    settings = node.root / "etc/digitalocean-swarm/volume-backups.json"
    settings.write_text(json.dumps({**json.loads(settings.read_text()), **node.settings}))
    node.publish_plan()
    node.bucket.faults.append(Fault("PUT"))
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("backups.retries.try_lock_journal", lambda may_wait: True)
        note_refused_writes("the bucket refuses writes")
    assert unreported(node) == "the bucket refuses writes"
    tick(node, 3)
    assert "AccessDenied" in unreported(node)

    node.bucket.faults.clear()
    tick(node, 4)
    assert unreported(node) == ""
    assert json.loads(node.bucket.objects[f"{PREFIX}/owner.json"])["id"] == "cluster-new"


def test_a_repetition_reports_a_damaged_plan(node):
    node.bucket.faults.append(Fault("PUT", times=1))
    assert node.back_up().status == 1
    plan = f"{PREFIX}/plan.json"
    node.bucket.flip_bit(plan, node.bucket.objects[plan].index(b"hostname"))

    tick(node, 3)
    assert "no manager has published" in unreported(node)


def test_a_killed_backup_is_repeated(node, monkeypatch):
    def kill(*_):
        raise KeyboardInterrupt

    with monkeypatch.context() as patch, pytest.raises(KeyboardInterrupt):
        patch.setattr("backups.take.Capture.take", kill)
        node.back_up()
    node.run("clean-up")
    assert "it was interrupted" in problems(node)

    tick(node, 3)
    assert states(node) == [("good", True)]


@pytest.fixture
def foreign_restic(node):
    """A plain restic that holds a lock until its stdin is closed, as a slow restore does."""

    environment = Repository(load_settings(), f"data/here.volume.{DATA}").environment
    command = ["restic", "--no-cache", "backup", "--stdin"]
    with subprocess.Popen(
        command, env=environment, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL
    ) as process:
        while not node.bucket.keys("/locks/"):
            assert process.poll() is None
            time.sleep(0.05)
        yield process
        process.kill()


def test_a_backup_waits_for_another_restic(node, foreign_restic, monkeypatch):
    def finish(seconds):
        foreign_restic.communicate(b"done", timeout=300)

    monkeypatch.setattr(node, "wait", lambda seconds: seconds == DAY or finish(seconds))
    assert "for another restic to unlock" in back_up(node)
    assert states(node) == [("good", True)]


def test_a_lock_is_not_called_damage_and_a_stale_lock_is_removed(node, foreign_restic, monkeypatch):
    wait = node.wait
    monkeypatch.setattr(node, "wait", lambda seconds: wait(max(seconds, 900)))
    assert node.back_up().status == 1
    assert f"The lock belongs to PID {foreign_restic.pid}" in problems(node)
    assert "damaged" not in problems(node)

    foreign_restic.kill()
    foreign_restic.wait()
    tick(node, 1)
    assert states(node) == [("good", True)]


def test_a_damaged_lock_stops_no_backup(node, foreign_restic):
    foreign_restic.kill()
    foreign_restic.wait()
    damage(node, node.bucket.keys("/locks/")[0], "flip")
    back_up(node)
    assert (problems(node), len(node.backups())) == ("", 1)


@pytest.mark.parametrize(
    ("hostname", "after", "is_published"), [("n1", TICK, True), ("n0", TICK, False), ("n1", 24 * TICK, False)]
)
def test_a_manager_keeps_the_plan_current_while_a_worker_may_repeat_a_jobs_backup(
    node, monkeypatch, hostname, after, is_published
):
    back_up(node, after=0)
    swarm = Mock(nodes=[Mock(hostname="n0", is_manager=True), Mock(hostname="n1", is_manager=False)])
    plan = BackupPlan(
        1, [Target(DATA, "here", hostname, "live")], jobs=[WritingJob("dump", [DATA], False, False, True)]
    )
    monkeypatch.setattr("backups.runs.swarm_if_manager", lambda _: swarm)
    monkeypatch.setattr("backups.runs.handling_plan_as_manager", lambda *_: nullcontext())
    monkeypatch.setattr("backups.runs.make_plan", lambda *_: plan)

    node.wait(after)
    assert node.run("first").status == 0
    assert (json.loads(node.bucket.objects[f"{PREFIX}/plan.json"])["time"] == 1) == is_published


def test_a_shrinkage_reaches_status_and_the_alerts_until_the_next_backup(node):
    back_up(node)
    node.write(DATA, {"rows": os.urandom(20_000)})
    back_up(node)
    tick(node, 12)

    expected = (
        rf"shop_data has shrunk by 9\d % [^`]*`[^`]* restore shop_data --at {node.backups()[0]['time']}`"
    )
    assert re.search(expected, problems(node))
    assert re.search(expected, problems(node, is_alert=True))
    run_volumes_backup(node)
    assert problems(node) == ""


def test_the_advice_for_emptied_data_names_the_last_backup_with_files(node):
    back_up(node)
    for file in node.path(DATA).iterdir():
        file.unlink()
    assert node.back_up().status == 1
    tick(node, 12)
    assert f"`digitalocean-swarm volumes restore shop_data --at {node.backups()[0]['time']}`" in problems(
        node
    )


def test_a_restic_that_the_kernel_has_killed_is_explained(node, monkeypatch):
    wrap_restic(node, monkeypatch, '[ "$3" != backup ] || kill -KILL $$')
    assert node.back_up().status == 1
    assert "ran out of memory" in problems(node, is_alert=True)


def test_an_unchanged_backup_starts_restic_three_times_as_the_first_victim(node, monkeypatch):
    back_up(node)
    calls = Path(node.root, "calls")
    wrap_restic(node, monkeypatch, f'echo "$3 $(cat /proc/self/oom_score_adj)" >>{calls}')
    back_up(node)
    assert calls.read_text().splitlines() == ["backup 1000", "snapshots 1000", "tag 1000"]

    back_up(node, after=7 * DAY)
    assert "check 1000" in calls.read_text()


def test_expired_backups_are_pruned_without_a_false_alarm(node):
    for day in range(5):
        node.write(DATA, {"rows": os.urandom(300_000 + day)})
        back_up(node, after=20 * DAY)
    back_up(node)
    assert (problems(node), len(node.backups())) == ("", 3)
    assert_last_backup_restores(node)
