"""A file that a running container has written is data, unless it is shown to be disposable."""

import os
import time

import pytest
from helpers.container_files import PNG, SQLITE, SUBJECT, save

from client.parse import iso_time
from files import layers, written
from files.advice import warnings_of
from files.scan import scan_thoroughly

DAY = 86400
TEXT = b'[{"id": 1}]'
SESSION = "Zk3vQ0aXc9LmT2bR7wYdE5uHn1sPgJ8o"
NGINX_ENTRY = b"".join(number.to_bytes(8, "little") for number in (5, 1_800_000_000, 0, 0))


class Container:
    """A container whose folder /app/v is in its layer, or is an anonymous volume."""

    def __init__(self, folder, has_volume):
        self.folder = folder
        self.place = folder / ("volume" if has_volume else "upper/app/v")
        volume = {"Destination": "/app/v", "RW": True, "Name": "a" * 64, "Source": str(self.place)}
        self.details = {
            "State": {},
            "HostnamePath": f"{folder}/hostname",
            "Config": {"WorkingDir": "/app"},
            "Mounts": [volume] if has_volume else [],
            "GraphDriver": {"Data": {"UpperDir": f"{folder}/upper", "LowerDir": f"{folder}/lower"}},
        }
        save(folder / "lower", {"app/server.js": b"1", "etc/passwd": b"root"})

    def scan(self, age=DAY):
        """age: how long before now, and so before its files were written, the container was created."""
        self.details["Created"] = iso_time(time.time() - age)
        [result] = scan_thoroughly([SUBJECT])
        assert not result.error
        return result

    def refuses(self, files, age=DAY):
        save(self.place, files)
        return bool(self.scan(age).evidence)

    def places(self, files, age=DAY):
        """Writes files anywhere in the layer, and returns the places of the findings."""
        save(self.folder / "upper", files)
        return [finding.place for finding in self.scan(age).evidence]

    def advice(self):
        return [f"{what}. {fix}" for _, _, what, fix in warnings_of([self.scan()])]


def start(folder, monkeypatch, has_volume):
    container = Container(folder, has_volume)
    monkeypatch.setattr(layers, "ask", lambda *_: container.details)
    return container


@pytest.fixture(params=["layer", "volume"])
def anywhere(request, tmp_path, monkeypatch):
    return start(tmp_path, monkeypatch, has_volume=request.param == "volume")


@pytest.fixture
def layer(tmp_path, monkeypatch):
    return start(tmp_path, monkeypatch, has_volume=False)


@pytest.mark.parametrize(
    "name",
    [
        *("orders.json", "orders.csv", "orders.ndjson", "state.pickle", "notes/a.md", "backup.tar.gz"),
        *("uploads/0f3a9c", "a.never-seen", ".secret", "users.auth.php", "uploads/homework.py"),
        *("uploads/0a1b2c3d4e.js", "notes/20270105.php"),
        # These only resemble the names of disposable files.
        *("catalog.json", "blog/post.html", "changelog.txt", "audit_log.jsonl", "templates/invoice.html"),
        *("order_history", "history.json", "my-journal", "sessions.json", "sessions/keynote.json"),
        *("chat_sessions/1", "locks/door.json", "cachet.json", "rapid", "server/app/orders.json"),
        *("server/pages/about.json", "sessions/2027-01-10/patient1", "sessions/2027-01-10-keynote-talk.json"),
        "sessions/3f2504e0-4f89-41d3-9a0c-0305e82c3301.json",
    ],
)
def test_a_file_of_any_name_is_data(anywhere, name):
    assert anywhere.refuses({name: TEXT})


@pytest.mark.parametrize(
    "name",
    [
        *("app.log", "app.log.2.zst", "combined.log1", "error_log", "logs/today.json"),
        *("cache/a", ".eslintcache", "route_cache.php", "pages/0a1b.djcache", "tmp/a", "counter_12.db"),
        *(f"sess_{SESSION}", f"sessionid{SESSION}", "flask_session/0a1b"),
        *("server.pid", "a.lock", "db.sqlite3-shm", "heartbeat"),
        *("a.pyc", "storage/framework/views/a.php", "views/0a1b2c3d4e.php", "static/site.css"),
        *(".aspnet/DataProtection-Keys/key-1.xml", "writable/debugbar/1.json", "dynamic/retry.yaml"),
        *(".bash_history", ".ash_history", ".irb-history", ".viminfo", ".config/psysh/psysh_history"),
    ],
)
def test_what_is_listed_as_disposable_is_no_data(anywhere, name):
    assert not anywhere.refuses({name: TEXT})
    assert anywhere.refuses({"orders.json": TEXT})


@pytest.mark.parametrize(
    ("name", "content"),
    [
        *((name, TEXT) for name in ("worker.out", "log.txt", "sitemap.xml", "pids/server", "known_hosts")),
        *((name, TEXT) for name in (f"sessions/{SESSION}.json", "sessions/a/b/ab12", ".chat_history")),
        ("a/0f3a9c", b"\x7fELF\x02"),
    ],
)
def test_an_ambiguous_file_is_data_only_in_a_place_for_data(anywhere, name, content):
    is_volume = bool(anywhere.details["Mounts"])
    assert anywhere.refuses({name: content}) == is_volume
    assert anywhere.refuses({f"uploads/{name}": content})


def test_the_entries_of_a_cache_are_known_by_their_content(anywhere):
    assert not anywhere.refuses({"a/0f3a9c": NGINX_ENTRY})


def test_the_pages_that_next_js_regenerates_are_no_data(layer):
    save(layer.folder / "lower", {"app/v/build/BUILD_ID": b"1"})
    assert not layer.refuses({"build/server/app/blog/1.rsc": TEXT, "build/server/pages/blog/1.json": TEXT})


@pytest.mark.parametrize("age", [300, DAY])
def test_a_store_in_php_is_data_even_if_the_image_has_its_file(layer, age):
    save(layer.folder / "lower", {"app/v/data/users.php": b"<?php"})
    assert layer.refuses({"data/users.php": b"<?php return [1];"}, age=age)


def test_an_uploaded_table_is_data_from_the_start(layer):
    assert layer.refuses({"uploads/a.csv": TEXT}, age=10)


@pytest.mark.parametrize("content", [PNG, SQLITE])
@pytest.mark.parametrize("name", ["sessions/1", "storage/framework/a", "a.out"])
def test_a_name_of_the_second_list_gives_up_no_picture_or_database(anywhere, name, content):
    assert anywhere.refuses({name: content}, age=10)


@pytest.mark.parametrize("files", [{"PG_VERSION": b"17"}, {"CURRENT": b"1", "LOCK": b"", "3.log": TEXT}])
def test_the_folder_of_a_database_is_data_from_the_start(anywhere, files):
    assert anywhere.refuses({**files, "index.js": b"1"}, age=10)


def test_files_that_came_with_code_are_no_data_until_installations_are_over(anywhere):
    assert not anywhere.refuses({"a/index.php": b"<?php", "a/license.txt": TEXT}, age=400)
    assert anywhere.refuses({}, age=700)


def test_a_file_of_the_start_is_data_once_it_is_written_again(layer):
    assert not layer.refuses({"config.json": TEXT}, age=written.START_SECONDS - 30)
    assert layer.refuses({"config.json": TEXT}, age=written.START_SECONDS + 30)


def test_the_start_does_not_begin_while_a_container_waits_for_its_predecessor(layer):
    layer.details["State"]["StartedAt"] = iso_time(time.time() - 10)
    assert not layer.refuses({"config.json": TEXT}, age=3600)


def test_an_empty_file_is_no_data(layer):
    assert not layer.refuses({"migrated": b""})


def test_a_volume_is_declared_for_data_so_the_files_of_the_start_count(tmp_path, monkeypatch):
    assert start(tmp_path, monkeypatch, has_volume=True).refuses({"index/segments": TEXT}, age=10)


def test_an_edit_of_the_images_code_is_no_data(layer):
    assert layer.places({"app/server.js": b"2"}) == []


def test_the_name_of_the_working_directory_gives_up_nothing(layer):
    layer.details["Config"]["WorkingDir"] = "/var/lib/php/sessions"
    assert layer.places({"var/lib/php/sessions/data/orders": TEXT})


def test_a_package_that_an_exec_installs_is_no_data(layer, monkeypatch):
    files = {"etc/vim/vimrc": TEXT, "usr/share/vim/help.txt": TEXT}
    assert layer.places(files)
    assert layer.places({"var/lib/dpkg/info/vim.list": TEXT, "usr/bin/vimtutor": TEXT}) == []
    assert layer.places({"var/lib/shop/orders.json": TEXT}) == ["/var/lib/shop"]

    # Only an unpacked file is the package's if it is written at another time.
    monkeypatch.setattr(written, "PACKAGE_SECONDS", -1)
    os.utime(layer.folder / "upper/usr/share/vim/help.txt", (0, 0))
    assert layer.places({}) == ["/etc/vim", "/var/lib/shop"]


def test_a_database_and_its_journals_are_one_finding(layer):
    files = {"app/db": SQLITE, "app/db-journal": TEXT, "app/db-shm": TEXT}
    assert layer.places(files) == ["/app/db"]


def test_each_file_beside_the_code_is_moved_or_given_up_by_itself(layer):
    assert layer.places({"app/orders.json": TEXT, "app/users.json": TEXT}) == [
        "/app/orders.json",
        "/app/users.json",
    ]
    assert "move-files: /app/orders.json:/storage`" in layer.advice()[0]


def test_many_files_beside_the_code_get_one_warning(layer):
    assert layer.places({f"app/{number}.json": TEXT for number in range(50)}) == ["/app"]


@pytest.mark.parametrize(
    ("image", "advice"),
    [
        ({}, "`- web-srv-shop:/srv/shop`"),
        ({"srv/shop/a/orders": b"[]", "srv/shop/a/sample.json": b"[]"}, "`- web-srv-shop-a:/srv/shop/a`"),
        ({"srv/shop/a/server": b"\x7fELF"}, "move-files: /srv/shop/a/orders:/storage`"),
        ({"srv/shop/a/1": b"", "srv/shop/PG_VERSION": b"17"}, "`- web-srv-shop:/srv/shop`"),
    ],
)
def test_the_advised_volume_hides_no_program(layer, image, advice):
    save(layer.folder / "lower", image)
    save(layer.folder / "upper", {"srv/shop/a/orders": TEXT})
    [warning] = layer.advice()
    assert advice in warning
