"""Runs the checks, and sends the result."""

import http.client
from collections.abc import Iterable, Sequence
from dataclasses import replace
from functools import partial
from typing import Optional
from urllib.error import HTTPError
from urllib.parse import urlsplit
from urllib.request import Request, urlopen

from alerts import URL_FILE, URLS_CONFIG
from alerts.problems import Problems, advance, alerted, failing_urls, immediate_alerts, with_current_keys
from alerts.stacks import (
    EMPTY_TAKEOVER,
    awaited_stacks,
    expected_stacks,
    is_empty_takeover,
    missing_stacks,
    starting_services,
)
from checks.backups import BackupState, volume_backups
from checks.hosts import host_problems
from checks.overlay import check_overlay
from checks.swarm import check_swarm
from checks.tasks import task_problems
from checks.urls import UrlCheck, serving
from checks.violation import Rule, Violation
from client.inspect import inspect_networks, inspect_quorum
from client.parse import parse_time
from client.state import State, find_config
from data.inventory import take_inventory
from model.swarm import Swarm
from nodes.listening import may_listen
from nodes.observed import observed
from release.attempt import failed_one_offs
from release.index import required_pages
from shared.progress import fail
from shared.swarm import noted_generation

# The problems are kept in the swarm, so that a new leader does not announce a recovery.
STATE = "digitalocean-swarm-alerts"
REQUEST_SECONDS = 15
NOT_FOUND = 404


def report(node: str, fetched_problems: Optional[Sequence[Violation]] = None) -> None:
    """Checks the cluster, and sends the result to `alerts.url`. `fetched_problems` is the result of
    `host_problems`, if the caller has already fetched the nodes' reports. `node` is this manager's name, for
    messages."""
    swarm = replace(take_inventory(node).swarm, networks=inspect_networks(node))
    url = URL_FILE.read_text()
    state = State(STATE, find_config(STATE))
    url_state = State(URLS_CONFIG, find_config(URLS_CONFIG))
    if not url_state.config and not swarm.services and noted_generation() > 0:
        # This is a new swarm, which `pulumi up` has not told yet what it should run.
        return

    previous = with_current_keys(state.value)
    stacks = expected_stacks(node)
    backups = volume_backups(swarm, may_cache=True)
    starting = starting_services(swarm, stacks)
    settings = url_state.value
    urls = UrlCheck(
        settings.get("address", ""),
        settings.get("ranges", []),
        failing_urls(previous),
        {*settings.get("http_ports", [])},
        pages=required_pages(node),
    )
    host_violations = host_problems(node) if fetched_problems is None else fetched_problems
    swarm_violations = [
        *check_swarm(swarm, inspect_quorum(swarm.nodes), backups, partial(failed_one_offs, node)),
        *task_problems(swarm),
    ]
    overlay = check_overlay(swarm)
    violations = [
        *missing_stacks(swarm, stacks),
        *(problem for problem in swarm_violations if problem.about not in starting),
        *host_violations,
        *overlay.problems,
        *urls.run(swarm, starting),
    ]

    # Merge the findings with the stored problems. A problem causes an alert once it has lasted long enough.
    awaited = immediate_alerts(swarm, awaited_stacks(swarm, stacks))
    problems = {
        **advance(previous, swarm, violations),
        **unverifiable_alerts(previous, swarm, violations),
        **(overlay_alerts(previous) if overlay.unchecked else {}),
        **awaited,
    }

    # A cluster that has taken over another cluster's backups, but runs nothing yet, must not report success.
    is_empty = is_empty_takeover(swarm, stacks)
    old_alerts = alerted(previous)
    alerts = alerted(problems)
    new_alerts = alerts.keys() - old_alerts.keys() - awaited.keys()
    if old_alerts and new_alerts and not is_empty:
        # The receiver notifies only when the state changes. `pulumi up` has reported an awaited stack.
        post(node, url, "This is not a recovery: another problem follows.")
    if alerts:
        send_problems(node, url, (alerts[key] for key in sorted(alerts, key=lambda key: key in old_alerts)))
    elif is_empty:
        send_problems(node, url, [EMPTY_TAKEOVER])

    # Success is sent only after this write. If the swarm cannot store a finding, the silence gives an alert.
    state.write(problems)
    if url_state.config:
        url_state.write({**settings, "http_ports": sorted(urls.http_ports)})
    if not alerts and not is_empty:
        verdict = "No problem has lasted for three minutes yet." if problems else "Nothing is wrong."
        coverage = describe_coverage(swarm, urls.checked, starting, backups)
        post(node, url, "\n".join([verdict, coverage, *(f"Note: {note}." for note in overlay.unchecked)]))


def unverifiable_alerts(previous: Problems, swarm: Swarm, violations: Sequence[Violation]) -> Problems:
    """Returns the earlier alerts about servers that stopped listening, if their nodes no longer report
    sockets. These alerts must stay, because a recovery cannot be verified."""
    reported = {violation.about for violation in violations if violation.rule is Rule.LISTENING}
    return {
        key: previous[key]
        for name, service in swarm.services.items()
        if (key := f"{Rule.LISTENING.value} {name}") in alerted(previous)
        # The problem was not found again, but only because a task that needs the check was not observed.
        and name not in reported
        and may_listen(service)
        and not service.spec.has_health_check
        and any(task.is_running and not observed(task) for task in service.tasks)
    }


def overlay_alerts(previous: Problems) -> Problems:
    """Returns the earlier alerts about the overlay networks, which stay while those are unchecked."""
    return {key: previous[key] for key in alerted(previous) if key.startswith(f"{Rule.OVERLAY.value} ")}


def describe_coverage(
    swarm: Swarm, urls: Sequence[str], starting: set[str], backups: Sequence[BackupState]
) -> str:
    """Returns the sentences of a success report that list the checked URLs, services and backups."""
    services = [
        service.name for service in serving(swarm) if service.name not in starting and not service.spec.is_run
    ]
    times = [parse_time(backup.last) for backup in backups if backup.last]
    without_backup = [backup.target.name for backup in backups if not backup.last]
    parts = [f"Checked {count_and_list(urls, 'URL')} and {count_and_list(services, 'service')}"]
    parts += [f"Still being deployed: {', '.join(sorted(starting))}"] if starting else []
    if times:
        parts.append(f"The oldest volume backup is {(swarm.now - min(times)) / 3600:.1f} hours old")
    if without_backup or not times:
        parts.append(f"There is no backup of {', '.join(without_backup) or 'any volume'}")
    return f"{'. '.join(parts)}."


def count_and_list(names: Sequence[str], noun: str) -> str:
    """Counts and lists the names, as in "2 services (api, web)"."""
    return (
        f"{len(names)} {noun}{'s' * (len(names) > 1)} ({', '.join(sorted(names))})" if names else f"no {noun}"
    )


def send_problems(node: str, url: str, problems: Iterable[str]) -> None:
    """Posts the problems to the heartbeat URL's `/fail` endpoint."""
    parts = urlsplit(url)
    failure = parts._replace(path=f"{parts.path.rstrip('/')}/fail").geturl()
    # A receiver without that path, such as Uptime Kuma, notices the silence instead.
    post(
        node, failure, "\n\n".join([*problems, "`digitalocean-swarm status` shows more."]), may_be_absent=True
    )


def post(node: str, url: str, text: str, may_be_absent: bool = False) -> None:
    """Posts a report, and exits the script if the receiver rejects the report. With `may_be_absent`, the
    status 404 is ignored. The URL is secret, so no error quotes it."""
    headers = {"User-Agent": "digitalocean-swarm", "Content-Type": "text/plain; charset=utf-8"}
    try:
        with urlopen(Request(url, text.encode(), headers), timeout=REQUEST_SECONDS) as response:
            # healthchecks.io responds with 200 for an unknown check, too.
            if b"not found" not in response.read(100):
                return
            reason = "the check was not found"
    except OSError as error:
        if may_be_absent and isinstance(error, HTTPError) and error.code == NOT_FOUND:
            return
        reason = str(error)
    except (ValueError, http.client.HTTPException) as error:
        reason = type(error).__name__

    fail(
        node,
        f"alerts.url does not accept a report ({reason}). Copy the check's ping URL again,"
        " and check that `firewall.outbound` allows requests to that URL",
    )
