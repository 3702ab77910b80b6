"""Reads the proxy's certificates on the first manager, or writes them on its successor. The program runs this
over SSH, and keeps the certificates only in its memory. It needs no leader.

In: volume: the name of the proxy's volume. To write, also copy: the output of the read. Secret.
Out: after a read, the file's text and the volume's labels. Secret. An empty JSON object after a write, or if
    the volume has no certificate.
"""

import json
from pathlib import Path
from typing import Optional

from certificates.store import FILE, DamagedStoreError, read_store, write_privately
from shared.engine import EngineError, Json, ask
from shared.progress import fail, run_step

NOT_FOUND = 404


def main(node: str, volume: str, copy: Optional[Json] = None) -> None:
    try:
        print(json.dumps(write(volume, copy) if copy else read(volume)))
    except (DamagedStoreError, OSError) as error:
        fail(node, str(error))


def read(volume: str) -> Json:
    try:
        details = ask("GET", f"/volumes/{volume}")
    except EngineError as error:
        if error.status != NOT_FOUND:
            raise
        return {}

    text, expiries = read_store(Path(details["Mountpoint"]))
    return {"text": text, "labels": details["Labels"]} if expiries else {}


def write(volume: str, copy: Json) -> Json:
    """Keeps the certificates that the successor has already, because they are at least as new."""
    folder = Path(ask("POST", "/volumes/create", {"Name": volume, "Labels": copy["labels"]})["Mountpoint"])
    _, expiries = read_store(folder)
    if not expiries:
        write_privately(folder / FILE, copy["text"])
    return {}


run_step(main)
