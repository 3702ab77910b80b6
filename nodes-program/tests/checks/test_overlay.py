"""The check of the overlay networks names the node and the port. The scenario of `status` sends real
packets."""

from contextlib import nullcontext
from dataclasses import replace
from types import SimpleNamespace

import pytest

from checks import gossip, overlay
from checks.echo import icmp_socket_in
from checks.gossip import Gossip, parse_endpoints
from model.swarm import Network, Node, Swarm

NOW = 10_000


class Lab:
    """A swarm whose node n0 runs the check. Node i has the address 10.0.0.i, and the sandbox 10.9.0.i."""

    def __init__(self, monkeypatch, size):
        nodes = [Node(f"id{i}", f"n{i}", f"n{i}", reported={"node.ip": f"10.0.0.{i}"}) for i in range(size)]
        self.swarm = Swarm(nodes, networks={"mesh": Network("mesh", "id", is_ingress=True)}, now=NOW)
        self.data_path = "10.0.0"
        self.silent = self.only_small = self.closed = self.unheard = self.without_sandbox = ()
        self.ended_tasks = []
        self.lost_rounds = 0
        self.sent = []
        self.clock = 0

        fakes = {
            "read_gossip": self.gossip,
            "answered": self.answered,
            "answers": lambda address, _: number_of(address) not in self.closed,
            "icmp_socket_in": lambda _: nullcontext(),
            "local_node_id": lambda: "id0",
            "time": SimpleNamespace(monotonic=lambda: self.clock, sleep=self.sleep),
        }
        for name, fake in fakes.items():
            monkeypatch.setattr(overlay, name, fake)

    def sleep(self, seconds):
        self.clock += seconds

    def gossip(self, _network_id):
        heard = [i for i in range(len(self.swarm.nodes)) if i not in self.unheard]
        endpoints = {
            f"{self.data_path}.{i}": [*self.ended_tasks, f"10.9.0.{i}", f"10.9.1.{i}"]
            for i in heard[1:]
            if i not in self.without_sandbox
        }
        return Gossip(frozenset(f"10.0.0.{i}" for i in heard), endpoints)

    def answered(self, _icmp, echoes, _seconds):
        self.sent += echoes
        self.lost_rounds -= 1
        return {
            (address, size)
            for address, size in echoes
            if self.lost_rounds < 0
            and number_of(address) not in self.silent
            and (size == overlay.SMALL or number_of(address) not in self.only_small)
        }

    def change(self, number, **fields):
        self.swarm.nodes[number] = replace(self.swarm.nodes[number], **fields)

    def check(self, node_ids=None):
        result = overlay.check_overlay(self.swarm, node_ids)
        return [problem.what for problem in result.problems], list(result.unchecked)


def number_of(address):
    return int(address.rpartition(".")[2])


@pytest.fixture
def lab(monkeypatch):
    return Lab(monkeypatch, 3)


@pytest.mark.parametrize("size", [1, 2, 50])
def test_a_healthy_swarm_needs_two_requests_for_each_other_node_and_no_wait(monkeypatch, size):
    lab = Lab(monkeypatch, size)
    assert (lab.check(), len(lab.sent), lab.clock) == (([], []), 2 * (size - 1), 0)


@pytest.mark.parametrize(
    ("fault", "nodes", "text"),
    [
        ("silent", [2], "carry no packets between n0 and n2 on 7789/udp"),
        ("silent", [1, 2], "between n0 and the other nodes on 7789/udp"),
        ("only_small", [1], "lose large packets between n0 and n1"),
        ("closed", [1], "n0 cannot connect to n1 on 7946/tcp"),
        ("unheard", [1], "do not connect n0 and n1"),
        ("without_sandbox", [1], "do not connect n0 and n1"),
    ],
)
def test_a_fault_is_one_problem(lab, fault, nodes, text):
    lab.swarm = replace(lab.swarm, data_path_port=7789)
    setattr(lab, fault, nodes)
    [problem], unchecked = lab.check()
    assert text in problem and not unchecked


def test_lost_packets_are_sent_again(lab):
    lab.lost_rounds = 3
    assert lab.check() == ([], [])


@pytest.mark.parametrize("fields", [{"is_ready": False}, {"name": ""}])
def test_a_node_that_is_down_or_still_joining_is_not_tested(lab, fields):
    lab.silent = lab.closed = [2]
    lab.change(2, **fields)
    assert lab.check() == ([], [])


def test_a_node_that_has_just_connected_is_unchecked_until_it_gossips(lab):
    lab.unheard = [2]
    lab.change(2, updated_at=NOW - 30)
    assert lab.check() == ([], ["the overlay networks of n2 are unchecked: the node is still connecting"])


def test_an_endpoint_that_has_ended_is_no_problem(monkeypatch):
    lab = Lab(monkeypatch, 2)
    lab.ended_tasks = ["10.9.0.99"]
    lab.silent = [99]
    assert lab.check() == ([], [])


def test_the_kernel_s_tables_give_the_endpoints_of_each_node():
    tables = """10.0.0.12 dev vxlan0 lladdr 02:42:0a:00:00:0c PERMANENT
10.0.0.3 dev vxlan0 lladdr 02:42:0a:00:00:03 PERMANENT
10.0.0.4 dev vxlan0 lladdr 02:42:0a:00:00:04 PERMANENT
02:42:0a:00:00:03 dev vxlan0 master br0
02:42:0a:00:00:03 dev vxlan0 dst 10.110.0.3 link-netnsid 0 self permanent
02:42:0a:00:00:0c dev vxlan0 dst 10.110.0.3 link-netnsid 0 self permanent
"""
    assert parse_endpoints(tables) == {"10.110.0.3": ["10.0.0.3", "10.0.0.12"]}


@pytest.mark.parametrize("name", ["1-mxppax3p3z", "overlay/0-mxppax3p3z8ik8pfxhnuh26li"])
def test_the_namespace_of_a_network_is_found_with_any_version_of_docker(name, monkeypatch, tmp_path):
    (tmp_path / "overlay").mkdir()
    for file in (name, "ingress_sbox", "lb_mxppax3p3", "overlay/0-qx161o2i8llxhqqd3f5xrmliz"):
        (tmp_path / file).touch()
    monkeypatch.setattr(gossip, "NAMESPACES", str(tmp_path))
    assert gossip.namespace_of("mxppax3p3z8ik8pfxhnuh26li") == tmp_path / name


def test_a_separate_data_path_is_tested_and_named_as_far_as_its_addresses_are_known(lab):
    lab.data_path = "203.0.113"
    assert lab.check() == ([], [])
    lab.silent = [2]
    assert "the node at 203.0.113.2 on" in lab.check()[0][0]
    assert "and n2 on" in lab.check({f"203.0.113.{i}": f"id{i}" for i in range(3)})[0][0]


def test_a_probe_that_cannot_run_is_unchecked(lab, monkeypatch):
    monkeypatch.setattr(overlay, "icmp_socket_in", icmp_socket_in)
    monkeypatch.setattr(overlay, "SANDBOX", "/absent/sandbox")
    problems, [note] = lab.check()
    assert not problems and "unchecked" in note and "/absent/sandbox" in note

    lab.swarm = replace(lab.swarm, networks={})
    assert lab.check() == ([], ["the overlay networks are unchecked: the swarm has no ingress network"])


@pytest.mark.parametrize(("heard", "expected"), [(0, False), (1, False), (2, True)])
def test_a_node_has_heard_from_two_nodes_once_it_knows_an_endpoint_of_each(monkeypatch, heard, expected):
    tables = "".join(
        f"10.9.{task}.{i} dev vxlan0 lladdr 02:{task}:{i} PERMANENT\n"
        f"02:{task}:{i} dev vxlan0 dst 10.0.0.{i}\n"
        for i in range(heard)
        for task in range(2)
    )
    monkeypatch.setattr(gossip, "ask", lambda *_: [{"Id": "other"}, {"Id": "mesh", "Ingress": True}])
    monkeypatch.setattr(gossip, "read_tables", {"mesh": tables}.get)
    assert gossip.has_heard_from(2) is expected


def test_a_node_has_nothing_to_hear_without_an_ingress_network(monkeypatch):
    monkeypatch.setattr(gossip, "ask", lambda *_: [{"Id": "other"}])
    assert gossip.has_heard_from(2)
