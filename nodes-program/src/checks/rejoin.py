"""Waits until tasks on a restarted manager would reach those on other nodes.

A starting engine rejoins the overlay networks at once through another manager. The only manager, which runs
this code, must wait until its workers contact it.
"""

from checks.gossip import REJOIN_SECONDS, has_heard_from
from drain.tasks import STATES_THAT_MAY_BE_UP
from shared.progress import say, wait_until
from shared.swarm import is_manager, list_nodes


def await_rejoin(manager: str) -> None:
    """Only warns when the time is over, because a manager that stays drained may keep a service down."""
    reason = ""

    def has_rejoined() -> bool:
        nonlocal reason
        reason = "a request to Docker failed"
        nodes = list_nodes()
        if sum(map(is_manager, nodes)) > 1:
            return True
        states = [node["Status"]["State"] for node in nodes if not is_manager(node)]
        try:
            has_heard = has_heard_from(sum(state in STATES_THAT_MAY_BE_UP for state in states))
        except OSError as error:
            # An engine that has just started may not have created the network's namespace yet.
            reason = str(error)
            return False
        reason = "this manager has not heard from every worker"
        return has_heard

    if not wait_until(manager, REJOIN_SECONDS, "the overlay networks to reach the other nodes", has_rejoined):
        advice = "Run 'digitalocean-swarm status' afterwards"
        say(manager, f"warning: its tasks may not reach other nodes: {reason}. {advice}")
