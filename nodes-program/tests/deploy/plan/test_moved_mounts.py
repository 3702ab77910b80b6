"""A service keeps finding its data at the same path."""

from dataclasses import replace

import pytest
from helpers.cluster import Cluster, request, said, service
from helpers.preview import preview_on
from helpers.shop import Shop

DATA = "/var/lib/postgresql/data"
PARENT = "/var/lib/postgresql"


def mount(target, subpath="", source="rows", **keys):
    kind = "bind" if source.startswith("/") else "volume"
    return {"type": kind, "source": source, "target": target, "volume": {"subpath": subpath}, **keys}


def db(*mounts, **keys):
    return {"db": {**service(**keys), "volumes": list(mounts)}}


def running(*mounts, **keys):
    cluster = Cluster()
    cluster.deploy(request(db(*mounts, **keys)))
    cluster.take_inventory()
    return cluster


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ([mount(DATA)], [mount(PARENT)]),
        ([mount(DATA)], [mount(DATA, "17")]),
        ([mount(DATA, "17")], [mount(DATA)]),
        ([mount(DATA, source="/srv/db")], [mount(PARENT, source="/srv/db")]),
        ([mount(DATA), mount("/wal", source="wal")], [mount("/wal"), mount(DATA, source="wal")]),
    ],
)
@pytest.mark.parametrize("mode", ["replicated", "global"])
def test_a_changed_path_is_refused_until_the_label_allows_it(before, after, mode):
    cluster = running(*before, deploy={"mode": mode})
    refusals = cluster.plan(request(db(*after, deploy={"mode": mode}))).refusals
    assert f"at {DATA}, and would no longer find it at that path" in refusals[0]

    names = ",".join(refusal.split("unmount: ")[1].split("`")[0] for refusal in refusals)
    deploy = {"mode": mode, "labels": {"digitalocean-swarm.unmount": names}}
    assert said(cluster.deploy(request(db(*after, deploy=deploy)))) == ""
    assert said(cluster.plan(request(db(*after, deploy={"mode": mode})))) == ""


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ([mount(DATA)], [mount(f"{DATA}/")]),
        ([mount(DATA)], [mount(DATA), mount("/backup")]),
        ([mount(DATA)], [mount(DATA, read_only=True)]),
        ([mount(DATA, "data")], [mount(PARENT)]),
        ([mount(DATA), mount("/backup", read_only=True)], [mount(DATA)]),
        ([mount(DATA, read_only=True)], [mount(PARENT, read_only=True)]),
    ],
)
def test_an_edit_that_keeps_the_files_at_their_path_passes(before, after):
    assert said(running(*before).plan(request(db(*after)))) == ""


def test_data_that_may_be_lost_or_does_not_exist_may_move():
    cache = {"labels": {"digitalocean-swarm.disposable": "true"}}
    assert said(running(mount(DATA), **cache).plan(request(db(mount(PARENT), **cache)))) == ""
    assert said(running(mount(DATA), replicas=0).plan(request(db(mount(PARENT))))) == ""

    cluster = running(mount(DATA))
    cluster.may_be_deleted = frozenset({"shop_rows"})
    assert said(cluster.plan(request(db(mount(PARENT))))) == ""


def test_an_unfinished_change_can_be_reverted():
    shop = Shop()
    shop.release(db(mount(DATA)))
    shop.deploy(request(db(mount(PARENT), labels={"digitalocean-swarm.unmount": "rows"})))
    assert shop.plan(request(db(mount(DATA))), live=shop.history[-1]).refusals == []
    assert shop.plan(request(db(mount("/other"))), live=shop.history[-1]).refusals


def test_a_released_change_can_be_reverted():
    cluster = running(mount(DATA))
    earlier = cluster.services["shop_db"].tasks
    cluster.deploy(request(db(mount(PARENT), labels={"digitalocean-swarm.unmount": "rows"})))
    moved = cluster.services["shop_db"]
    cluster.services["shop_db"] = replace(moved, tasks=[*earlier, *moved.tasks])

    plan = cluster.plan(request(db(mount(DATA))))
    assert plan.refusals == []
    assert "returns to its earlier mount of shop_rows" in said(plan)


def test_a_swarm_backup_from_before_the_change_is_restored():
    cluster, asked = running(mount(DATA)), request(db(mount(PARENT)))
    for plan in (
        cluster.plan(asked, is_recovery=True),
        cluster.plan(replace(asked, shown=[asked.compose, asked.compose])),
    ):
        assert plan.refusals == []
        assert f"no longer finds these files at {DATA}" in said(plan)


def test_the_preview_announces_the_refusal(monkeypatch, capsys):
    monkeypatch.setattr("nodes.listening.read_listening_services", dict)
    monkeypatch.setattr("nodes.listening.ports_of", lambda _: None)
    monkeypatch.setattr("files.across_nodes.call_on_nodes", lambda *_: {})
    warnings = preview_on(running(mount(DATA)), request(db(mount(PARENT))), monkeypatch, capsys)["warnings"]
    assert warnings[0].startswith("the deployment would be refused: services.db: has data in shop_rows")
