"""A copy that `deleteData` has given up is marked on its node, and a new swarm starts nothing on it."""

import re
from contextlib import nullcontext, suppress

import pytest
from helpers.cluster import Cluster, request, said, service

from data import local_records
from data.abandoned import mark_abandoned_copies
from data.inventory import Inventory
from data.leaving import data_in_the_way
from deploy.apply.recovery import find_templated
from deploy.model.facts import VolumeSearch
from model.records import protected_data
from nodes import NodeUnavailableError
from volumes import archive, replace
from volumes.disks import Content, OnDisk
from volumes.find_nodes import find_origin

KINDS = pytest.mark.parametrize(("source", "name"), [("rows", "shop_rows"), ("/srv/föto 1", "/srv/föto 1")])


class Hosts(Cluster):
    """A swarm whose nodes write their lists into a folder."""

    def __init__(self, monkeypatch, folder):
        super().__init__()
        self.monkeypatch = monkeypatch
        self.folder = folder
        self.calls = 0
        self.is_interrupted = False
        monkeypatch.setattr("data.abandoned.inspect_swarm", lambda _: self.swarm)
        monkeypatch.setattr("data.inventory.change_node", self.change_node)
        monkeypatch.setattr("data.inventory.update_consents", self.update_consents)
        monkeypatch.setattr("data.abandoned.call_on_nodes", self.call_on_nodes)

    def change_node(self, _who, node_id, changed):
        self.change(node_id, labels=changed({"Labels": self.nodes[node_id].labels})["Labels"])

    def update_consents(self, _who, changes):
        for change in changes:
            self.consents = change(self.consents)

    def call_on_nodes(self, calls, *_):
        results = {}
        for node_id, call in calls.items():
            self.calls += 1
            self.monkeypatch.setattr(local_records, "ABANDONED_LIST", self.folder / node_id)
            results[node_id] = call() if self.nodes[node_id].is_ready else NodeUnavailableError("it is down")
        if self.is_interrupted:
            raise InterruptedError
        return results

    def start_on(self, source, name, *node_ids):
        for node_id in node_ids:
            self.give_up(name)
            assert not self.deploy(request({"db": service(source, on=node_id)})).refusals

    def marks(self, *arguments):
        self.warnings = mark_abandoned_copies("n0", *arguments)
        return {file.name: text for file in self.folder.iterdir() if (text := file.read_text().strip())}


@pytest.fixture
def hosts(monkeypatch, tmp_path):
    return Hosts(monkeypatch, tmp_path)


@KINDS
def test_no_earlier_entry_covers_the_copy_to_which_a_service_returns(hosts, source, name):
    hosts.start_on(source, name, "n0", "n1")
    hosts.marks()
    assert protected_data(hosts.swarm, hosts.nodes["n1"]) == [name]
    hosts.start_on(source, name, "n0")
    assert protected_data(hosts.swarm, hosts.nodes["n0"]) == [name]


@KINDS
def test_each_abandoned_copy_is_marked_once_until_its_service_returns(hosts, source, name):
    hosts.start_on(source, name, "n0")
    assert (hosts.marks(), hosts.calls) == ({}, 0)

    hosts.start_on(source, name, "n1", "n2")
    assert hosts.marks() == hosts.marks() == {"n0": name, "n1": name}
    assert hosts.calls == 2

    hosts.start_on(source, name, "n0")
    assert hosts.marks() == {"n1": name, "n2": name}


def test_a_node_that_was_down_is_marked_when_it_returns_even_if_the_stack_is_gone(hosts):
    hosts.start_on("rows", "shop_rows", "n0")
    hosts.change("n0", is_ready=False)
    hosts.start_on("rows", "shop_rows", "n1")
    assert hosts.marks() == {}
    assert "(shop_rows) on n0 (n0): it is down" in hosts.warnings[0]

    hosts.may_be_deleted = frozenset()
    hosts.services.clear()
    assert (hosts.marks(), hosts.warnings) == ({}, [])

    hosts.change("n0", is_ready=True)
    assert hosts.marks() == {"n0": "shop_rows"}


def test_an_interruption_leaves_no_current_copy_marked_as_abandoned(hosts):
    hosts.start_on("rows", "shop_rows", "n0", "n1")
    hosts.is_interrupted = True
    with suppress(InterruptedError):
        hosts.marks()

    hosts.is_interrupted = False
    hosts.start_on("rows", "shop_rows", "n0")
    assert hosts.marks() == {"n1": "shop_rows"}


def test_a_manual_label_or_a_command_removes_the_abandoned_label_before_any_service_runs(hosts):
    hosts.set_data_label("n0", "rows", "abandoned")
    assert hosts.marks() == {"n0": "rows"}
    hosts.set_data_label("n0", "rows", "here")
    assert hosts.marks() == {}

    hosts.start_on("rows", "shop_rows", "n0", "n1")
    assert hosts.marks() == {"n0": "shop_rows"}
    hosts.services.clear()
    assert hosts.marks("n0", ["shop_rows"]) == hosts.marks() == {}


@KINDS
def test_a_removed_stack_is_exported_from_its_current_copy_and_returns_to_that_copy(hosts, source, name):
    hosts.start_on(source, name, "n0", "n1")
    hosts.marks()
    hosts.may_be_deleted = frozenset()
    hosts.services.clear()
    assert [find_origin(hosts.swarm, name, node).id for node in ("", "n0")] == ["n1", "n0"]

    assert not hosts.deploy(request({"db": service(source)})).refusals
    assert (hosts.nodes_of("shop_db"), hosts.marks()) == ({"n1"}, {"n0": name})


@KINDS
@pytest.mark.parametrize("command", [archive, replace])
def test_an_import_or_a_restore_removes_the_abandoned_label(hosts, monkeypatch, command, source, name):
    hosts.start_on(source, name, "n0", "n1")
    assert hosts.marks() == {"n0": name}
    hosts.services.clear()

    for module in ("data.inventory", "backups.leases"):
        monkeypatch.setattr(f"{module}.inspect_swarm", lambda *_: hosts.swarm)
    monkeypatch.setattr("backups.leases.label_swarm", lambda *_: None)
    monkeypatch.setattr("volumes.lock.local_node_id", lambda: "n0")
    monkeypatch.setattr(command, "membership_lock", nullcontext)
    monkeypatch.setattr(command, "expect", lambda _: None)
    monkeypatch.setattr(command, "inspect_disk", lambda *_: {name: OnDisk(Content.EMPTY, [], 0, "/", 1)})
    if command is archive:
        archive.receive(name, "n0")
    else:
        replace.stop_for_swap({"n0": [name]})

    assert (hosts.folder / "n0").read_text() == ""
    assert hosts.marks() == {}


def test_each_abandoned_copy_is_saved_to_a_separate_file():
    cluster = Cluster()
    paths = {"web": "/srv/a b", "api": "/srv/a-b", "db": "/srv/a/b"}
    for path in paths.values():
        cluster.set_data_label("n0", path, "abandoned")
        cluster.set_data_label("n1", path, "abandoned")

    services = {key: service(path) for key, path in paths.items()}
    text = said(cluster.plan(request(services), before_recovery=frozenset(paths.values())))
    assert len(set(re.findall(r"To save that copy: .* (\w[\w.-]*\.tar)\n", text))) == 6


@KINDS
def test_volumes_remove_keeps_only_the_abandoned_label_of_a_path_whose_files_stay(hosts, source, name):
    hosts.start_on(source, name, "n0", "n1")
    hosts.marks()
    hosts.set_data_label("n0", name, None)
    assert hosts.marks() == ({"n0": name} if name == source else {})


def test_a_path_that_two_stacks_use_on_two_nodes_is_not_marked_as_abandoned(hosts):
    hosts.deploy(request({"db": service("/srv", on="n0")}))
    hosts.deploy(request({"db": service("/srv", on="n1")}, name="blog"))
    hosts.exit("blog_db")
    assert (len(hosts.swarm.nodes_with("/srv")), hosts.marks()) == (2, {})


def test_the_old_pin_of_a_completed_one_off_keeps_no_copy_current(hosts):
    seed = service("rows", deploy={"restart_policy": {"condition": "none"}})
    hosts.deploy(request({"db": service("rows", on="n0"), "seed": seed}))
    hosts.exit("shop_seed")
    completed = hosts.services["shop_seed"]
    hosts.start_on("rows", "shop_rows", "n1")
    hosts.services["shop_seed"] = completed
    assert hosts.marks() == {"n0": "shop_rows"}


def test_only_the_original_is_marked_as_abandoned_while_the_current_copy_is_missing(hosts):
    hosts.start_on("rows", "shop_rows", "n0", "n1")
    del hosts.nodes["n1"]
    hosts.set_data_label("n2", "shop_rows", "n2")
    assert hosts.marks() == {"n0": "shop_rows"}


@KINDS
def test_a_new_swarm_names_and_protects_an_abandoned_copy(source, name):
    cluster = Cluster()
    cluster.set_data_label("n1", name, "abandoned")
    text = said(cluster.plan(request({"db": service(source)}), before_recovery=frozenset({name})))
    assert f"waits for {name}" in text
    assert f"n1 (n1) has an abandoned copy of {name}" in text
    assert "Remove the abandoned copy" in data_in_the_way(cluster.swarm, cluster.nodes["n1"])


@KINDS
def test_a_service_that_starts_empty_avoids_abandoned_copies(source, name):
    cluster = Cluster()
    cluster.set_data_label("n0", name, "abandoned")
    cluster.set_data_label("n1", name, "abandoned")
    cluster.may_be_deleted = frozenset({name})
    cluster.change("n2", is_manager=True)

    spread = service(source, replicas=2, deploy={"placement": {"max_replicas_per_node": 1}})
    for db in (service(source, on="n0"), spread):
        assert "n0 (n0) has an abandoned copy" in cluster.plan(request({"db": db})).refusals[0]

    assert not cluster.deploy(request({"db": service(source)}), before_recovery=frozenset({name})).refusals
    assert cluster.nodes_of("shop_db") == {"n2"}


def test_the_search_for_an_external_volume_skips_an_abandoned_copy():
    cluster = Cluster()
    cluster.set_data_label("n0", "rows", "abandoned")
    asked = request({"db": service("rows")}, volumes={"rows": {"external": True, "name": "rows"}})
    assert cluster.plan(asked, searches={"rows": VolumeSearch(frozenset({"n0"}))}).refusals
    cluster.deploy(asked, searches={"rows": VolumeSearch(frozenset({"n0", "n1"}))})
    assert cluster.nodes_of("shop_db") == {"n1"}


def test_the_volumes_of_an_abandoned_template_are_not_used():
    template = "rows-{{.Task.Slot}}"
    cluster = Cluster()
    cluster.set_data_label("n0", template, "abandoned")
    cluster.set_data_label("n0", "rows-1", "here")
    inventory = Inventory("n0", cluster.swarm)
    find_templated(inventory, [template])
    assert not inventory.swarm.nodes_with(template)
