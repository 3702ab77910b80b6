"""The preview, the deployment, `rollback`, `restart` and `status` agree on what a container would lose."""

import os
import re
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
from deploy.inspect.losses import affected_in_other_stacks, find_losses
from deploy.model.facts import Facts, ImageConfig, Lookup
from deploy.output import print_plan
from deploy.plan.operations import AliasRemoval, Kind
from deploy.plan.partial import plan_partial
from deploy.prepare import Prepared
from deploy.verify.written_files import WrittenFiles
from files import layers
from model.service import State
from model.spec import ServiceSpec
from shared.service_labels import UPGRADED_LABEL

VOLUME = "a" * 64
NEXT = {"environment": {"VERSION": "2"}}
IGNORED = {"labels": {"digitalocean-swarm.ignore-files": "/data"}}
DISPOSABLE = {"labels": {"digitalocean-swarm.disposable": "true"}}
DUMP = {"dump.rdb": b"REDIS0011"}
ORDERS = {"srv/shop/orders.json": b"[1]"}
INSTALLED = {"index.php": b"<?php", "images/logo.png": PNG, "license.txt": b"GPL"}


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

    def write_later(self, files):
        """Writes files into the layer, long after the container's start."""
        self.details["Created"] = iso_time(time.time() - 86400)
        save(self.folder / "upper", files)

    def predate_upgrade(self):
        running = self.cluster.services["shop_redis"]
        labels = {key: value for key, value in running.spec.labels.items() if key != UPGRADED_LABEL}
        self.cluster.services["shop_redis"] = replace(running, spec=running.spec.changed(Labels=labels))

    def copy_from_image(self, files, path_in_image="data"):
        save(self.folder / "lower" / path_in_image, files)
        self.write(files)
        for name in files:
            os.utime(self.folder / "volume" / name, (0, 0))

    def next_request(self, changes):
        return request({"redis": {**service(**self.keys), **changes}})

    def messages(self, asked, *arguments):
        return preview_on(self.cluster, asked, self.monkeypatch, self.capsys, *arguments)

    def preview(self, changes=NEXT, kinds=("warnings", "refusals")):
        messages = self.messages(self.next_request(changes))
        return [text for kind in kinds for text in messages[kind]]

    def refusals(self, changes=NEXT):
        return self.preview(changes, ["refusals"])

    def deployment(self, changes=NEXT):
        client = Mock(request=self.next_request(changes))
        plan = self.cluster.plan(
            client.request, listening={"shop_redis": True}, open_ports={"shop_redis": [6379]}
        )
        images = {"app:1": ImageConfig([self.mount["Destination"]])}
        losses = find_losses(self.cluster.swarm, plan, may_refuse=True, is_quick=False)
        print_plan(client, Prepared(self.cluster.swarm, Facts(), plan, images, losses))
        warnings = [call.args[0] for call in client.console.warn.call_args_list]
        return [*warnings, *losses.refusals(client.request)]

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
            "preview": bool(self.refusals()),
            "deployment": any("would drop files" in text for text in self.deployment()),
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
        pytest.param(lambda redis: redis.write({"a.log.2027-01-05": b"x"}), False, id="a rotated log"),
        pytest.param(
            lambda redis: redis.write({"a/B.class": b"x", "c.js": b"x"}), False, id="compiled files"
        ),
        pytest.param(lambda redis: redis.write({"movie.part": PNG}), False, id="an upload in progress"),
        pytest.param(lambda redis: redis.write(INSTALLED), False, id="an installed program"),
        pytest.param(lambda redis: redis.write({**INSTALLED, "db": SQLITE}), True, id="and its database"),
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
        {
            "deploy": {"mode": "global"},
            "volumes": [{"type": "bind", "source": "/var/log", "target": "/logs"}],
        },
    ],
)
def test_all_commands_respect_the_labels_and_agents(redis, keys):
    redis.start(**keys)
    redis.write(DUMP)
    assert redis.verdicts() == all_say(False)


@pytest.mark.parametrize(
    "path", ["/tmp", "/app/node_modules", "/run/app", "/var/cache/nginx", "/var/log/app", "/app/.next"]
)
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
    assert loss.startswith("this release would drop files that shop_redis has outside named volumes")
    assert loss.index("add `- redis-data:/data`") < loss.index("ignore-files: /data`")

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


def test_a_disposable_volume_gives_up_the_files_at_its_path(redis):
    redis.write(DUMP)
    mount = {"type": "volume", "source": "queue", "target": "/data"}
    asked = request({"redis": {**service(), "volumes": [mount]}}, volumes={"queue": DISPOSABLE})
    assert redis.messages(asked)["refusals"] == []


def test_fewer_replicas_are_refused_too(redis):
    redis.write(DUMP)
    [refusal] = redis.refusals({"deploy": {"replicas": 0}})
    assert "because it scales the service down" in refusal


def test_data_that_an_installed_program_writes_later_is_refused(redis, monkeypatch):
    redis.write(INSTALLED)
    monkeypatch.setattr("files.written.ASSET_SECONDS", 0)
    redis.write({"notes.json": b"{}"})
    notes = redis.folder / "volume/notes.json"
    # The file system's clock is coarse.
    while notes.stat().st_ctime <= notes.with_name("index.php").stat().st_ctime:
        notes.touch()
    assert redis.refusals()


@pytest.mark.parametrize(
    ("written", "is_refused"),
    [
        ({"a.csv": b"a,b"}, False),
        ({"a.jpg": b""}, False),
        ({"a.pdf": b"<html>"}, False),
        ({"a.docx": b"text"}, False),
        ({"a.docx": b"PK\x03\x04"}, True),
        ({"a.xls": b"\xd0\xcf\x11\xe0"}, True),
        ({"a.mp3": b"ID3"}, True),
        ({"a": PNG, "b.csv": b"a,b"}, True),
        ({"1/a.csv": b"a,b", "2/a": PNG, "3/a.csv": b"a,b"}, True),
    ],
)
def test_only_its_content_makes_a_file_of_the_start_an_upload(redis, written, is_refused):
    save(redis.folder / "upper/files", written)
    assert redis.verdicts() == all_say(is_refused)


def test_all_commands_protect_a_file_of_unknown_format(redis):
    redis.write_later(ORDERS)
    assert redis.verdicts() == all_say(True)
    [refusal] = redis.refusals()
    assert redis.refusals({**NEXT, **label_in(refusal, "If the files do not matter")}) == []


def test_the_first_release_after_an_upgrade_saves_newly_counted_files(redis, monkeypatch):
    redis.predate_upgrade()
    redis.write_later(ORDERS)
    redis.write({"users.php": b"<?php"})
    assert redis.verdicts() == {**all_say(True), "preview": False, "deployment": False}
    assert sum("this release saves the files" in text for text in redis.preview()) == 2

    saved = []
    monkeypatch.setattr("files.archives.save_folder", lambda _, finding, __: saved.append(finding.folder))
    swarm = redis.cluster.swarm
    plan = redis.cluster.plan(redis.next_request(NEXT))
    scans = find_losses(swarm, plan, may_refuse=True, is_quick=False).scans
    files = WrittenFiles(Mock(), swarm, plan, Mock(services=redis.cluster.services))
    assert files.archive_before_deletion(False, scans) == []
    assert saved == ["/data", "/srv/shop"]


@pytest.mark.parametrize(("folder", "files"), [("upper/srv/a", {"1": PNG}), ("volume", ORDERS)])
def test_what_refused_a_release_before_an_upgrade_still_does(redis, folder, files):
    redis.predate_upgrade()
    redis.write_later(ORDERS)
    save(redis.folder / folder, files)
    assert redis.refusals()


def test_only_the_containers_from_before_an_upgrade_are_excused(redis):
    redis.predate_upgrade()
    redis.write_later(ORDERS)
    [old] = redis.cluster.services["shop_redis"].tasks
    redis.cluster.deploy(redis.next_request({}))
    assert redis.refusals() == []

    # A failed release may leave the old task running.
    for version, created_at in enumerate([old.created_at, old.created_at + 60], start=3):
        redis.cluster.deploy(redis.next_request({"environment": {"VERSION": str(version)}}))
        redis.cluster.deploy(redis.next_request({"environment": {"VERSION": str(version)}}))
        running = redis.cluster.services["shop_redis"]
        redis.cluster.services["shop_redis"] = replace(running, tasks=[replace(old, created_at=created_at)])
        assert bool(redis.refusals()) == (created_at != old.created_at)


def label_in(refusal, condition):
    paths = re.search(rf"{condition}, add `digitalocean-swarm.ignore-files: (.*?)`", refusal)[1]
    return {"deploy": {"labels": {"digitalocean-swarm.ignore-files": paths}}}


def test_one_label_gives_up_all_files_and_keeps_the_paths_that_it_has(redis):
    redis.start(deploy={"labels": {"digitalocean-swarm.ignore-files": "/geo"}})
    redis.write(DUMP)
    save(
        redis.folder / "upper", {"geo/db": SQLITE, "state/db": SQLITE, "files/a,b/db": SQLITE, "media/a": PNG}
    )
    [refusal] = redis.refusals()
    assert redis.refusals({**NEXT, **label_in(refusal, "If the files do not matter")}) == []


def test_a_host_path_that_hides_files_is_refused_with_the_way_to_save_them(redis):
    redis.write(DUMP)
    mount = {"volumes": [{"type": "bind", "source": "/srv/queue", "target": "/data"}]}
    [refusal] = redis.refusals(mount)
    assert "docker cp container:/data" in refusal and "add `- " not in refusal
    assert redis.refusals({**mount, **label_in(refusal, "Once you have saved the files")}) == []


def test_another_services_volume_that_hides_files_is_refused(redis):
    other = service("queue", image="other:1")
    redis.cluster.deploy(request({"redis": service(), "other": other}))
    redis.write(DUMP)
    entry = {**service(), "volumes": [{"type": "volume", "source": "queue", "target": "/data"}]}
    [refusal] = redis.messages(request({"redis": entry, "other": other}))["refusals"]
    assert "docker cp container:/data" in refusal

    saved = {**entry, **label_in(refusal, "Once you have saved the files")}
    assert redis.messages(request({"redis": saved, "other": other}))["refusals"] == []


def test_a_rollback_that_deletes_containers_says_how_to_download_large_files(redis):
    redis.write(DUMP)
    swarm = redis.cluster.swarm
    spec = swarm.services["shop_redis"].spec
    plan = redis.cluster.plan(request({"redis": service(replicas=0)}))
    stack = Mock(swarm=swarm, console=Mock(mask=str))
    [warning] = lost_file_warnings(stack, Mock(plan=replace(plan, kind=Kind.ROLLBACK)))
    assert f"scales {spec.name} down" in warning
    assert "Larger files are lost" in warning and "docker cp container:/data" in warning


def test_a_new_volume_at_a_link_to_the_files_is_no_loss(redis, monkeypatch):
    save(redis.folder / "upper", {"var/state/db": SQLITE})
    (redis.folder / "upper/state").symlink_to("/var/state")
    monkeypatch.setattr(layers.ContainerFiles, "root", f"{redis.folder}/upper")
    assert redis.refusals({"volumes": [{"type": "volume", "source": "state", "target": "/state"}]}) == []


def test_a_removed_service_gets_an_archive_unless_it_may_be_renamed(redis):
    redis.cluster.deploy(request({"redis": service(), "web": service()}))
    redis.write(DUMP)
    removal = redis.messages(request({"web": service()}))
    assert removal["refusals"] == []
    assert removal["warnings"][0].startswith("this release removes shop_redis, and saves its files")

    [refusal] = redis.messages(request({"web": service(), "queue": service()}))["refusals"]
    assert "would be removed while shop_queue is new" in refusal


@pytest.mark.parametrize(
    ("fields", "aliases", "text"),
    [
        ({"removed_stacks": ["shop"]}, [], "If this is shop under a new name, set `name` to shop"),
        ({}, [AliasRemoval("shop_redis", "shared", "redis", True)], "without an alias"),
        ({}, [], None),
    ],
)
def test_another_stack_is_refused_if_it_ends_the_containers(redis, monkeypatch, fields, aliases, text):
    redis.write(DUMP)
    swarm = redis.cluster.swarm
    monkeypatch.setattr("deploy.inspect.losses.poll_stack", lambda *_: (swarm, []))
    asked = request({"redis": service()}, name="store", **fields)
    plan = replace(redis.cluster.plan(asked), alias_removals=aliases)

    others = affected_in_other_stacks("test", asked, swarm, plan)
    refusals = find_losses(swarm, plan, may_refuse=True, is_quick=False, others=others).refusals(asked)
    assert [text in refusal for refusal in refusals] == ([True] if text else [])


def test_a_preview_cannot_refuse_an_image_that_is_not_built_yet(redis):
    redis.cluster = Cluster(1)
    redis.cluster.deploy(
        request({"redis": service()}, built=["app:1"]), lookups={"app:1": Lookup("sha256:1")}
    )
    redis.write(DUMP)
    messages = redis.messages(request({"redis": service(image="app:2")}, built=["app:2"]))
    assert messages["refusals"] == []
    assert messages["warnings"][-1].startswith("if the rebuilt image differs, this release will be refused")


def test_the_preview_of_a_recovery_only_warns(redis):
    redis.write(DUMP)
    messages = redis.messages(redis.next_request(NEXT), "1")
    assert messages["refusals"] == []
    assert messages["warnings"][-1].startswith("this release drops files")


def test_only_a_new_anonymous_volume_gets_a_warning_before_it_has_files(redis):
    redis.details["Mounts"] = []
    assert "its image has a volume at /data" in redis.deployment()[-1]


def test_an_incomplete_search_is_reported(redis, monkeypatch):
    monkeypatch.setattr("files.scan.SECONDS", 0)
    for [note] in (
        redis.preview(kinds=["notes", "refusals"]),
        redis.rollback(),
        redis.status()["files"]["unchecked"],
    ):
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
