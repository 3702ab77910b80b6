"""What a stack ships reaches the nodes, or is refused before anything changes."""

import pytest
from helpers.cluster import Cluster, request, said, service

from deploy.model.facts import Lookup

TMPFS = {"type": "tmpfs", "target": "/mnt/jobs", "read_only": True}


def uploading():
    """Returns a request in which the folder ./jobs is uploaded, unless the swarm has its volume."""
    web = service(configs=[{"source": "file", "target": "/mnt/jobs/file"}], secrets=[])
    upload = {"key": "jobs", "path": "./jobs", "service": "web", "target": "/mnt/jobs"}
    upload |= {"files": ["/mnt/jobs/file"], "volumes": service("jobs")["volumes"]}
    asked = request({"web": {**web, "volumes": [TMPFS]}}, uploaded=[upload])
    asked.compose["configs"]["file"] = {}
    asked.contents["configs"]["file"] = "YQ=="
    return asked


def mounts_of(cluster):
    template = cluster.services["shop_web"].spec.template
    return [mount.kind for mount in template.mounts], len(template.container.get("Configs") or [])


def test_a_folder_is_uploaded_if_the_swarm_has_no_volume_of_it():
    cluster = Cluster()
    assert said(cluster.deploy(uploading())) == ""
    assert mounts_of(cluster) == (["tmpfs"], 1)


def test_a_folder_that_the_swarm_has_as_a_volume_stays_one():
    cluster = Cluster()
    cluster.deploy(request({"web": service("jobs")}))
    tasks = cluster.services["shop_web"].tasks
    assert "./jobs stays the volume shop_jobs" in said(cluster.deploy(uploading()))
    assert (mounts_of(cluster), cluster.services["shop_web"].tasks) == ((["volume"], 0), tasks)


@pytest.mark.parametrize("has_outer", [False, True])
def test_a_new_inner_volume_does_not_hide_the_files_of_an_outer_one(has_outer):
    cluster = Cluster()
    if has_outer:
        cluster.deploy(request({"web": service("data")}))
    inner = {"key": "data-db", "at": "services.web.volumes", "path": "./data/db", "outer": "data"}
    plan = cluster.plan(request({"web": service("data", "data-db")}, nested=[inner]))
    assert ["hide what shop_data has" in refusal for refusal in plan.refusals] == [True] * has_outer


@pytest.mark.parametrize("built", [[], ["app:1"]])
def test_only_a_built_image_is_refused_if_the_nodes_cannot_pull_it(built):
    lookups = {"app:1": Lookup(error="unauthorized")}
    plan = Cluster().plan(request({"web": service()}, built=built), lookups=lookups)
    assert ["unauthorized" in text and "`registries`" in text for text in plan.refusals] == [True] * len(
        built
    )


@pytest.mark.parametrize(
    ("keys", "needs"),
    [
        ({"security_opt": ["no-new-privileges"]}, 25),
        ({"volumes": [{"type": "tmpfs", "target": "/run", "tmpfs": {"exec": True}}]}, 27),
    ],
)
def test_an_option_is_refused_if_one_engine_would_ignore_it(keys, needs):
    cluster = Cluster()
    for node in cluster.nodes:
        cluster.change(node, engine_version=f"{needs}.0.0")
    asked = request({"web": {**service(), **keys}})
    assert not cluster.plan(asked).refusals
    cluster.change("n2", engine_version=f"{needs - 1}.0.9")
    assert f"needs Docker {needs}" in said(cluster.plan(asked))


def test_a_folder_of_source_code_is_refused_with_its_own_advice():
    folder = {"key": "web", "at": "services.web.volumes", "path": "./web", "command": "import"}
    asked = request({"web": service("web")}, filled=[{**folder, "advice": "Remove the mount"}])
    assert Cluster().plan(asked).refusals[0].endswith("would begin empty. Remove the mount")
