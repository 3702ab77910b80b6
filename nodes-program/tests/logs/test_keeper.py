"""The keeper runs on a temporary data root, and `logs --since` reads what it has kept."""

import json
import os
import shutil
import time

import pytest

from cli.kept_logs import kept_logs
from cli.log_entries import time_text
from logs.keeper import TASK_LABEL, Keeper
from logs.store import DAY, FOLDER
from shared.engine import EngineError
from shared.service_labels import RUN_LABEL, STACK_LABEL

DAYS = 14
WEB = "shop_web.1.task1"


class Node:
    """Writes, rotates and deletes the logs of containers as Docker does, and has a keeper."""

    def __init__(self, root):
        self.root = root
        self.containers = {}
        self.is_docker_active = True
        self.sent = []
        self.restart_keeper()

    def restart_keeper(self):
        self.keeper = Keeper(str(self.root), DAYS)

    def tick(self, has_changed=True):
        self.keeper.tick(has_changed)

    def log_of(self, task):
        return self.root / "containers" / task / f"{task}-json.log"

    def start(self, task, *lines, labels=None, state="running"):
        """The task's name is also the ID of its container."""
        labels = {TASK_LABEL: task, STACK_LABEL: "shop", **(labels or {})}
        self.containers[task] = {"Id": task, "State": state, "Created": 1, "Labels": labels}
        self.log_of(task).parent.mkdir(parents=True)
        self.write(task, *lines)

    def write(self, task, *lines, age=0):
        with self.log_of(task).open("a") as log:
            for line in lines:
                print(json.dumps({"log": line, "stream": "stdout", "time": time_text(1)}), file=log)
        os.utime(self.log_of(task), (time.time() - age,) * 2)

    def rotate(self, task):
        """Docker deletes the file of the rotation before."""
        self.log_of(task).rename(f"{self.log_of(task)}.1")

    def remove(self, task):
        del self.containers[task]
        shutil.rmtree(self.log_of(task).parent)

    def list_containers(self, *_, **__):
        assert self.is_docker_active, "a request would start the stopped engine"
        return list(self.containers.values())

    def kept(self):
        """Returns the lines that `logs shop --since` gets from this node, by their task."""
        self.sent.clear()
        kept_logs({"services": [], "stacks": ["shop"], "unknown": []}, "all", 1, time_text(2), {})

        lines = {}
        for message in self.sent:
            for _, task, _, text in message.get("entries", []):
                lines.setdefault(task.removesuffix("@n1"), []).append(text)
        return lines


@pytest.fixture
def node(tmp_path, monkeypatch):
    created = Node(tmp_path)
    monkeypatch.setattr("logs.keeper.ask", created.list_containers)
    monkeypatch.setattr("logs.keeper.is_docker_active", lambda: created.is_docker_active)
    monkeypatch.setattr("cli.kept_logs.ask", lambda *_: {"DockerRootDir": tmp_path, "Name": "n1"})
    monkeypatch.setattr("cli.kept_logs.exit_with_cli", lambda: None)
    monkeypatch.setattr("cli.log_entries.reply", created.sent.append)
    return created


@pytest.mark.parametrize("state", ["running", "exited"])
def test_the_log_of_a_removed_task_is_kept_to_its_last_line(node, state, capsys):
    node.start(WEB, "first", state=state)
    node.tick()
    node.write(WEB, "last")
    node.remove(WEB)
    node.tick()

    assert node.kept() == {WEB: ["first", "last"]}
    assert capsys.readouterr() == ("", "")


def test_each_line_is_kept_once_across_ticks_and_a_restart_of_the_keeper(node):
    node.start(WEB, "a")
    node.tick()
    node.write(WEB, "b")
    node.tick()
    node.restart_keeper()
    node.write(WEB, "c")
    node.tick()
    assert node.kept() == {WEB: ["a", "b", "c"]}

    node.remove(WEB)
    node.tick()
    assert node.kept() == {WEB: ["a", "b", "c"]}


def test_rotated_files_are_kept_in_order_without_an_event_of_docker(node):
    node.start(WEB)
    node.write(WEB, "a", age=40)
    node.rotate(WEB)
    node.write(WEB, "b", age=30)
    node.tick()
    for line, age in (("c", 20), ("d", 10)):
        node.rotate(WEB)
        node.write(WEB, line, age=age)
        node.tick(has_changed=False)
    node.remove(WEB)
    node.tick()

    assert node.kept() == {WEB: ["a", "b", "c", "d"]}


@pytest.mark.parametrize(
    ("task", "labels", "shown"),
    [
        ("shop_web.2.0123456789abcdefghij", {}, "shop_web.2.0123456789ab"),
        ("shop_agent.nodeid.task1", {}, "shop_agent.0.task1"),
        ("shop_dump-run.1.task1", {RUN_LABEL: "shop_dump"}, "shop_dump.1.task1"),
    ],
    ids=["replica", "global", "job"],
)
def test_a_kept_log_has_the_name_of_its_service_or_job(node, task, labels, shown):
    node.start(task, "a", labels=labels)
    node.tick()
    assert node.kept() == {shown: ["a"]}


def test_only_logs_are_kept_and_only_their_owner_can_read_them(node):
    node.start(WEB, "a")
    (node.log_of(WEB).parent / "config.v2.json").write_text("PASSWORD=s3cret")
    node.tick()

    store = node.root / FOLDER
    assert [file.read_text() for file in store.rglob("*") if file.is_file()] == [node.log_of(WEB).read_text()]
    assert store.stat().st_mode & 0o077 == 0


def test_a_vanished_container_and_an_unusable_name_cost_no_other_log(node):
    node.start("shop_gone.1.task2")
    shutil.rmtree(node.log_of("shop_gone.1.task2").parent)
    node.start("shop_odd.1.task3", "odd", labels={RUN_LABEL: "a/b"})
    node.start(WEB, "a")
    node.tick()

    assert node.kept() == {WEB: ["a"]}


def test_a_log_expires_by_its_last_line_even_while_docker_is_stopped(node):
    ages = {"shop_old.1.task1": DAYS + 1, "shop_recent.1.task2": DAYS - 1, "shop_quiet.1.task3": DAYS + 1}
    for task, days in ages.items():
        node.start(task)
        node.write(task, "a", age=days * DAY)
    node.tick()
    node.remove("shop_old.1.task1")
    node.remove("shop_recent.1.task2")

    node.is_docker_active = False
    node.restart_keeper()
    node.tick()
    assert node.kept() == {"shop_recent.1.task2": ["a"], "shop_quiet.1.task3": ["a"]}


def test_an_error_of_the_engine_is_reported_once_and_loses_no_log(node, monkeypatch, capsys):
    def fail(*_, **__):
        raise EngineError(500, "it is busy")

    node.start(WEB)
    node.write(WEB, "a", age=10)
    node.tick()
    monkeypatch.setattr("logs.keeper.ask", fail)
    node.rotate(WEB)
    node.write(WEB, "b")
    node.tick()
    node.remove(WEB)
    node.tick()

    assert node.kept() == {WEB: ["a", "b"]}
    assert capsys.readouterr().err.count("it is busy") == 1


def test_a_container_that_lives_between_two_events_is_kept(node, monkeypatch):
    class StoppedError(Exception):
        pass

    def events(_path):
        yield b""
        node.start(WEB, "a")
        yield b'{"Action": "start"}'
        node.remove(WEB)
        yield b'{"Action": "die"}'
        raise StoppedError

    monkeypatch.setattr("logs.keeper.response_to", events)
    with pytest.raises(StoppedError):
        node.keeper.run()
    assert node.kept() == {WEB: ["a"]}
