"""Which services are databases, which releases interrupt a site, and what a failure shows."""

import pytest
from cluster import Cluster, request, service

from client.logs import excerpt
from deploy.model.facts import ImageConfig
from deploy.plan.health_checks import with_health_checks
from deploy.plan.operations import Action, Role
from deploy.plan.outages import outage_warnings

ROUTED = {"labels": {"traefik.http.routers.site.rule": "Host(`shop.example.com`)"}}
CHECK = {"test": ["CMD", "true"]}
FRONT = service(deploy=ROUTED, healthcheck=CHECK)
SHARED = {"DB_HOST": "db", "QUEUE_HOST": "own"}


def chain(**services):
    """Returns a request in which each service depends on the next."""
    keys = list(services)
    release = {key: {"depends_on": {other: "service_started"}} for key, other in zip(keys, keys[1:])}
    return request(services, release=release)


def at(folder):
    return {**service(), "volumes": [{"type": "volume", "source": "own", "target": folder}]}


@pytest.mark.parametrize(
    ("asked", "role"),
    [
        (chain(nginx=FRONT, own=service("uploads")), Role.APPLICATION),
        (chain(front=FRONT, own=service("uploads"), db=service("rows")), Role.APPLICATION),
        (chain(front=FRONT, own=service("uploads", environment={"URL": "postgres://far"})), Role.APPLICATION),
        (chain(front=FRONT, own=service("files")), Role.DATABASE),
        (chain(nginx=FRONT, own=at("/var/lib/postgresql/data")), Role.DATABASE),
        (chain(nginx=FRONT, own=service("files", image="quay.io/minio/minio:1")), Role.DATABASE),
        (chain(front=FRONT, own=at("/mnt/rows"), db=service("rows")), Role.DATABASE),
        (chain(db=service("rows"), front=FRONT, own=service("files", environment=SHARED)), Role.DATABASE),
    ],
)
def test_a_service_with_data_is_a_backend_only_on_evidence(asked, role):
    assert Cluster().plan(asked).services["shop_own"].role is role


def checked(cluster, asked, has_health_check=False):
    for node in cluster.nodes:
        cluster.change(node, engine_version="29.0.0")
    plan = cluster.plan(asked)
    images = {
        own.spec.template.image: ImageConfig(has_health_check=has_health_check)
        for own in plan.services.values()
    }
    return with_health_checks(plan, cluster.swarm, images)


def warnings_of(key, **changes):
    cluster = Cluster()
    services = {"worker": service(), "nginx": FRONT, "web": service("uploads"), "db": service("rows")}
    cluster.deploy(chain(**services))
    services[key] = {**services[key], "image": "app:2", **changes}
    return " ".join(
        notice.text for notice in outage_warnings(checked(cluster, chain(**services)), cluster.swarm)
    )


def test_an_outage_is_announced_with_the_safe_edits():
    for word in (
        "this release of services.web interrupts",
        "a `healthcheck`",
        "start-first",
        "embedded database",
    ):
        assert word in warnings_of("web")
    assert "interrupts" in warnings_of("db")
    assert "start-first" not in warnings_of("db")


@pytest.mark.parametrize(
    ("key", "changes"),
    [
        ("worker", {}),
        ("nginx", {}),
        ("web", {"deploy": {"update_config": {"order": "stop-first"}}}),
        ("web", {"deploy": {"replicas": 2}, "healthcheck": CHECK}),
    ],
)
def test_other_releases_get_no_warning(key, changes):
    assert warnings_of(key, **changes) == ""


def test_the_health_check_of_an_image_counts_from_the_next_change_on():
    cluster = Cluster()
    first, second = (chain(web=service(deploy=ROUTED, image=image)) for image in ("app:1", "app:2"))
    cluster.deploy(first)
    assert not checked(cluster, first, True).services["shop_web"].spec.starts_first
    cluster.run(checked(cluster, second, True).services["shop_web"].spec)
    again = cluster.plan(second).services["shop_web"]
    assert (again.action, again.spec.starts_first) == (Action.KEEP, True)


def test_a_new_database_is_first_checked_after_its_interval():
    plan = checked(Cluster(), chain(web=FRONT, db=service("rows", healthcheck=CHECK)))
    assert [round(own.spec.template.first_check_seconds) for own in plan.services.values()] == [1, 0]


@pytest.mark.parametrize(
    "lines",
    [
        ["ModuleNotFoundError: No module named 'x'", *["stopping"] * 12],
        [
            "Error: Cannot find module 'x'",
            "Require stack:",
            *["- /a.js"] * 9,
            *["    at f (a.js)"] * 10,
            *["  a,"] * 12,
        ],
        ["java.lang.IllegalStateException: x", *["\tat a.B(B.java:1)"] * 80, "Caused by: y", "\t... 8 more"],
    ],
)
def test_an_excerpt_has_the_message_above_a_stack_trace(lines):
    shown = excerpt([*["started"] * 20, *lines], 10)
    assert lines[0] in shown
    assert len(shown) <= 12
