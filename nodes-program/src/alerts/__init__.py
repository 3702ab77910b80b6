"""Reports the findings of `checks` to a heartbeat URL, in the convention of https://healthchecks.io.

Alerts are a heartbeat, because a cluster that is gone cannot report a failure.
"""

from pathlib import Path

URL_FILE = Path("/etc/digitalocean-swarm/alerts-url")
# The config with the fields `address`, `ranges` and `http_ports` of checks.urls.UrlCheck.
URLS_CONFIG = "digitalocean-swarm-urls"
