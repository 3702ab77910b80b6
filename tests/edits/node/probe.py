"""Collects the reports of the tasks on a node, and answers the requests of probe.ts until stdin is closed.

Each request and each answer is a line of JSON. The argument is the folder that the tasks mount.
"""

import http.client
import json
import os
import socket
import subprocess
import sys
import threading
import traceback
from collections import defaultdict
from pathlib import Path
from urllib.parse import quote

MARKER_LENGTH = 8
API_SECONDS = 60


class Reports:
    """The lines that tasks write into the named pipe. A pipe can be written through a read-only mount."""

    def __init__(self, path):
        path.unlink(missing_ok=True)
        os.mkfifo(path)
        self.pipe = os.open(path, os.O_RDWR)
        self.lock = threading.Lock()
        self.by_namespace = defaultdict(list)

    def collect(self):
        with open(self.pipe, encoding="utf-8") as lines:
            for line in lines:
                namespace, service, version, role, task, began, ended, *mounts = line.split()
                report = {
                    "service": service,
                    "version": version,
                    "role": role,
                    "task": task,
                    "began": float(began),
                    "ended": float(ended),
                    "mounts": [parse_mount(mount) for mount in mounts],
                }
                with self.lock:
                    self.by_namespace[namespace].append(report)

    def take(self, namespace):
        with self.lock:
            return self.by_namespace.pop(namespace, [])


def parse_mount(text):
    _, name, mode, seen = text.split(":")
    return {"name": name, "readOnly": mode == "ro", "seen": seen.split(",")[:-1]}


def running_tasks(namespace):
    """Returns the tasks that have a process, with the files that this process sees in its mounts."""
    tasks = {}
    for process in Path("/proc").glob("[0-9]*"):
        try:
            if not (process / "cmdline").read_bytes().startswith(b"sh\0/edits/workload.sh\0server"):
                continue
            variables = (process / "environ").read_text().split("\0")
            environment = dict(variable.split("=", 1) for variable in variables if variable)
            if environment.get("NAMESPACE") != namespace:
                continue
            mounts = [
                parse_mount(f"{mount}:") | {"seen": os.listdir(f"{process}/root{mount.split(':')[0]}")}
                for mount in environment["MOUNTS"].split()
            ]
        except (FileNotFoundError, ProcessLookupError):
            # The process has exited.
            continue
        task = environment["TASK"][:MARKER_LENGTH]
        tasks[task] = {
            "service": environment["SERVICE"],
            "version": environment["VERSION"],
            "task": task,
            "mounts": mounts,
        }
    return list(tasks.values())


def engine_get(path, filters):
    connection = http.client.HTTPConnection("localhost")
    connection.sock = socket.socket(socket.AF_UNIX)
    connection.sock.settimeout(API_SECONDS)
    connection.sock.connect("/var/run/docker.sock")
    connection.request("GET", f"{path}?filters={quote(json.dumps(filters))}")
    response = connection.getresponse()
    body = response.read()
    connection.close()
    if response.status != 200:
        raise RuntimeError(f"GET {path}: {response.status} {body!r}")
    return json.loads(body)


def inspect_node(reports, namespace):
    # The reports are taken first, so the mounts are listed after each reported marker was written.
    taken = reports.take(namespace)
    volumes = [name for name in os.listdir("/var/lib/docker/volumes") if name.startswith(namespace)]
    return {"reports": taken, "running": running_tasks(namespace), "volumes": volumes}


def inspect_swarm(stacks):
    services, tasks = [], []
    for stack in stacks:
        of_stack = {"label": [f"com.docker.stack.namespace={stack}"]}
        services += engine_get("/services", of_stack)
        tasks += engine_get("/tasks", {**of_stack, "desired-state": ["ready", "running"]})
    names = {service["ID"]: service["Spec"]["Name"] for service in services}
    return {
        "specs": {service["Spec"]["Name"]: service["Spec"] for service in services},
        "desired": [
            {
                "swarmName": names[task["ServiceID"]],
                "task": task["ID"][:MARKER_LENGTH],
                "state": task["Status"]["State"],
                "error": task["Status"].get("Err", ""),
            }
            for task in tasks
            if task["ServiceID"] in names
        ],
        "labels": {node["ID"]: node["Spec"]["Labels"] for node in engine_get("/nodes", {})},
    }


def run(command, stdin, seconds):
    done = subprocess.run(
        ["timeout", str(seconds), "bash", "--norc", "-euo", "pipefail", "-c", command],
        input=stdin,
        capture_output=True,
        text=True,
        check=False,
    )
    return {"code": done.returncode, "stdout": done.stdout, "stderr": done.stderr}


def main():
    folder = Path(sys.argv[1])
    folder.mkdir(exist_ok=True)
    reports = Reports(folder / "reports")
    actions = {"node": lambda namespace: inspect_node(reports, namespace), "swarm": inspect_swarm, "run": run}
    output = threading.Lock()

    def answer(request):
        try:
            outcome = {"result": actions[request["action"]](*request["args"])}
        except Exception:
            outcome = {"error": traceback.format_exc()}
        with output:
            print(json.dumps({"id": request["id"], **outcome}), flush=True)

    threading.Thread(target=reports.collect, daemon=True).start()
    for line in sys.stdin:
        threading.Thread(target=answer, args=(json.loads(line),), daemon=True).start()


if __name__ == "__main__":
    main()
