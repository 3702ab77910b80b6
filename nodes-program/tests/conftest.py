import os
import shutil

import pytest
from helpers.backup_node import PREFIX, backup_node
from hypothesis import HealthCheck, settings

# The same examples in every run unless PROPERTY_SEED is set. No limit depends on the machine's speed.
settings.register_profile(
    "seeded",
    derandomize=not os.environ.get("PROPERTY_SEED"),
    database=None,
    deadline=None,
    max_examples=int(os.environ.get("PROPERTY_EXAMPLES") or (100 if os.environ.get("CI") else 20)),
    suppress_health_check=[HealthCheck.too_slow],
)
settings.load_profile("seeded")


@pytest.fixture
def configs(monkeypatch):
    """Keeps the configs of client/state.py in memory, by name."""
    stored = {}

    def ask(_method, _path, spec=None, **_):
        if spec:
            stored[spec["Name"]] = {"ID": spec["Name"], "Version": {"Index": 1}, "Spec": spec}
        return list(stored.values())

    monkeypatch.setattr("client.state.ask", ask)
    return stored


def pytest_itemcollected(item):
    """tests/scripts/backups/restic.test.ts runs the tests with this mark, and `npm test` runs the others."""
    if "restic_node" in item.fixturenames:
        item.add_marker("restic")


@pytest.fixture
def restic_node():
    """A node whose backups are set up, with the real restic. See helpers/backup_node.py."""
    if not (shutil.which("restic") and shutil.which("openssl")):
        pytest.skip("this test needs restic and openssl")
    with backup_node() as node:
        node.add_repository(f"{PREFIX}/probe")
        outcome = node.set_up()
        assert outcome.status == 0, outcome.stderr
        yield node
