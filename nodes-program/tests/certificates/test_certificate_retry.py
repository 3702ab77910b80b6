"""Runs the scripts for certificates with real files, and with a fake engine, clock and DNS."""

import base64
import fcntl
import io
import json
import runpy
import ssl
import time
from dataclasses import replace
from types import SimpleNamespace

import pytest

from certificates import retry, store
from certificates.schedule import DAY
from model.spec import ServiceSpec

NOW = 1_800_000_000
ADDRESS = "198.51.100.1"
KEY = "c2VjcmV0IGtleQ=="
LABELS = {"digitalocean-swarm.ingress": "direct", "digitalocean-swarm.ingress.address": ADDRESS}


def store_with(**seconds_left):
    """Returns Traefik's file. Each certificate has only its validity, and a longer-lived issuer."""

    def pem(seconds):
        end = time.strftime("%y%m%d%H%M%SZ", time.gmtime(NOW + seconds)).encode()
        return ssl.DER_cert_to_PEM_cert(b"\x30\x1e\x17\x0d200101000000Z\x17\x0d" + end)

    certificates = [
        {
            "domain": {"main": f"{name}.test", "sans": [f"www.{name}.test"]},
            "certificate": base64.b64encode((pem(seconds) + pem(900 * DAY)).encode()).decode(),
            "key": KEY,
        }
        for name, seconds in seconds_left.items()
    ]
    return json.dumps({"acme": {"Account": {"PrivateKey": KEY}, "Certificates": certificates or None}})


class Manager:
    def __init__(self, folder, monkeypatch):
        self.folder = folder
        self.now = NOW
        self.address = ADDRESS
        self.rule = "Host(`shop.test`)"
        self.actions = []
        self.proxy = retry.LocalProxy(ServiceSpec({"Name": "t", "Labels": LABELS}), False, "c", 0, folder)
        monkeypatch.setattr(retry, "STATE", folder / "state" / "retries.json")
        monkeypatch.setattr(retry.time, "time", lambda: self.now)
        monkeypatch.setattr(retry.pwd, "getpwall", lambda: [SimpleNamespace(pw_dir=folder)] * 2)
        monkeypatch.setattr(retry, "addresses_of", lambda _: [self.address])
        monkeypatch.setattr(retry, "list_objects", lambda *_: self.services())
        monkeypatch.setattr(retry, "change_configuration", lambda _: self.actions.append("order"))
        monkeypatch.setattr(retry, "restart", lambda *_: self.actions.append("restart"))

    def services(self):
        labels = {"traefik.enable": "true", "traefik.http.routers.shop.Rule": self.rule}
        disabled = {"traefik.http.routers.off.rule": "Host(`off.test`)"}
        return [{"Spec": {"Labels": labels}}, {"Spec": {"Labels": disabled}}]

    def has(self, **seconds_left):
        (self.folder / "acme.json").write_text(store_with(**seconds_left))

    def run(self, after=0, is_deployment=False):
        self.now += after
        self.actions = []
        retry.retry_certificates("manager-0", self.proxy, is_deployment)
        return self.actions


@pytest.fixture
def manager(tmp_path, monkeypatch):
    return Manager(tmp_path, monkeypatch)


def test_valid_certificates_need_nothing(manager):
    manager.rule = 'Host(`Shop.test`) || Host("www.shop.test")'
    manager.has(shop=2 * DAY, removed=-DAY)
    assert manager.run(is_deployment=True) == []


def test_the_timer_backs_off_and_a_deployment_retries_at_once(manager):
    manager.address = "192.0.2.1"
    assert [manager.run(after) for after in (0, 660, 60, 60)] == [[], [], ["order"], []]
    assert manager.run(is_deployment=True) == ["order"]

    manager.address = ADDRESS
    assert [manager.run(60), manager.run(60)] == [["order"], []]


def test_a_full_disk_does_not_repeat_an_order_each_minute(manager, monkeypatch):
    def write_to_full_disk(*_):
        raise OSError("No space left on device")

    monkeypatch.setattr(retry, "write_privately", write_to_full_disk)
    with pytest.raises(OSError, match="No space"):
        manager.run()
    assert manager.actions == []


def test_the_label_sets_the_first_pause(manager):
    labels = {**LABELS, "digitalocean-swarm.ingress.retry-seconds": "10"}
    manager.proxy = replace(manager.proxy, spec=ServiceSpec({"Labels": labels}))
    assert [manager.run(), manager.run(60)] == [["order"], ["order"]]


@pytest.mark.parametrize("seconds_left", [-DAY, 3600])
def test_a_renewal_restarts_the_proxy_once_a_day_if_the_name_leads_here(manager, seconds_left):
    manager.has(shop=seconds_left)
    manager.address = "192.0.2.1"
    assert manager.run(is_deployment=True) == []

    manager.address = ADDRESS
    assert manager.run() == ["restart"]
    assert manager.run(DAY - 60, is_deployment=True) == []
    assert manager.run(60) == ["restart"]


def test_a_proxy_that_is_starting_or_updating_is_left_alone(manager):
    manager.has(shop=-DAY)
    manager.proxy = replace(manager.proxy, started_at=NOW, is_updating=True)
    assert manager.run(is_deployment=True) == []
    manager.proxy = replace(manager.proxy, is_updating=False)
    assert manager.run() == []
    assert manager.run(is_deployment=True) == ["restart"]


def test_a_restart_waits_for_running_deployments(manager):
    manager.has(shop=-DAY)
    (manager.folder / "swarm-stacks").mkdir()
    with (manager.folder / "swarm-stacks/.deploying").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_SH)
        assert manager.run() == []
    assert manager.run(60) == ["restart"]


@pytest.fixture
def copy(tmp_path, monkeypatch, capsys):
    """Runs copy_certificates.py on a host whose volume is a folder, and returns its output."""
    monkeypatch.setattr(store, "PAUSE_SECONDS", 0)

    def run(host, **values):
        (tmp_path / host).mkdir(exist_ok=True)
        volume = {"Mountpoint": str(tmp_path / host), "Labels": {"stack": "ingress"}}
        monkeypatch.setattr("shared.engine.ask", lambda *_: volume)
        monkeypatch.setattr("sys.argv", ["", "swarm"])
        monkeypatch.setattr("sys.stdin", io.StringIO(json.dumps({"volume": "v", **values})))
        runpy.run_module("copy_certificates")
        return json.loads(capsys.readouterr().out)

    return run


def test_the_successor_gets_a_private_copy_and_keeps_its_own_certificates(copy, tmp_path):
    assert copy("old") == {}
    (tmp_path / "old/acme.json").write_text(store_with(shop=DAY))
    copied = copy("old")
    assert copy("new", copy=copied) == {}

    file = tmp_path / "new/acme.json"
    assert (file.read_text(), file.stat().st_mode & 0o777) == (store_with(shop=DAY), 0o600)
    file.write_text(store_with(shop=90 * DAY))
    copy("new", copy=copied)
    assert file.read_text() == store_with(shop=90 * DAY)


def test_a_damaged_file_is_neither_copied_nor_quoted(copy, tmp_path, capsys):
    copy("old")
    (tmp_path / "old/acme.json").write_text(store_with(shop=DAY)[:-9])
    with pytest.raises(SystemExit):
        copy("old")
    assert capsys.readouterr() == ("", f"swarm: error: {tmp_path}/old/acme.json is damaged\n")
