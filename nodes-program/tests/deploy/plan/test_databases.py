"""A release leaves databases alone, and gives them sound advice."""

import pytest
from helpers.cluster import Cluster, actions, request, service

from deploy.inspect.anonymous_volumes import new_volume_warnings
from deploy.model.facts import ImageConfig, Lookup
from deploy.plan.health_checks import INITIALIZATION_PERIOD, with_health_checks
from deploy.plan.operations import Action

DIGEST = "sha256:1"


def deploy(cluster, image, digest=DIGEST, redeploy="", **keys):
    asked = request({"a": service("rows", image=image, **keys)}, redeploy=redeploy)
    return actions(cluster.deploy(asked, lookups={image: Lookup(digest)}))["a"]


@pytest.mark.parametrize(
    ("image", "changes", "action"),
    [
        ("host:5000/app:2", {}, Action.KEEP),
        ("host:5000/app", {}, Action.KEEP),
        ("host:5000/app:2", {"digest": "sha256:2"}, Action.RESTART),
        ("host:5000/app:2", {"redeploy": "1"}, Action.RESTART),
        ("host:5000/app:2", {"user": "1000"}, Action.RESTART),
        ("host:5001/app:2", {}, Action.RESTART),
    ],
)
def test_only_a_new_tag_of_the_same_image_restarts_nothing(image, changes, action):
    cluster = Cluster()
    deploy(cluster, "host:5000/app:1")
    assert deploy(cluster, image, **changes) is action
    assert cluster.services["shop_a"].spec.template.image.startswith(f"{image}@") == (
        action is Action.RESTART
    )
    assert deploy(cluster, image, **changes) is Action.KEEP


@pytest.mark.parametrize("version", ["20.10.0", "29.0.0"])
@pytest.mark.parametrize("check", [{}, {"start_period": "10s"}, {"interval": "1s"}])
def test_a_health_check_spares_a_database_on_a_new_volume(version, check):
    cluster = Cluster()
    for node in cluster.nodes:
        cluster.change(node, engine_version=version)

    def start_period(image):
        asked = request({"a": service("rows", image=image, healthcheck={"test": ["CMD", "true"], **check})})
        plan = with_health_checks(cluster.plan(asked), cluster.swarm, {image: ImageConfig()})
        cluster.deploy(asked)
        cluster.run(plan.services["shop_a"].spec)
        assert actions(cluster.plan(asked))["a"] is Action.KEEP
        return plan.services["shop_a"].spec.template.container["Healthcheck"].get("StartPeriod")

    assert start_period("app:1") == INITIALIZATION_PERIOD
    assert start_period("app:2") != INITIALIZATION_PERIOD


POSTGRES = ImageConfig(["/var/lib/postgresql"], environment=["PGDATA=/var/lib/postgresql/18/docker"])
MONGO = ImageConfig(["/data/configdb", "/data/db"])


@pytest.mark.parametrize(
    ("image", "target", "keys", "has_data", "advice"),
    [
        (POSTGRES, "/var/lib/postgresql/18/docker", {}, True, None),
        (POSTGRES, "/var/lib/postgresql/18/", {}, False, None),
        (
            POSTGRES,
            "/var/lib/postgresql/data",
            {"environment": {"PGDATA": "/var/lib/postgresql/data/pg"}},
            True,
            None,
        ),
        (POSTGRES, "/var/lib/postgresql/data", {}, False, "move"),
        (POSTGRES, "/var/lib/postgresql/data", {}, True, "add"),
        (MONGO, "/data/db", {}, True, None),
        (MONGO, "/data/db", {"command": ["mongod", "--configsvr"]}, True, "add"),
        (MONGO, "/backups", {}, True, "add"),
    ],
)
def test_the_advice_for_a_volume_of_the_image(image, target, keys, has_data, advice):
    cluster = Cluster()
    asked = request(
        {"a": {**service(**keys), "volumes": [{"type": "volume", "source": "a", "target": target}]}}
    )
    plan = cluster.deploy(asked) if has_data else cluster.plan(asked)
    warnings = new_volume_warnings(plan.services["shop_a"].spec, image, cluster.swarm)
    assert ["move" if "moved to" in notice.text else "add" for notice in warnings] == [advice] * bool(advice)
