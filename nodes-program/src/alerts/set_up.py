"""Tells the swarm what should be there, and tests the URL with a first report.

In: url. stacks: those that Pulumi has deployed successfully. declared: all stacks of the program.
address and ranges: see checks.urls.UrlCheck.
"""

from collections.abc import Sequence

from alerts import URLS_CONFIG
from alerts.heartbeat import STATE, post, send_problems
from alerts.problems import alerted, immediate_alerts
from alerts.stacks import EMPTY_TAKEOVER, expect_stack, expected_stacks, is_empty_takeover, missing_stacks
from checks.swarm import lost_data
from client.state import State, find_config
from data.inventory import take_inventory
from shared.engine import Json
from shared.progress import retry, run_step


def main(
    node: str,
    url: str,
    stacks: Sequence[str],
    declared: Sequence[str],
    address: str,
    ranges: Sequence[Sequence[int]],
) -> None:
    """Stores the expected stacks and the settings for URLs in the swarm, and sends the first report. `node`
    is this manager's name, and `url` receives the reports. `declared` lists all stacks of the program, and
    `stacks` lists the deployed stacks. Published ports within `ranges` are checked as URLs of `address`."""

    def merge_into_config(name: str, values: Json) -> Json:
        """Merges `values` into the state in the config `name`, and returns the new state."""
        state = State(name, find_config(name))
        state.write({**state.value, **values})
        return {**state.value, **values}

    swarm = take_inventory(node).swarm

    # A cluster that takes over another cluster's backups expects all stacks, although none runs yet.
    is_takeover = is_empty_takeover(swarm, expected_stacks(node))
    for stack in declared if is_takeover else stacks:
        expect_stack(node, swarm, stack)

    # A new swarm must not announce a recovery in the minutes that a problem usually has to last.
    initial_problems = immediate_alerts(
        swarm, [*missing_stacks(swarm, expected_stacks(node)), *lost_data(swarm)]
    )
    problems = alerted(retry(node, lambda: merge_into_config(STATE, initial_problems)))
    retry(node, lambda: merge_into_config(URLS_CONFIG, {"address": address, "ranges": ranges}))
    if problems:
        send_problems(node, url, problems.values())
    elif is_takeover:
        send_problems(node, url, [EMPTY_TAKEOVER])
    else:
        post(node, url, "Alerts are set up. The next check follows within a minute.")


run_step(main)
