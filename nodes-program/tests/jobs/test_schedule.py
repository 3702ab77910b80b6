"""The timer's work for jobs, on a swarm in memory: one job's faults, and late runs."""

import json
from dataclasses import replace

import pytest
from helpers.cluster import Cluster, request, said, service

from backups.plan import writing_jobs
from checks.jobs import failed_jobs
from cli.jobs import describe_jobs
from client.parse import iso_time
from client.state import STATE_LABEL
from deploy.apply.jobs import with_job_problems
from deploy.plan.summary import summarize
from jobs import runs, schedule
from jobs.triggers import unknown_zone
from model.late_runs import LONGEST_WAIT_SECONDS, WARM_UP_SECONDS
from model.service import State
from model.spec import ServiceSpec
from shared.engine import EngineError
from shared.service_labels import JOB_LABEL

HOUR = 3600
HOURLY = json.dumps({"cron": "0 * * * *"})


class Timer:
    """A stack with the server `db`, and the hourly jobs `a` and `b`."""

    def __init__(self, monkeypatch):
        self.now = HOUR - 60
        self.configs = {}
        self.started = []
        # The engine refuses the requests that contain this text.
        self.refused = None
        self.cluster = Cluster(1)
        job = service("out", deploy={"labels": {JOB_LABEL: HOURLY}})
        release = {key: {"lifecycle": "one-off"} for key in "ab"}
        self.request = request({"db": service(), "a": job, "b": job}, release=release)
        self.cluster.deploy(self.request)

        for module in ("client.state", "jobs.runs"):
            monkeypatch.setattr(f"{module}.ask", self.ask)
        monkeypatch.setattr(runs, "log_tail", lambda *_: b"")
        monkeypatch.setattr(schedule, "inspect_jobs", lambda _: dict(self.cluster.services))
        monkeypatch.setattr(schedule, "inspect_swarm", lambda _: self.swarm)
        monkeypatch.setattr("cli.jobs.removed_jobs", lambda *_: {})
        self.run_at(self.now)

    @property
    def swarm(self):
        return replace(self.cluster.swarm, now=self.now)

    def ask(self, method, path, body=None, *_, **query):
        if self.refused and self.refused in f"{method} {path} {body and body['Name']} {query}":
            raise EngineError(500, "the engine refuses")
        name = path.split("/")[-1]
        if method == "DELETE":
            (self.configs if path.startswith("/configs") else self.cluster.services).pop(name, None)
        elif path == "/services/create":
            self.cluster.run(ServiceSpec(body))
            self.started.append(body["Name"].split("-")[0])
        elif body:
            config = {"ID": body["Name"], "Version": {"Index": 1}, "UpdatedAt": iso_time(self.now)}
            self.configs[body["Name"]] = {**config, "Spec": body}
        return list(self.configs.values())

    def run_at(self, now):
        """Runs the timer, and returns the jobs that it has started."""
        self.now = now
        self.started = []
        schedule.run_due_jobs("manager", float(now))
        return self.started

    def end_runs(self):
        for name in [name for name, run in self.cluster.services.items() if run.spec.is_run]:
            self.cluster.exit(name)

    def set_label(self, text):
        self.cluster.run(self.cluster.services["shop_a"].spec.with_labels({JOB_LABEL: text}))

    def set_history(self, text):
        self.configs[runs.name_for("shop_a", "history")]["Spec"]["Labels"][STATE_LABEL] = text

    def set_db(self, **fields):
        db = self.cluster.services["shop_db"]
        self.cluster.services["shop_db"] = replace(db, tasks=[replace(db.tasks[0], **fields)])

    def problems(self):
        """Returns the problem of each job, after calling the other readers of jobs."""
        assert [job["name"] for job in describe_jobs(self.swarm)["jobs"]] == ["shop_a", "shop_b"]
        assert len(list(writing_jobs(self.swarm, list(runs.jobs_with_histories(self.swarm))))) == 2
        return {problem.about: problem.what for problem in failed_jobs(self.swarm)}


@pytest.fixture
def timer(monkeypatch):
    return Timer(monkeypatch)


@pytest.mark.parametrize(
    ("label", "problem"),
    [
        ('{"cron": "0 * * * *", "timezone": "Mars/Olympus"}', "does not know the `timezone` Mars/Olympus"),
        ('{"cron": "0 * * * *", "timezone": "Europe"}', "does not know the `timezone`"),
        ('{"cron": "0 * * * *", "timezone": "../etc"}', "does not know the `timezone`"),
        *((text, "is damaged") for text in ("", "daily", "[]", '{"cron": 5}', '{"cron": "0 *"}')),
        *((json.dumps({"cron": cron}), "is damaged") for cron in ("0 25 * * *", "*/0 * * * *", "a b c d e")),
    ],
)
def test_triggers_that_cannot_be_followed_affect_only_their_job(timer, label, problem):
    timer.set_label(label)

    assert timer.run_at(HOUR) == ["shop_b"]
    assert list(timer.problems()) == ["shop_a"]
    assert problem in timer.problems()["shop_a"]
    assert "change the triggers of shop_a" in "".join(
        summarize(timer.cluster.plan(timer.request), timer.swarm)
    )


@pytest.mark.parametrize(
    "text", ["", "{", "7", "{}", '{"handled": "x"}', '{"handled": 1e300}', '{"handled": NaN}']
)
def test_a_damaged_history_is_reported_and_replaced_without_repeating_a_run(timer, text):
    timer.run_at(HOUR)
    timer.end_runs()
    timer.run_at(HOUR + 60)
    timer.set_history(text)

    assert timer.run_at(HOUR + 120) == []
    assert list(timer.problems()) == ["shop_a"]
    assert "its history was damaged" in timer.problems()["shop_a"]

    assert timer.run_at(2 * HOUR) == ["shop_a", "shop_b"]
    timer.end_runs()
    assert timer.problems() == {}


def test_a_run_survives_the_damage_of_its_history(timer):
    timer.run_at(HOUR)
    timer.set_history("{")

    assert timer.run_at(2 * HOUR) == []
    timer.end_runs()
    timer.run_at(2 * HOUR + 60)
    assert timer.problems() == {}


@pytest.mark.parametrize(
    "refused",
    ["shop_a-history", "DELETE /services/shop_a-run", "/services/create shop_a-run", "create shop_a-log"],
)
def test_an_engine_error_affects_only_its_job(timer, refused):
    timer.run_at(HOUR)
    timer.end_runs()
    timer.refused = refused

    assert timer.run_at(2 * HOUR) == ["shop_b"]
    timer.now += 600
    assert list(timer.problems()) == ["shop_a"]


def test_the_advice_for_a_former_zone_names_a_zone_that_the_host_knows(monkeypatch, tmp_path):
    (tmp_path / "tzdata.zi").write_text("L Mars/Olympus Old/Mars\nL America/New_York Old/Eastern\n")
    monkeypatch.setattr("jobs.triggers.TZPATH", [str(tmp_path / "missing"), str(tmp_path)])

    assert "`timezone` to America/New_York," in unknown_zone("Old/Eastern").fix
    assert "such as Europe/Berlin" in unknown_zone("Old/Mars").fix


@pytest.mark.parametrize(("is_deployed", "is_recovery"), [(False, False), (True, False), (False, True)])
def test_only_a_new_unknown_zone_is_refused(timer, monkeypatch, tmp_path, is_deployed, is_recovery):
    monkeypatch.setattr("deploy.apply.jobs.timer_of", lambda _: tmp_path)
    label = json.dumps({"cron": "0 * * * *", "timezone": "Mars/Olympus"})
    if is_deployed:
        timer.set_label(label)
    timer.request.compose["services"]["a"] = service("out", deploy={"labels": {JOB_LABEL: label}})

    plan = with_job_problems(timer.cluster.plan(timer.request), timer.swarm, is_recovery)

    assert "shop_a cannot be scheduled" in said(plan)
    assert bool(plan.refusals) == (not is_deployed and not is_recovery)


def test_a_run_on_time_waits_for_nothing(timer):
    timer.set_db(state=State.STARTING)
    assert timer.run_at(HOUR + 1) == ["shop_a", "shop_b"]


def test_a_late_run_starts_at_once_in_a_healthy_stack(timer):
    assert timer.run_at(HOUR + 1800) == ["shop_a", "shop_b"]


@pytest.mark.parametrize("missed_fires", ["one", "skip"])
def test_a_late_run_starts_once_when_its_database_is_ready(timer, missed_fires):
    timer.set_label(json.dumps({"cron": "0 * * * *", "missed_fires": missed_fires}))
    timer.set_db(state=State.STARTING)
    assert timer.run_at(HOUR + 60) == []
    assert describe_jobs(timer.swarm)["jobs"][0]["nextRun"] == "waiting"

    # Without a health check, a task that has just started may not accept connections yet.
    timer.set_db(state=State.RUNNING, state_since=HOUR + 119)
    assert timer.run_at(HOUR + 120) == []
    assert timer.run_at(HOUR + 180) == ["shop_a", "shop_b"]
    timer.end_runs()
    assert timer.run_at(HOUR + 240) == []


def test_a_late_run_distrusts_the_tasks_of_a_node_that_has_just_returned(timer):
    timer.cluster.change("n0", updated_at=HOUR + 60)
    assert timer.run_at(HOUR + 61) == []
    assert timer.run_at(HOUR + 60 + WARM_UP_SECONDS) == ["shop_a", "shop_b"]


def test_the_wait_of_a_late_run_is_limited_and_is_no_problem(timer):
    timer.set_db(state=State.FAILED)
    back = HOUR + 1800
    for now in range(back, back + LONGEST_WAIT_SECONDS, 60):
        assert (timer.run_at(now), timer.problems()) == ([], {})
    assert timer.run_at(back + LONGEST_WAIT_SECONDS) == ["shop_a", "shop_b"]


def test_a_waiting_run_that_no_timer_starts_is_reported(timer):
    timer.set_db(state=State.FAILED)
    timer.run_at(HOUR + 60)
    timer.now += 900
    assert "was not started" in timer.problems()["shop_a"]
