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
    if not is_older(info["ServerVersion"], REPORTING_VERSION):
        return ["EnableUserlandProxy", "true"] in ((info.get("FirewallBackend") or {}).get("Info") or [])

    try:
        settings = json.loads(DAEMON_JSON.read_text(encoding="utf-8"))
    except (FileNotFoundError, ValueError):
        # The proxy is on by default. Docker accepts an empty file, which is not JSON.
        return True
    return settings.get("userland-proxy") is not False
