"""Runs the checks, and sends the result. As a program, it tests the URL on stdin."""

import http.client
import sys
from collections.abc import Iterable
from dataclasses import replace
from urllib.parse import urlsplit
from urllib.request import Request, urlopen

from alerts import URL_FILE
from alerts.problems import advance, alerted
from checks.backups import volume_backups
from checks.hosts import host_problems
from checks.swarm import check_swarm
from checks.urls import url_problems
from client.inspect import inspect_networks, inspect_quorum
from client.state import State, find_config
from data.inventory import take_inventory
from shared.engine import EngineError
from shared.progress import fail

# The problems are kept in the swarm, so that a new leader does not announce a recovery.
STATE = "digitalocean-swarm-alerts"
REQUEST_SECONDS = 15


def report(node: str) -> None:
    swarm = replace(take_inventory(node).swarm, networks=inspect_networks(node))
    found = [
        *check_swarm(swarm, inspect_quorum(swarm.nodes), volume_backups(swarm, may_cache=True)),
        *host_problems(swarm),
        *url_problems(swarm),
    ]
    url, state = URL_FILE.read_text(), State(STATE, find_config(STATE))
    problems = advance(state.value, swarm, found)
    before, now = alerted(state.value), alerted(problems)
    if before and now.keys() - before.keys():
        # The receiver notifies only when the state changes.
        post(node, url, "This is not a recovery: another problem follows.")
    if now:
        send(node, url, (now[key] for key in sorted(now, key=lambda key: key in before)))
    # Success is sent only after this write. If the swarm cannot store a finding, the silence gives an alert.
    state.write(problems)
    if not now:
        send(node, url, [])


def send(node: str, url: str, problems: Iterable[str]) -> None:
    if text := "\n\n".join(problems):
        parts = urlsplit(url)
        failure = parts._replace(path=f"{parts.path.rstrip('/')}/fail").geturl()
        post(node, failure, f"{text}\n\n`digitalocean-swarm status` shows more.")
    else:
        post(node, url, "Nothing is wrong.")


def post(node: str, url: str, text: str) -> None:
    """The URL is secret, so no error quotes it."""
    headers = {"User-Agent": "digitalocean-swarm", "Content-Type": "text/plain; charset=utf-8"}
    try:
        with urlopen(Request(url, text.encode(), headers), timeout=REQUEST_SECONDS) as response:
            # healthchecks.io responds with 200 for an unknown check, too.
            if b"not found" not in response.read(100):
                return
            reason = "the check was not found"
    except OSError as error:
        reason = str(error)
    except (ValueError, http.client.HTTPException) as error:
        reason = type(error).__name__
    fail(
        node,
        f"alerts.url does not accept a report ({reason}). Copy the check's ping URL again,"
        " and check that `firewall.outbound` allows it",
    )


if __name__ == "__main__":
    try:
        send(sys.argv[1], sys.stdin.read(), alerted(State(STATE, find_config(STATE)).value).values())
    except EngineError as refusal:
        fail(sys.argv[1], str(refusal))
