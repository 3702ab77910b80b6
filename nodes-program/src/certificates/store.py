"""Reads and writes the file in which Traefik keeps its ACME account, its certificates and their keys.

The file is secret, so no message may quote it."""

import base64
import json
import os
import time
from collections.abc import Mapping
from pathlib import Path

from checks.proxy import expiry_of

# The folder in the proxy's container, and the file. applications/ingress/traefik.ts has the same path.
FOLDER = "/certificates"
FILE = "acme.json"
READS = 3
PAUSE_SECONDS = 0.2


class DamagedStoreError(Exception):
    pass


def read_store(volume: Path) -> tuple[str, Mapping[str, float]]:
    """Returns the file's text, and when the certificate of each name in it expires."""
    path = volume / FILE
    # Traefik rewrites the file in place, so a read may see only a part.
    for _ in range(READS):
        try:
            text = path.read_text(encoding="utf-8")
            return text, expiries_in(text)
        except FileNotFoundError:
            return "", {}
        except (ValueError, LookupError, TypeError, AttributeError):
            time.sleep(PAUSE_SECONDS)
    raise DamagedStoreError(f"{path} is damaged")


def expiries_in(text: str) -> Mapping[str, float]:
    expiries: dict[str, float] = {}
    for resolver in json.loads(text or "{}").values():
        for entry in resolver.get("Certificates") or []:
            # The first certificate of the chain is that of the site.
            first = base64.b64decode(entry["certificate"]).split(b"-----")[2]
            expiry = expiry_of(base64.b64decode(first)) or float("inf")
            for name in (entry["domain"]["main"], *(entry["domain"].get("sans") or [])):
                expiries[name.lower()] = max(expiry, expiries.get(name.lower(), 0))
    return expiries


def write_privately(path: Path, text: str) -> None:
    """Replaces a file in one step. Only its owner may read it, as Traefik requires of its file."""
    temporary = path.with_suffix(".new")
    with open(
        os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w", encoding="utf-8"
    ) as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    temporary.replace(path)
