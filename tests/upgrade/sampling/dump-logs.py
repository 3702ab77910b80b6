"""Runs on a node. Prints its folder of kept logs as JSON, with the containers whose logs are linked there."""

import base64
import gzip
import json
import subprocess
import sys
from pathlib import Path


def describe(path: Path) -> dict[str, object]:
    # JavaScript and jq would round a number of this size.
    entry: dict[str, object] = {"mtime_ns": str(path.stat().st_mtime_ns)}
    if path.is_dir():
        return entry

    content = path.read_bytes()
    if content.startswith(b"\x1f\x8b"):
        entry["base64"] = base64.b64encode(content).decode()
        content = gzip.decompress(content)
    return {**entry, "text": content.decode()}


def containers() -> list[dict[str, object]]:
    listed = subprocess.check_output(
        ["curl", "--silent", "--fail", "--unix-socket", "/var/run/docker.sock", "localhost/containers/json"]
    )
    return [{key: entry[key] for key in ("Id", "Created", "State", "Labels")} for entry in json.loads(listed)]


root = Path(sys.argv[1])
paths = {str(path.relative_to(root.parent)): describe(path) for path in sorted(root.rglob("*"))}
print(json.dumps({"paths": paths, "containers": containers()}, indent=2))
