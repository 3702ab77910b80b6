"""A job gets its new version last, but does not wait for a draining worker, and is rolled back too."""

import pytest
from helpers.cluster import service
from helpers.timed_release import TimedRelease

from shared.service_labels import JOB_LABEL

SERVICES = {
    "web": service(),
    "worker": service(stop_grace_period="100s"),
    "job": service(deploy={"labels": {JOB_LABEL: "{}"}}),
}


def updates_of_job(release):
    return [(time, version) for time, key, version, _ in release.updates if key == "job"]


@pytest.mark.parametrize("needs", [{}, {"job": ["web"]}])
def test_a_job_waits_for_the_site_but_not_for_a_draining_worker(monkeypatch, needs):
    timing = {"drains": {("worker", 1): 50}, "boots": {"web": 10}}
    release = TimedRelease(monkeypatch, SERVICES, lambda *_: 200, needs=needs, **timing)

    assert release.run() == ""
    [(time, _)] = updates_of_job(release)
    assert 10 < time < 50


def test_a_job_is_rolled_back_with_a_site_that_fails(monkeypatch):
    release = TimedRelease(
        monkeypatch, SERVICES, lambda _, task: 500 if "app:2" in task.template.image else 200
    )

    assert "was rolled back" in release.run()
    assert [version for _, version in updates_of_job(release)] == [2, 1]
