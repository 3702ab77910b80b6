"""Finds out whether this node's engine runs Docker's userland proxy."""

import json
from pathlib import Path

from model.published import is_older
from shared.engine import ask

# The first version whose `/info` tells: see `FirewallBackend` in moby's libnetwork/controller_linux.go.
REPORTING_VERSION = (29, 5)
DAEMON_JSON = Path("/etc/docker/daemon.json")


def runs_userland_proxy() -> bool:
    info = ask("GET", "/info")
    backend = info.get("FirewallBackend")
    if backend and not is_older(info["ServerVersion"], REPORTING_VERSION):
        # An engine without the proxy leaves the entry out.
        return ["EnableUserlandProxy", "true"] in (backend.get("Info") or [])

    try:
        settings = json.loads(DAEMON_JSON.read_text(encoding="utf-8"))
    except (FileNotFoundError, ValueError):
        # The proxy is on by default. Docker accepts an empty file, which is not JSON.
        return True
    return settings.get("userland-proxy") is not False
