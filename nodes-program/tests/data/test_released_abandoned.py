"""The marks with which released commits have abandoned a copy still mean that, and are written alike."""

import json

import pytest
from helpers.released_samples import SAMPLES, sample

from client.parse import parse_swarm
from data import local_records
from model.abandoned import abandoned_copies, known_abandoned

ABANDONED = ["/srv", "notes_rows"]

for_each_commit = pytest.mark.parametrize(
    "commit", sorted(file.parent.name for file in SAMPLES.glob("*/abandoned.json"))
)


@for_each_commit
@pytest.mark.parametrize("is_stack_removed", [False, True])
def test_only_the_old_node_has_abandoned_copies_and_its_label_stays(commit, is_stack_removed):
    stored = sample(commit, "abandoned.json")
    services = [] if is_stack_removed else stored["services"]
    swarm = parse_swarm(stored["swarm"], stored["nodes"], services, stored["tasks"])

    found = {node.name: abandoned_copies(swarm, node, known_abandoned(node)) for node in swarm.nodes}

    assert {name: sorted(copies) for name, copies in found.items()} == {
        "manager-0": [],
        "worker-0": ABANDONED,
    }
    [worker] = [node for node in swarm.nodes if node.name == "worker-0"]
    assert json.dumps(found["worker-0"]) == worker.labels["digitalocean-swarm.data.abandoned"]


@for_each_commit
def test_the_list_on_the_disk_keeps_its_format(commit, tmp_path, monkeypatch):
    monkeypatch.setattr(local_records, "ABANDONED_LIST", tmp_path / "abandoned")

    local_records.save_abandoned(ABANDONED)

    assert (tmp_path / "abandoned").read_text() == sample(commit, "abandoned.json")["list"]
