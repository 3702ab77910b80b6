"""A service that waits for its migration is an application. A database that waits for a one-off is not."""

from dataclasses import replace
from typing import Any

import pytest
from helpers.cluster import Cluster, request, service
from helpers.shop import Shop, released

from deploy.plan.operations import Role
from deploy.plan.outages import outage_warnings
from shared.service_labels import ROLE_LABEL

Json = dict[str, Any]

ROUTED = {"labels": {"traefik.http.routers.site.rule": "Host(`shop.example.com`)"}}
URL = {"DATABASE_URL": "postgres://shop:s3cret@store:5432/shop"}
BUILT = ["own:1", "own:2", "same-sources:1", "other-sources:1"]
SOURCES = {"own:1": "a", "same-sources:1": "a", "other-sources:1": "b"}


def one_off(*needs: str) -> Json:
    return {"lifecycle": "one-off", "depends_on": dict.fromkeys(needs, "service_started")}


RELEASE = {
    "front": {"depends_on": {"own": "service_started"}},
    "own": {"depends_on": {"step": "service_completed_successfully"}},
    "step": one_off("store"),
}


def stack(version: int = 1, **changes: Json) -> Json:
    """Returns services of which each waits for the next. `step` is a one-off."""
    return {
        "front": service(deploy=ROUTED),
        "own": own(version),
        "step": service(image=f"own:{version}"),
        "store": service("rows", image="store:1"),
        **changes,
    }


def own(version: int = 1, **keys: object) -> Json:
    return service("files", image=f"own:{version}", **keys)


def role_of(services: Json, **release: Json) -> Role:
    asked = request(services, release={**RELEASE, **release}, built=BUILT, sources=SOURCES)
    return Cluster().plan(asked).services["shop_own"].role


@pytest.mark.parametrize(
    "changes",
    [
        pytest.param({}, id="the migration has its image"),
        pytest.param({"own": own(deploy=ROUTED)}, id="it also has a route"),
        pytest.param({"step": service(image="same-sources:1")}, id="the migration has its sources"),
        pytest.param({"own": own(environment=URL), "step": service(image="flyway")}, id="a migration tool"),
        pytest.param({"own": own(environment=URL), "step": own()}, id="the migration has all its settings"),
        pytest.param(
            {"own": own(environment={"URL": "jdbc:mysql://store/shop"}), "step": service(image="flyway")},
            id="a JDBC URL",
        ),
        pytest.param({"own": own(environment={"DB_HOST": "store"}), "step": own()}, id="a host variable"),
        pytest.param(
            {"step": service(image="own:1", environment={"API_URL": "http://own:3000"})},
            id="the migration shares a variable that names it",
        ),
    ],
)
def test_a_service_that_waits_for_its_migration_is_an_application(changes: Json) -> None:
    assert role_of(stack(**changes)) is Role.APPLICATION


def test_several_one_offs_may_lie_between_an_application_and_its_database() -> None:
    services = stack(first=service(image="own:1"))
    assert role_of(services, step=one_off("first"), first=one_off("store")) is Role.APPLICATION


@pytest.mark.parametrize(
    "changes",
    [
        pytest.param({"step": service(image="mc")}, id="a tool creates its bucket"),
        pytest.param({"step": service(image="other-sources:1")}, id="a built tool creates its bucket"),
        pytest.param(
            {"own": own(deploy=ROUTED, environment={"S3": "http://store:9000"}), "step": service(image="mc")},
            id="it has a route, and names the object store",
        ),
        pytest.param({"step": own()}, id="its own image restores its files"),
        pytest.param(
            {"own": own(environment={"URL": "postgres://far/shop"}), "step": service(image="mc")},
            id="it names another database",
        ),
        pytest.param(
            {
                "own": own(environment={**URL, "CACHE": "redis://own"}),
                "step": service(image="chown"),
            },
            id="it shares an env file with its clients",
        ),
        pytest.param(
            {"own": service("files", image="redis", environment=URL), "step": service(image="redis")},
            id="its image is pulled",
        ),
    ],
)
def test_a_database_that_waits_for_a_one_off_stays_a_database(changes: Json) -> None:
    assert role_of(stack(**changes)) is Role.DATABASE


def test_a_replica_stays_a_database() -> None:
    primary = service(image="store:1")
    primary["volumes"] = [{"type": "volume", "source": "rows", "target": "/mnt/files"}]
    assert role_of(stack(own=own(environment=URL), store=primary)) is Role.DATABASE


def test_a_one_off_without_a_server_shows_nothing() -> None:
    assert role_of(stack(own=own(environment=URL)), step=one_off()) is Role.DATABASE


def test_a_service_that_is_migrated_stays_a_database() -> None:
    assert role_of(stack(migrate=service()), migrate=one_off("own")) is Role.DATABASE

    index = stack(own=own(environment=URL), step=service(image="flyway"), migrate=service())
    assert role_of(index, migrate=one_off("own")) is Role.DATABASE


def test_a_database_that_now_names_a_server_directly_is_not_rolled_back() -> None:
    shop = Shop()
    direct = {"depends_on": {"step": "service_completed_successfully", "store": "service_started"}}
    for version, release in ((1, RELEASE), (2, {**RELEASE, "own": direct})):
        shop.release(stack(own=own(version), step=service(image="mc")), release=release, built=BUILT)
    shop.exit("shop_step")
    as_database(shop)
    assert list(shop.roll_back().undecided) == ["shop_own"]


def two_releases() -> Shop:
    shop = released(stack(1), stack(2), release=RELEASE, built=BUILT)
    shop.exit("shop_step")
    return shop


def as_database(shop: Shop, **changes: object) -> None:
    """Changes the record of the first release to what version 0.13.0 stored."""
    record = shop.history[0]
    old = replace(
        record.services["shop_own"],
        role="DATABASE",
        is_application=False,
        depends_only_on_migration=None,
        **changes,
    )
    shop.history[0] = replace(record, services={**record.services, "shop_own": old})


def test_a_rollback_takes_the_application_back() -> None:
    assert two_releases().roll_back().changes == ["shop_own: image"]


def test_a_release_that_took_the_application_for_a_database_is_restored() -> None:
    shop = two_releases()
    as_database(shop)

    rollback = shop.roll_back()
    assert (rollback.changes, rollback.record.summary.partial) == (["shop_own: image"], [])
    assert not [warning for warning in rollback.plan.warnings if "present files" in warning.text]


@pytest.mark.parametrize("changes", [{"needs": []}, {"needs": ["shop_step"]}, {"is_built": False}])
def test_a_release_in_which_the_service_was_different_still_counts(changes: Json) -> None:
    shop = two_releases()
    as_database(shop, **changes)
    assert list(shop.roll_back().undecided) == ["shop_own"]


def test_a_database_that_has_lost_its_clients_is_not_rolled_back() -> None:
    shop = Shop()
    for version, release in ((1, RELEASE), (2, {**RELEASE, "front": {}})):
        services = stack(own=own(version, deploy=ROUTED), step=service(image="mc"))
        shop.release(services, release=release, built=BUILT)
    shop.exit("shop_step")
    assert list(shop.roll_back().undecided) == ["shop_own"]


def outage_of(**keys: object) -> str:
    """Returns the warning about a release of a service whose role the compose file does not show."""
    first, second = (
        request(stack(own=own(version, **keys), step=service(image="tool")), release=RELEASE, built=BUILT)
        for version in (1, 2)
    )
    cluster = Cluster()
    cluster.deploy(first)
    plan = cluster.plan(second)
    assert not plan.refusals
    return " ".join(warning.text for warning in outage_warnings(second, plan, cluster.swarm))


def test_the_warning_about_a_possible_database_names_the_settings_that_end_it() -> None:
    for text in (
        f"`{ROLE_LABEL}: application`",
        "`deploy.update_config.order: start-first`",
        "`healthcheck`",
    ):
        assert text in outage_of()

    advised = {"labels": {ROLE_LABEL: "application"}, "update_config": {"order": "start-first"}}
    assert outage_of(deploy=advised, healthcheck={"test": ["CMD", "true"]}) == ""


def test_a_declared_database_is_not_advised_to_be_an_application() -> None:
    warning = outage_of(deploy={"labels": {ROLE_LABEL: "database"}})
    assert "interrupts" in warning and ROLE_LABEL not in warning
