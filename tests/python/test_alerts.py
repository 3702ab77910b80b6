"""What the receiver of alerts hears."""

import ssl
import subprocess
import time
from types import SimpleNamespace

import pytest
from test_checks import with_history

from alerts.problems import advance, alerted, public_text
from checks.swarm import check_swarm
from checks.urls import certificate_problems
from checks.violation import Rule, Violation
from model.jobs import Triggers
from model.quorum import Quorum
from model.swarm import Swarm

RULES = {"r": Rule.RUNNING, "c": Rule.CRASH_LOOP, "j": Rule.JOB}


@pytest.mark.parametrize(
    ("seen", "heard"),
    [("rr.rr.", "000000"), ("rcr.c..r....", "001111111100"), ("j...", "1110"), ("rrrj", "0012")],
)
def test_a_lasting_problem_gives_one_alert_and_one_recovery(seen, heard):
    problems, counts = {}, ""
    for letter in seen:
        problems = advance(
            problems, Swarm([]), [Violation(RULES[letter], "web", "", "")] if letter in RULES else []
        )
        counts += str(len(alerted(problems)))
    assert counts == heard


def test_a_message_quotes_no_error_of_a_task():
    swarm = with_history([(9, "failed to mount: password=hunter2")] * 3, 1).swarm
    [found] = check_swarm(swarm, Quorum([]))
    assert "hunter2" in found.what and "hunter2" not in public_text(swarm, found)


def test_a_certificate_is_reported_before_it_ends(tmp_path):
    command = f"openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=a.org -days 20 -keyout {tmp_path}/key"
    der = ssl.PEM_cert_to_DER_cert(subprocess.check_output(command.split(), text=True))
    proxy = SimpleNamespace(certificate=lambda _: der)
    times = (time.time() + days * 86400 for days in (0, 10))
    assert [len(list(certificate_problems(proxy, "a.org", now, True))) for now in times] == [0, 1]


@pytest.mark.parametrize(
    ("cron", "hours"), [("0 * * * *", 2), ("0 0 * * *", 20), ("0 0 * * 1-5", 20), ("", 20)]
)
def test_when_a_run_is_stuck(cron, hours):
    assert Triggers(cron=cron).stuck_at(0) == hours * 3600
