"""What the receiver of alerts hears."""

import io
import json
import runpy
import ssl
import subprocess
import time
from dataclasses import replace
from types import SimpleNamespace

import pytest
from helpers.cluster import Cluster, request, service
from helpers.task_history import with_history

from alerts import heartbeat, stacks
from alerts.problems import advance, alerted, public_text
from checks.overlay import OverlayCheck
from checks.swarm import blocked_encrypted_networks, check_swarm
from checks.urls import certificate_problems
from checks.violation import Rule, Violation
from client.state import State, find_config
from model.jobs import Triggers
from model.quorum import Quorum
from model.swarm import Network, Swarm

RULES = {"r": Rule.RUNNING, "c": Rule.CRASH_LOOP, "j": Rule.JOB}


@pytest.mark.parametrize(
    ("seen", "heard"),
    [("rr.rr.", "000000"), ("rcr.c..r....", "001111111100"), ("j...", "1110"), ("rrrj", "0012")],
)
def test_a_persistent_problem_gives_one_alert_and_one_recovery(seen, heard):
    problems, counts = {}, ""
    for letter in seen:
        problems = advance(
            problems, Swarm([]), [Violation(RULES[letter], "web", "", "")] if letter in RULES else []
        )
        counts += str(len(alerted(problems)))
    assert counts == heard


def test_a_message_quotes_no_error_of_a_task():
    swarm = with_history([(9, "failed to mount: password=hunter2")] * 3, 1).swarm
    [found] = check_swarm(swarm, Quorum([]))
    assert "hunter2" in found.what and "hunter2" not in public_text(swarm, found)


def test_an_alert_leaves_the_restart_for_the_overlay_networks_to_status():
    text = public_text(Swarm([]), Violation(Rule.OVERLAY, "manager-1", "no packets", "Open the port"))
    assert "Open the port. If the problem remains, run `digitalocean-swarm status`" in text


def test_a_certificate_is_reported_before_it_ends(tmp_path):
    command = f"openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=a.org -days 20 -keyout {tmp_path}/key"
    der = ssl.PEM_cert_to_DER_cert(subprocess.check_output(command.split(), text=True))
    proxy = SimpleNamespace(certificate=lambda _: der, is_direct=True, spec=SimpleNamespace(name="traefik"))
    times = (time.time() + days * 86400 for days in (0, 10))
    assert [len(list(certificate_problems(proxy, "a.org", now, True))) for now in times] == [0, 1]


@pytest.mark.parametrize(
    ("cron", "hours"), [("0 * * * *", 2), ("0 0 * * *", 20), ("0 0 * * 1-5", 20), ("", 20)]
)
def test_when_a_run_is_stuck(cron, hours):
    assert Triggers(cron=cron).stuck_at(0) == hours * 3600


class Leader:
    """Runs the set-up and the heartbeat on a simulated swarm. Each returns its pings: F or s for success."""

    def __init__(self, monkeypatch, configs, take_over):
        self.monkeypatch = monkeypatch
        self.cluster = Cluster(1)
        self.pings = ""
        fakes = {
            "data.inventory.take_inventory": lambda _: self.cluster,
            "alerts.stacks.list_objects": lambda *_, label: [
                config for config in configs.values() if label[0] in config["Spec"]["Labels"]
            ],
            "alerts.stacks.has_alerts": lambda: True,
            "alerts.stacks.has_volume_backups": lambda: True,
            "alerts.stacks.load_settings": lambda: SimpleNamespace(take_over=take_over),
            "alerts.heartbeat.URL_FILE": SimpleNamespace(read_text=lambda: "url"),
            "alerts.heartbeat.take_inventory": lambda _: self.cluster,
            "alerts.heartbeat.post": self.receive,
            "sys.argv": ["set_up", "n0"],
        }
        for name, fake in fakes.items():
            monkeypatch.setattr(name, fake)
        for name in (
            "inspect_networks",
            "inspect_quorum",
            "volume_backups",
            "check_swarm",
            "task_problems",
            "host_problems",
            "required_pages",
        ):
            monkeypatch.setattr(heartbeat, name, lambda *_, **__: {})

    def receive(self, _node, url, _text, **_):
        self.pings += "F" if url.endswith("/fail") else "s"

    def set_up(self, declared):
        self.pings = ""
        values = {"url": "url", "stacks": [], "declared": declared, "address": "", "ranges": []}
        self.monkeypatch.setattr("sys.stdin", io.StringIO(json.dumps(values)))
        runpy.run_module("alerts.set_up")
        return self.pings

    def minutes(self, count):
        self.pings = ""
        for _ in range(count):
            heartbeat.report("n0")
        return self.pings

    def deploy(self, stack):
        with stacks.deploying("n0", self.cluster.swarm, stack, [f"{stack}_web"], 600):
            self.cluster.deploy(request({"web": service()}, stack))
            return self.minutes(1)


def test_a_takeover_sends_no_success_before_all_its_stacks_are_back(monkeypatch, configs):
    leader = Leader(monkeypatch, configs, "cluster-1")
    assert leader.set_up(["blog", "shop"]) + leader.deploy("blog") + leader.minutes(4) == "FFFFFF"
    assert leader.deploy("shop") + leader.minutes(3) == "FFFs"
    assert leader.set_up(["blog", "shop", "new"]) + leader.minutes(1) == "ss"


def test_a_takeover_waits_for_stacks_that_the_program_declares_later(monkeypatch, configs):
    leader = Leader(monkeypatch, configs, "cluster-1")
    assert leader.set_up([]) + leader.minutes(1) + leader.deploy("blog") == "FFF"
    for stack in ("shop", "wiki"):
        stacks.expect_stack("n0", leader.cluster.swarm, stack)
        assert leader.minutes(1) == "F"


def test_a_first_cluster_gives_no_alert(monkeypatch, configs):
    leader = Leader(monkeypatch, configs, "")
    assert leader.set_up(["shop"]) + leader.minutes(3) + leader.deploy("shop") == "sssss"


@pytest.fixture
def blocked_network(monkeypatch):
    """Returns the problems of a swarm in which an encrypted network spans two droplets without the tunnel."""
    monkeypatch.setattr("checks.swarm.has_cloud_firewall", lambda: True)
    cluster = Cluster(2)
    cluster.deploy(request({"web": service(replicas=2)}))
    spec = cluster.services["shop_web"].spec
    cluster.run(spec, on=["n0", "n1"])
    [network_id] = spec.template.networks
    network = Network(id=network_id, name="shop_back", options={"encrypted": ""})
    [problem] = blocked_encrypted_networks(replace(cluster.swarm, networks={"shop_back": network}))
    return [problem]


@pytest.fixture
def leader_without_probe(monkeypatch, configs):
    leader = Leader(monkeypatch, configs, "")
    monkeypatch.setattr(heartbeat, "check_overlay", lambda _: OverlayCheck([], ["it cannot run"]))
    leader.set_up([])
    return leader


def test_an_encrypted_network_recovers_while_the_overlay_probe_cannot_run(
    monkeypatch, leader_without_probe, blocked_network
):
    monkeypatch.setattr(heartbeat, "check_swarm", lambda *_: blocked_network)
    assert leader_without_probe.minutes(4) == "ssFF"
    blocked_network.clear()
    assert leader_without_probe.minutes(4) == "FFss"


def store_alert(key, text):
    State(heartbeat.STATE, find_config(heartbeat.STATE)).write({key: {"text": text, "wait": 0, "absent": 0}})


def test_the_alert_of_version_0_11_0_about_an_encrypted_network_continues_and_ends(
    monkeypatch, leader_without_probe, blocked_network
):
    store_alert("overlay shop_back", "the encrypted network shop_back carries nothing between nodes, because")
    monkeypatch.setattr(heartbeat, "check_swarm", lambda *_: blocked_network)
    assert leader_without_probe.minutes(5) == "FFFFF"
    blocked_network.clear()
    assert leader_without_probe.minutes(4) == "FFss"


def test_an_alert_of_the_overlay_probe_stays_while_the_probe_cannot_run(leader_without_probe):
    store_alert("overlay n1", "no packets pass between n0 and n1")
    assert leader_without_probe.minutes(5) == "FFFFF"
