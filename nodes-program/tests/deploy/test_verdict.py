"""When a release judges its URLs, and in which order it restores its services."""

from itertools import count

import pytest
from helpers.cluster import APPLICATION, service
from helpers.timed_release import TimedRelease, version_of

from deploy.apply.failures import FailureDetector, Reason

JOB = 170
CHECKED = {"healthcheck": {"test": ["CMD", "true"]}}
AFTER_WEB = {"worker": ["web"]}


def server(*mounts, order="start-first", grace="5m", replicas=1, **keys):
    deploy = {"update_config": {"order": order}, "labels": APPLICATION}
    return service(*mounts, replicas=replicas, deploy=deploy, stop_grace_period=grace, **keys)


def site(*mounts, **keys):
    return server(*mounts, ports=[{"target": 80, "published": 80}], **CHECKED, **keys)


def is_broken(_, task):
    return 500 if version_of(task) == 2 else 200


def works(*_):
    return 200


def needs_new(key, status=500):
    """Returns a site whose version 2 works only with version 2 of another service."""
    return lambda release, task: status if version_of(task) == 2 and release.versions(key) != {2} else 200


def assert_rolled_back_in_time(release):
    error = release.run()
    assert "The stack was rolled back" in error
    assert "https://shop responds with 500, but it worked" in error
    assert 10 <= release.broken_seconds <= 15
    assert all(release.versions(key) == {1} for key in release.services)


@pytest.mark.parametrize("needs", [{}, AFTER_WEB], ids=["independent", "after web"])
@pytest.mark.parametrize("mounts", [[], ["uploads"]], ids=["plain", "with uploads"])
@pytest.mark.parametrize("order", ["start-first", "stop-first"])
@pytest.mark.parametrize("replicas", [1, 2])
def test_a_draining_worker_delays_neither_the_verdict_nor_the_site(
    monkeypatch, replicas, order, mounts, needs
):
    services = {"web": site(*mounts, replicas=replicas), "worker": server(*mounts, order=order)}
    release = TimedRelease(monkeypatch, services, is_broken, {("worker", 1): JOB}, {"web": 2}, needs=needs)

    assert_rolled_back_in_time(release)
    if order == "stop-first" and mounts:
        assert "worker" not in release.overlaps
    else:
        assert release.now < JOB


@pytest.mark.parametrize("mounts", [[], ["uploads"]], ids=["plain", "with uploads"])
def test_a_rollback_starts_no_stop_first_worker_beside_the_draining_one(monkeypatch, mounts):
    services = {"web": site(), "worker": server(*mounts, order="stop-first", grace="40s")}
    release = TimedRelease(monkeypatch, services, is_broken, {("worker", 1): 35})

    assert_rolled_back_in_time(release)
    assert "worker" not in release.overlaps


@pytest.mark.parametrize("order", ["start-first", "stop-first"])
def test_the_site_is_restored_before_a_new_worker_that_has_begun_a_job(monkeypatch, order):
    services = {"jobs": server("uploads", order=order), "web": site("uploads")}
    release = TimedRelease(monkeypatch, services, is_broken, {("jobs", 2): JOB})

    assert_rolled_back_in_time(release)
    restored = [key for now, key, version, replicas in release.updates if now and version == 1 and replicas]
    assert restored == ["web", "jobs"]
    assert ("jobs" in release.overlaps) == (order == "start-first")


def test_the_draining_tasks_of_the_site_itself_delay_nothing(monkeypatch):
    release = TimedRelease(monkeypatch, {"web": site()}, is_broken, {("web", 1): JOB, ("web", 2): JOB})
    assert_rolled_back_in_time(release)
    assert release.now < 30


def test_a_stop_first_site_is_judged_while_its_last_old_replica_drains(monkeypatch):
    services = {"web": site(order="stop-first", replicas=2)}
    assert_rolled_back_in_time(TimedRelease(monkeypatch, services, is_broken, {("web", 1): JOB}))


@pytest.mark.parametrize("cause", ["URL", "service"])
def test_a_failure_without_a_rollback_leaves_no_worker_stopped(monkeypatch, cause):
    services = {"web": site(), "worker": server("uploads", order="stop-first")}
    release = TimedRelease(monkeypatch, services, is_broken, {("worker", 1): JOB})
    if cause == "service":
        reasons = {"shop_web": Reason.NOT_RESTARTED}
        monkeypatch.setattr(FailureDetector, "permanent_failure_reason", lambda _, name: reasons.get(name))

    assert "Nothing was rolled back" in release.run(rollback=False)
    assert release.updates[-1] == (JOB, "worker", 2, 1)


@pytest.mark.parametrize("version", [2, 3])
def test_a_worker_that_drains_since_an_earlier_release_delays_nothing(monkeypatch, version):
    services = {"web": site(), "worker": server()}
    release = TimedRelease(monkeypatch, services, is_broken, {("worker", 1): 1000})
    assert release.run()

    # Only the first worker has a job.
    release.idle.update(task.id for task in release.running("worker"))
    release.broken_seconds = 0
    assert bool(release.run(version)) == (version == 2)
    assert release.broken_seconds <= 15
    assert release.now < 60


@pytest.mark.parametrize("needs", [{}, {"api": ["web"]}], ids=["independent", "after web"])
@pytest.mark.parametrize("mounts", [[], ["rows"]], ids=["plain", "with data"])
@pytest.mark.parametrize("order", ["start-first", "stop-first"])
@pytest.mark.parametrize("status", [500, 502, 404])
def test_a_site_may_fail_until_its_backend_is_updated(monkeypatch, status, order, mounts, needs):
    services = {"web": site(), "api": server(*mounts, order=order, **CHECKED)}
    respond = needs_new("api", status)
    release = TimedRelease(monkeypatch, services, respond, {("api", 1): JOB}, {"api": 70}, ["api"], needs)
    assert release.run() == ""


@pytest.mark.parametrize("needs", [{}, AFTER_WEB], ids=["independent", "after web"])
def test_a_site_may_fail_until_a_slow_worker_has_started(monkeypatch, needs):
    services = {"web": site(), "worker": server(**CHECKED)}
    release = TimedRelease(monkeypatch, services, needs_new("worker"), boots={"worker": 70}, needs=needs)
    assert release.run() == ""


@pytest.mark.parametrize(("mount", "status"), [("files:ro", 500), ("files", 502)], ids=["files", "socket"])
def test_a_site_may_fail_until_a_backend_without_a_port_is_updated(monkeypatch, mount, status):
    services = {"web": site(mount), "app": server("files", order="stop-first", **CHECKED)}
    assert TimedRelease(monkeypatch, services, needs_new("app", status), {("app", 1): JOB}).run() == ""


def test_a_worker_that_depends_on_the_site_is_not_taken_for_its_missing_backend(monkeypatch):
    def respond(_, task):
        return 503 if version_of(task) == 2 else 200

    services = {"web": site("uploads"), "worker": server("uploads", order="stop-first")}
    release = TimedRelease(monkeypatch, services, respond, {("worker", 1): JOB}, needs=AFTER_WEB)
    assert "The stack was rolled back" in release.run()
    assert release.broken_seconds < JOB


def test_the_routes_are_checked_after_a_backend_with_no_replicas_has_stopped(monkeypatch):
    services = {"web": site(environment={"API": "http://api:8000"}), "api": server()}
    release = TimedRelease(monkeypatch, services, works, {("api", 1): JOB}, listening=["api"])
    release.services["api"] = server(replicas=0)

    assert release.run() == ""
    first, last = release.route_checks
    assert first < JOB <= last


def test_each_replica_gets_its_time_to_warm_up(monkeypatch):
    def respond(release, task):
        return 500 if task.id in release.since and release.now < release.since[task.id] + 1 + 8 else 200

    release = TimedRelease(monkeypatch, {"web": site(replicas=6)}, respond)
    assert release.run() == ""


def test_a_worker_that_starts_after_the_verdict_can_still_fail_the_release(monkeypatch):
    def respond(release, _):
        return 500 if release.versions("worker") == {2} else 200

    services = {"web": site("uploads"), "worker": server("uploads", order="stop-first"), "mailer": server()}
    drains = {("worker", 1): 40, ("mailer", 1): JOB}
    assert_rolled_back_in_time(TimedRelease(monkeypatch, services, respond, drains))


@pytest.mark.parametrize("breaks", [False, True])
def test_a_url_that_has_failed_only_sometimes_is_judged_again_after_a_late_worker(monkeypatch, breaks):
    requests = count()

    def respond(release, task):
        if breaks and release.versions("worker") == {2}:
            return 500
        return 500 if version_of(task) == 2 and next(requests) % 3 == 0 else 200

    services = {"web": site("uploads"), "worker": server("uploads", order="stop-first")}
    release = TimedRelease(monkeypatch, services, respond, {("worker", 1): JOB})
    error = release.run()
    assert "The stack was rolled back" in error if breaks else (error, release.now) == ("", JOB + 1 + 5)


@pytest.mark.parametrize(("order", "seconds"), [("start-first", 1 + JOB), ("stop-first", JOB + 1 + 5)])
def test_a_good_release_ends_when_its_worker_has_drained(monkeypatch, order, seconds):
    services = {"web": site("uploads"), "worker": server("uploads", order=order)}
    release = TimedRelease(monkeypatch, services, works, {("worker", 1): JOB})

    assert release.run() == ""
    assert release.now == seconds
    assert release.versions("worker") == {2}


@pytest.mark.parametrize(
    ("order", "error"),
    [
        ("start-first", "an old task has not stopped"),
        ("stop-first", "writes to shop_uploads has not stopped"),
    ],
)
def test_the_wait_for_a_draining_task_is_bounded(monkeypatch, order, error):
    services = {"web": site(), "worker": server("uploads", order=order, grace="1m")}
    assert error in TimedRelease(monkeypatch, services, works, {("worker", 1): 10_000}).run()
