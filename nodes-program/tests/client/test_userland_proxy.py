"""A new engine says whether it runs the userland proxy. For an older engine, daemon.json tells."""

import pytest

from client import userland_proxy

REPORTED = {"Driver": "iptables", "Info": [["EnableUserlandProxy", "true"]]}
OFF = '{"userland-proxy": false}'


@pytest.mark.parametrize(
    ("version", "backend", "settings", "expected"),
    [
        # The file was edited, but Docker was not restarted.
        ("29.10.2", REPORTED, OFF, True),
        ("29.10.2", {"Driver": "iptables"}, None, False),
        ("29.10.2", None, None, True),
        ("29.4.0", {"Driver": "iptables"}, "{}", True),
        ("26.1.5+dfsg1", None, None, True),
        ("26.1.5+dfsg1", None, "", True),
        ("26.1.5+dfsg1", None, OFF, False),
    ],
)
def test_the_proxy_is_on_unless_it_is_seen_to_be_off(
    version, backend, settings, expected, tmp_path, monkeypatch
):
    file = tmp_path / "daemon.json"
    if settings is not None:
        file.write_text(settings)
    monkeypatch.setattr(userland_proxy, "DAEMON_JSON", file)
    monkeypatch.setattr(
        userland_proxy, "ask", lambda *_: {"ServerVersion": version, "FirewallBackend": backend}
    )
    assert userland_proxy.runs_userland_proxy() is expected
