"""The logs that released commits have kept are read completely. Their names and times are the format."""

import base64
import json
import os
import re

import pytest
from helpers.released_samples import for_each_commit, sample

from cli.kept_logs import kept_logs
from logs.keeper import Keeper
from logs.store import DAY, Store, origin_of

FOLDER = "digitalocean-swarm-logs"
# A log's name goes on with its inode, and with its time in nanoseconds once Docker has deleted it.
ORIGIN = re.compile(r"(?P<stack>[^,]+),(?P<service>[^,]+),(?P<task>[^,]*),(?P<created>\d*)")


@pytest.fixture
def stored(commit, tmp_path):
    """Unpacks a node's folder into `tmp_path`, as Docker's data root. Returns the entries by their paths."""
    entries = {tmp_path / name: entry for name, entry in sample(commit, "logs.json")["paths"].items()}
    for path, entry in entries.items():
        if "text" not in entry:
            path.mkdir(parents=True)
        else:
            path.write_bytes(
                base64.b64decode(entry["base64"]) if "base64" in entry else entry["text"].encode()
            )
    for path, entry in entries.items():
        os.utime(path, ns=(int(entry["mtime_ns"]),) * 2)
    return entries


def files_of(stored, *folders):
    for folder in folders:
        files = [path for path in stored if path.parent.name == folder]
        assert files, f"the sample has no file in {folder}"
        yield from files


def origin_in(path):
    return ORIGIN.match(path.name).groupdict()


def read_logs(root, monkeypatch):
    """Returns the entries and the summary that the node sends for `logs shop --since`."""
    messages = []
    monkeypatch.setattr("cli.log_entries.reply", messages.append)
    monkeypatch.setattr("cli.kept_logs.exit_with_cli", lambda: None)
    monkeypatch.setattr("cli.kept_logs.ask", lambda *_: {"DockerRootDir": root, "Name": "node"})
    kept_logs({"services": [], "stacks": ["shop"], "unknown": []}, "all", 1, "2200-01-01T00:00:00Z", {})
    return sorted(entry for message in messages[:-1] for entry in message["entries"]), messages[-1]["summary"]


def entries_in(stored):
    entries = []
    for path in files_of(stored, "linked", "compressed"):
        task = "{service}.{task}@node".format(**origin_in(path))
        for line in map(json.loads, stored[path]["text"].splitlines()):
            time = line["time"].removesuffix("Z").ljust(len("2000-01-01T00:00:00.000000000"), "0")
            entries.append((f"{time}Z", task, line["stream"], line["log"].encode().decode("latin1")))
    assert entries
    return sorted(entries)


@for_each_commit
def test_the_store_knows_every_folder_and_every_part_of_a_name(stored, tmp_path):
    assert {path for path in stored if path.is_dir()} <= set(vars(Store(tmp_path)).values())
    for path in files_of(stored, "linked", "compressed", "trimmed"):
        assert origin_of(path)._asdict() == origin_in(path)


@for_each_commit
def test_every_line_is_sent_with_its_time_task_and_stream(stored, tmp_path, monkeypatch):
    entries, _ = read_logs(tmp_path, monkeypatch)
    assert entries == entries_in(stored)


@for_each_commit
def test_the_summary_says_how_far_the_logs_reach(stored, tmp_path, monkeypatch):
    origins = [origin_in(path) for path in files_of(stored, "linked", "compressed")]
    newest_first = sorted(origins, key=lambda origin: -int(origin["created"]))
    _, summary = read_logs(tmp_path, monkeypatch)

    assert summary["began"] == (tmp_path / FOLDER / "began").stat().st_mtime
    assert summary["first"] == {origin["service"]: int(origin["created"]) for origin in newest_first}
    assert summary["trimmed"] == {
        origin_in(path)["service"]: path.stat().st_mtime for path in files_of(stored, "trimmed")
    }


@for_each_commit
def test_the_keeper_links_no_log_under_a_second_name(stored, commit, tmp_path, monkeypatch):
    """With a second link, the keeper would never notice that Docker has deleted the file."""
    containers = sample(commit, "logs.json")["containers"]
    linked = set()
    for container in containers:
        task_id = container["Labels"]["com.docker.swarm.task.id"][:12]
        [path] = (path for path in files_of(stored, "linked") if task_id in path.name)
        # The name ends with the inode, which is another one on this machine.
        path = path.rename(path.with_name(re.sub(r"\d+$", str(path.stat().st_ino), path.name)))
        linked.add(path)
        folder = tmp_path / "containers" / container["Id"]
        folder.mkdir(parents=True)
        os.link(path, folder / f"{container['Id']}-json.log")
    monkeypatch.setattr("logs.keeper.is_docker_active", lambda: True)
    monkeypatch.setattr("logs.keeper.ask", lambda *_, **__: containers)

    keeper = Keeper(tmp_path, 14)
    keeper.link_all()
    assert len(keeper.running) == len(containers) > 0
    assert {path.stat().st_nlink for path in linked} == {2}


@for_each_commit
def test_the_keeper_compresses_linked_logs_and_expires_all_under_the_same_marker_files(
    stored, tmp_path, monkeypatch
):
    store = Store(tmp_path)
    store.take_over()
    store.compress(DAY)
    assert {path.name for path in store.compressed.iterdir()} == {
        *(path.name for path in files_of(stored, "compressed")),
        *(f"{path.name},{stored[path]['mtime_ns']}" for path in files_of(stored, "linked")),
    }
    assert read_logs(tmp_path, monkeypatch)[0] == entries_in(stored)

    store.trim(14, most_bytes=0)
    services = {origin_in(path)["service"] for path in files_of(stored, "linked", "compressed", "trimmed")}
    assert list(store.compressed.iterdir()) == []
    assert sorted(origin_in(path)["service"] for path in store.trimmed.iterdir()) == sorted(services)
