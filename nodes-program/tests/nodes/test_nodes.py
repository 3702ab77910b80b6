"""What a manager sends to another node, and what it accepts as an answer."""

import os
import subprocess
import sys
import time
from functools import partial
from typing import Optional
from unittest.mock import Mock

import pytest
from helpers.container_files import SUBJECT
from helpers.sockets import SOCKETS

from checks.replicas import Probe, statuses_of
from client.containers import Container, Containers, ExitInfo, watch_containers
from client.parse import iso_time
from deploy.inspect.health import HealthCheck, read_health_check
from deploy.inspect.images import local_configs
from deploy.inspect.volumes import volumes_here
from deploy.model.facts import ImageConfig
from files.access import Access, access_of
from files.archives import scan_and_save
from files.findings import FileFinding
from files.images import hidden_in
from files.kinds import Kind
from files.node_update import save_before_drain
from files.scan import Scan, scan
from files.transfer import fill_volume, measure, run_on_volume
from model.shadowed import Content, Measurement, Source
from model.sockets import Socket
from nodes import CallFailedError, NodeError, temporary
from nodes.call import encode_call
from nodes.code import zip_of
from nodes.messages import LONGEST_TEXT, MOST_BYTES, Messages, encode, hints_of, result_in
from nodes.run_call import send
from nodes.task import PROGRAM
from shared.service_labels import CALLER_LABEL

SOURCE = Source("shop_data", "shop_web", "n1", "c0ffee", "/data", "/data")


def received(log, kind):
    [message] = filter(None, map(Messages().add, log.splitlines(keepends=True)))
    return result_in(message, kind)


@pytest.mark.parametrize(
    ("value", "kind"),
    [
        ({"a": Container(True, sockets=SOCKETS), "b": Container(ending=ExitInfo(seconds=1.5))}, Containers),
        ([FileFinding(Kind.UPLOAD, "/größe/a b", "/größe")] * 500, list[FileFinding]),
        (Measurement(None, Content("/data", 1)), Measurement),
        (Access("1:1", ["/a"], {"/b": "/c"}), Access),
        (HealthCheck("check", 1, ["refused"]), HealthCheck),
        (ImageConfig(["/data"], durations={"Interval": 1}, environment=[]), ImageConfig),
        (None, type(None)),
    ],
)
def test_a_result_passes_through_a_log_unchanged(value, kind, capsys):
    send({"result": value})
    assert received(f"a warning\n{capsys.readouterr().out}", kind) == value


@pytest.mark.parametrize(
    ("result", "kind"),
    [
        ("", bool),
        ("null", list[Scan]),
        ("{}", list[Scan]),
        ("[{}]", list[Scan]),
        ('"no"', bool),
        ("true", int),
        ("NaN", Optional[float]),
        ('"other"', Kind),
        ('{"address": "a", "port": 1}', Socket),
        pytest.param("9" * 400, int, id="huge"),
        pytest.param("[" * 100_000, list[str], id="deep"),
    ],
)
def test_a_result_of_another_type_is_rejected(result, kind):
    with pytest.raises(NodeError, match="malformed"):
        result_in(f'{{"result": {result}}}', kind)


def test_text_is_printable_and_limited():
    result = {"a\nerror: \x1b": "x" * 2 * LONGEST_TEXT}
    assert result_in(encode({"result": result}), dict[str, str]) == {"a?error: ?": "x" * LONGEST_TEXT}
    with pytest.raises(CallFailedError, match=r"^a\?b$"):
        result_in(encode({"error": "a\rb"}), str)


def test_a_long_response_is_refused(capsys):
    send({"result": "x" * MOST_BYTES})
    with pytest.raises(NodeError, match="too long"):
        received(capsys.readouterr().out, str)


@pytest.mark.skipif(sys.platform != "linux", reason="needs /proc")
@pytest.mark.parametrize(
    "call",
    [
        partial(access_of, "c0ffee", ["/a"], ["/b"]),
        partial(fill_volume, "shop_data", {"a": "b"}, [SOURCE], 1, 1),
        partial(hidden_in, "c0ffee", "app:1", "app:2", ["/a"], {}),
        partial(local_configs, ["app:1"]),
        partial(measure, SOURCE, ["/a"], False),
        partial(read_health_check, "c0ffee", True),
        partial(run_on_volume, "shop_data", "true", ["a"], 1),
        partial(scan, [SUBJECT]),
        partial(scan_and_save, [SUBJECT]),
        partial(save_before_drain, [SUBJECT]),
        partial(statuses_of, [Probe("c0ffee", 80, "a.test")]),
        partial(volumes_here, ["shop_data"]),
        partial(watch_containers, "shop"),
    ],
    ids=lambda call: call.func.__name__,
)
def test_a_call_needs_only_its_archive_to_get_as_far_as_the_engine(call, tmp_path):
    (tmp_path / "code").write_bytes(zip_of("nodes.run_call", call.func.__module__))
    command = [sys.executable, "-ISB", "-c", PROGRAM, encode_call(call)]
    with (tmp_path / "code").open() as code:
        log = subprocess.check_output(command, stdin=code, env={"DOCKER_SOCKET": f"{tmp_path}/no"}, text=True)

    try:
        answer = received(log, hints_of(call.func)["return"])
    except CallFailedError as error:
        answer = error
    assert answer == {} if call.func is local_configs else "engine did not answer" in str(answer)


@pytest.mark.parametrize(("is_exiting", "names"), [(False, "ended old"), (True, "own ended old")])
def test_only_the_leftovers_of_ended_processes_are_removed(monkeypatch, is_exiting, names):
    no_process = 2**30
    owners = {
        "own": f"n0 {os.getpid()}",
        "running": "n0 1",
        "ended": f"n0 {no_process}",
        "foreign": f"n1 {no_process}",
        "old": "n1 1",
    }
    listed = [
        {
            "ID": name,
            "CreatedAt": iso_time(1e9 if name == "old" else time.time()),
            "Spec": {"Labels": {CALLER_LABEL: owner}},
        }
        for name, owner in owners.items()
    ]
    ask = Mock(return_value=listed)
    monkeypatch.setattr(temporary, "ask", ask)
    monkeypatch.setattr(temporary, "local_node_id", lambda: "n0")

    temporary.remove_leftovers(is_exiting)
    removed = [call.args[1] for call in ask.call_args_list if call.args[0] == "DELETE"]
    assert removed == [f"/{kind}/{name}" for kind in ("services", "configs") for name in names.split()]
