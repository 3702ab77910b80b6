"""Describes the jobs and where their logs are, and dismisses their failures."""

from checks.jobs import removed_jobs
from cli.dialog import COMMAND, Refusal, reply
from client.inspect import inspect_swarm
from client.parse import iso_time
from jobs.runs import Job, dismiss_run, jobs_with_histories, name_for
from model.swarm import Swarm
from shared.engine import Json


def jobs() -> None:
    reply(describe_jobs(inspect_swarm(COMMAND)))


def dismiss(name: str) -> None:
    """Dismisses the failure of a job's last run. Replies with that run's start time, or with an empty string
    if the run has not failed."""
    jobs_by_name = {job.name: (job, history) for job, history in jobs_with_histories(inspect_swarm(COMMAND))}
    if name not in jobs_by_name:
        raise Refusal(
            f"--dismiss needs a job, but {name} is not a job;"
            f" the jobs are: {', '.join(jobs_by_name) or 'none'}"
        )

    job, history = jobs_by_name[name]
    if job.read_error:
        raise Refusal(f"the history of {name} could not be read: {job.read_error}. Run the command again")
    if history.error:
        dismiss_run(job, history.last_started)
    reply({"dismissed": iso_time(history.last_started) if history.error else ""})


def describe_jobs(swarm: Swarm) -> Json:
    """Returns the state of each job for the CLI, and where the logs of current and removed jobs are."""
    return {
        "jobs": [
            {
                "name": job.name,
                "isRunning": bool(history.started),
                "lastRun": iso_time(history.last_started),
                "error": history.error,
                "nextRun": describe_next_run(job, swarm.now),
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


def describe_next_run(job: Job, now: float) -> str:
    """Returns the time of a job's next run, a word if that time is not known, or "" for a manual job."""
    if job.problem:
        return "unknown"
    return "waiting" if job.waiting_since else iso_time(next(job.triggers.after(now), 0))
