"""Describes the jobs and where their logs are."""

from checks.jobs import jobs_with_histories, removed_jobs
from cli.dialog import COMMAND, reply
from client.inspect import inspect_swarm
from client.parse import iso_time
from jobs.runs import name_for
from model.swarm import Swarm
from shared.engine import Json


def jobs() -> None:
    reply(describe_jobs(inspect_swarm(COMMAND)))


def describe_jobs(swarm: Swarm) -> Json:
    return {
        "jobs": [
            {
                "name": job.name,
                "isRunning": bool(history.started),
                "lastRun": iso_time(history.last_started),
                "error": history.error,
                "nextRun": iso_time(next(job.triggers.after(swarm.now), 0)),
                "service": job.run.id if job.run else "",
                "log": name_for(job.name, "log"),
            }
            for job, history in jobs_with_histories(swarm)
        ],
        "removedJobs": [
            {"name": name, "service": service, "log": name_for(name, "log")}
            for name, service in removed_jobs(COMMAND, swarm).items()
        ],
    }
