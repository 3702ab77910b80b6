"""What counts as a database or as uploads in a container's layers, and what is advised for it."""

import os
import runpy
import subprocess
import sys
import tarfile
import time
from contextlib import nullcontext
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import pytest
from helpers.container_files import PNG, SQLITE, SUBJECT, save

from client.parse import iso_time
from files import UnsupportedStorageError, archives, layers, node_removal, node_update, transfer
from files.advice import archive_name, download, unchecked, warnings_of
from files.scan import scan, scans_of
from model.shadowed import Source


@pytest.fixture
def found(tmp_path, monkeypatch):
    details = {
        "Created": iso_time(time.time() - 10),
        "State": {},
        "HostnamePath": f"{tmp_path}/hostname",
        "Config": {"WorkingDir": "/app"},
        "Mounts": [{"Destination": "/mounted", "RW": True, "Name": "shop_data"}],
        "GraphDriver": {"Data": {"UpperDir": f"{tmp_path}/upper", "LowerDir": f"{tmp_path}/lower"}},
    }
    monkeypatch.setattr(layers, "ask", lambda *_: details)
    save(tmp_path / "lower", {"app/main.py": b"", "app/a/.gitkeep": b"", "app/b/logo.png": PNG})

    def run(written, seconds=600, **fields):
        save(tmp_path / "upper", written)
        monkeypatch.setattr("files.scan.SECONDS", seconds)
        scans = scan([replace(SUBJECT, **fields)])
        return [*(f"{what}. {fix}" for _, _, what, fix in warnings_of(scans)), *unchecked(scans)]

    return run


@pytest.mark.parametrize(
    ("written", "advice"),
    [
        ({"app/a/x": SQLITE}, "`- web-app-a:/app/a`"),
        ({"var/lib/x/y": SQLITE, "var/lib/x/z/1": PNG}, "`- web-var-lib-x:/var/lib/x`"),
        ({"srv/audit-log/x": SQLITE}, "`- web-srv-audit-log:/srv/audit-log`"),
        ({"data/dump.rdb": b"REDIS0011"}, "`- web-data:/data`"),
        ({"data/appendonly.aof": b"*2\r\n$6\r\nSELECT\r\n"}, "`- web-data:/data`"),
        ({"data/appendonlydir/1.base.rdb": b"VALKEY080"}, "`- web-data:/data`"),
        ({"app/appendonlydir/1.base.rdb": b"REDIS0011"}, "`- web-app-appendonlydir:/app/appendonlydir`"),
        ({"app/x": SQLITE}, "move-files: /app/x:/database`"),
        ({"app/b/x": SQLITE}, "move-files: /app/b/x:/database`"),
        ({"app/a/2026/12/x": PNG, "app/a/2027/01/y.docx": b"PK"}, "`- web-app-a:/app/a`"),
        ({"app/b/c/x": b"%PDF-1.7"}, "`- web-app-b-c:/app/b/c`"),
        ({"app/b/x": PNG}, "no longer update the image's own files"),
        ({"app/x": PNG}, "make the program write to /uploads"),
        ({"app/s/css/a.css": b"", "app/s/img/a.png": PNG, "app/m/a.png": PNG}, "`- web-app-m:/app/m`"),
    ],
)
def test_each_place_gets_one_warning_with_a_mount_that_shadows_no_code(found, written, advice):
    [warning] = found(written)
    assert advice in warning


@pytest.mark.parametrize(
    "written",
    [
        {"tmp/x": SQLITE, "app/.next/cache/images/x": PNG, "root/.cache/x.db": SQLITE},
        {"app/__pycache__/a.pyc": b"", "app/error.log": b"x", "app/celerybeat-schedule": SQLITE},
        {"app/db.sqlite3": b"no database"},
        {"app/staticfiles/css/a.css": b"", "app/staticfiles/images/favicons/a.png": PNG},
        {"mounted/x": SQLITE},
        {"root/.pki/nssdb/cert9.db": SQLITE, "home/a/.local/share/pki/nssdb/key4.db": SQLITE},
        {"app/http_cache.sqlite": SQLITE, "app/a/production_cache.sqlite3": SQLITE, "app/cachedir/x": PNG},
        {"app/.next/server/app/icon.body": PNG, "app/.venv/share/proj.db": SQLITE},
        {"app/a/x.png.part": PNG, "app/a/y.uploading": PNG, "var/lib/nginx/body/0000000001": PNG},
        {"root/.config/chromium/Default/History": SQLITE, "usr/share/doc/a/manual.pdf": b"%PDF-"},
    ],
)
def test_what_a_program_can_do_without_gives_no_warning(found, written):
    assert found(written) == []


def test_a_file_of_the_image_counts_only_once_it_has_changed(found, tmp_path):
    assert found({"app/b/logo.png": PNG})
    os.utime(tmp_path / "upper/app/b/logo.png", (0, 0))
    assert found({}) == []


@pytest.mark.skipif(sys.platform != "linux", reason="needs /proc")
def test_an_upload_counts_once_it_is_closed_and_a_database_always(found, tmp_path, monkeypatch):
    # This process stands for the container, which sees the files at the paths that they have here.
    layers.ask()["State"]["Pid"] = os.getpid()
    monkeypatch.setattr(
        layers.ContainerFiles,
        "written",
        lambda *_: layers.walk(f"{tmp_path}/a", f"{tmp_path}/a", lambda _: False),
    )
    save(tmp_path / "a", {"uploads/x": PNG, "state/db": SQLITE})

    with (tmp_path / "a/uploads/x").open("ab"), (tmp_path / "a/state/db").open("ab"):
        assert ["a database" in warning for warning in found({})] == [True]
    with (tmp_path / "a/uploads/x").open("rb"):
        assert len(found({})) == 2


def test_only_the_ignored_path_is_silenced(found):
    [warning] = found({"app/a/x": SQLITE, "app/ab/x": SQLITE}, ignored=["/app/a"])
    assert "/app/ab/x" in warning


def test_only_a_recent_check_before_a_drain_tells_the_node_what_to_ignore(found, tmp_path):
    assert found({"app/a/x": SQLITE}, keeps_files=False) == []
    assert node_update.ignored_before_drain("c0ffee") == []

    node_update.save_before_drain([replace(SUBJECT, keeps_files=False)])
    assert node_update.ignored_before_drain("c0ffee") == ["/"]
    os.utime(tmp_path / node_update.IGNORED, (0, 0))
    assert node_update.ignored_before_drain("c0ffee") == []


@pytest.mark.usefixtures("found")
@pytest.mark.parametrize("is_readable", [True, False])
def test_the_exit_status_says_whether_the_files_of_a_node_could_be_listed(monkeypatch, is_readable):
    labels = {"com.docker.swarm.service.name": "shop_web", "com.docker.stack.namespace": "shop"}
    container = {"Id": "c0ffee", "Created": 1, "State": "exited", "Labels": labels}
    monkeypatch.setattr("client.containers.list_containers", lambda *_, **__: [container])
    monkeypatch.setattr("files.scan.is_deleted", lambda _: False)
    monkeypatch.setattr("sys.argv", ["save-files.py", "web-0"])
    if not is_readable:
        del layers.ask()["GraphDriver"]

    with nullcontext() if is_readable else pytest.raises(SystemExit, match=r"^3$"):
        runpy.run_path(str(Path(layers.__file__).parents[1] / "save-files.py"))


def test_a_download_that_fails_keeps_the_earlier_archive(tmp_path):
    line = download(SUBJECT, "/app").strip("`")
    for program, status in (("echo files", 0), ("echo half; false", 1)):
        script = f"digitalocean-swarm() {{ {program}; }}; {line}"
        assert subprocess.run(["bash", "-c", script], cwd=tmp_path).returncode == status
        assert (tmp_path / archive_name(SUBJECT, "/app")).read_text() == "files\n"


@pytest.mark.usefixtures("found")
def test_an_empty_anonymous_volume_is_copied_but_refuses_nothing(tmp_path, monkeypatch):
    details = layers.ask()
    details["State"]["Pid"] = os.getpid()
    details["Mounts"] = [{"Destination": "/queue", "RW": True, "Name": "a" * 64, "Source": f"{tmp_path}/v"}]
    monkeypatch.setattr(transfer, "is_deleted", lambda _: False)

    assert transfer.content_at("c0ffee", "/queue", []).is_expendable
    assert transfer.content_at("c0ffee", "/other", []) is None
    moved = Source("shop_queue", "shop_web", "n0", "c0ffee", "/queue", "/new", is_moved=True)
    assert transfer.measure(moved, [], is_mounted=True).content is None


@pytest.mark.parametrize(
    ("content", "command"),
    [(PNG, "exec shop_web tar -xf - -C /app <shop_web-app-a-c0ffee.tar"), (SQLITE, "import shop_web-app-a ")],
)
def test_one_message_has_the_volume_and_the_command_that_puts_files_back(found, content, command):
    [warning] = found({"app/a/x": content}, is_live=False)
    assert "`- web-app-a:/app/a`" in warning and command in warning


def test_folders_in_another_alphabet_get_different_archives():
    assert archive_name(SUBJECT, "/图片") != archive_name(SUBJECT, "/文件")


def test_links_and_pipes_are_not_read(found, tmp_path):
    save(tmp_path, {"host/x": SQLITE, "upper/empty": b""})
    (tmp_path / "upper/folder").symlink_to(tmp_path / "host")
    (tmp_path / "upper/file").symlink_to(tmp_path / "host/x")
    os.mkfifo(tmp_path / "upper/pipe")
    assert found({}) == []


def test_a_file_name_stays_text(found):
    [warning] = found({"app/$(x)/a\nerror: \x1b": PNG}, is_live=False)
    assert warning.isprintable()
    assert """'"'"'c0ffee:/app/$(x)'"'"'""" in warning


def many(name, content, count=12):
    return {name.format(number): content for number in range(count)}


@pytest.mark.parametrize(
    ("image", "written", "parent", "is_volume_advised"),
    [
        (many("app/blog/{}/page.meta", b""), many("app/blog/{}/x", PNG), "/app/blog", False),
        ({"app/blog/page.js": b""}, many("app/blog/{}/x", PNG, 4), "/app/blog", False),
        ({}, many("app/b/{}/x", PNG, 300), "/app/b", True),
        ({}, many("tenant-{}/x", PNG), "/", False),
        ({}, many("app/{}.db", SQLITE), "/app", False),
        ({}, many("app/tenants/{}/db", SQLITE), "/app/tenants", True),
    ],
)
def test_many_places_get_one_warning(found, tmp_path, image, written, parent, is_volume_advised):
    save(tmp_path / "lower", image)
    [warning] = found(written)
    assert f"at {len(written)} paths in {parent} " in warning
    assert ("add `- " in warning) == is_volume_advised
    assert f"ignore-files: {parent}`" in warning
    assert found({}, ignored=[parent]) == []


def test_many_pictures_hide_neither_a_database_nor_uploads_elsewhere(found):
    database, uploads, pictures = found({**many("app/b/{}/x", PNG), "app/b/db": SQLITE, "app/a/x": PNG})
    assert "a database (/app/b/db)" in database
    assert "`- web-app-a:/app/a`" in uploads
    assert "12 paths in /app/b " in pictures


def test_the_pictures_of_one_container_do_not_hide_the_database_of_another(found):
    found({"app/a/x": PNG})
    stopped = scan([replace(SUBJECT, is_live=False)])
    found({"app/a/db": SQLITE})
    assert "a database (/app/a/db)" in str(list(warnings_of([*stopped, *scan([SUBJECT])])))


def test_no_volume_is_advised_for_code_below_many_pictures(found, tmp_path):
    save(tmp_path / "lower", {**many("app/b/{}.png", PNG, 150), "app/b/js/app.js": b""})
    [warning] = found({"app/b/x": PNG})
    assert "make the program write to /uploads" in warning


@pytest.mark.skipif(sys.platform != "linux", reason="needs GNU tar")
def test_many_folders_get_one_archive_whose_warning_names_the_databases(found, tmp_path, monkeypatch):
    written = {**many("app/{}/x", PNG), **many("app/{}.db", SQLITE)}
    found(written)
    monkeypatch.setattr(archives, "ARCHIVES", tmp_path / "archives")

    [warning], errors = archives.describe_archives(archives.scan_and_save([SUBJECT]))
    assert "/app/0.db" in warning and not errors
    with tarfile.open(tmp_path / "archives" / archive_name(SUBJECT, "/app")) as archive:
        assert {os.path.normpath(member.name) for member in archive if member.isfile()} == written.keys()


@pytest.fixture
def docker(tmp_path, monkeypatch):
    """Installs a `docker cp` that hangs for the folder /app/a."""
    save(tmp_path, {"bin/docker": b'#!/bin/sh\ncase $2 in */app/a) exec sleep 600 ;; esac; echo "$2"'})
    (tmp_path / "bin/docker").chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}/bin:{os.environ['PATH']}")
    monkeypatch.setattr(archives, "ARCHIVES", tmp_path / "archives")


@pytest.mark.skipif(sys.platform != "linux", reason="needs timeout")
@pytest.mark.usefixtures("docker")
def test_only_a_replaced_container_gets_an_archive(found, monkeypatch):
    found({"app/state/db": SQLITE})
    monkeypatch.setattr(archives, "QUICK_SECONDS", 600)
    assert archives.scan_and_save_replaced([SUBJECT])[0].findings[0].archive == ""

    [warning] = warnings_of(archives.scan_and_save_replaced([replace(SUBJECT, is_live=False)]))
    [archive] = archives.ARCHIVES.iterdir()
    assert archive.read_text() == "c0ffee:/app/state\n" and f"sudo cat {archive}" in warning.fix


@pytest.mark.skipif(sys.platform != "linux", reason="needs timeout")
def test_a_file_beside_the_code_is_saved_without_the_image_and_keeps_the_node(found, tmp_path, monkeypatch):
    layers.ask()["Created"] = iso_time(time.time() - 86400)
    found({"app/orders.json": b"[1]"})
    for module in (archives, node_removal):
        monkeypatch.setattr(module, "ARCHIVES", tmp_path / "archives")

    archives.scan_and_save([SUBJECT])
    [name] = node_removal.files_of_node([]).archives
    with tarfile.open(tmp_path / "archives" / name) as archive:
        assert [os.path.normpath(member.name) for member in archive if member.isfile()] == ["app/orders.json"]


@pytest.mark.skipif(sys.platform != "linux", reason="needs timeout")
@pytest.mark.usefixtures("docker")
def test_a_slow_archive_is_given_up_and_the_stopped_container_is_named(found, monkeypatch):
    found({"app/a/x": PNG, "app/z/x": PNG})
    monkeypatch.setattr(archives, "QUICK_SECONDS", 0.2)
    scans = archives.scan_and_save_replaced([replace(SUBJECT, is_live=False)])

    [slow] = (finding for finding in scans[0].findings if finding.folder == "/app/a")
    assert "took more than 0.2 s" in slow.save_error
    assert any("docker cp c0ffee:/app/a" in warning.fix for warning in warnings_of(scans))
    assert not list(archives.ARCHIVES.glob("*app-a*"))


def test_the_time_limit_is_reported(found):
    [note] = found({"app/x": SQLITE}, seconds=0)
    assert "not all files outside volumes were checked in shop_web" in note


@pytest.mark.parametrize(
    ("error", "is_deleted", "is_incomplete"),
    [
        (OSError("I/O error"), False, True),
        (OSError("gone"), True, False),
        (UnsupportedStorageError("zfs"), False, False),
    ],
)
def test_an_unread_container_is_kept_unless_it_can_never_be_read(
    monkeypatch, error, is_deleted, is_incomplete
):
    monkeypatch.setattr("files.scan.ContainerFiles", Mock(side_effect=error))
    monkeypatch.setattr("files.scan.is_deleted", lambda _: is_deleted)
    [result] = scans_of([SUBJECT], scan([SUBJECT]))
    assert (result.is_incomplete, bool(result.error)) == (is_incomplete, not is_deleted)
