"""The cluster's image store: a folder on each manager, from which every engine pulls over loopback.

`receive` fills it over SSH, `serve` reads it over HTTP, and `sync` copies images between managers and deletes
the old ones. shared/image-store.sh installs this package, `shared` and release/index.py outside the SSH
user's home folder, so this package must import nothing else.

Engines pull instead of loading archives. A pull repairs a prune or a missed release, and gives the same
digest on both of Docker's image stores. Those stores compress layers differently, so a layer is identified by
its diff ID, and the manager writes the manifest.

A manager fetches an image from other managers only if a service in the swarm refers to that image. Another
manager can trigger the fetch, but cannot push an image.
"""

import re

# components/common/image-store.ts has the same number.
PORT = 7948
PREFIX = f"127.0.0.1:{PORT}/"
DIGEST = r"sha256:[0-9a-f]{64}"
REPOSITORY = r"[a-z0-9][a-z0-9-]{0,63}"
TAG = r"[0-9a-f]{16}"
REFERENCE = re.compile(rf"{re.escape(PREFIX)}({REPOSITORY}:{TAG})@({DIGEST})")


class StoreError(Exception):
    pass
