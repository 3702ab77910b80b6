"""Takes a snapshot of each volume, and deletes the oldest ones. It runs on all managers at once, and the
leader does the work. With --check it only lists the snapshots, to try the token.

In: cluster: the swarm's ID. endpoint, token: of DigitalOcean's API. keep: how many snapshots of each volume
    stay. volumes: their ids by name.
"""

import calendar
import json
import re
import sys
import time
import urllib.error
import urllib.request
from typing import NamedTuple, Optional

from shared.engine import Json, look_at_engine
from shared.progress import fail, run_step, say
from shared.swarm import change_node, labels_of, list_nodes, require_manager_of

# On each manager: when all volumes last got a snapshot.
SNAPSHOTS_LABEL = "digitalocean-swarm.snapshots"
# https://docs.digitalocean.com/products/snapshots/details/limits/
MOST_SNAPSHOTS, LEAST_GAP_SECONDS = 25, 600
TOO_SOON = (
    "DigitalOcean allows one snapshot of a volume every 10 minutes, and the last snapshot is more recent"
)
ADVICE_BY_STATUS = {
    401: "; volumeSnapshots.token has expired or was revoked: set a new token, and deploy",
    403: "; check volumeSnapshots.token and its scopes",
}


class Api(NamedTuple):
    endpoint: str
    token: str

    def ask(self, method: str, path: str, body: Optional[Json] = None) -> Json:
        content = json.dumps(body).encode() if body else None
        # Cloudflare refuses Python's own User-Agent.
        headers = {"User-Agent": "digitalocean-swarm"}
        if body:
            headers["Content-Type"] = "application/json"
        request = urllib.request.Request(f"{self.endpoint}/v2/{path}", content, headers, method=method)
        request.add_unredirected_header("Authorization", f"Bearer {self.token}")
        try:
            with urllib.request.urlopen(request, timeout=120) as answer:
                return dict(json.loads(answer.read() or "{}"))
        except urllib.error.HTTPError as error:
            said = f"{method} {path}: {error.code} {error.read(300).decode(errors='replace')}"
            advice = ADVICE_BY_STATUS.get(error.code, "")
            raise OSError(said if "limit" in said else said + advice) from None


def main(node: str, cluster: str, endpoint: str, token: str, keep: int, volumes: dict[str, str]) -> None:
    api = Api(endpoint, token)
    is_check = "--check" in sys.argv
    if not is_check and not is_leader(node, cluster):
        say(node, "leaves these snapshots to the leader")
        return
    faults = []
    for name, volume in volumes.items():
        try:
            listed = api.ask("GET", f"volumes/{volume}/snapshots?per_page=200")["snapshots"] or []
            if not is_check:
                renew(api, name, volume, listed, keep)
                say(node, f"took a snapshot of {name}")
        except OSError as error:
            faults.append(f"{name} ({error})")
    if faults:
        fail(node, f"cannot keep snapshots of {', '.join(faults)}")
    if not is_check:
        label = {SNAPSHOTS_LABEL: time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())}
        for one in managers():
            change_node(node, one["ID"], lambda spec: {**spec, "Labels": {**labels_of(spec), **label}})


def managers() -> list[Json]:
    return [one for one in list_nodes() if one.get("ManagerStatus")]


def is_leader(node: str, cluster: str) -> bool:
    require_manager_of(node, cluster)
    own = look_at_engine()["Swarm"]["NodeID"]
    return any(one["ID"] == own and one["ManagerStatus"].get("Leader") for one in managers())


def renew(api: Api, name: str, volume: str, listed: list[Json], keep: int) -> None:
    """Takes a snapshot, and then deletes the oldest ones that this script took. If the volume has no room for
    another one, the oldest goes first, unless it is the last."""
    own = [one for one in listed if re.fullmatch(rf"{re.escape(name)}-scheduled-[\d-]{{15}}", one["name"])]
    own.sort(key=lambda one: str(one["name"]), reverse=True)
    if len(listed) >= MOST_SNAPSHOTS:
        if len(own) < 2:
            raise OSError(
                f"a volume has at most {MOST_SNAPSHOTS} snapshots; delete some of the snapshots that you"
                " took by hand"
            )
        if is_recent(listed):
            raise OSError(TOO_SOON)
        api.ask("DELETE", f"volumes/snapshots/{own.pop()['id']}")
    moment = time.strftime("%Y%m%d-%H%M%S", time.gmtime())
    try:
        api.ask("POST", f"volumes/{volume}/snapshots", {"name": f"{name}-scheduled-{moment}"})
    except OSError as error:
        raise OSError(f"{error}; {TOO_SOON}" if is_recent(listed) else error) from None
    for one in own[keep - 1 :]:
        api.ask("DELETE", f"volumes/snapshots/{one['id']}")


def is_recent(snapshots: list[Json]) -> bool:
    taken = [calendar.timegm(time.strptime(one["created_at"][:19], "%Y-%m-%dT%H:%M:%S")) for one in snapshots]
    return time.time() - max(taken, default=0) < LEAST_GAP_SECONDS


run_step(main)
