"""The label `assets` gives each image a volume, and changes no other decision."""

import pytest
from helpers.cluster import Cluster, actions, request, said, service
from helpers.shop import released, web

from deploy.inspect.anonymous_volumes import new_volume_warnings
from deploy.model.facts import ImageConfig
from deploy.plan.assets import plan_exchanges, volume_for
from deploy.plan.operations import Action
from model.disk_report import parse_report

FOLDER = "/app/assets"
SITE = {"ports": [{"target": 80, "published": 80}], "healthcheck": {"test": "true"}}


def labelled(folder=FOLDER, **deploy):
    return {"deploy": {"labels": {"digitalocean-swarm.assets": folder}, **deploy}}


def volume_of(template):
    (mount,) = (mount for mount in template.container["Mounts"] if mount["Target"] == FOLDER)
    return mount["Source"]


def exchanges_of(cluster, services, fallback=None):
    return list(plan_exchanges(cluster.plan(request(services)), cluster.swarm, fallback or {}))


@pytest.mark.parametrize("mounts", [(), ("uploads",)])
@pytest.mark.parametrize("deploy", [{}, {"mode": "global"}, {"update_config": {"order": "start-first"}}])
def test_the_label_changes_no_pin_order_role_or_warning(mounts, deploy):
    def outcome(keys):
        cluster = Cluster()
        plans = [cluster.deploy(request(web(number, *mounts, **SITE, **keys))) for number in (1, 2)]
        cluster.take_inventory()
        planned = plans[-1].services["shop_web"]
        spec = planned.spec
        return (
            (spec.template.constraints, spec.update_config, spec.body.get("RollbackConfig"), planned.role),
            (spec.data, spec.persistent, spec.disposable, spec.mounted, spec.template.mounts),
            [(said(plan), plan.new_data, plan.sources_to_read) for plan in plans],
            [node.labels for node in cluster.nodes.values()],
        )

    assert outcome(labelled(**deploy)) == outcome({"deploy": deploy})


def test_each_image_has_its_own_read_only_volume():
    def mount(image, **keys):
        plan = Cluster().plan(request({"web": service(image=image, **labelled(), **keys)}))
        (only,) = plan.services["shop_web"].spec.template.container["Mounts"]
        assert (only["Target"], only["ReadOnly"]) == (FOLDER, True)
        return only["Source"]

    assert mount("app:1@sha256:a") == mount("app:2@sha256:a", environment={"A": "b"})
    assert mount("app:1@sha256:a") != mount("app:1@sha256:b")
    # A tag without a digest may have been loaded again.
    assert mount("app:1") != mount("app:1", environment={"A": "b"})


def test_tasks_restart_only_if_the_label_changes():
    cluster = Cluster()
    steps = [{}, labelled(), labelled(), labelled(f" {FOLDER}/ "), labelled(f"{FOLDER},/packs"), {}]
    results = [actions(cluster.deploy(request(web(1, **keys))))["web"] for keys in steps]

    assert results == [Action.CREATE, Action.RESTART, Action.KEEP, Action.KEEP, *[Action.RESTART] * 2]
    assert "Mounts" not in cluster.services["shop_web"].spec.template.container


def test_a_rollback_and_its_hold_mount_the_volume_of_the_old_image():
    shop = released(web(1, **labelled()))
    first = volume_of(shop.web)
    shop.release(web(2, **labelled()))
    second = volume_of(shop.web)

    rollback = shop.roll_back()
    assert (rollback.stays, rollback.changes) == ([], ["shop_web: image"])
    restored = volume_of(shop.web)
    assert restored == volume_for(shop.services["shop_web"].spec, FOLDER) != second
    assert first != second

    held = shop.deploy(request(web(2, **labelled())), live=shop.history[-1])
    assert actions(held) == {"web": Action.KEEP}
    assert (shop.web.image, volume_of(shop.web)) == ("app:1", restored)


def test_a_release_without_the_label_returns_with_a_writable_folder():
    shop = released(web(1), web(2, **labelled()))

    assert not any("mount" in warning.text for warning in shop.roll_back().plan.warnings)
    assert shop.web.image == "app:1"
    assert not shop.web.container.get("Mounts")

    held = shop.deploy(request(web(2, **labelled())), live=shop.history[-1])
    assert actions(held) == {"web": Action.KEEP}


@pytest.mark.parametrize(
    ("folder", "reason"),
    [
        ("public/assets", "needs the absolute path"),
        ("true", "needs the absolute path"),
        ("/", "needs the absolute path"),
        ("/assets:ro", "needs the absolute path"),
        ("/a /b", "separate several folders with commas"),
        ("/public/*", "without a pattern"),
        ("//a", "needs the absolute path"),
        ("/a,/a/b", "/a/b, which is inside /a"),
        ("/mnt/files", "has a mount at /mnt/files"),
        ("/mnt/files/assets", "has a mount at /mnt/files"),
    ],
)
def test_an_unusable_folder_is_refused(folder, reason):
    plan = Cluster().plan(request(web(1, "files", **labelled(folder))))
    assert reason in plan.refusals[0]
    assert plan.refusals_in_preview == plan.refusals


def test_the_versions_meet_on_the_old_nodes_and_on_the_possible_new_nodes():
    cluster = Cluster(4)
    cluster.deploy(request(web(1, on="n0")))
    placement = {"constraints": ["node.hostname!=n0", "node.hostname!=n3"]}
    earlier = cluster.services["shop_web"].spec
    earlier = earlier.with_template(earlier.template.with_container(Image="app:0"))

    (exchange,) = exchanges_of(cluster, web(2, **labelled(placement=placement)), {"shop_web": earlier})
    assert [spec.template.image for spec in exchange.versions.values()] == ["app:2", "app:1", "app:0"]
    assert [node.id for node in exchange.nodes] == ["n0", "n1", "n2"]


def test_nothing_is_exchanged_without_the_label_or_without_another_image():
    def pinned(**keys):
        return {"web": service(image="app:1@sha256:a", **keys)}

    cluster = Cluster()
    assert len(exchanges_of(cluster, pinned(**labelled()))) == 1
    cluster.deploy(request(pinned(**labelled())))

    assert exchanges_of(cluster, pinned(**labelled(), environment={"A": "b"})) == []
    assert exchanges_of(cluster, web(2)) == []
    assert exchanges_of(cluster, web(2, replicas=0, **labelled())) == []


def test_an_asset_volume_on_a_disk_is_no_data():
    spec = Cluster().plan(request(web(1, **labelled()))).services["shop_web"].spec
    assert parse_report({"found": [volume_of(spec.template), "shop_assets"]}).found == {"shop_assets"}


def test_the_label_covers_a_volume_of_the_image():
    cluster = Cluster()
    spec = cluster.plan(request(web(1, **labelled()))).services["shop_web"].spec
    image = ImageConfig(paths=[FOLDER, "/app/rows"])

    (warning,) = new_volume_warnings(spec, image, cluster.swarm)
    assert "/app/rows" in warning.text


def test_the_volume_of_a_failed_deployment_is_prepared_again() -> None:
    cluster = Cluster()
    image = "app@sha256:" + "5e" * 32
    cluster.deploy(request({"web": service(image=image, **labelled())}))
    changed = request({"web": service(image=image, environment={"FIXED": "yes"}, **labelled())})

    assert not list(plan_exchanges(cluster.plan(changed), cluster.swarm, {}))
    assert list(plan_exchanges(cluster.plan(changed, unproven=frozenset({"shop_web"})), cluster.swarm, {}))

    same = request({"web": service(image=image, **labelled())})
    assert not list(plan_exchanges(cluster.plan(same), cluster.swarm, {}))
    assert list(plan_exchanges(cluster.plan(same, unproven=frozenset({"shop_web"})), cluster.swarm, {}))
