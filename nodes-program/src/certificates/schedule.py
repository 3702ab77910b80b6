"""Decides when the proxy orders missing certificates again, and when it restarts to renew one.

Let's Encrypt allows five failures an hour for a name. It also pauses a name after 1,152 failures in a row, of
which it forgives one a day: https://letsencrypt.org/docs/rate-limits/
So the pause between retries doubles until it is a day long.
"""

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field, replace

DAY = 86400


@dataclass(frozen=True)
class Missing:
    """A host name without a certificate."""

    # The start of the name's series of retries.
    since: float
    # Whether its DNS record has ever pointed to the proxy. A name behind a CDN never does, but can succeed.
    has_led_here: bool = False


@dataclass(frozen=True)
class Schedule:
    missing: Mapping[str, Missing] = field(default_factory=dict)
    # Traefik cannot retry a single name, so all names share this time.
    retried_at: float = 0
    restarted_at: float = 0

    def observe(self, missing: Collection[str], leading_here: Collection[str], now: float) -> "Schedule":
        """Returns the schedule for the names that are missing now. A name's series starts again when the
        name first leads here, but only once, because a record may keep changing."""

        def entry_of(name: str) -> Missing:
            entry = self.missing.get(name, Missing(now))
            return Missing(now, True) if name in leading_here and not entry.has_led_here else entry

        return replace(self, missing={name: entry_of(name) for name in missing})

    def is_retry_due(self, first_pause: float, now: float) -> bool:
        def is_due(entry: Missing) -> bool:
            if entry.has_led_here and self.retried_at < entry.since:
                return True
            # Traefik has made the first attempt by itself, when it got the name's route.
            tried_at = max(self.retried_at, entry.since)
            return now - tried_at >= max(first_pause, min(tried_at - entry.since, DAY))

        return any(map(is_due, self.missing.values()))

    def may_restart(self, now: float) -> bool:
        """A restart interrupts all sites, and the renewal may fail again."""
        return now - self.restarted_at >= DAY


def is_nearly_expired(expiry: float, now: float) -> bool:
    """Returns whether Traefik's next daily renewal may come too late."""
    return expiry - now < DAY
