"""A container, and the files that it has written."""

import sqlite3

from files.scan_targets import ScanTarget

PNG = b"\x89PNG\r\n\x1a\n"
SQLITE = None
SUBJECT = ScanTarget("c0ffee", "n0", "manager-0", "shop_web", "web", [], True, 5)


def save(folder, files):
    for name, content in files.items():
        path = folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        if content is SQLITE:
            sqlite3.connect(path).execute("CREATE TABLE a (b)").connection.close()
        else:
            path.write_bytes(content)
