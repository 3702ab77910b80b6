"""What the task of a pull shows about an image and its node."""

from unittest.mock import Mock

import pytest
from helpers.cluster import Cluster, request, service

from deploy.apply.pulls import pull_errors
from deploy.apply.readiness import lacks_shell
from deploy.console import Console
from model.service import State


@pytest.mark.parametrize(
    ("states", "expected"),
    [
        ([State.FAILED], True),
        ([State.FAILED, State.REJECTED], True),
        ([State.FAILED, State.COMPLETE], False),
        ([State.REJECTED], False),
        ([None], False),
        ([], False),
    ],
)
def test_only_a_task_that_had_its_image_shows_that_there_is_no_shell(states, expected):
    pulls = {("app:1", str(node)): state and Mock(state=state) for node, state in enumerate(states)}
    assert lacks_shell("app:1", {**pulls, ("other:1", "0"): Mock(state=State.FAILED)}) is expected


def test_a_node_that_has_not_finished_its_pull_is_an_error():
    cluster = Cluster(2)
    desired = request({"web": service(image="app:1")})
    spec = cluster.plan(desired).services["shop_web"].spec
    first, second = cluster.swarm.nodes
    pulls = {("app:1", first.id): Mock(state=State.FAILED), ("app:1", second.id): None}

    error = next(pull_errors(Console(desired), Mock(swarm=cluster.swarm), spec, pulls))
    assert f"{second.title}: the pull from the registry docker.io has not finished within" in error
