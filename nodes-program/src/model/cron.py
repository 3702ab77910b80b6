"""Computes the due times of a cron expression. components/common/cron.ts validates it."""

from collections.abc import Iterator
from datetime import date, datetime, time, timedelta, timezone, tzinfo
from zoneinfo import ZoneInfo

RANGES = ((0, 59), (0, 23), (1, 31), (1, 12), (0, 6))
# The longest gap is that between two 29ths of February.
LONGEST_GAP_DAYS = 8 * 366


def zone_of(name: str) -> tzinfo:
    """Returns the time zone with this name. UTC works even on a host without time zone data."""
    return timezone.utc if name == "UTC" else ZoneInfo(name)


def values_of(field: str, minimum: int, maximum: int) -> set[int]:
    """Returns the numbers that a field of a cron expression matches, such as `1-5` or `*/10`."""
    values: set[int] = set()
    for part in field.split(","):
        span, _, step = part.partition("/")
        first, _, last = span.replace("*", f"{minimum}-{maximum}").partition("-")
        # `5-20` ends at 20, `5/10` runs up to the maximum, and `5` is a single value.
        end = int(last) if last else max(maximum, int(first)) if step else int(first)
        values.update(range(int(first), end + 1, int(step or 1)))
    return values


def due_times(cron: str, zone_name: str, after: float) -> Iterator[float]:
    """Yields the Unix times after `after`, in order. A time that the start of summer time skips is due an
    hour later. A time that its end repeats is due once, unless the job runs every hour."""
    fields = cron.split()
    zone = zone_of(zone_name)
    minutes, hours, days, months, weekdays = (
        values_of(text, *bounds) for text, bounds in zip(fields, RANGES)
    )
    # If both day fields are restricted, either may match.
    combine = all if {"*", "*/1"} & {*fields[2].split(","), *fields[4].split(",")} else any

    def times_on(day: date) -> Iterator[float]:
        """Yields the due times of a day. An hourly job is also due in the hour that a clock change
        repeats."""
        for local in (
            datetime.combine(day, time(hour, minute), zone) for hour in hours for minute in minutes
        ):
            yield local.timestamp()
            if len(hours) == 24:
                yield max(local.timestamp(), local.replace(fold=1).timestamp())

    # Begin a little earlier, because summer time can move a due time past midnight.
    start = datetime.fromtimestamp(after - 7200, zone).date()
    for day in (start + timedelta(offset) for offset in range(LONGEST_GAP_DAYS)):
        # Sunday is both 0 and 7.
        is_weekday = bool({day.isoweekday(), day.isoweekday() % 7} & weekdays)
        if day.month in months and combine([day.day in days, is_weekday]):
            for due in sorted(set(times_on(day))):
                if due > after:
                    yield (after := due)
