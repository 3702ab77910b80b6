"""The edges of the rules for volumes, as examples."""

import pytest
from helpers.cluster import APPLICATION, Cluster, actions, request, said, service

from checks.services import Rule, violations
from deploy.inspect.anonymous_volumes import new_volume_warnings, specs_to_check
from deploy.model.facts import ImageConfig, VolumeSearch
from deploy.plan.operations import Action
from deploy.plan.summary import summarize
from model.swarm import Availability

DISPOSABLE = {"digitalocean-swarm.disposable": "true"}
TMPFS = {"driver_opts": {"type": "tmpfs", "device": "tmpfs"}}
NFS = {"driver_opts": {"type": "nfs", "o": "addr=10.0.0.9", "device": ":/files"}}


@pytest.mark.parametrize(
    ("web", "volume", "warning"),
    [
        (service("files", deploy={"mode": "global"}), {}, ""),
        (service("files", replicas=3, labels=DISPOSABLE), {}, ""),
        (service("files", replicas=3), {"labels": DISPOSABLE}, ""),
        (service("files:ro", replicas=3), {}, ""),
        (service("files", replicas=3), NFS, ""),
        (service("files", replicas=3), TMPFS, ""),
        (service("files", replicas=3), {"name": "{{.Task.Slot}}"}, "each may have its own copy"),
        (
            service("files", replicas=3, deploy={"placement": {"max_replicas_per_node": 1}}),
            {"name": "{{.Task.Slot}}"},
            "settings spread",
        ),
    ],
)
def test_a_service_is_not_pinned(web, volume, warning):
    plan = Cluster().plan(request({"web": web}, volumes={"files": volume}))
    assert (plan.refusals, plan.data_labels, plan.services["shop_web"].spec.pins) == ([], [], {})
    assert warning in said(plan) if warning else not plan.warnings


def test_replicas_with_copies_on_several_nodes_stay_where_they_are():
    cluster = Cluster()
    asked = request({"web": service("files", replicas=2, labels=APPLICATION), "backup": service("files:ro")})
    cluster.deploy(asked)
    cluster.as_released("shop_web", ["n0", "n1"])
    cluster.as_released("shop_backup", ["n2"])
    cluster.set_data_label("n1", "shop_files", "n1")
    plan = cluster.deploy(asked)
    assert set(actions(plan).values()) == {Action.KEEP}
    assert "shop_files is on n0 (n0) and n1 (n1)" in said(plan)
    assert {found.rule for found in violations(cluster.swarm, list(cluster.services.values()))} == {
        Rule.ONE_COPY,
        Rule.CO_LOCATION,
    }


def test_a_reader_that_sees_an_empty_volume_is_moved():
    cluster, asked = Cluster(), request({"app": service("files"), "nginx": service("files:ro", replicas=2)})
    cluster.deploy(asked)
    cluster.as_released("shop_nginx", ["n0", "n1"])
    before = cluster.swarm
    assert list(summarize(cluster.deploy(asked), before)) == [
        "restart shop_nginx",
    ]
    assert cluster.nodes_of("shop_nginx") == {"n0"}


def test_volumes_on_two_nodes_are_refused_with_the_move():
    cluster, file = Cluster(), {"a": service("rows", on="n0"), "b": service("files")}
    cluster.deploy(request(file))
    [refusal] = cluster.plan(request({**file, "backup": service("files:ro", "rows:ro")})).refusals
    assert refusal.endswith("digitalocean-swarm volumes move shop_files n0")


def test_a_shared_tmpfs_volume_keeps_its_services_together_and_leaves_a_dead_node():
    cluster, asked = Cluster(), request({"a": service("run"), "b": service("run:ro")}, volumes={"run": TMPFS})
    cluster.deploy(asked)
    assert cluster.nodes_of("shop_a") == cluster.nodes_of("shop_b") == {"n0"}
    cluster.change("n0", is_ready=False)
    cluster.deploy(asked)
    assert cluster.nodes_of("shop_a") == cluster.nodes_of("shop_b") == {"n1"}
    assert [node.id for node in cluster.swarm.nodes_with("shop_run")] == ["n1"]


@pytest.mark.parametrize(("image", "is_refused"), [("app:2", True), ("backup:1", False)])
def test_two_instances_of_a_program_do_not_share_a_host_path(image, is_refused):
    cluster = Cluster()
    cluster.deploy(request({"db": service("/srv/db", on="n0")}, "prod"))
    cluster.set_data_label("n0", "/srv/db", "here")
    plan = cluster.plan(request({"db": service("/srv/db", image=image)}))
    assert (bool(plan.refusals), "prod_db" in said(plan)) == (is_refused, True)


def test_a_node_that_cannot_be_called_can_be_named():
    cluster, asked = Cluster(), request({"db": service("rows")}, volumes={"rows": {"external": True}})
    [refusal] = cluster.plan(asked, searches={"rows": VolumeSearch(unresponsive=frozenset({"n2"}))}).refusals
    assert "n2 (n2) could not be searched" in refusal
    assert "--label-add digitalocean-swarm.data.volume.rows=here HOSTNAME" in refusal


def test_a_service_without_replicas_leaves_no_data_label():
    assert Cluster().plan(request({"db": service("rows", replicas=0)})).data_labels == []


@pytest.mark.parametrize(
    ("path", "is_covered"), [("/mnt/rows/", True), ("/mnt", False), ("/mnt/rows/db", False)]
)
def test_only_a_mount_at_the_same_path_shadows_an_images_volume(path, is_covered):
    [spec] = specs_to_check(Cluster().plan(request({"db": service("rows")})))
    assert (list(new_volume_warnings(spec, ImageConfig([path]), Cluster().swarm)) == []) == is_covered


def test_an_update_that_cannot_place_all_replicas_is_refused():
    cluster = Cluster()
    spread = {"placement": {"max_replicas_per_node": 1}}
    cluster.deploy(request({"web": service(replicas=3, deploy=spread)}))
    cluster.change("n2", availability=Availability.DRAIN)
    assert not cluster.plan(request({"web": service(replicas=3, deploy=spread)})).refusals
    plan = cluster.plan(request({"web": service(replicas=3, deploy=spread, image="app:2")}))
    assert "the active nodes have room for 2 of the service's 3 replicas" in said(plan)


def test_no_move_is_advised_that_would_stop_a_service_of_another_stack():
    def advice(constraint):
        cluster = Cluster()
        shared = {"files": {"name": "files"}}
        cluster.deploy(request({"web": service("files", on="n0")}, "blog", shared))
        limited = service("files", deploy={"placement": {"constraints": [constraint]}})
        cluster.deploy(request({"web": limited}, "blog", shared))
        cluster.deploy(request({"db": service("rows", on="n1")}))
        db = service("rows", "files:ro", deploy={"placement": {"constraints": ["node.hostname!=n0"]}})
        return said(cluster.plan(request({"db": db}, volumes={"files": {"external": True}})))

    assert "volumes move files n1" in advice("node.hostname!=n2")
    assert "volumes move files n2" in advice("node.hostname!=n1")
    assert "no node meets the constraints of shop_db and blog_web" in advice("node.hostname==n0")


def test_no_move_is_advised_that_would_stop_a_service_that_shared_a_volume_so_far():
    cluster = Cluster()
    cron = service("uploads", on="n1")
    cluster.deploy(request({"db": service("rows", "uploads:ro"), "cron": cron}))
    cluster.set_data_label("n0", "assets", "here")
    asked = request({"db": service("assets", "rows"), "cron": cron}, volumes={"assets": {"external": True}})
    assert "volumes move assets n1" in said(cluster.plan(asked))


def test_an_unchanged_service_whose_constraint_names_its_lost_node_blocks_no_hotfix():
    cluster = Cluster()
    db = service("rows", on="n1")
    cluster.deploy(request({"db": db, "web": service()}))
    del cluster.nodes["n1"]
    assert cluster.plan(request({"db": db, "web": service(image="app:2")})).refusals == []
    assert "no node has node.hostname==n1" in said(cluster.plan(request({"db": {**db, "image": "app:2"}})))


def test_a_stack_that_shares_a_volume_cannot_become_its_second_owner():
    cluster = Cluster()
    services, declared = {"web": service("files")}, {"name": "files"}
    cluster.deploy(request(services, "blog", {"files": declared}))
    assert not cluster.deploy(request(services, volumes={"files": {**declared, "external": True}})).refusals
    assert "the stack blog writes to files" in said(
        cluster.plan(request(services, volumes={"files": declared}))
    )


@pytest.mark.parametrize("idle_image", ["app:1", "app:2"])
def test_an_unpinned_reader_without_replicas_blocks_nothing_until_it_is_scaled_up(idle_image):
    def stack(replicas, image="app:2", dump_image=idle_image):
        dump = service("rows:ro", replicas=replicas, on="n0", image=dump_image)
        return request({"db": service("rows", image=image), "dump": dump})

    cluster = Cluster()
    cluster.deploy(stack(0, "app:1", "app:1"))
    cluster.as_released("shop_db", ["n1"])
    cluster.as_released("shop_dump", [])
    cluster.set_data_label("n1", "shop_rows", "n1")

    plan = cluster.plan(stack(0))
    assert (plan.refusals, plan.services["shop_db"].spec.pins) == ([], {"shop_rows": "n1"})
    assert plan.services["shop_dump"].spec.pins == {}
    assert "which its constraints exclude" in cluster.plan(stack(1)).refusals[0]
