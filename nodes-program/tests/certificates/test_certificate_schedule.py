from dataclasses import replace

import pytest

from certificates.schedule import DAY, Schedule

START = 1_800_000_000


def retries(days, first_pause=720, leads_here=lambda _minute: False):
    """Returns the minutes at which the timer retries a name that never gets its certificate."""
    schedule = Schedule()
    minutes = []
    for minute in range(days * 1440):
        now = START + 60 * minute
        schedule = schedule.observe(["a"], ["a"] * leads_here(minute), now)
        if schedule.is_retry_due(first_pause, now):
            schedule = replace(schedule, retried_at=now)
            minutes.append(minute)
    return minutes


def test_the_pause_doubles_up_to_a_day():
    assert retries(4) == [12, 24, 48, 96, 192, 384, 768, 1536, 2976, 4416]


def test_retry_seconds_sets_the_first_pause():
    assert retries(1, 10)[:4] == [1, 2, 4, 8]
    assert retries(3, DAY) == [1440, 2880]


def test_a_name_is_retried_as_soon_as_it_leads_here():
    minutes = retries(22, leads_here=lambda minute: minute >= 30_000)
    assert [minute - 30_000 for minute in minutes if minute >= 30_000][:3] == [0, 12, 24]


@pytest.mark.parametrize("first_pause", [10, 720])
@pytest.mark.parametrize("leads_here", [lambda _: False, lambda _: True, lambda minute: minute % 2])
def test_lets_encrypt_forgives_all_but_a_few_failures(first_pause, leads_here):
    days = 60
    assert days <= len(retries(days, first_pause, leads_here)) < days + 15


def test_a_name_that_has_its_certificate_is_forgotten():
    schedule = Schedule().observe(["a"], [], START).observe([], [], START + 60)
    assert not schedule.is_retry_due(720, START + DAY)
