"""What `rollback` does with a job or service that shares its image with a database."""

from dataclasses import replace

import pytest
from helpers.cluster import service
from helpers.shop import released, web

from deploy.model.facts import Facts
from deploy.plan.rollback import Choices, plan_rollback
from shared.service_labels import JOB_LABEL, ROLE_LABEL


def upgraded(db=None, client=None, images=("db:1", "db:2"), **fields):
    """db, client: the labels of these services."""
    versions = (
        {
            **web(number),
            "db": service("rows", image=image, deploy={"labels": db or {}}),
            "dump": service("dumps", image=image, deploy={"labels": {JOB_LABEL: "{}"}}),
            "client": service(image=image, command=f"run {number}", deploy={"labels": client or {}}),
        }
        for number, image in enumerate(images)
    )
    return released(*versions, release={"dump": {"lifecycle": "one-off"}}, **fields)


def including_db(shop):
    swarm = replace(shop.swarm, external_contents={"configs": shop.configs})
    return plan_rollback("shop", swarm, Facts(), shop.history, Choices(included=["shop_db"]))


def changed(rollback):
    return [line.partition(":")[0].removeprefix("shop_") for line in rollback.changes]


def test_they_stay_with_the_database():
    rollback = upgraded().roll_back()
    assert (changed(rollback), list(rollback.undecided)) == (["web"], ["shop_db"])
    assert [line.partition(",")[0] for line in rollback.stays] == ["shop_client", "shop_db", "shop_dump"]


def test_include_takes_them_back_together_and_warns_only_of_the_database():
    rollback = including_db(upgraded())
    assert changed(rollback) == ["client", "db", "dump", "web"]
    assert ["shop_db" in warning.text for warning in rollback.plan.warnings] == [True]


@pytest.mark.parametrize("settings", [{"client": {ROLE_LABEL: "application"}}, {"images": ["db:1", "db:1"]}])
def test_a_service_goes_back_if_it_is_an_application_or_the_image_is_unchanged(settings):
    assert changed(upgraded(**settings).roll_back()) == ["client", "web"]


def test_staying_with_a_declared_database_is_not_partial():
    rollback = upgraded({ROLE_LABEL: "database"}, built=["db:1", "db:2"]).roll_back()
    assert (changed(rollback), rollback.record.summary.partial) == (["web"], [])
    assert "--include" not in "".join(rollback.stays)


def test_completing_a_partial_rollback_takes_them_back_too():
    shop = upgraded(built=["db:1", "db:2"])
    assert shop.roll_back().record.summary.partial == ["shop_db"]
    assert changed(including_db(shop)) == ["client", "db", "dump"]


def test_an_application_and_its_worker_with_uploads_get_no_warning_about_a_database():
    versions = (
        {
            "db": service("rows", image="db:1"),
            "site": service("uploads", image=image),
            "worker": service("uploads", image=image),
        }
        for image in ("app:1", "app:2")
    )
    release = {key: {"depends_on": {"db": "service_started"}} for key in ("site", "worker")}
    rollback = released(*versions, release=release, built=["app:1", "app:2"]).roll_back()
    assert changed(rollback) == ["site", "worker"]
    assert [warning.text for warning in rollback.plan.warnings if "database" in warning.text] == []
