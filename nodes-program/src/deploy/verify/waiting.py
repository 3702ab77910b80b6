"""The loop in which a deployment waits for URLs."""

import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import TypeVar

from deploy.console import Console

PAUSE_SECONDS = 0.3
# After this long, the progress says what the deployment waits for.
SLOW_SECONDS = 3

Item = TypeVar("Item")
Problem = TypeVar("Problem")


def overdue_problems(
    console: Console,
    pending: Sequence[Item],
    problems_of: Callable[[Sequence[Item]], Mapping[Item, Problem]],
    timeout_for: Callable[[Item, Problem], float],
    progress: Callable[[Item, Problem, float], str],
    poll: Callable[[], None],
) -> Iterator[Mapping[Item, Problem]]:
    """Checks the pending items repeatedly, until each has passed once or has timed out. Yields the items that
    time out, with their problems. `progress` returns the message to print during the wait."""
    start = time.monotonic()
    # A URL's symptom may alternate, as between 502 and 503.
    announced: set[str] = set()
    while problems := problems_of(pending):
        seconds = time.monotonic() - start
        poll()
        limits = {item: timeout_for(item, problem) for item, problem in problems.items()}
        if overdue := {item: problem for item, problem in problems.items() if seconds >= limits[item]}:
            yield overdue

        pending = [item for item in problems if item not in overdue]
        for item in pending[:1]:
            text = progress(item, problems[item], limits[item])
            if seconds > SLOW_SECONDS and text not in announced:
                console.say(text)
                announced.add(text)
            time.sleep(PAUSE_SECONDS)
