"""Takes a snapshot of each volume, and deletes the oldest ones. It runs on all managers at once, and the
leader does the work. With --check it only lists the snapshots, to try the token.

In: cluster: the swarm's ID. endpoint, token: of DigitalOcean's API. keep: how many snapshots of each volume
    stay. volumes: their ids by name.
"""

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


class Api(NamedTuple):
    endpoint: str
    token: str

    def ask(self, method: str, path: str, body: Optional[Json] = None) -> Json:
        content = json.dumps(body).encode() if body else None
        headers = {"Content-Type": "application/json"} if body else {}
        request = urllib.request.Request(f"{self.endpoint}/v2/{path}", content, headers, method=method)
        request.add_unredirected_header("Authorization", f"Bearer {self.token}")
        try:
            with urllib.request.urlopen(request, timeout=120) as answer:
                return dict(json.loads(answer.read() or "{}"))
        except urllib.error.HTTPError as error:
            raise OSError(
                f"{method} {path}: {error.code} {error.read(300).decode(errors='replace')}"
            ) from None


def main(node: str, cluster: str, endpoint: str, token: str, keep: int, volumes: dict[str, str]) -> None:
    api = Api(endpoint, token)
    is_check = "--check" in sys.argv
    if not is_check and not is_leader(node, cluster):
        say(node, "leaves these snapshots to the leader")
        return
    faults = []
    for name, volume in volumes.items():
        try:
            earlier = own_snapshots(api, name, volume)
            if not is_check:
                renew(api, name, volume, earlier[keep - 1 :])
                say(node, f"took a snapshot of {name}")
        except OSError as error:
            faults.append(f"{name} ({error})")
    if faults:
        fail(
            node, f"cannot keep snapshots of {', '.join(faults)}. Check volumeSnapshots.token and its scopes"
        )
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


def own_snapshots(api: Api, name: str, volume: str) -> list[Json]:
    """Returns the snapshots that this script took of a volume, the newest first."""
    listed = api.ask("GET", f"volumes/{volume}/snapshots?per_page=200")["snapshots"] or []
    own = [one for one in listed if re.fullmatch(rf"{re.escape(name)}-scheduled-[\d-]{{15}}", one["name"])]
    return sorted(own, key=lambda one: str(one["name"]), reverse=True)


def renew(api: Api, name: str, volume: str, surplus: list[Json]) -> None:
    """Takes a snapshot. Only if that has succeeded, it deletes the surplus ones."""
    moment = time.strftime("%Y%m%d-%H%M%S", time.gmtime())
    api.ask("POST", f"volumes/{volume}/snapshots", {"name": f"{name}-scheduled-{moment}"})
    for one in surplus:
        api.ask("DELETE", f"snapshots/{one['id']}")


run_step(main)
