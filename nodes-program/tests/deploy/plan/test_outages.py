"""Which services are databases, which releases interrupt a site, and what a failure shows."""

import pytest
from helpers.cluster import Cluster, request, service

from client.excerpt import excerpt, fold
from deploy.model.facts import ImageConfig
from deploy.plan.health_checks import with_health_checks
from deploy.plan.operations import Action, Role
from deploy.plan.outages import outage_warnings

ROUTED = {"labels": {"traefik.http.routers.site.rule": "Host(`shop.example.com`)"}}
CHECK = {"test": ["CMD", "true"]}
FRONT = service(deploy=ROUTED, healthcheck=CHECK)
SHARED = {"DB_HOST": "db", "QUEUE_HOST": "own"}


def chain(**services):
    """Returns a request in which each service depends on the next. The image `built` is built."""
    keys = list(services)
    release = {key: {"depends_on": {other: "service_started"}} for key, other in zip(keys, keys[1:])}
    return request(services, release=release, built=["built", "built:2"])


def built(*mounts, **keys):
    return service(*mounts, image="built", **keys)


def at(volume, **keys):
    return {**service(**keys), "volumes": [{"type": "volume", "source": volume, "target": "/data"}]}


@pytest.mark.parametrize(
    ("asked", "role"),
    [
        (chain(own=service("uploads", deploy=ROUTED), db=service("rows")), Role.APPLICATION),
        (chain(front=service("code:ro", deploy=ROUTED), own=service("code")), Role.APPLICATION),
        (chain(front=FRONT, own=built("uploads"), db=service("rows")), Role.APPLICATION),
        (chain(front=FRONT, own=built("files")), Role.DATABASE),
        (chain(own=service("files")), Role.DATABASE),
        (chain(front=FRONT, own=service("files", deploy=ROUTED)), Role.DATABASE),
        (chain(front=service("dumps", deploy=ROUTED), own=service("dumps", "rows")), Role.DATABASE),
        (chain(nginx=FRONT, own=service("files"), db=service("rows")), Role.DATABASE),
        (chain(nginx=FRONT, own=service("files", environment={"URL": "postgres://far"})), Role.DATABASE),
        (chain(front=FRONT, own=at("replica", image="built"), db=at("primary")), Role.DATABASE),
        (chain(db=service("rows"), front=FRONT, own=built("files", environment=SHARED)), Role.DATABASE),
        (
            chain(db=service("rows"), front=FRONT, own=built("files", environment={"S3": "http://db"})),
            Role.DATABASE,
        ),
        (chain(ui=service("files:ro", deploy=ROUTED), front=FRONT, own=service("files")), Role.DATABASE),
        (
            chain(front=service("public", deploy=ROUTED), own=service("public", "files"), db=service()),
            Role.APPLICATION,
        ),
    ],
)
def test_a_service_with_data_is_an_application_only_on_evidence(asked, role):
    assert Cluster().plan(asked).services["shop_own"].role is role


@pytest.mark.parametrize("name", ["nginx", "proxy", "postgres", "db", "redis"])
def test_names_decide_nothing(name):
    def roles(key):
        asked = chain(**{key: service(deploy=ROUTED, image=key)}, own=service("files"))
        alone = chain(**{key: service("files", deploy=ROUTED, image=key)})
        return [plan.role for file in (asked, alone) for plan in Cluster().plan(file).services.values()]

    assert roles(name) == roles("x")


def checked(cluster, asked, has_health_check=False, **facts):
    for node in cluster.nodes:
        cluster.change(node, engine_version="29.0.0")
    plan = cluster.plan(asked, **facts)
    images = {
        own.spec.template.image: ImageConfig(has_health_check=has_health_check)
        for own in plan.services.values()
    }
    return with_health_checks(plan, cluster.swarm, images)


def warnings_of(key, listens=False, ports=(), **changes):
    cluster = Cluster()
    services = {"worker": service(), "nginx": FRONT, "web": built("uploads"), "db": service("rows")}
    cluster.deploy(chain(**services))
    services[key] = {**services[key], "image": "built:2" if key == "web" else "app:2", **changes}
    plan = checked(
        cluster, chain(**services), listening={f"shop_{key}": listens}, open_ports={f"shop_{key}": ports}
    )
    return " ".join(notice.text for notice in outage_warnings(chain(**services), plan, cluster.swarm))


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
    assert "interrupts the requests to shop_worker" in warnings_of("worker", listens=True)


@pytest.mark.parametrize(
    ("ports", "named"),
    [([3001], " on port 3001, "), ([80, 443], " on ports 80, 443, "), ([1, 2, 3, 4, 5], " 3 and 2 more, ")],
)
def test_an_outage_names_the_ports(ports, named):
    assert named in warnings_of("worker", listens=True, ports=ports)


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
    assert [round(own.spec.template.first_check_seconds) for own in plan.services.values()] == [1, 30]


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
        ["a.rb:2:in `check': no class (NameError)", *["\tfrom /app/boot.rb:1:in `step'"] * 30],
        ["the class is not defined", *["/app/boot.rb:1:in 'Kernel#require'"] * 30],
        ["[1a] ActionView::Template::Error (no asset):", *["[1a] 1: <html>"] * 30],
        ["java.lang.IllegalStateException: x", *["\tat a.B(B.java:1)"] * 80, "Caused by: y", "\t... 8 more"],
    ],
)
def test_an_excerpt_has_the_message_above_a_stack_trace(lines):
    shown = excerpt(fold([*(f"started {letter}" for letter in "abcdefghij"), *lines]), 7)
    assert lines[0] in shown
    assert len(shown) <= 7


def test_rubys_message_is_not_the_code_that_it_quotes():
    lines = ["a.rb:25:in `load': no constant (NameError)", "  raise error", "  ^^^^^", "\tfrom b.rb:31"]
    assert excerpt(fold(lines), 1) == lines[:1]
