"""Lets tests/scripts/helpers/restic-node.ts use a `BackupNode`. Each line of stdin names a method of `Remote`
and its arguments, and each line of stdout has a result."""

import hashlib
import json
import random
import re
import shutil
import sys
from base64 import b64decode, b64encode
from dataclasses import asdict, is_dataclass

from helpers.backup_node import EMPTY_REPOSITORY, PREFIX, backup_node, files_in
from helpers.s3_bucket import Fault


def hashes(files):
    return {name: hashlib.sha256(content).hexdigest() for name, content in files.items()}


class Remote:
    def __init__(self, node):
        self.node, self.bucket = node, node.bucket
        # For each object, the number of the call of `objects` that has first seen it.
        self.rounds = {}

    def __getattr__(self, name):
        return getattr(self.node, name)

    def add_probe(self, saved=None):
        """Creates the probe. saved: what an earlier call has returned, which saves `restic init`."""
        for key, content in (saved or {}).items():
            EMPTY_REPOSITORY[key.removeprefix(f"{PREFIX}/probe")] = b64decode(content)
        self.node.add_repository(f"{PREFIX}/probe")
        return self.save_bucket()

    def configure(self, settings, storage):
        self.node.settings |= settings
        self.node.storage |= storage

    def fill(self, name, sizes):
        """Writes files of these sizes, which cannot be compressed, and differ from all earlier files."""
        source = random.Random(f"{name} {self.node.seconds_ahead} {sizes}")
        self.node.write(name, {path: source.randbytes(size) for path, size in sizes.items()})

    def remove(self, name):
        shutil.rmtree(self.node.path(name).parent)

    def retire(self, name):
        del self.node.modes[name]

    def hashes(self, name):
        return hashes(self.node.files(name))

    def request(self, call):
        return self.node.request(call["function"], call["module"], **call["arguments"])

    def plain_restore(self, repository, snapshot):
        target = self.node.root / "plain"
        shutil.rmtree(target, ignore_errors=True)
        self.node.restic(repository, "restore", snapshot, "--no-lock", "--target", str(target))
        return hashes(files_in(target / "_data"))

    def objects(self):
        """Returns the keys and sizes, in an order that does not depend on restic's random names."""
        number = len(self.rounds)
        self.rounds = dict.fromkeys(self.bucket.objects, number) | self.rounds
        entries = [{"key": key, "size": len(content)} for key, content in self.bucket.objects.items()]
        return sorted(
            entries,
            key=lambda entry: (
                self.rounds[entry["key"]],
                re.sub(r"(/[0-9a-f]{2})?/[0-9a-f]{64}$", "", entry["key"]),
                entry["size"],
            ),
        )

    def damage(self, key, how, share):
        """share: where in the object the damage is, from 0 to 1."""
        position = int(share * len(self.bucket.objects[key]))
        if how == "alter":
            self.bucket.flip_bit(key, position)
        elif how == "truncate":
            self.bucket.objects[key] = self.bucket.objects[key][:position]
        else:
            del self.bucket.objects[key]

    def set_faults(self, *faults):
        self.bucket.faults[:] = [Fault(**fault) for fault in faults]

    def save_bucket(self):
        return {key: b64encode(content).decode() for key, content in self.bucket.objects.items()}

    def load_bucket(self, saved):
        self.bucket.objects |= {key: b64decode(content) for key, content in saved.items()}


def main():
    with backup_node() as node:
        remote = Remote(node)
        for line in sys.stdin:
            method, *arguments = json.loads(line)
            result = getattr(remote, method)(*arguments)
            if method == "restic":
                result = {"status": result.returncode, "stdout": result.stdout, "stderr": result.stderr}
            print(json.dumps(asdict(result) if is_dataclass(result) else result), flush=True)


if __name__ == "__main__":
    main()
