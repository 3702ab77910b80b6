"""Measures for how long the checks of a deployment have seen each URL fail."""

import time
from collections.abc import Collection, Iterator


class Downtime:
    def __init__(self) -> None:
        # By URL: the monotonic times at which the first failed request was sent, and the last one ended.
        self.periods: dict[str, tuple[float, float]] = {}

    def add_failure(self, url: str, sent_at: float) -> None:
        """Call this as soon as a request has failed."""
        start = self.periods[url][0] if url in self.periods else sent_at
        self.periods[url] = (start, time.monotonic())

    def notes(self, urls: Collection[str]) -> Iterator[str]:
        """Yields a note that says for how long each of `urls` has failed."""
        for url, (start, end) in sorted(self.periods.items()):
            if url in urls and (seconds := round(end - start)):
                yield f"{url} was seen to fail for {seconds} s after the services were updated"
