"""What the real restic gets of data that a real process writes to, and what is copied in the pause."""

import json
import os
import shutil
import sqlite3
import tempfile
from contextlib import closing
from pathlib import Path
from unittest.mock import Mock

import pytest
from helpers.backup_node import files_in
from helpers.volume_writer import let_files_age, writing

from backups import BackupError, copies, freeze
from backups.restic import Repository

NAME = "shop_storage"
UPLOADS = {f"uploads/{i // 100}/{i}.bin": f"upload {i}" for i in range(1100)}

# Moves money between accounts without a break, so their sum stays 0. Responds to a line after 50 further
# transfers, which it has then written to the main file.
BANK = """
import random, select, sqlite3, sys
db = sqlite3.connect("db/bank", isolation_level=None)
db.executescript('''PRAGMA journal_mode=MODE; PRAGMA synchronous=OFF; PRAGMA wal_autocheckpoint=20;
  CREATE TABLE accounts (id INTEGER PRIMARY KEY, n INT, note BLOB); CREATE INDEX by_n ON accounts (n);
  CREATE TABLE transfers (n INT); INSERT INTO transfers VALUES (0);
  WITH RECURSIVE c(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM c WHERE i < 5000)
  INSERT INTO accounts SELECT i, 0, randomblob(500) FROM c''')
def transfer():
    db.execute("BEGIN")
    for amount in (5, -5):
        db.execute("UPDATE accounts SET n = n + ? WHERE id = ?", (amount, random.randint(1, 5000)))
    db.execute("UPDATE transfers SET n = n + 1")
    db.execute("COMMIT")
print(flush=True)
while True:
    transfer()
    if select.select([sys.stdin], [], [], 0.002)[0]:
        sys.stdin.readline()
        for _ in range(50):
            transfer()
        db.execute("PRAGMA wal_checkpoint(TRUNCATE)")
        print(flush=True)
"""
# Writes each line into a mapped file, of which it has no descriptor. Only the first write sets a timestamp.
MAPPER = """
import ctypes, os, sys
libc = ctypes.CDLL(None)
libc.mmap.restype = ctypes.c_void_p
file = os.open("uploads/counter", os.O_RDWR)
os.fsync(file)
address = libc.mmap(None, ctypes.c_size_t(5), 3, 1, file, ctypes.c_long(0))
os.close(file)
ctypes.memmove(address, b"first", 5)
print(flush=True)
for line in sys.stdin:
    ctypes.memmove(address, line.encode(), 5)
    print(flush=True)
"""


@pytest.fixture
def node(restic_node):
    file_system = os.popen(f"stat --file-system --format %T {restic_node.root}").read().strip()
    if os.geteuid() or file_system not in ("ext2/ext3", "xfs"):
        pytest.skip("this test needs root, and a temporary folder on ext4 or XFS")
    yield restic_node
    assert not (restic_node.root / "docker/volume-backups").exists()
    assert str(restic_node.root) not in Path("/proc/self/mounts").read_text()


@pytest.fixture
def before_upload(monkeypatch):
    """A list of functions. The next one is called before each `restic backup`."""
    actions, run = [], Repository.run

    def run_after_action(repository, *args, **options):
        if args[0] == "backup" and actions:
            actions.pop(0)()
        return run(repository, *args, **options)

    monkeypatch.setattr(Repository, "run", run_after_action)
    return actions


def back_up(node):
    """Takes a backup that must succeed, and returns the folder into which plain restic has restored it."""
    let_files_age()
    outcome = node.back_up(after=0)
    assert (outcome.status, node.result(NAME)["error"]) == (0, ""), outcome.stderr
    return restored(node)


def restored(node):
    target = Path(tempfile.mkdtemp(dir=node.root))
    node.restic(node.repository(NAME), "restore", "latest", "--tag=good", "-t", target).check_returncode()
    assert os.listdir(target) == ["_data"]
    return target / "_data"


def copied_in_pause(node, writer):
    """Returns a set that gets the names of the files that are copied during the writer's pauses."""
    staging, before, copied = node.root / "docker/volume-backups", set(), set()

    def versions():
        return {(file.name, file.stat().st_ctime_ns) for file in staging.rglob("*") if file.is_file()}

    writer.after_pausing = lambda: before.update(versions())
    writer.before_resuming = lambda: copied.update(name for name, _ in versions() - before)
    return copied


def transfers_in(folder):
    with closing(sqlite3.connect(folder / "bank")) as db:
        assert db.execute("PRAGMA integrity_check").fetchall() == [("ok",)]
        assert db.execute("SELECT sum(n) FROM accounts NOT INDEXED").fetchone() == (0,)
        return db.execute("SELECT n FROM transfers").fetchone()[0]


def write_row(file):
    with closing(sqlite3.connect(file)) as db:
        db.executescript("CREATE TABLE IF NOT EXISTS rows (n); INSERT INTO rows VALUES (1)")


def without_databases(files):
    return {name: content.decode() for name, content in files.items() if not name.startswith("db/")}


@pytest.mark.parametrize("journal_mode", ["WAL", "DELETE"])
@pytest.mark.parametrize("mode", ["live", "pause"])
def test_a_busy_database_beside_uploads_is_saved_as_it_was_in_a_pause_that_copies_only_it(
    node, before_upload, mode, journal_mode
):
    node.write(NAME, UPLOADS, mode)
    (node.path(NAME) / "db").mkdir()
    for folder in (node.path(NAME), node.path(NAME) / "db"):
        os.chown(folder, 7, 8)
        folder.chmod(0o2750)
        os.setxattr(folder, "user.note", b"kept")

    with writing(node, NAME, BANK.replace("MODE", journal_mode)) as writer:
        copied = copied_in_pause(node, writer)
        note_versions, in_pause = writer.after_pausing, node.root / "in-pause"

        def keep_database():
            note_versions()
            shutil.rmtree(in_pause, ignore_errors=True)
            shutil.copytree(node.path(NAME) / "db", in_pause)

        writer.after_pausing = keep_database
        for _ in range(2):
            writer.pauses.clear()
            before_upload.append(writer.ask)
            backup = back_up(node)

            assert writer.pauses
            assert transfers_in(backup / "db") == transfers_in(in_pause)
            assert without_databases(files_in(backup)) == UPLOADS

    assert "bank" in copied
    assert copied <= {"bank", "bank-wal", "bank-shm", "bank-journal"}
    for folder in (backup, backup / "db"):
        assert (folder.stat().st_uid, folder.stat().st_gid, folder.stat().st_mode) == (7, 8, 0o42750)
        assert {name: os.getxattr(folder, name) for name in os.listxattr(folder)} == {"user.note": b"kept"}


def test_live_data_without_a_database_in_use_is_not_paused(node):
    node.write(NAME, {"a.png": "a picture"}, "live")
    write_row(node.path(NAME) / "dump.sqlite")
    with writing(node, NAME, "log = open('log', 'w'); print(flush=True); input()") as writer:
        assert files_in(back_up(node)) == node.files(NAME)
    assert not writer.pauses


def test_a_live_database_that_is_open_only_for_a_request_is_paused_too(node, before_upload):
    node.write(NAME, {"a.png": "a picture"}, "live")
    database, in_pause = node.path(NAME) / "site.db", {}
    write_row(database)
    before_upload.append(lambda: write_row(database))
    before_upload.append(lambda: (write_row(database), node.write(NAME, {"site.db-journal": "later"})))

    with writing(node, NAME) as writer:
        writer.after_pausing = lambda: in_pause.update(node.files(NAME))
        assert files_in(back_up(node)) == in_pause


@pytest.mark.parametrize("folder", ["", "pg/data/"])
def test_a_live_database_of_many_files_is_copied_whole(node, before_upload, folder):
    files = {f"{folder}{name}": "old" for name in ("PG_VERSION", "base/1/PG_VERSION", "base/1/2", "pg_wal/1")}
    node.write(NAME, {**files, "a.png": "a picture"}, "live")
    in_pause = node.files(NAME)
    before_upload.append(lambda: node.write(NAME, {f"{folder}base/1/2": "new", f"{folder}pg_wal/2": "new"}))

    with writing(node, NAME, f"log = open('{folder}pg_wal/1', 'a'); print(flush=True); input()"):
        assert files_in(back_up(node)) == in_pause


def test_if_a_live_database_cannot_be_copied_all_files_are_saved_and_the_risk_is_reported(node, monkeypatch):
    node.write(NAME, {"a.png": "a picture"}, "live")
    write_row(node.path(NAME) / "site.db")
    monkeypatch.setattr(freeze, "SPARE_BYTES", 2**60)

    with writing(node, NAME, "db = open('site.db', 'a'); print(flush=True); input()") as writer:
        node.back_up()

    assert not writer.pauses
    assert files_in(restored(node)) == node.files(NAME)
    assert "site.db was backed up without a pause, and may be corrupt" in node.result(NAME)["error"]
    assert "may be corrupt" in node.result(NAME)["public_error"]
    assert "site.db" not in node.result(NAME)["public_error"]


def test_a_failed_upload_does_not_stop_the_other_volume_of_its_pause(node, before_upload):
    for name in ("shop_first", NAME):
        node.write(name, {"file": name})
    before_upload.append(Mock(side_effect=BackupError("the upload failed")))

    with writing(node, NAME) as writer:
        writer.mounts.append({"Name": "shop_first", "RW": True})
        assert node.back_up().status == 1

    assert len(writer.pauses) == 1
    assert node.result("shop_first")["error"] == "the upload failed"
    assert files_in(restored(node)) == node.files(NAME)


def test_unchanged_files_are_neither_copied_nor_read_again(node, monkeypatch):
    node.write(NAME, UPLOADS)
    outputs, run = [], Repository.run
    monkeypatch.setattr(
        Repository, "run", lambda *args, **more: outputs.append(run(*args, **more)) or outputs[-1]
    )

    with writing(node, NAME) as writer:
        back_up(node)
        assert files_in(back_up(node)) == node.files(NAME)

    assert not writer.pauses
    assert any(f"0 changed,  {len(UPLOADS)} unmodified" in output for output in outputs)


def test_the_pause_of_busy_data_copies_only_what_has_just_changed(node):
    node.write(NAME, UPLOADS)
    with writing(node, NAME) as writer:
        back_up(node)
        node.write(NAME, {"uploads/earlier": "since the last backup"})
        copied = copied_in_pause(node, writer)
        note_versions = writer.after_pausing
        writer.after_pausing = lambda: (
            note_versions(),
            node.write(NAME, {"uploads/3/300.bin": "UPLOAD 300"}),
        )
        assert files_in(back_up(node)) == node.files(NAME)
    assert copied == {"300.bin"}


def test_data_that_overlayfs_refuses_is_copied_whole(node, monkeypatch):
    node.write(NAME, UPLOADS)
    mount = Mock(side_effect=BackupError("`mount` failed"))
    monkeypatch.setattr(copies, "run_mount_command", mount)

    with writing(node, NAME, "log = open('log', 'w'); print(flush=True); input()"):
        assert files_in(back_up(node)) == node.files(NAME)
    mount.assert_called_once()


def rewrite_with_the_same_time(file):
    status = file.stat()
    file.write_bytes(file.read_bytes().upper())
    os.utime(file, ns=(status.st_atime_ns, status.st_mtime_ns))


@pytest.mark.parametrize(
    "change", [rewrite_with_the_same_time, Path.unlink, lambda file: file.with_name("new").touch()]
)
def test_a_change_during_an_upload_in_place_discards_that_snapshot(node, before_upload, change):
    node.write(NAME, UPLOADS)
    in_pause = {}
    before_upload += [lambda name=name: change(node.path(NAME) / name) for name in list(UPLOADS)[::1000]]

    with writing(node, NAME) as writer:
        writer.after_pausing = lambda: in_pause.update(node.files(NAME))
        assert files_in(back_up(node)) == in_pause != node.files(NAME)
    assert (
        len(json.loads(node.restic(node.repository(NAME), "snapshots", "--json", "--tag=good").stdout)) == 1
    )


@pytest.mark.parametrize("others", [{}, UPLOADS], ids=["few files", "many files"])
def test_a_write_through_mmap_is_saved(node, before_upload, others):
    node.write(NAME, {**others, "uploads/counter": "empty"})

    with writing(node, NAME, MAPPER) as writer:
        # The kernel may flush the page at any time, and the next write then does set a timestamp.
        copied = copied_in_pause(node, writer)
        assert (back_up(node) / "uploads/counter").read_text() == "first"
        assert "counter" in copied

        writer.ask("again")
        before_upload.append(lambda: writer.ask("later"))
        assert (back_up(node) / "uploads/counter").read_text() == "again"

    assert (back_up(node) / "uploads/counter").read_text() == "later"
