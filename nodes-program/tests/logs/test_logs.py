"""Logs are kept within their limits, and each line is sent once."""

import errno
import json
import os
import time
from types import SimpleNamespace

import pytest

from cli.kept_logs import kept_logs
from cli.log_entries import time_text
from cli.logs import TaskLog
from logs.keeper import Keeper
from logs.store import DAY, Origin, Store, files_in, origin_of


@pytest.fixture
def store(tmp_path):
    created = Store(tmp_path)
    created.create()
    return created


@pytest.fixture
def messages(monkeypatch):
    sent = []
    monkeypatch.setattr("cli.log_entries.reply", sent.append)
    return sent


def texts(messages):
    return "".join(entry[3] for message in messages for entry in message.get("entries", []))


def write(store, service, content, age=0):
    """Returns a log file of Docker, which is linked."""
    file = store.root.parent / "a-json.log"
    file.write_bytes(content)
    os.utime(file, (time.time() - age,) * 2)
    store.link(file, Origin("shop", f"shop_{service}", "1.task", "1"))
    return file


def keep(store, *args, **keys):
    write(store, *args, **keys).unlink()
    store.take_over()
    store.compress(DAY)


def services_in(folder):
    return sorted(origin_of(file).service for file in folder.iterdir())


def test_each_trim_restores_the_limit_and_spares_a_quiet_neighbour(store):
    keep(store, "quiet", b"error", age=100)
    for age in range(20, 0, -1):
        keep(store, "busy", os.urandom(20_000), age)
        store.trim(14, 100_000)
        assert sum(status.st_size for _, status in files_in(store.compressed)) <= 100_000
    assert services_in(store.compressed) == ["shop_busy"] * 3 + ["shop_quiet"]
    assert services_in(store.trimmed) == ["shop_busy"]


def test_only_files_that_docker_has_deleted_expire(store):
    keep(store, "old", b"a", age=15 * DAY)
    keep(store, "recent", b"a", age=13 * DAY)
    write(store, "running", b"a", age=15 * DAY)
    store.take_over()
    store.trim(14)
    assert services_in(store.compressed) + services_in(store.linked) == ["shop_recent", "shop_running"]


def test_a_full_disk_is_freed_though_nothing_can_be_written_and_docker_is_down(store, monkeypatch):
    def refuse(*_):
        raise OSError(errno.ENOSPC, "full")

    for service in "abc":
        keep(store, service, b"a")
    write(store, "d", b"a").unlink()
    monkeypatch.setattr("logs.keeper.is_docker_active", lambda: False)
    monkeypatch.setattr("shutil.disk_usage", lambda _: SimpleNamespace(free=0))
    monkeypatch.setattr("pathlib.Path.rename", refuse)
    monkeypatch.setattr("pathlib.Path.touch", refuse)
    Keeper(store.root.parent, 14).tick(has_changed=True)
    assert services_in(store.compressed) == []


def records(*seconds):
    """Odd seconds are on stderr."""
    lines = (
        {
            "log": str(second),
            "stream": ("stdout", "stderr")[second % 2],
            "time": f"1970-01-01T00:00:0{second}Z",
        }
        for second in seconds
    )
    return "".join(f"{json.dumps(line)}\n" for line in lines).encode()


SENT = {"task": ({"stdout": time_text(4), "stderr": time_text(7)}, 3)}


@pytest.mark.parametrize(
    ("tail", "since", "sent", "expected"),
    [
        ("all", 1, {}, "1235467"),
        ("all", 3, {}, "35467"),
        ("all", 1, SENT, "1235"),
        ("6", 1, SENT, "235"),
        ("3", 1, SENT, ""),
    ],
)
def test_a_node_sends_the_lines_that_docker_has_not(
    store, messages, monkeypatch, tail, since, sent, expected
):
    keep(store, "other", records(1))
    keep(store, "web", records(1) + b"\0\0" + records(2) + b'{"log', age=200)
    keep(store, "web", records(3, 5), age=100)
    write(store, "web", records(4, 6, 7, 9))
    monkeypatch.setattr("cli.kept_logs.exit_with_cli", lambda: None)
    monkeypatch.setattr("cli.kept_logs.ask", lambda *_: {"DockerRootDir": store.root.parent, "Name": "n1"})
    kept_logs({"services": [], "stacks": [], "unknown": ["web"]}, tail, since, time_text(8), sent)
    assert texts(messages) == expected


def task_log(has_tty=False):
    status = {"State": "running", "Timestamp": time_text(0)}
    return TaskLog({"ID": "task", "Spec": {"ContainerSpec": {"TTY": has_tty}}, "Status": status}, "web")


def frames(*seconds):
    return [(1 + second % 2, f"{time_text(second)} {second}".encode()) for second in seconds]


def test_following_repeats_no_line_and_keeps_late_lines_and_equal_parts(messages):
    log = task_log()
    log.relay([frames(2, 2, 4)])
    log.relay([frames(4, 3, 6, 6), frames(4, 3, 6, 6, 8)])
    assert texts(messages) == "2243668"


def test_any_bytes_survive_wherever_the_network_splits_them(messages, monkeypatch):
    line = time_text(1).encode() + b" \xff\r\0"
    response = (b"\1\0\0\0" + len(line).to_bytes(4, "big") + line) * 2
    monkeypatch.setattr("shared.task_log.response_to", lambda _: (bytes([byte]) for byte in response))
    assert (task_log().read_backlog("all", 0), texts(messages)) == ("", "\xff\r\0" * 2)


@pytest.mark.parametrize(
    ("response", "text", "reason"),
    [
        ([f"{time_text(1)} lo{time_text(1)} ng\n{time_text(2)} end".encode()], "long\nend", ""),
        ([b"Error grabbing logs\n"], "", "Error grabbing logs"),
        ([b""] * 100, "", "its node does not respond"),
    ],
)
def test_a_log_with_a_terminal_is_complete_or_says_why_not(messages, monkeypatch, response, text, reason):
    monkeypatch.setattr("shared.task_log.response_to", lambda _: response)
    warning = task_log(has_tty=True).read_backlog("all", 0)
    assert (texts(messages), warning.partition(": ")[2]) == (text, reason)
