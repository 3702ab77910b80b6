"""The records and attempts of released commits are read completely.

The readers ignore unknown keys, so a renamed field would otherwise lose its stored value without an error.
"""

import json
from collections.abc import Mapping
from dataclasses import MISSING, asdict, fields, is_dataclass

import pytest
from helpers.released_samples import for_each_commit, sample, samples_in

from release import record as stored_types
from release.attempt import AttemptStore
from release.history import parse_record, protected_configs, read_releases, write_release
from release.index import list_releases, protected_images, required_pages

# The keys of a label that are no fields of `Summary`. The readers of labels in release/index.py use them.
INDEX_KEYS = ("images", "imagesHash", "versionHash")
STORED_TYPES = {name: value for name, value in vars(stored_types).items() if is_dataclass(value)}


@pytest.fixture
def load(configs, monkeypatch, tmp_path):
    """Returns a function that replaces the swarm's configs. The fake engine obeys a filter by label."""

    def list_configs(_method, _path, filters):
        [label] = json.loads(filters)["label"]
        return [config for config in configs.values() if label in config["Spec"]["Labels"]]

    def replace_configs(*specs):
        configs.clear()
        configs.update(
            {spec["Name"]: {"ID": spec["Name"], "Version": {"Index": 1}, "Spec": spec} for spec in specs}
        )

    monkeypatch.setattr("release.index.ask", list_configs)
    # An attempt is also read from files in the current folder.
    monkeypatch.chdir(tmp_path)
    return replace_configs


def read_records(load, commit):
    """Returns each sample with the record that is parsed from it."""
    samples = samples_in(commit, "records")
    load(*(stored["spec"] for stored in samples))
    records = read_releases("test", "shop")
    assert len(records) == len(samples) > 0
    return list(zip(samples, records))


def read_attempts(load, commit):
    """Returns each stored value with the attempt that is parsed from it."""
    pairs = []
    for stored in samples_in(commit, "attempts"):
        load(stored["spec"])
        pairs.append((stored["value"], AttemptStore("test", "shop").read()))
    assert pairs
    return pairs


def as_json(value):
    return json.loads(json.dumps(asdict(value), default=sorted))


def lost(stored, read, path=""):
    """Returns the paths of the stored values that are missing or different. `read` may have further keys."""
    if not (isinstance(stored, dict) and isinstance(read, dict)):
        return [] if stored == read else [path]
    return [found for key in stored for found in lost(stored[key], read.get(key, MISSING), f"{path}/{key}")]


def default_of(field):
    return field.default if field.default_factory is MISSING else field.default_factory()


def fields_with_values(value):
    """Yields `Class.field` for each field in a parsed value that is neither empty nor at its default."""
    if is_dataclass(value):
        for field in fields(value):
            part = getattr(value, field.name)
            if part and part != default_of(field):
                yield f"{type(value).__name__}.{field.name}"
            yield from fields_with_values(part)
    elif isinstance(value, Mapping):
        for part in value.values():
            yield from fields_with_values(part)


def released_fields(commit):
    return {f"{kind}.{name}" for kind, names in sample(commit, "fields.json").items() for name in names}


@for_each_commit
def test_every_key_of_a_release_record_arrives_in_a_field_of_its_name(load, commit):
    for stored, record in read_records(load, commit):
        summary = {key: value for key, value in stored["label"].items() if key not in INDEX_KEYS}
        assert lost({**stored["body"], "summary": summary}, as_json(record)) == []


@for_each_commit
def test_every_key_of_an_attempt_arrives_in_a_field_of_its_name(load, commit):
    for stored, attempt in read_attempts(load, commit):
        assert lost(stored, as_json(attempt)) == []


@for_each_commit
def test_the_samples_have_a_value_for_every_field_of_their_commit(load, commit):
    """After `npm run keep-state`, a failure means that tests/upgrade/sampling must use a new feature."""
    values = [value for _, value in (*read_records(load, commit), *read_attempts(load, commit))]
    assert released_fields(commit) - {name for value in values for name in fields_with_values(value)} == set()


@for_each_commit
def test_a_field_that_a_released_commit_lacks_has_a_default(commit):
    required = {
        f"{name}.{field.name}"
        for name, kind in STORED_TYPES.items()
        for field in fields(kind)
        if default_of(field) is MISSING
    }
    assert required - released_fields(commit) == set()


@for_each_commit
def test_a_release_record_is_written_again_with_the_same_name_and_keys(load, configs, commit):
    """A rollback copies records, and compares the hashes in old labels with those in new labels."""
    for stored, record in read_records(load, commit):
        load()
        write_release("test", "shop", record)
        written = configs[stored["spec"]["Name"]]

        assert (
            lost(stored["label"], json.loads(written["Spec"]["Labels"]["digitalocean-swarm.release"])) == []
        )
        assert parse_record(written) == record


@for_each_commit
def test_an_attempt_is_written_again_with_the_same_keys(load, commit):
    for stored, attempt in read_attempts(load, commit):
        load()
        store = AttemptStore("test", "shop")
        store.add(**{name: value for name, value in vars(attempt).items() if isinstance(value, frozenset)})
        store.set_attempted(
            attempt.attempted, attempt.attempted_steps, attempt.attempted_codes, attempt.attempted_redeploy
        )
        assert lost(stored, store.state().value) == []


@for_each_commit
def test_the_labels_list_the_releases_and_protect_what_a_rollback_needs(load, commit):
    samples = [stored for stored, _ in read_records(load, commit)]
    labels = [stored["label"] for stored in samples]
    versions = [service["version"] for stored in samples for service in stored["body"]["services"].values()]

    listed = [{"stack": "shop", **label, "live": label is labels[-1]} for label in reversed(labels)]
    assert list_releases("test") == listed
    assert required_pages("test") == labels[-1]["pages"].keys()
    assert protected_images("test") == {version["image"] for version in versions}
    assert protected_configs("test", "shop") == {
        config["ConfigName"] for version in versions for config in version["configs"]
    }
