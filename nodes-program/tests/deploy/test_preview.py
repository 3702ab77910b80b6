"""What a preview says before the images are built."""

import pytest
from helpers.cluster import Cluster, request, service
from helpers.preview import preview_on

from deploy.model.facts import Lookup

ROUTED = {"labels": {"traefik.http.routers.site.rule": "Host(`shop.example.com`)"}}
MIGRATES = {"pre_start": [{"command": ["migrate"]}]}


@pytest.fixture
def preview(monkeypatch, capsys):
    """Returns a function that deploys one request, and runs preview-stack.py for the next request."""

    def run(first, second):
        cluster = Cluster(1)
        cluster.deploy(first, lookups={image: Lookup(f"sha256:{image[-3:]}") for image in first.built})
        monkeypatch.setattr("nodes.listening.read_listening_services", dict)
        monkeypatch.setattr("nodes.listening.ports_of", lambda _: None)
        monkeypatch.setattr("files.across_nodes.call_on_nodes", lambda *_: {})
        return preview_on(cluster, second, monkeypatch, capsys)

    return run


def after(*keys):
    return {"depends_on": dict.fromkeys(keys, "service_started")}


def site(version, is_built=True, **db):
    images = [f"shop:web{version}", f"shop:db{version}"]
    services = {"web": service(image=images[0], deploy=ROUTED), "db": service("rows", image=images[1], **db)}
    return request(services, release={"web": after("db")}, built=images if is_built else [])


def test_a_rebuilt_image_may_be_the_running_image(preview):
    messages = preview(site(1), site(2))

    [warning] = messages["warnings"]
    assert warning.startswith("if the rebuilt image differs, this release of services.web interrupts")
    [note] = messages["notes"]
    assert note.startswith("this release of services.db interrupts")
    assert note.endswith(" only if the rebuilt image differs")


@pytest.mark.parametrize(
    ("first", "second"),
    [
        (site(1), site(2, environment={"A": "b"})),
        (site(1, is_built=False), site(2, is_built=False)),
        (site(1, is_built=False), site(2)),
    ],
    ids=["another setting", "a pulled image", "the first build"],
)
def test_any_other_change_of_a_database_is_a_certain_outage(preview, first, second):
    messages = preview(first, second)
    assert any(text.startswith("this release of services.db interrupts") for text in messages["warnings"])
    assert messages["notes"] == []


@pytest.mark.parametrize(
    ("worker", "release", "has_note"),
    [
        ({}, {}, True),
        ({}, {"worker": after("db")}, True),
        ({}, {"worker": after("web")}, False),
        ({}, {"worker": after("db"), "db": after("web")}, False),
        ({}, {"web": after("worker")}, False),
        ({"image": "other:2"}, {}, False),
        ({"replicas": 0}, {}, False),
        (MIGRATES, {}, False),
    ],
)
def test_a_worker_that_does_not_wait_for_a_hook_gets_a_note(preview, worker, release, has_note):
    def shop(image):
        services = {
            "web": service(image=image, **MIGRATES),
            "worker": service(**{"image": image, **worker}),
            "db": service(image="db:1"),
        }
        return request(services, release=release)

    notes = preview(shop("app:1"), shop("app:2"))["notes"]
    assert [note.endswith("add web to the `depends_on` of worker") for note in notes] == [True] * has_note


@pytest.mark.parametrize("changed", ["web", "worker"])
def test_no_note_unless_the_hook_runs_and_the_worker_changes(preview, changed):
    services = {"web": service(**MIGRATES), "worker": service()}
    second = {**services, changed: {**services[changed], "environment": {"A": "b"}}}
    assert preview(request(services), request(second))["notes"] == []
