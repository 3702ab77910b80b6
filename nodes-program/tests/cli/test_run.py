"""`run` refuses a one-off of a release that failed or was rolled back."""

from unittest.mock import Mock

import pytest
from helpers.cluster import request, service
from helpers.shop import MIGRATION, released, web

from cli import run as command
from cli.dialog import Refusal


def version(number):
    return {**web(number), "migrate": service(image=f"app:{number}")}


def shop_with(*numbers):
    shop = released()
    for number in numbers:
        shop.release(version(number), release=MIGRATION)
        shop.exit("shop_migrate")
    return shop


@pytest.fixture
def run_migration(monkeypatch, configs):
    """Returns a function that runs `run shop_migrate`, and returns the image that it has started."""

    def run(shop, force=False):
        start = Mock()
        monkeypatch.setattr("release.attempt.read_releases", lambda *_: shop.history)
        monkeypatch.setattr(command, "list_objects", Mock())
        monkeypatch.setattr(command, "parse_services", lambda *_: shop.services)
        monkeypatch.setattr(command, "run_one_off", start)
        command.run("shop_migrate", force)
        return start.call_args.args[0].spec.template.image

    return run


def test_the_one_off_of_the_live_release_runs(run_migration):
    assert run_migration(shop_with(1, 2)) == "app:2"


def test_the_one_off_of_a_failed_release_runs_only_with_force(run_migration):
    shop = shop_with(1)
    shop.deploy(request(version(2), release=MIGRATION))
    shop.exit("shop_migrate")

    with pytest.raises(Refusal, match="--force"):
        run_migration(shop)
    assert run_migration(shop, force=True) == "app:2"


def test_the_one_off_of_a_rolled_back_release_is_refused_until_a_fix_is_live(run_migration):
    shop = shop_with(1, 2)
    shop.roll_back()
    with pytest.raises(Refusal, match="rolled back"):
        run_migration(shop)

    shop.release(version(3), release=MIGRATION)
    shop.exit("shop_migrate")
    assert run_migration(shop) == "app:3"


def test_a_one_off_that_only_the_rolled_back_release_has_is_refused(run_migration):
    shop = released(web(1))
    shop.release(version(2), release=MIGRATION)
    shop.exit("shop_migrate")
    shop.roll_back()

    with pytest.raises(Refusal, match="rolled back"):
        run_migration(shop)
