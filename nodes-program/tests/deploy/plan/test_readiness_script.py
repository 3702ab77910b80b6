"""Runs the readiness check's script against servers on this machine."""

import socket
import subprocess
import sys
import threading

import pytest

from deploy.plan.readiness import SCRIPT

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="the script reads /proc")


def check(folder, response):
    """Returns whether the check passes, and its requests. Without a response, the server crashes."""
    requests = []
    with socket.create_server(("", 0)) as server:

        def serve():
            with server.accept()[0] as connection:
                requests.append(connection.recv(1000))
                server.close() if response is None else connection.sendall(response)

        threading.Thread(target=serve, daemon=True).start()
        script = SCRIPT.replace("/dev/shm", str(folder))
        command = ["sh", "-c", script, "-", "shop.example/api", str(server.getsockname()[1])]
        return subprocess.run(command, timeout=60, check=False).returncode == 0, requests


def test_it_requests_the_route_and_takes_an_error_as_a_response(tmp_path):
    passes, requests = check(tmp_path, b"HTTP/1.1 500 Error\r\n")
    assert passes
    assert requests[0].startswith(b"GET /api HTTP/1.0\r\nHost: shop.example\r\n")


def test_a_closed_connection_counts_only_if_the_port_stays_open(tmp_path):
    assert not check(tmp_path, None)[0]
    assert check(tmp_path, b"")[0]


def test_a_502_counts_after_a_minute(tmp_path):
    assert not check(tmp_path, b"HTTP/1.1 502 Bad Gateway\r\n")[0]
    (tmp_path / ".waiting").write_text("-60\n")
    assert check(tmp_path, b"HTTP/1.1 502 Bad Gateway\r\n")[0]
