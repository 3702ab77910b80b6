"""When jobs are due and started, and how they are planned."""

import json
import random
from dataclasses import asdict
from datetime import datetime, timezone
from itertools import islice

import pytest
from cronsim import CronSim
from helpers.cluster import Cluster, request, said, service

from checks.jobs import failed_jobs
from cli.dialog import Refusal
from cli.jobs import dismiss
from client.parse import iso_time, parse_time
from deploy.plan.summary import summarize
from jobs.runs import job_of
from model.cron import RANGES, due_times
from model.jobs import History, Triggers


def test_due_times_equal_those_of_cronsim():
    draw = random.Random(1)

    def field(least, most, is_day):
        def part():
            first, last = sorted(draw.sample(range(least, most + 1), 2))
            step = draw.randint(2, 5)
            # cronsim follows Debian's cron, in which a day field such as */2 counts as unrestricted.
            return draw.choice(
                [
                    str(min(first, 28)),
                    f"{min(first, 28)}-{last}",
                    f"{min(first, 28)}-{last}/{step}",
                    *[f"*/{step}"] * (not is_day),
                ]
            )

        return "*" if draw.random() < 0.4 else ",".join(part() for _ in range(draw.randint(1, 3)))

    for _ in range(1000):
        cron = " ".join(field(*ends, i in (2, 4)) for i, ends in enumerate(RANGES))
        start = draw.randint(1_700_000_000, 2_000_000_000)
        theirs = (moment.timestamp() for moment in CronSim(cron, datetime.fromtimestamp(start, timezone.utc)))
        assert list(islice(due_times(cron, "UTC", start), 5)) == list(islice(theirs, 5)), cron


@pytest.mark.parametrize(
    ("cron", "day", "times"),
    [
        ("30 2 * * *", "2027-03-28", ["28T01:30", "29T00:30"]),
        ("30 2 * * *", "2027-10-31", ["31T00:30", "01T01:30"]),
        ("30 * * * *", "2027-03-28", ["28T00:30", "28T01:30", "28T02:30"]),
        ("30 * * * *", "2027-10-31", ["31T00:30", "31T01:30", "31T02:30"]),
    ],
)
def test_summer_time_neither_skips_nor_repeats_a_run(cron, day, times):
    moment = parse_time(f"{day}T00:00:00")
    for expected in times:
        moment = next(due_times(cron, "Europe/Berlin", moment))
        assert iso_time(moment)[8:16] == expected


HOURLY = "0 * * * *"


@pytest.mark.parametrize(
    ("missed", "now", "starts"), [("skip", 3601, True), ("skip", 9000, False), ("one", 9000, True)]
)
def test_a_due_time_starts_at_most_one_run(missed, now, starts):
    triggers = Triggers(cron=HOURLY, missed_fires=missed)
    history = History(handled=1).advanced_to(triggers, now)
    assert bool(history.started) == starts
    assert not history.ended(0, "").advanced_to(triggers, now + 60).started


@pytest.mark.parametrize(("concurrency", "started"), [("forbid", 0), ("queue", 4000)])
def test_a_due_time_during_a_run(concurrency, started):
    triggers = Triggers(cron=HOURLY, concurrency=concurrency, missed_fires="skip")
    history = History(handled=1, started=1).advanced_to(triggers, 3601)
    assert (history.started, history.ended(0, "").advanced_to(triggers, 4000).started) == (1, started)


def test_a_new_schedule_has_missed_nothing():
    triggers = Triggers(cron=HOURLY)
    assert not History("0 0 * * * UTC", 1).with_schedule(triggers, 3700).advanced_to(triggers, 3720).started


@pytest.mark.parametrize("source", ["dumps", "/srv/dumps"])
def test_the_data_of_a_job_is_pinned_and_protected_and_no_deployment_runs_it(source):
    def file(*mounts):
        job = service(*mounts, deploy={"labels": {"digitalocean-swarm.job": "{}"}})
        return request({"dump": job}, release={"dump": {"lifecycle": "one-off"}})

    cluster = Cluster()
    for _ in range(2):
        assert said(cluster.deploy(file(source))) == ""
        assert cluster.services["shop_dump"].spec.is_pinned and not cluster.nodes_of("shop_dump")
    assert cluster.plan(file()).refusals


def file_with_job(**triggers):
    job = service(deploy={"labels": {"digitalocean-swarm.job": json.dumps(triggers)}})
    return request({"load": job}, release={"load": {"lifecycle": "one-off"}})


@pytest.mark.usefixtures("configs")
def test_a_dismissal_applies_to_one_run_and_keeps_its_result(monkeypatch):
    cluster = Cluster()
    cluster.deploy(file_with_job())
    monkeypatch.setattr("cli.jobs.inspect_swarm", lambda _: cluster.swarm)
    dismiss("shop_load")
    for started in (100, 200):
        job_of(cluster.services, "shop_load").state.write(asdict(History(started=started).ended(1, "exit 1")))
        [problem] = failed_jobs(cluster.swarm)
        assert "run --dismiss shop_load" in problem.fix
        dismiss("shop_load")
        assert not list(failed_jobs(cluster.swarm))
        assert job_of(cluster.services, "shop_load").history.error == "exit 1"
    with pytest.raises(Refusal, match="the jobs are: shop_load"):
        dismiss("shop_web")


@pytest.mark.parametrize(
    ("triggers", "line"),
    [
        ({"cron": HOURLY}, "no task changes"),
        ({}, "shop_load, which then runs only manually"),
        ({"cron": "0 3 * * *"}, "shop_load, which then runs at 0 3 * * * UTC"),
        ({"cron": HOURLY, "concurrency": "queue"}, "change the triggers of shop_load"),
    ],
)
def test_the_plan_names_changed_triggers(triggers, line):
    cluster = Cluster()
    cluster.deploy(file_with_job(cron=HOURLY))
    assert line in next(summarize(cluster.plan(file_with_job(**triggers)), cluster.swarm))
