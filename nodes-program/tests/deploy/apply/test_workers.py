"""How long a worker may crash during a release, and what a release says about workers."""

import time
from dataclasses import replace
from unittest.mock import Mock

import pytest
from helpers.cluster import Cluster, request, service

from client.containers import Container, ExitInfo
from deploy.apply import monitor, report
from deploy.apply.evidence import closing_lines
from deploy.apply.slow_stops import killed_task_warning
from deploy.apply.stages import Stages
from deploy.console import Console
from deploy.verify.waiting import overdue_problems
from model.service import State

CHECKED = {"healthcheck": {"test": ["CMD", "true"]}}
PUBLIC = {"ports": [{"target": 80, "published": 80}]}
NEVER = 10_000
# A crashing task runs for 4 s, and the swarm waits 5 s before it starts the next task.
LIFETIME, PERIOD = 4, 9


def log_of(task):
    return ["Error: no worker yet" if task.id.startswith("monitor") else "cannot import a module"]


class Release:
    """Runs the stages of a release on a simulated clock, with one poll in each second.

    crashing: until which second each service's new tasks crash. Their first task starts at second 0.
    starting: until which second each service's new task is starting, or each one-off runs."""

    def __init__(self, monkeypatch, services, crashing, starting, is_first=False, seconds=600, ports=None):
        self.now = 0
        self.crashing = crashing
        self.starting = starting
        self.cluster = Cluster(1)
        self.said = []

        monkeypatch.setattr(time, "monotonic", lambda: self.now)
        monkeypatch.setattr(time, "sleep", self.tick)
        monkeypatch.setattr(monitor, "poll_stack", lambda *_: (self.cluster.swarm, []))
        monkeypatch.setattr(monitor, "watch_nodes", lambda *_: None)
        monkeypatch.setattr(monitor, "task_log", log_of)
        monkeypatch.setattr(monitor, "exit_info_of", lambda _: ExitInfo())
        monkeypatch.setattr(report, "task_log", log_of)
        monkeypatch.setattr(report, "health_check_of", lambda _: Mock(command="", exit_code=None))
        monkeypatch.setattr("nodes.observed.observed", lambda _: Container())
        if ports:
            monkeypatch.setattr("deploy.apply.crashes.ports_of", lambda _: ports(self.now))

        def version(number):
            one_offs = {key: {"lifecycle": "one-off"} for key in services if key == "migrate"}
            changed = {key: {**entry, "image": f"app:{number}"} for key, entry in services.items()}
            return replace(request(changed, release=one_offs), seconds=seconds)

        if not is_first:
            self.cluster.deploy(version(1))
            if "migrate" in services:
                self.cluster.exit("shop_migrate")
        self.request = version(2)
        self.plan = self.cluster.plan(self.request)
        self.monitor = monitor.Monitor("test", "shop")
        for label in self.plan.data_labels:
            self.cluster.set_data_label(label.node.id, label.name, label.copy_id)

    def run(self):
        """Returns the end of the error, or an empty string after a success."""
        client = Mock(request=self.request, console=Mock(say=self.said.append), deploy=self.deploy)
        stages = Stages(client, self.monitor, self.plan, lambda: None)
        console = Console(self.request)
        findings = report.explain(console, self.monitor, stages.run(), self.request.seconds)
        return "\n".join(closing_lines(console, self.cluster.swarm, findings)) if findings else ""

    def deploy(self, planned):
        self.cluster.run(planned.spec)
        self.update_tasks(planned.name)

    def tick(self, _):
        self.now += 1
        for name in self.monitor.watched:
            self.update_tasks(name)

    def update_tasks(self, name):
        key = name.removeprefix("shop_")
        current = self.cluster.services[name]
        running = replace(
            current.tasks[-1], id=f"{key}-last", state=State.RUNNING, desired_state=State.RUNNING, error=""
        )

        tasks = []
        for start in range(0, self.now + 1, PERIOD):
            task = replace(running, id=f"{key}-{start}")
            if start >= self.crashing.get(key, 0) or self.now < start + LIFETIME:
                tasks.append(task)
                break
            crash = {"error": "task: non-zero exit (1)", "state_since": start + LIFETIME}
            tasks.append(replace(task, state=State.FAILED, desired_state=State.SHUTDOWN, **crash))

        if key == "migrate" and not tasks[-1].is_running:
            # The swarm creates the next attempt at once, and starts it after the delay.
            tasks.append(replace(running, state=State.READY, desired_state=State.READY))

        is_early = self.now < self.starting.get(key, 0)
        if key == "migrate" and not is_early:
            tasks = [replace(tasks[-1], state=State.COMPLETE, desired_state=State.SHUTDOWN)]
        elif key != "migrate" and is_early:
            tasks[-1] = replace(tasks[-1], state=State.STARTING) if tasks[-1].is_running else tasks[-1]
        self.cluster.services[name] = replace(current, tasks=tasks)


@pytest.mark.parametrize("is_first", [False, True])
@pytest.mark.parametrize(
    "worker",
    [service(), service("uploads"), service(deploy={"update_config": {"order": "start-first"}})],
    ids=["plain", "with data", "start-first"],
)
@pytest.mark.parametrize(
    "other", [service(**CHECKED), service(**CHECKED, **PUBLIC), service("uploads:ro", **CHECKED)]
)
def test_a_starting_service_excuses_crashes_for_45_seconds(monkeypatch, worker, other, is_first):
    services = {"monitor": other, "worker": worker}
    release = Release(monkeypatch, services, {"worker": NEVER}, {"monitor": NEVER}, is_first)

    error = release.run()
    assert error.startswith(
        "shop_worker has kept crashing for 45 s: task: non-zero exit (1)\n  | cannot import"
    )
    assert error.endswith("digitalocean-swarm logs shop_worker --tail all")
    assert release.now == LIFETIME + 45


def test_a_worker_that_recovers_in_time_is_released(monkeypatch):
    services = {"api": service(**CHECKED), "worker": service()}
    assert Release(monkeypatch, services, {"worker": 40}, {"api": 40}).run() == ""


def test_crashing_workers_with_data_do_not_excuse_each_other(monkeypatch):
    services = {"beat": service("schedule"), "monitor": service(**CHECKED), "worker": service("uploads")}
    release = Release(monkeypatch, services, {"beat": NEVER, "worker": NEVER}, {"monitor": NEVER})

    error = release.run()
    assert "shop_beat has kept crashing" in error
    assert "shop_worker has kept crashing" in error
    assert release.now == LIFETIME + PERIOD + 45


@pytest.mark.parametrize("is_first", [False, True])
@pytest.mark.parametrize(("key", "entry"), [("db", service("rows", **CHECKED)), ("migrate", service())])
def test_a_database_or_a_one_off_excuses_crashes_while_it_starts(monkeypatch, key, entry, is_first):
    # The task that starts just before the database is ready crashes just after that.
    services = {key: entry, "monitor": service(**CHECKED), "worker": service()}
    release = Release(monkeypatch, services, {"worker": 181}, {key: 181, "monitor": 195}, is_first)
    assert release.run() == ""

    release = Release(monkeypatch, services, {"worker": NEVER}, {key: 181, "monitor": NEVER}, is_first)
    assert release.run().startswith("shop_worker has kept crashing")
    assert release.now == 180 + LIFETIME + 45


@pytest.mark.parametrize(("key", "entry"), [("db", service("rows", **CHECKED)), ("migrate", service())])
def test_a_database_or_a_one_off_that_has_exited_once_still_excuses_crashes(monkeypatch, key, entry):
    retried = {**entry, "deploy": {"restart_policy": {"condition": "on-failure"}}}
    services = {key: retried, "monitor": service(**CHECKED), "worker": service()}
    release = Release(monkeypatch, services, {key: 1, "worker": 181}, {key: 181, "monitor": 195})
    assert release.run() == ""


def test_a_new_database_without_a_health_check_is_starting_until_it_listens(monkeypatch):
    services = {"db": service("rows"), "web": service(**CHECKED), "worker": service()}

    def ports(now):
        return [5432] if now >= 180 else []

    assert Release(monkeypatch, services, {"worker": 180}, {"web": 190}, True, ports=ports).run() == ""


def test_a_public_service_keeps_its_limits(monkeypatch):
    services = {"api": service(**CHECKED), "web": service(**PUBLIC)}
    assert Release(monkeypatch, services, {"web": 180}, {"api": 180}, is_first=True).run() == ""


@pytest.mark.parametrize("seconds", range(20, 20 + PERIOD))
def test_a_timeout_begins_with_the_crashes_and_advises_no_longer_wait(monkeypatch, seconds):
    services = {"monitor": service(), "worker": service()}
    error = Release(monkeypatch, services, {"worker": NEVER}, {"monitor": NEVER}, seconds=seconds).run()

    assert error.startswith("shop_worker ")
    assert "\nshop_monitor is not healthy" in error
    assert "raise" not in error
    assert error.endswith("digitalocean-swarm logs shop_worker --tail all")


def test_a_timeout_without_a_crash_advises_a_longer_wait(monkeypatch):
    error = Release(monkeypatch, {"monitor": service()}, {}, {"monitor": NEVER}).run()
    assert error.endswith("raise `timeoutSeconds`.")


def test_a_long_wait_says_each_thing_once(monkeypatch):
    services = {"db": service("rows", **CHECKED), "worker": service()}
    release = Release(monkeypatch, services, {"worker": 500}, {"db": 500})

    assert release.run() == ""
    assert [line.count("shop_") for line in release.said if line.startswith("waits for")] == [2, 2, 1]


def test_the_wait_for_a_url_says_each_symptom_once(monkeypatch):
    polls = []
    monkeypatch.setattr(time, "monotonic", lambda: len(polls))
    monkeypatch.setattr(time, "sleep", lambda _: None)
    console = Mock()

    problems = overdue_problems(
        console,
        ["url"],
        lambda urls: dict.fromkeys(urls, 502 + len(polls) % 2),
        lambda *_: 60,
        lambda _, status, __: str(status),
        lambda: polls.append(None),
    )
    assert len(list(problems)) == 1
    assert [call.args[0] for call in console.say.call_args_list] == ["502", "503"]


@pytest.mark.parametrize("has_init", [False, True])
@pytest.mark.parametrize(
    ("changes", "advice"),
    [
        ({}, "If the program was busy, set the service's `stop_grace_period`"),
        ({"stop_grace_period": "1m"}, "applies from the next release on"),
        (
            {"stop_grace_period": "1m", "init": True, "stop_signal": "SIGINT"},
            "applies from the next release on",
        ),
    ],
)
def test_a_killed_task_may_have_lost_work(has_init, changes, advice):
    cluster = Cluster()
    cluster.deploy(request({"worker": service(init=has_init)}))
    [killed] = cluster.services["shop_worker"].tasks
    cluster.deploy(request({"worker": service(**{"init": has_init, "image": "app:2", **changes})}))

    warning = killed_task_warning(cluster.services["shop_worker"], killed)
    assert "work may be lost" in warning
    assert advice in warning
    assert ("`init: true`" in warning) == (not has_init and not changes)
    assert ("set the service's" in warning) == (not changes)
