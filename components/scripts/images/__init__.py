"""The cluster's image store: a folder on each manager, from which every engine pulls over loopback.

`receive` fills it over SSH, `serve` reads it over HTTP, and `sync` copies images between managers and deletes
the old ones. shared/image-store.sh installs this package, `shared` and release/index.py outside the SSH
user's home folder, so this package must import nothing else.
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
