"""Stores what the runs of a stack's jobs need. jobs/__init__.py describes them."""

import json
from collections.abc import Mapping
from dataclasses import replace
from zoneinfo import ZoneInfoNotFoundError

from client.inspect import list_of_stack
from client.state import create_config, find_config, remove
from client.timers import timer_of
from deploy.apply.client import StackClient
from deploy.model.logins import auth_header
from deploy.plan.operations import Plan
from model.cron import zone_of
from model.hashing import hash_of
from model.jobs import Triggers
from model.service import Service
from shared.service_labels import JOB_LABEL, LOGIN_LABEL, STACK_LABEL
from shared.swarm import labels_of


def job_refusals(plan: Plan) -> list[str]:
    """Returns the reasons why this manager cannot schedule the plan's jobs."""
    refusals = []
    for spec in (service.spec for service in plan.services.values() if service.spec.defines_job):
        if not timer_of("minute").exists():
            return ["jobs: the managers have no timer yet. Update the cluster's project, and deploy it"]
        zone = Triggers.of(spec).timezone
        try:
            zone_of(zone)
        except ZoneInfoNotFoundError:
            refusals.append(
                f"{spec.name}: the manager does not know the `timezone` {zone}. Choose a name that"
                " `timedatectl list-timezones` shows on a manager, such as Europe/Kyiv. A former name, such"
                " as Europe/Kiev or US/Eastern, needs the package tzdata-legacy on the managers"
            )
    return refusals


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
