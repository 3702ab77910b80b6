"""The advice for a database that exits during its first start fits the kind of its storage."""

from dataclasses import replace
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from helpers.cluster import Cluster, request, service

from deploy.apply.notes import half_initialized_warnings
from model.labels import PERSISTENT_LABEL

ON_DEVICE = {"disk": {"driver_opts": {"type": "xfs", "device": "/dev/sdb"}}}
BOUND = {"bound": {"driver_opts": {"type": "none", "o": "bind", "device": "/mnt/data"}}}
SUBFOLDER = (
    "run `digitalocean-swarm ssh n0 'sudo mkdir -p /mnt/data/shop_db'`, and mount that subfolder instead"
)


def with_block_volume():
    cluster = Cluster(1)
    cluster.nodes["n0"] = replace(cluster.nodes["n0"], labels={PERSISTENT_LABEL: "/mnt/data volumes"})
    return cluster


def warnings_after_exit(cluster, source, image="postgres:17"):
    """Deploys a database, and returns the warnings for the case that its task has exited."""
    plan = cluster.deploy(request({"db": service(source, image=image)}, volumes={**ON_DEVICE, **BOUND}))
    planned = plan.services["shop_db"]
    task = Mock(has_container=True, error="task: non-zero exit (1)", node_id="n0")
    watched = SimpleNamespace(exits={"task": task}, plan=planned, spec=planned.spec)
    monitor = Mock(watched={"shop_db": watched}, swarm=cluster.swarm, is_unhealthy=lambda _: False)
    return list(half_initialized_warnings(monitor, plan))


@pytest.mark.parametrize(
    ("source", "advice"),
    [
        ("rows", "run `digitalocean-swarm volumes remove shop_rows`"),
        ("/srv/db", "delete the files that shop_db has created in /srv/db on n0 (n0)"),
        ("/mnt/data/db", "delete the files that shop_db has created in /mnt/data/db on n0 (n0)"),
        ("disk", "delete the files that shop_db has created in shop_disk on n0 (n0)"),
        ("/mnt/data", SUBFOLDER),
        ("/mnt/data/", SUBFOLDER),
        ("bound", SUBFOLDER),
    ],
)
def test_the_advice_fits_the_storage(source, advice):
    [warning] = warnings_after_exit(with_block_volume(), source)
    assert warning.endswith(advice)


def test_the_advice_for_a_mount_point_is_repeated_after_the_rollback():
    cluster = with_block_volume()
    first = warnings_after_exit(cluster, "/mnt/data")
    del cluster.services["shop_db"]
    assert warnings_after_exit(cluster, "/mnt/data") == first


def test_a_database_that_has_run_on_a_mount_point_gets_no_advice():
    cluster = with_block_volume()
    warnings_after_exit(cluster, "/mnt/data")
    assert warnings_after_exit(cluster, "/mnt/data", image="postgres:18") == []
