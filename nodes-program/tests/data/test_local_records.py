"""A manager lists its data on its own disk."""

from data import local_records
from model.labels import key_of


def test_the_list_has_only_originals(monkeypatch, tmp_path):
    file = tmp_path / "recorded"
    monkeypatch.setattr(local_records, "DATA_LIST", file)
    records = {
        "/srv/my föto": "here",
        "rows": "held:here",
        "/second": "n1",
        "/old": "moved",
        "/new": "incoming",
        "t": "in-memory",
    }
    local_records.save_local_lists("n1", {"zone": "a", **{key_of(name): records[name] for name in records}})
    assert file.read_text() == "/srv/my föto\nrows\n"

    local_records.save_local_lists("n1", {key_of("rows"): "moved"})
    assert file.read_text() == ""


def test_the_list_from_a_former_swarm_stays_until_the_node_has_its_labels_again(monkeypatch, tmp_path):
    monkeypatch.setattr(local_records, "DATA_LIST", tmp_path / "recorded")
    old = tmp_path / "recorded.old"
    old.write_text("/srv\n")
    local_records.save_local_lists("n1", {"zone": "a"})
    assert old.exists()
    local_records.save_local_lists("n1", {key_of("/srv"): "moved"})
    assert not old.exists()


def test_a_list_that_cannot_be_written_is_only_a_warning(monkeypatch, tmp_path, capsys):
    monkeypatch.setattr(local_records, "DATA_LIST", tmp_path / "missing" / "recorded")
    local_records.save_local_lists("n1", {})
    assert "warning: could not write" in capsys.readouterr().err
