"""Only the deployment that completes a recovery counts as one."""

from dataclasses import replace

import pytest
from helpers.cluster import request, service

from deploy.apply import recovery
from model.labels import RECOVERED_LABEL

FIRST = request({"web": service()})
SAME = replace(FIRST, was_deployed=True, shown=[FIRST.compose, FIRST.compose])
RELEASE = replace(SAME, shown=[request({"web": service(image="app:2")}).compose, FIRST.compose])
# After a failed attempt, Pulumi's state lacks the last successful deployment.
RETRY = replace(SAME, shown=[FIRST.compose])


@pytest.fixture
def labels(monkeypatch):
    """Returns the labels of a swarm whose generation is 1."""
    labels = {}
    monkeypatch.setattr(recovery, "noted_generation", lambda: 1)
    monkeypatch.setattr(recovery, "look_at_swarm", lambda: {"Spec": {"Labels": labels}})
    monkeypatch.setattr(recovery, "label_swarm", lambda _, changes: labels.update(changes))
    return labels


@pytest.mark.usefixtures("labels")
@pytest.mark.parametrize(
    ("asked", "is_running", "is_recovery"),
    [
        pytest.param(RELEASE, True, False, id="the first release after an upgrade"),
        pytest.param(FIRST, False, False, id="a new stack"),
        pytest.param(SAME, True, True, id="a restored swarm"),
        pytest.param(RELEASE, False, True, id="a new swarm"),
        pytest.param(FIRST, True, True, id="a new Pulumi stack"),
    ],
)
def test_a_stack_without_a_record_is_judged_once(asked, is_running, is_recovery):
    assert recovery.is_being_recovered("test", asked, is_running) == is_recovery
    assert recovery.track_recovery("test", asked, is_running) == is_recovery
    assert recovery.track_recovery("test", RETRY, True) == is_recovery


def test_a_new_stack_with_the_name_of_a_removed_one_is_no_recovery(labels):
    labels[f"{RECOVERED_LABEL}shop"] = "0"
    assert not recovery.track_recovery("test", FIRST, False)


def test_a_recovery_with_an_edit_lasts_until_a_deployment_succeeds(labels, monkeypatch):
    monkeypatch.setattr(recovery, "noted_generation", lambda: 0)
    assert not recovery.track_recovery("test", FIRST, False)
    recovery.record_generation("test", "shop")
    assert labels == {f"{RECOVERED_LABEL}shop": "0"}

    monkeypatch.setattr(recovery, "noted_generation", lambda: 1)
    assert recovery.track_recovery("test", RELEASE, True)
    recovery.record_generation("test", "shop")
    assert not recovery.track_recovery("test", SAME, True)
