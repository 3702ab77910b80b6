"""Measures the backups of a volume with many small files beside plain restic, and prints each row as JSON.

The arguments are the number of files, and then the folders of the scripts to compare. The scripts and restic
are real. The bucket and Docker are the fakes of the tests, and their CPU time does not count. Run it as root.
"""

import json
import os
import sqlite3
import subprocess
import sys
from contextlib import closing

from helpers.backup_node import BUCKET, HOST_FOLDERS, NODE, PASSWORD, PREFIX, backup_node
from helpers.volume_writer import let_files_age, writing

from shared import engine

NAME, FILE_BYTES, FILES_PER_FOLDER = "shop_data", 2000, 1000
# Ends a Python program. Prints the CPU seconds and the peak KiB of its children, and then its own.
REPORT = r"""
import re, resource
own, children = map(resource.getrusage, (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN))
own_peak = re.search(r"VmHWM:\s*(\d+)", open("/proc/self/status").read())[1]
print(sum(children[:2]), children.ru_maxrss, sum(own[:2]), own_peak)
"""
PLAIN = "import subprocess, sys; subprocess.run(sys.argv[1:], check=True)"
PRODUCT = f"""
import pathlib, sys
scripts, root = sys.argv[1:]
sys.path.insert(0, scripts)
import backups.main
for module in [module for name, module in sys.modules.items() if name.startswith("backups.")]:
    for name, value in list(vars(module).items()):
        if isinstance(value, (str, pathlib.Path)) and str(value).startswith({HOST_FOLDERS!r}):
            setattr(module, name, type(value)(root + str(value)))
    if hasattr(module, "next_runs"):
        module.next_runs = lambda *_: []
sys.argv[1:] = [{NODE!r}]
try:
    backups.main.main()
except SystemExit as ended:
    assert not ended.code
"""


def usage_of(program, arguments, environment):
    command = [sys.executable, "-BES", "-c", program + REPORT, *map(str, arguments)]
    output = subprocess.check_output(command, env={**os.environ, **environment}, text=True, timeout=3600)
    return map(float, output.splitlines()[-1].split())


def plain_backup(node):
    repository = f"s3:{node.bucket.endpoint}/{BUCKET}/{node.repository(NAME)}"
    command = ["restic", "--repo", repository, "--cache-dir", node.root / "cache", "backup", node.path(NAME)]
    environment = {"RESTIC_PASSWORD": PASSWORD, "AWS_ACCESS_KEY_ID": node.storage["access_key_id"]}
    seconds, peak, _, _ = usage_of(PLAIN, command, {**environment, "AWS_SECRET_ACCESS_KEY": "the secret"})
    return seconds, peak


def product_backup(node, scripts):
    node.publish_plan()
    seconds, peak, own_seconds, own_peak = usage_of(
        PRODUCT, [scripts, node.root], {"DOCKER_SOCKET": engine.SOCKET}
    )
    return seconds + own_seconds, peak + own_peak


def measure(node, scripts):
    """Yields a row for each case. scripts: None for plain restic."""
    database, new_file = node.path(NAME) / "0/site.db", node.path(NAME) / "0/new"
    for key in node.bucket.keys(f"^{PREFIX}/(data|results)/"):
        del node.bucket.objects[key]
    for folder in ("cache", "var/cache", "var/lib/digitalocean-swarm"):
        subprocess.run(["find", node.root / folder, "-mindepth", "1", "-delete"], check=True)
    node.add_repository(node.repository(NAME))

    def row(case):
        let_files_age()
        writer.pauses.clear()
        seconds, peak = product_backup(node, scripts) if scripts else plain_backup(node)
        figures = {"pause": sum(writer.pauses), "cpu": seconds, "memory": peak / 1024}
        return {"case": case, "scripts": scripts, **figures, "load": os.getloadavg()[0]}

    with writing(node, NAME) as writer, closing(sqlite3.connect(database)) as db:
        db.executescript("PRAGMA journal_mode=WAL; CREATE TABLE rows (n)")
        yield row("first")
        yield row("unchanged")
        new_file.write_bytes(os.urandom(FILE_BYTES))
        yield row("just changed")
    database.unlink()
    new_file.unlink()


def main():
    count, *folders = sys.argv[1:]
    with backup_node() as node:
        # All repositories get the same key, which is as slow to open as restic makes it.
        node.bucket.on_upload = lambda key, content: (key, content)
        node.settings["max_pause_seconds"] = 1800
        node.add_repository(f"{PREFIX}/probe")
        assert node.set_up().status == 0
        for folder in ("cache", "var/lib/digitalocean-swarm"):
            (node.root / folder).mkdir(exist_ok=True)
        for i in range(int(count)):
            node.write(NAME, {f"{i // FILES_PER_FOLDER}/file-{i:07}.bin": os.urandom(FILE_BYTES)})

        for scripts in [None, *map(os.path.abspath, folders)]:
            for row in measure(node, scripts):
                print(json.dumps(row), flush=True)


if __name__ == "__main__":
    main()
