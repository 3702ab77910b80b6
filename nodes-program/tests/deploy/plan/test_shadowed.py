"""A new volume gets the files that it would cover, or the deployment is refused."""

from dataclasses import replace
from unittest.mock import Mock

import pytest
from helpers.cluster import Cluster, request, said, service

from deploy import deployment
from deploy.apply.shadowed import current_copies
from deploy.plan.owners import new_owners
from model.labels import IMPORTED_LABEL
from model.shadowed import Content, ShadowedFiles
from shared.engine import EngineError


def plan_with_files(after, room=100, is_expendable=False):
    """Plans an edit of services that run on n2, and that have files wherever they get a volume."""
    cluster = Cluster()
    cluster.deploy(request({key: service(on="n2") for key in after}))
    shadowed = [
        ShadowedFiles(
            replace(source, container=source.service),
            Content(source.path, 10, False, is_expendable),
            room=room,
        )
        for source in cluster.plan(request(after)).sources_to_read
    ]
    return cluster.plan(request(after), shadowed=shadowed)


def test_the_volume_is_created_beside_the_container():
    plan = plan_with_files({"web": service("notes")})
    assert [(copy.service, copy.path) for copy in plan.copies] == [("shop_web", "/mnt/notes")]
    assert [node.id for node in plan.locations["shop_notes"]] == ["n2"]


def test_a_deployment_makes_the_planned_copy(monkeypatch):
    for name in ("new_owners", "set_owners", "copy_into_volumes"):
        monkeypatch.setattr(deployment, name, Mock(return_value=[]))
    monkeypatch.setattr(deployment, "current_copies", lambda _, copies: copies)
    plan = plan_with_files({"web": service("notes")})
    running = Mock(plan=plan, fallback={})

    deployment.Deployment.prepare_volumes(running)
    spec = plan.services["shop_web"].spec
    deployment.copy_into_volumes.assert_called_once_with(running.client, spec, plan.copies)


@pytest.mark.parametrize(
    ("after", "room", "reason"),
    [
        ({"web": service("notes"), "worker": service("notes")}, 100, "several containers"),
        ({"web": service("notes", on="n1")}, 100, "not pinned to the container's node"),
        ({"web": service("notes", "more")}, 15, "no room"),
    ],
)
def test_files_that_cannot_be_copied_refuse_the_deployment_unless_they_are_expendable(after, room, reason):
    assert reason in plan_with_files(after, room).refusals[0]
    plan = plan_with_files(after, room, is_expendable=True)
    assert (plan.refusals, plan.copies) == ([], [])


def test_an_expendable_copy_leaves_its_room_to_a_needed_copy():
    cluster = Cluster(1)
    cluster.deploy(request({"web": service()}))
    after = request({"web": service("notes", "queue")})
    shadowed = [
        ShadowedFiles(source, Content(source.path, 10, is_expendable=source.volume == "shop_queue"), room=15)
        for source in cluster.plan(after).sources_to_read
    ]
    plan = cluster.plan(after, shadowed=shadowed)
    assert (plan.refusals, [copy.volume for copy in plan.copies]) == ([], ["shop_notes"])


def test_a_replaced_container_stops_the_deployment_only_if_it_had_files():
    [copy] = plan_with_files({"web": service("notes")}).copies
    assert list(current_copies(Cluster().swarm, [replace(copy, is_unwritten=True)])) == []
    with pytest.raises(EngineError, match="has restarted"):
        list(current_copies(Cluster().swarm, [copy]))


def test_an_ignored_path_starts_empty():
    labels = {"digitalocean-swarm.ignore-files": "/other, /mnt/"}
    assert plan_with_files({"web": service("notes", deploy={"labels": labels})}).sources_to_read == []


@pytest.mark.parametrize(("label", "value"), [("ignore", "notes"), ("move", "/db"), ("move", "/db:/other")])
def test_a_label_that_could_have_no_effect_is_refused(label, value):
    labels = {f"digitalocean-swarm.{label}-files": value}
    assert f"{label}-files` needs" in said(
        plan_with_files({"web": service("notes", deploy={"labels": labels})})
    )


def test_only_the_import_of_a_local_folder_may_change_the_owner_of_files():
    cluster = Cluster(1)

    def imported(user="1000", folders=("notes",)):
        asked = request({"web": service("notes", user=user)}, folders=folders)
        return [owner.is_imported for owner in new_owners(asked, cluster.swarm, cluster.plan(asked), {})]

    cluster.set_data_label("n0", "shop_notes", "here")
    assert imported() == [False]
    cluster.change("n0", labels={**cluster.nodes["n0"].labels, f"{IMPORTED_LABEL}shop_notes": "true"})
    assert (imported(), imported(folders=()), imported(user="root")) == ([True], [False], [])
    cluster.deploy(request({"web": service("notes")}))
    assert imported() == []
