"""What a node restores with the real restic, from a healthy bucket and from a damaged one."""

import json
import os
import random
from types import SimpleNamespace

import pytest
from helpers.backup_node import PREFIX
from helpers.cluster import Cluster, request, service
from helpers.s3_bucket import Fault

from backups import BackupError, download
from backups.damaged_files import Failure, failures_in
from backups.restic import Repository
from backups.settings import load_settings
from backups.space import shortage_message
from deploy.inspect.backups import with_bucket_facts
from deploy.model.facts import Facts

NAME, COPY = "shop_data", "rehearsal"
MIB = 2**20


def fetch(node, without=(), **arguments):
    return node.request(
        "fetch", backup=node.backups()[-1], name=COPY, prefix="", without=without, **arguments
    )


def noise(size):
    return random.Random(size).randbytes(size)


def back_up(node, files):
    """Takes a backup, and returns the key of the largest object that it has added."""
    node.write(NAME, files)
    earlier = set(node.bucket.objects)
    assert node.back_up().status == 0
    return max(node.bucket.objects.keys() - earlier, key=lambda key: len(node.bucket.objects[key]))


def test_a_restore_only_reads_the_bucket(restic_node):
    node = restic_node
    back_up(node, {"day": "monday", "rows/1": "a row"})
    node.bucket.faults.append(Fault("PUT|DELETE"))

    assert fetch(node).reply == {}
    assert node.files(COPY) == node.files(NAME)


@pytest.mark.parametrize("name", ["rows/a: [table] ü", os.fsdecode(b"latin-\xe9"), "two\nlines"])
def test_a_file_with_a_damaged_part_and_its_links_do_not_keep_their_names(restic_node, name):
    node = restic_node
    # restic's blobs have at most 8 MiB, so one of this file's blobs stays intact.
    node.write(NAME, {name: noise(9 * MIB)})
    os.link(node.path(NAME) / name, node.path(NAME) / "z-link")
    pack = back_up(node, {})
    back_up(node, {"day": "tuesday"})
    node.bucket.flip_bit(pack)

    damage = fetch(node, accepts_damage=True).reply["damage"]
    assert set(damage["files"]) == {os.fsencode(name).decode(errors="replace"), "z-link"}
    assert set(node.files(COPY)) == {"day", f"{name}.damaged", "z-link.damaged"}


def test_a_pack_that_ends_early_costs_only_its_last_file(restic_node):
    node = restic_node
    pack = back_up(node, {f"[{size}]": noise(size) for size in (5000, 6000, 600_000, 700_000)})
    node.bucket.objects[pack] = node.bucket.objects[pack][:-1000]

    [lost] = fetch(node, accepts_damage=True).reply["damage"]["files"]
    assert node.files(COPY).items() >= {item for item in node.files(NAME).items() if item[0] != lost}
    assert lost not in node.files(COPY)


def test_a_folder_that_cannot_be_listed_costs_only_its_own_files(restic_node):
    node = restic_node
    data_pack = back_up(node, {"old/rows": noise(50_000), "day": "tuesday"})
    [tree_pack] = set(node.bucket.keys(f"^{node.repository(NAME)}/data/")) - {data_pack}
    # The pack begins with the innermost folder.
    node.bucket.flip_bit(tree_pack, 20)

    assert list(fetch(node, accepts_damage=True).reply["damage"]["files"]) == ["old"]
    assert node.files(COPY) == {"day": b"tuesday"}


def test_a_damaged_plan_blocks_no_restore(restic_node):
    node = restic_node
    back_up(node, {"day": "monday"})
    plan = f"{PREFIX}/plan.json"
    node.bucket.flip_bit(plan, node.bucket.objects[plan].index(b"hostname"))
    assert fetch(node).reply == {}


def test_damage_in_a_folder_that_is_left_out_needs_no_consent(restic_node):
    node = restic_node
    pack = back_up(node, {"inner/rows": noise(50_000)})
    back_up(node, {"day": "tuesday"})
    node.bucket.flip_bit(pack)

    assert fetch(node, without=["inner"]).reply == {}
    assert node.files(COPY) == {"day": b"tuesday"}


def test_an_interrupted_restore_is_continued(restic_node, monkeypatch):
    node = restic_node
    pack = back_up(node, {"rows": noise(MIB)})

    def lose_connection_at_the_end(_name, _size, staging, _progress):
        def poll():
            if (file := staging / "_data/rows").exists() and file.read_bytes() == noise(MIB):
                raise BrokenPipeError

        return poll

    with monkeypatch.context() as patch:
        patch.setattr(download, "watch_disk", lose_connection_at_the_end)
        assert fetch(node).status == 1

    node.bucket.requests.clear()
    assert fetch(node).reply == {}
    assert node.files(COPY) == node.files(NAME)
    is_read_again = any(pack in url for _, url, _ in node.bucket.requests)
    assert is_read_again == (Repository(load_settings(), "probe").version < download.RESUMING_VERSION)


@pytest.mark.parametrize("lost", ["snapshots/", "config", "keys/"])
def test_a_volume_whose_backups_cannot_be_listed_does_not_start_empty(restic_node, lost):
    node = restic_node
    back_up(node, {"day": "monday"})
    for key in node.bucket.keys(f"^{node.repository(NAME)}/{lost}"):
        del node.bucket.objects[key]

    cluster, asked = Cluster(), request({"db": service("data")})
    assert with_bucket_facts("", asked, cluster.swarm, Facts(), cluster.plan(asked)).in_bucket == {NAME}


@pytest.mark.parametrize(("later", "gaps"), [(0.4, 0), (1.4, 1)])
def test_a_result_with_a_fraction_of_a_second_names_the_backup_of_that_second(restic_node, later, gaps):
    node = restic_node
    back_up(node, {"day": "monday"})
    [key] = node.bucket.keys(f"^{PREFIX}/results/")
    result = json.loads(node.bucket.objects[key])
    node.bucket.objects[key] = json.dumps(result | {"good": result["good"] + later}).encode()

    assert len(node.request("list_backups", names=[], prefix="").reply["gaps"]) == gaps


def test_a_repository_that_was_set_aside_blocks_nothing(restic_node):
    node = restic_node
    back_up(node, {"day": "monday"})
    del node.bucket.objects[f"{node.repository(NAME)}/config"]
    node.back_up()

    listed = node.request("list_backups", names=[], prefix="").reply
    [backup], [gap] = listed["backups"], listed["gaps"]
    assert (listed["errors"], gap["copy"], gap["latest"]) == ([], backup["copy"], backup["time"])


@pytest.mark.parametrize(
    ("settings", "storage", "error"),
    [
        ({}, {"prefix": "unused"}, "AccessDenied"),
        ({}, {"access_key_id": "mistyped"}, "InvalidAccessKeyId"),
        ({"password": "mistyped"}, {}, "have another password"),
        ({"owner": "cluster-new"}, {}, "belong to another cluster"),
    ],
)
def test_a_set_up_without_writes_still_refuses_wrong_settings(restic_node, settings, storage, error):
    node = restic_node
    node.bucket.faults.append(Fault("PUT|DELETE"))
    node.lose_droplet()
    node.settings |= settings
    node.storage |= storage

    outcome = node.set_up()
    assert (outcome.status, error in outcome.stderr) == (1, True), outcome.stderr


def test_a_key_that_cannot_write_does_not_replace_a_key_that_can(restic_node):
    node = restic_node
    node.storage["secret_access_key"] = "of a key that only reads"
    node.bucket.faults.append(Fault("PUT", times=1))
    assert node.set_up().status == 1

    node.bucket.faults.append(Fault("PUT"))
    assert node.set_up().status == 0


@pytest.mark.parametrize(
    ("settings", "lost"),
    [({"owner": "cluster-new", "take_over": "cluster-ours"}, "^$"), ({}, "owner.json|probe/")],
)
def test_a_new_droplet_restores_without_writes_and_backs_up_once_it_can(restic_node, settings, lost):
    node = restic_node
    back_up(node, {"day": "monday"})
    for key in node.bucket.keys(lost):
        del node.bucket.objects[key]
    node.bucket.faults.append(Fault("PUT|DELETE"))
    node.lose_droplet()
    node.settings |= {**settings, "generation": 1}

    assert node.set_up().status == 0
    assert fetch(node).reply == {}
    assert node.files(COPY) == {"day": b"monday"}

    node.bucket.faults.clear()
    back_up(node, {"day": "tuesday"})
    assert node.settings["owner"].encode() in node.bucket.objects[f"{PREFIX}/owner.json"]


def test_the_files_of_a_restic_that_has_not_reached_the_end_are_not_offered():
    report = "ignoring error for /_data/a: b: ciphertext verification failed\n"
    assert failures_in(f"{report}Fatal: There were 1 errors\n") == [
        Failure("/_data/a: b", "ciphertext verification failed")
    ]
    assert failures_in(f"{report}Unknown blob 6746bb57\n") == []


def test_data_that_fills_over_half_of_its_disk_fits_once_its_files_are_deleted():
    assert "delete the files in it" in shortage_message("/srv", 58 * MIB, 42 * MIB, replaced="/srv")
    assert not shortage_message("/srv", 58 * MIB, 100 * MIB, replaced="/srv")


def test_a_restore_stops_before_the_disk_is_full(monkeypatch, tmp_path):
    disk = SimpleNamespace(free=2**30)

    def run(*_, poll):
        while disk.free:
            disk.free -= 2**20
            poll()

    monkeypatch.setattr("shutil.disk_usage", lambda _: disk)
    with pytest.raises(BackupError, match="about to become full"):
        download.download(
            SimpleNamespace(size=8192, version=(0, 18), run=run), "id", "rows", tmp_path / "new", print
        )
    assert disk.free > 2**27
