"""A node that runs the real code of backups with the real restic, in this process and in a temporary folder.

Its bucket is an `S3Bucket`, and its Docker engine knows only volumes and the swarm's labels. Long sleeps of
the node's code take no time, and move the clock instead. restic's own waits are real.
"""

import fcntl
import hashlib
import io
import json
import os
import pkgutil
import shutil
import socketserver
import subprocess
import sys
import tempfile
import threading
import time
from contextlib import ExitStack, contextmanager, redirect_stderr, redirect_stdout, suppress
from dataclasses import asdict, dataclass
from http.server import BaseHTTPRequestHandler
from importlib import import_module
from pathlib import Path
from unittest.mock import patch
from urllib.parse import unquote, urlsplit

from helpers.restic_keys import cheapen_key
from helpers.s3_bucket import ACCESS_KEY_ID, BUCKET, S3Bucket

import backups
from backups.plan import BackupPlan
from model.backups import Target, backup_key

NODE, PREFIX, PASSWORD = "n0", "shop/prod/swarm", "the password"
DAY = 86400
# The module constants that begin with one of these paths are moved into the node's folder.
HOST_FOLDERS = (
    *(f"{parent}/digitalocean-swarm" for parent in ("/etc", "/run", "/var/cache", "/var/lib")),
    "/etc/systemd/system",
)
MODULES = [
    *(f"backups.{module.name}" for module in pkgutil.iter_modules(backups.__path__)),
    *("checks.backups", "cli.main", "volumes.backups"),
]
# The objects of a new repository, by the end of their keys.
EMPTY_REPOSITORY = {}


@dataclass
class Outcome:
    status: int
    stdout: str
    stderr: str

    @property
    def reply(self):
        """The last line that the node has sent to the CLI."""
        assert self.status == 0, self.stderr
        return json.loads(self.stdout.splitlines()[-1])


class BackupNode:
    def __init__(self, root, bucket):
        self.root, self.bucket = root, bucket
        self.volumes = root / "docker/volumes"
        # The backup mode of each volume that the managers' plan lists.
        self.modes = {}
        self.labels = {}
        self.seconds_ahead = 0
        storage = {"endpoint": bucket.endpoint, "region": "us-east-1", "bucket": BUCKET, "prefix": PREFIX}
        self.storage = {**storage, "access_key_id": ACCESS_KEY_ID, "secret_access_key": "the secret"}
        self.settings = {"password": PASSWORD, "keep_days": 14, "max_pause_seconds": 30}
        self.settings |= {"owner": "cluster-ours", "generation": 0, "take_over": ""}
        self.lose_droplet()

    def lose_droplet(self):
        """Leaves an empty node that is not set up, in a new swarm."""
        shutil.rmtree(self.root)
        for folder in ("docker/volumes", "etc/systemd/system", "run", "var/cache", "var/lib"):
            (self.root / folder).mkdir(parents=True)
        self.labels.clear()

    def set_up(self):
        """Does what volume-backups.sh does."""
        text = json.dumps({**self.settings, "storage": json.dumps(self.storage)})
        outcome = self.run("set-up", stdin=text)
        if outcome.status == 0:
            (self.root / "etc/digitalocean-swarm").mkdir(exist_ok=True)
            (self.root / "etc/digitalocean-swarm/volume-backups.json").write_text(text)
            timer = self.root / "etc/systemd/system/digitalocean-swarm-volume-backups.timer"
            timer.write_text("OnCalendar=daily\n")
        return outcome

    def path(self, name):
        return self.volumes / name / "_data"

    def write(self, name, files, mode="pause", has_repository=True):
        """Writes files, given as text or bytes by relative path, into a volume that is backed up.

        has_repository: whether a new volume gets its repository at once, which saves time.
        """
        if has_repository and name not in self.modes:
            self.add_repository(self.repository(name))
        self.modes.setdefault(name, mode)
        self.path(name).mkdir(parents=True, exist_ok=True)
        for relative, content in files.items():
            file = self.path(name) / relative
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_bytes(content.encode() if isinstance(content, str) else content)

    def files(self, name):
        return files_in(self.path(name))

    def wait(self, seconds):
        self.seconds_ahead += seconds

    def publish_plan(self, **fields):
        """Puts a plan into the bucket, as a manager does."""
        targets = [Target(name, "here", NODE, mode) for name, mode in self.modes.items()]
        plan = BackupPlan(time.time(), targets, served=list(self.modes), **fields)
        self.bucket.objects[f"{self.storage['prefix']}/plan.json"] = json.dumps(asdict(plan)).encode()

    def back_up(self, after=DAY, **plan_fields):
        """Runs the scheduled backup, `after` seconds from now."""
        self.wait(after)
        self.publish_plan(**plan_fields)
        return self.run()

    def result(self, name):
        return json.loads(self.bucket.objects.get(f"{PREFIX}/results/{backup_key(name, 'here')}.json", "{}"))

    def run(self, *action, stdin=""):
        """Runs take-volume-backups.py."""
        return run_main("backups.main", [NODE, *action], stdin)

    def request(self, function, module="volumes.backups", **arguments):
        """Handles a request of the CLI."""
        with patch("shared.engine.Updates.are_allowed", True):
            request = {"module": module, "function": function, "arguments": arguments}
            return run_main("cli.main", [], json.dumps(request))

    def backups(self, *names, prefix=""):
        return self.request("list_backups", names=names, prefix=prefix).reply["backups"]

    def repository(self, name):
        """Returns how the keys of a volume's first repository begin."""
        return f"{PREFIX}/data/{backup_key(name, 'here')}"

    def add_repository(self, repository):
        """Puts an empty repository into the bucket. `restic init` takes seconds, so it runs only once."""
        if not EMPTY_REPOSITORY:
            self.restic(repository, "init").check_returncode()
            for key in self.bucket.keys(f"^{repository}/"):
                EMPTY_REPOSITORY[key.removeprefix(repository)] = self.bucket.objects[key]
        self.bucket.objects |= {repository + key: content for key, content in EMPTY_REPOSITORY.items()}

    def restic(self, repository, *args, cwd=None):
        """Runs plain restic, as a user does. repository: as the method `repository` returns it."""
        environment = {"PATH": os.environ["PATH"], "RESTIC_PASSWORD": PASSWORD, "TZ": "UTC"}
        environment |= {"AWS_ACCESS_KEY_ID": ACCESS_KEY_ID, "AWS_SECRET_ACCESS_KEY": "the secret"}
        command = [
            "restic",
            "--no-cache",
            "--repo",
            f"s3:{self.bucket.endpoint}/{BUCKET}/{repository}",
            *args,
        ]
        return subprocess.run(command, env=environment, cwd=cwd, capture_output=True, text=True, timeout=900)

    def engine_response(self, method, path, body):
        """Returns the Docker engine's response, or None if it has no such object."""
        if (method, path) == ("POST", "/volumes/create"):
            self.path(body["Name"]).mkdir(parents=True, exist_ok=True)
            return {}
        if (method, path) == ("POST", "/swarm/update"):
            self.labels = body["Labels"]
            return {}
        volumes = {
            f"/volumes/{name}": {"Name": name, "Driver": "local", "Mountpoint": str(self.path(name))}
            for name in os.listdir(self.volumes)
        }
        info = {"Name": NODE, "DockerRootDir": str(self.volumes.parent), "Swarm": {"ControlAvailable": False}}
        return {
            "/info": info,
            "/swarm": {"ID": "the-swarm", "Version": {"Index": 1}, "Spec": {"Labels": self.labels}},
            "/containers/json": [],
            "/volumes": {"Volumes": list(volumes.values())},
            **volumes,
        }.get(path)


def files_in(folder):
    return {str(file.relative_to(folder)): file.read_bytes() for file in folder.rglob("*") if file.is_file()}


def run_main(module, arguments, stdin):
    """Calls a module's `main` like a process of its own, whose file locks end with it."""
    stdout, stderr, status, locked, flock = io.StringIO(), io.StringIO(), 0, [], fcntl.flock
    with ExitStack() as stack:
        stack.enter_context(patch.multiple(sys, argv=["", *arguments], stdin=io.StringIO(stdin)))
        stack.enter_context(patch("fcntl.flock", lambda file, how: locked.append(file) or flock(file, how)))
        stack.enter_context(redirect_stdout(stdout))
        stack.enter_context(redirect_stderr(stderr))
        try:
            import_module(module).main()
        except SystemExit as ended:
            status = int(ended.code or 0)
        finally:
            for file in locked:
                with suppress(OSError, ValueError):
                    flock(file, fcntl.LOCK_UN)
    return Outcome(status, stdout.getvalue(), stderr.getvalue())


class EngineHandler(BaseHTTPRequestHandler):
    def serve(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])) or "null")
        response = self.server.node.engine_response(self.command, unquote(urlsplit(self.path).path), body)
        self.send_response(404 if response is None else 200)
        self.end_headers()
        self.wfile.write(json.dumps({"message": "no such object"} if response is None else response).encode())

    do_GET = do_POST = serve  # noqa: N815

    def log_message(self, *_):
        pass


@contextmanager
def serving(server):
    thread = threading.Thread(target=server.serve_forever, args=[0.02])
    thread.start()
    try:
        yield server
    finally:
        server.shutdown()
        thread.join()
        server.server_close()


def with_cheap_key(key, content):
    if "/keys/" not in key:
        return key, content
    content = cheapen_key(content, PASSWORD)
    return f"{key.rpartition('/')[0]}/{hashlib.sha256(content).hexdigest()}", content


def patches_for(node):
    """Yields the patches that keep the node's code inside its folder, and give it the node's clock."""
    real_time, real_sleep, real_monotonic = time.time, time.sleep, time.monotonic
    yield patch("time.time", lambda: real_time() + node.seconds_ahead)
    yield patch("time.monotonic", lambda: real_monotonic() + node.seconds_ahead)
    yield patch("time.sleep", lambda seconds: real_sleep(seconds) if seconds < 0.25 else node.wait(seconds))
    yield patch("os.sync", lambda: None)

    modules = [import_module(name) for name in MODULES]
    # Released versions have the module of the timers in another package.
    modules.append(sys.modules[import_module("checks.backups").has_volume_backups.__module__])
    for module in modules:
        for name, value in list(vars(module).items()):
            if isinstance(value, (str, Path)) and str(value).startswith(HOST_FOLDERS):
                yield patch.object(module, name, type(value)(f"{node.root}{value}"))
            elif name == "next_runs":
                yield patch.object(module, name, lambda _kind, since: [since + DAY, since + 2 * DAY])


@contextmanager
def backup_node():
    """Yields a node that is not set up, with an empty bucket."""
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory())).resolve()
        (folder / "node").mkdir()
        node = BackupNode(folder / "node", stack.enter_context(serving(S3Bucket())))
        node.bucket.on_upload = with_cheap_key

        socket = str(folder / "docker.sock")
        stack.enter_context(
            serving(socketserver.ThreadingUnixStreamServer(socket, EngineHandler))
        ).node = node
        for change in [patch("shared.engine.SOCKET", socket), *patches_for(node)]:
            stack.enter_context(change)
        yield node
