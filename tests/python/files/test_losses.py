"""The preview, the deployment, `rollback`, `restart` and `status` agree on what a container would lose."""

import os
import time
from contextlib import suppress
from dataclasses import replace
from unittest.mock import Mock

import pytest
from helpers.cluster import Cluster, request, service
from helpers.container_files import PNG, SQLITE, save
from helpers.preview import preview_on

from cli.dialog import Refusal
from cli.restart import refuse_to_drop_files
from cli.rollback import lost_file_warnings
from cli.written_files import describe_files
from client.parse import iso_time
from deploy.model.facts import Facts, ImageConfig
from deploy.output import print_plan
from deploy.plan.operations import Kind
from deploy.plan.partial import plan_partial
from deploy.prepare import Prepared
from files import layers
from model.service import State
from model.spec import ServiceSpec

VOLUME = "a" * 64
NEXT = {"environment": {"VERSION": "2"}}
IGNORED = {"labels": {"digitalocean-swarm.ignore-files": "/data"}}
DISPOSABLE = {"labels": {"digitalocean-swarm.disposable": "true"}}
DUMP = {"dump.rdb": b"REDIS0011"}


class Redis:
    """A service on one node, whose image has a VOLUME. Each method returns what a command says."""

    def __init__(self, folder, monkeypatch, capsys):
        self.folder = folder
        self.monkeypatch = monkeypatch
        self.capsys = capsys
        self.mount = {"Destination": "/data", "RW": True, "Name": VOLUME, "Source": f"{folder}/volume"}
        self.details = {
            "Created": iso_time(time.time() - 10),
            "State": {},
            "HostnamePath": f"{folder}/hostname",
            "Config": {},
            "Mounts": [self.mount],
            "GraphDriver": {"Data": {"UpperDir": f"{folder}/upper", "LowerDir": f"{folder}/lower"}},
        }
        self.start()

    def start(self, **keys):
        self.keys = keys
        self.cluster = Cluster(1)
        self.cluster.deploy(request({"redis": service(**keys)}))

    def write(self, files):
        save(self.folder / "volume", files)

    def copy_from_image(self, files, path_in_image="data"):
        save(self.folder / "lower" / path_in_image, files)
        self.write(files)
        for name in files:
            os.utime(self.folder / "volume" / name, (0, 0))

    def next_request(self, changes):
        return request({"redis": {**service(**self.keys), **changes}})

    def preview(self, changes=NEXT, kind="warnings"):
        messages = preview_on(self.cluster, self.next_request(changes), self.monkeypatch, self.capsys)
        return messages[kind]

    def deployment(self, changes=NEXT):
        client = Mock(request=self.next_request(changes))
        plan = self.cluster.plan(
            client.request, listening={"shop_redis": True}, open_ports={"shop_redis": [6379]}
        )
        images = {"app:1": ImageConfig([self.mount["Destination"]])}
        print_plan(client, Prepared(self.cluster.swarm, Facts(), plan, images))
        return [call.args[0] for call in client.console.warn.call_args_list]

    def rollback(self):
        swarm = self.cluster.swarm
        spec = swarm.services["shop_redis"].spec.forced()
        plan = plan_partial(Kind.ROLLBACK, "shop", swarm, Facts(), {spec.name: spec})
        return lost_file_warnings(Mock(swarm=swarm, console=Mock(mask=str)), Mock(plan=plan))

    def restart(self):
        with pytest.raises(Refusal) as refusal:
            refuse_to_drop_files(self.cluster.swarm, self.cluster.services["shop_redis"])
        return str(refusal.value)

    def status(self):
        return describe_files(self.cluster.swarm, {})

    def verdicts(self):
        """Returns whether each command speaks of files that would be lost."""
        may_restart = False
        with suppress(Refusal):
            refuse_to_drop_files(self.cluster.swarm, self.cluster.services["shop_redis"])
            may_restart = True
        status = self.status()
        return {
            "preview": any("volume" in text for text in self.preview()),
            "deployment": any("volume" in text for text in self.deployment()),
            "rollback": bool(self.rollback()),
            "restart": not may_restart,
            "status": bool(status["files"]["warnings"] or status["anonymous"]["problems"]),
        }


def all_say(verdict):
    return dict.fromkeys(["preview", "deployment", "rollback", "restart", "status"], verdict)


@pytest.fixture
def redis(tmp_path, monkeypatch, capsys):
    redis = Redis(tmp_path, monkeypatch, capsys)
    monkeypatch.setattr(layers, "ask", lambda *_: redis.details)
    monkeypatch.setattr("files.scan.SECONDS", 600)
    monkeypatch.setattr(
        "files.across_nodes.call_on_nodes", lambda calls, *_: {node: call() for node, call in calls.items()}
    )
    monkeypatch.setattr("cli.written_files.local_node_id", lambda: "n0")
    monkeypatch.setattr("nodes.listening.read_listening_services", lambda: {"shop_redis": []})
    monkeypatch.setattr("nodes.listening.ports_of", lambda _: [6379])
    monkeypatch.setattr("deploy.output.has_volume_backups", lambda: True)
    return redis


@pytest.mark.parametrize(
    ("arrange", "is_lost"),
    [
        pytest.param(lambda redis: redis.write(DUMP), True, id="a dump"),
        pytest.param(lambda redis: redis.write({"a/b/state.json": b"{}"}), True, id="any other file"),
        pytest.param(lambda redis: save(redis.folder / "upper", {"srv/a/1": PNG}), True, id="an upload"),
        pytest.param(lambda redis: None, False, id="empty"),
        pytest.param(lambda redis: (redis.folder / "volume/a").mkdir(parents=True), False, id="folders"),
        pytest.param(lambda redis: redis.copy_from_image(DUMP), False, id="the image's files"),
        pytest.param(lambda redis: (redis.copy_from_image(DUMP), redis.write(DUMP)), True, id="changed"),
        pytest.param(lambda redis: redis.write({"a.log": b"", "cache/a": b""}), False, id="logs and caches"),
    ],
)
def test_all_commands_agree_on_the_files(redis, arrange, is_lost):
    arrange(redis)
    assert redis.verdicts() == all_say(is_lost)


@pytest.mark.parametrize(
    "keys",
    [
        IGNORED,
        DISPOSABLE,
        {"deploy": IGNORED},
        {"deploy": {"labels": {"digitalocean-swarm.ignore-files": "/"}}},
    ],
)
def test_all_commands_respect_the_labels(redis, keys):
    redis.start(**keys)
    redis.write(DUMP)
    assert redis.verdicts() == all_say(False)


@pytest.mark.parametrize("path", ["/tmp", "/app/node_modules", "/run/app"])
def test_a_volume_for_temporary_files_is_no_loss(redis, path):
    redis.mount["Destination"] = path
    redis.write({"a": b""})
    assert redis.verdicts() == all_say(False)


def test_the_image_may_have_its_files_behind_a_link(redis):
    redis.copy_from_image(DUMP, path_in_image="var/lib/data")
    redis.details["State"]["StartedAt"] = iso_time(time.time() + 10)
    assert redis.verdicts() == all_say(False)


def test_a_volume_that_is_mounted_by_its_generated_name_is_not_anonymous(redis):
    redis.write(DUMP)
    redis.details["HostConfig"] = {"Mounts": [{"Source": VOLUME, "Target": "/data"}]}
    assert redis.status()["anonymous"] == {"volumes": [], "problems": []}


def test_the_preview_and_the_deployment_advise_a_volume_in_the_same_words(redis):
    redis.write(DUMP)
    outage, loss = redis.preview()
    assert outage.startswith(
        "this release of services.redis interrupts the requests to shop_redis on port 6379"
    )
    assert "start-first" not in outage and "healthcheck" not in outage
    assert loss.startswith("this release drops files: shop_redis has files in an anonymous volume")

    assert redis.deployment() == [outage, loss]
    [problem] = redis.status()["anonymous"]["problems"]
    for text in (loss, *redis.rollback(), redis.restart(), problem["todo"]):
        assert "add `- redis-data:/data` to the `volumes` of redis" in text


@pytest.mark.parametrize(
    "changes",
    [
        {},
        {"deploy": {"replicas": 2}},
        {**NEXT, **DISPOSABLE},
        {**NEXT, **IGNORED},
        {"volumes": [{"type": "volume", "source": "queue", "target": "/data"}]},
    ],
    ids=["unchanged", "more replicas", "now disposable", "now ignored", "now copied"],
)
def test_a_release_that_takes_no_files_announces_no_loss(redis, changes):
    redis.write(DUMP)
    assert [text for text in (*redis.preview(changes), *redis.deployment(changes)) if "files" in text] == []


def test_fewer_replicas_get_an_archive(redis):
    redis.write(DUMP)
    [warning] = redis.preview({"deploy": {"replicas": 0}})
    assert warning.startswith("this release scales shop_redis down, and saves its files")


def test_only_a_new_anonymous_volume_gets_a_warning_before_it_has_files(redis):
    redis.details["Mounts"] = []
    assert "its image has a volume at /data" in redis.deployment()[-1]


def test_an_incomplete_search_is_reported(redis, monkeypatch):
    monkeypatch.setattr("files.scan.SECONDS", 0)
    for [note] in (redis.preview(kind="notes"), redis.rollback(), redis.status()["files"]["unchecked"]):
        assert note.startswith("not all files outside volumes were checked in shop_redis")


def test_a_large_volume_does_not_hide_a_database_in_the_layer(redis, monkeypatch):
    redis.copy_from_image({str(number): b"" for number in range(300)})
    save(redis.folder / "upper", {"srv/a/db": SQLITE})
    # The time runs out after the first batch of files.
    monkeypatch.setattr("files.scan.time", Mock(monotonic=Mock(side_effect=[0, 0, 601])))
    files = redis.status()["files"]
    assert files["unchecked"] and "a database (/srv/a/db)" in files["warnings"][0]["what"]


def test_an_anonymous_volume_is_searched_without_overlayfs(redis, monkeypatch):
    monkeypatch.setattr("files.scan.is_deleted", lambda _: False)
    del redis.details["GraphDriver"]
    redis.write({"a/b/c": b""})
    status = redis.status()
    assert status["anonymous"]["problems"] and "not based on overlayfs" in status["files"]["unchecked"][0]


def test_status_lists_the_volume(redis):
    redis.write(DUMP)
    assert redis.status()["anonymous"]["volumes"] == [
        {
            "name": VOLUME,
            "hostname": "n0",
            "service": "shop_redis",
            "path": "/data",
            "container": "container",
            "isCurrent": True,
        }
    ]


def test_the_files_of_a_stopped_container_are_not_unpacked_under_a_running_database(redis):
    redis.write(DUMP)
    redis.cluster.exit("shop_redis", State.SHUTDOWN)
    [problem] = redis.status()["anonymous"]["problems"]
    assert "volumes import shop_redis-data n0" in problem["todo"] and "tar -x" not in problem["todo"]


def test_a_service_outside_stacks_gets_commands_for_its_anonymous_volume(redis):
    running = redis.cluster.services["shop_redis"]
    redis.cluster.services["shop_redis"] = replace(
        running, spec=ServiceSpec({**running.spec.body, "Labels": {}})
    )
    redis.write(DUMP)
    save(redis.folder / "upper", {"srv/a/db": SQLITE})

    status = redis.status()
    [problem] = status["anonymous"]["problems"]
    assert "--mount-add source=shop_redis-data,target=/data shop_redis`" in problem["todo"]
    assert status["files"]["warnings"] == []
