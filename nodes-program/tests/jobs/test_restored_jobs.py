"""A restored swarm repeats no run of a job, and names the runs that it skips."""

import json
from dataclasses import asdict, replace

import pytest
from helpers.cluster import Cluster, request, service

from jobs.restore import skip_uncertain_runs
from jobs.runs import job_of
from model.jobs import DAY_SECONDS, History, Triggers

NAME = "shop_invoices"
DAILY = "0 3 * * *"
# 2027-01-10T00:00:00Z
BACKUP = 1_799_539_200
HOUR = 3600


@pytest.fixture
def restore(configs, monkeypatch, capsys):
    """Restores a job at some time after the backup. Returns the job and the warnings."""

    def run(seconds, history=None, **triggers):
        job = service(deploy={"labels": {"digitalocean-swarm.job": json.dumps({"cron": DAILY, **triggers})}})
        cluster = Cluster()
        cluster.deploy(request({"invoices": job}, release={"invoices": {"lifecycle": "one-off"}}))
        services = {NAME: replace(cluster.services[NAME], updated_at=BACKUP)}
        monkeypatch.setattr("jobs.restore.inspect_jobs", lambda _: services)
        if history:
            job_of(services, NAME).state.write(asdict(replace(history, schedule=f"{DAILY} UTC")))

        skip_uncertain_runs("manager-0", BACKUP + seconds)
        return job_of(services, NAME), capsys.readouterr().err

    return run


@pytest.mark.parametrize("history", [None, History(handled=BACKUP)])
@pytest.mark.parametrize(
    ("seconds", "named"),
    [
        (3 * HOUR + 5, "the run that was due at 2027-01-10T03:00:00Z"),
        (2 * DAY_SECONDS, "the 2 runs that were due from 2027-01-10T03:00:00Z to 2027-01-11T03:00:00Z"),
    ],
)
def test_the_runs_since_the_backup_are_skipped_and_named(restore, history, seconds, named):
    job, warnings = restore(seconds, history)
    assert named in warnings and f"`digitalocean-swarm run {NAME}`" in warnings
    assert not job.history.advanced_to(job.triggers, BACKUP + seconds + 1).started
    assert job.history.advanced_to(job.triggers, BACKUP + 2 * DAY_SECONDS + 3 * HOUR).started


def test_a_job_that_was_not_due_gets_no_warning(restore):
    job, warnings = restore(HOUR)
    assert not warnings and job.history.advanced_to(job.triggers, BACKUP + 3 * HOUR).started


def test_a_queued_run_and_a_run_in_progress_do_not_start(restore):
    history = History(handled=BACKUP, started=BACKUP, is_queued=True)
    job, warnings = restore(HOUR, history, concurrency="queue", manual=False)
    assert warnings.endswith("the run that began at 2027-01-10T00:00:00Z, and a queued run\n")
    assert "result is unknown" in job.history.error
    assert not job.history.advanced_to(job.triggers, BACKUP + HOUR + 1).started


@pytest.mark.parametrize("triggers", [{"timezone": "Mars/Olympus"}, {"cron": "damaged"}])
def test_a_job_with_a_problem_blocks_no_restore_and_repeats_no_run_once_it_is_corrected(restore, triggers):
    job, warnings = restore(DAY_SECONDS, **triggers)
    assert "any run that was due after 2027-01-10T00:00:00Z" in warnings
    corrected = Triggers(cron=DAILY)
    assert (
        not job.history.with_schedule(corrected, BACKUP).advanced_to(corrected, BACKUP + DAY_SECONDS).started
    )
