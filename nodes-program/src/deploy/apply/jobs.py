"""Stores what the runs of a stack's jobs need. jobs/__init__.py describes them."""

import json
from collections.abc import Mapping
from dataclasses import replace

from client.inspect import list_of_stack
from client.state import create_config, find_config, remove
from client.timers import timer_of
from deploy.apply.client import StackClient
from deploy.model.logins import auth_header
from deploy.plan.operations import Plan, PlanWarning
from jobs.triggers import read_triggers
from model.hashing import hash_of
from model.service import Service
from model.swarm import Swarm
from shared.service_labels import JOB_LABEL, LOGIN_LABEL, STACK_LABEL
from shared.swarm import labels_of


def with_job_problems(plan: Plan, swarm: Swarm, is_recovery: bool) -> Plan:
    """Returns the plan with the reasons why this manager cannot schedule its jobs. A job that has had its
    problem before gets only a warning, so that it blocks neither a hotfix nor a recovery."""
    jobs = [service.spec for service in plan.services.values() if service.spec.defines_job]
    refusals = list(plan.refusals)
    warnings = list(plan.warnings)
    if jobs and not timer_of("minute").exists():
        refusals.append("jobs: the managers have no timer yet. Update the cluster's project, and deploy it")

    for spec in jobs:
        if problem := read_triggers(spec)[1]:
            running = swarm.services.get(spec.name)
            text = f"{spec.name} cannot be scheduled, because {problem.what}. {problem.fix}"
            if is_recovery or (running and read_triggers(running.spec)[1] == problem):
                warnings.append(PlanWarning(text))
            else:
                refusals.append(text)
    return replace(plan, refusals=refusals, warnings=warnings)


def store_job_logins(client: StackClient, plan: Plan, salt: str) -> Plan:
    """Stores each job's registry login in a config, and names that config in a label of the job. Returns the
    plan with those labels. `salt` goes into the hash in the config's name."""
    stack = client.request.name
    services = dict(plan.services)
    for service in plan.services.values():
        if service.spec.defines_job and (
            login := auth_header(service.spec.template.image, client.request.registries)
        ):
            name = f"job-login-{hash_of([salt, stack, login])}"
            if not find_config(name):
                create_config(name, json.dumps(login).encode(), {STACK_LABEL: stack, JOB_LABEL: ""})
            services[service.name] = replace(service, spec=service.spec.with_labels({LOGIN_LABEL: name}))
    return replace(plan, services=services)


def remove_unused_job_configs(client: StackClient, services: Mapping[str, Service]) -> None:
    """Removes the Docker configs of jobs that no longer exist, and the registry logins that no job uses."""
    logins = {service.spec.label(LOGIN_LABEL) for service in services.values()}
    for config in list_of_stack(client.who, "configs", client.request.name):
        job = labels_of(config["Spec"]).get(JOB_LABEL)
        if job is not None and job not in services and config["Spec"]["Name"] not in logins:
            remove("configs", config["ID"])
