"""Takes a backup of the swarm's state. It runs on all managers at once, and one of them takes the backup: not
the leader, if there is another manager. A label of each manager holds the time, as any of them may go.

In: cluster: the swarm's ID. recipient: age's public key. storage: JSON, see storage.py.
"""

import json
import os
import shutil
import signal
import subprocess
import tempfile
import time
from pathlib import Path
from typing import Any

from shared.engine import Json, ask, look_at_engine
from shared.listing import reachability
from shared.progress import fail, retry, run_step, say
from shared.storage import Storage
from shared.swarm import (
    change_node,
    is_manager,
    labels_of,
    list_nodes,
    node_path,
    require_manager_of,
    update_node,
)
from shared.swarm_backups import backup_key, put_backup
from shared.swarm_copy import is_locked, missing_files

# The unit has its own directory there, which is deleted when the unit ends.
ASIDE = os.environ.get("ASIDE", "/var/tmp")
BACKUP_LABEL = "digitalocean-swarm.backup"
# Docker's networks give up a node that is silent for 5 s (a probe and a suspicion), and lose its tasks:
# https://github.com/hashicorp/memberlist/blob/master/config.go
HALT_SECONDS = 4
# A full disk damages the swarm's log.
LEAST_FREE = 1 << 30


def main(node: str, cluster: str, recipient: str, storage: str) -> None:
    swarm = require_manager_of(node, cluster)
    if swarm["Spec"]["EncryptionConfig"].get("AutoLockManagers"):
        refuse_locked(node)
    engine = look_at_engine()
    own = engine["Swarm"]["NodeID"]
    managers = [one for one in list_nodes() if one.get("ManagerStatus")]
    if choose(managers) != own:
        say(node, f"leaves this backup to node {choose(managers)}")
        return
    require_quorum_without(node, own, managers)
    place = Storage(**json.loads(storage))
    moment = time.gmtime()
    key = backup_key(place, moment, swarm["CreatedAt"])
    with tempfile.TemporaryDirectory(dir=ASIDE) as aside:
        if shutil.disk_usage(aside).free < LEAST_FREE:
            fail(node, f"takes no backup: less than 1 GiB is free in {ASIDE}")
        flush_last_change(node, own)
        copy_state(node, f"{engine['DockerRootDir']}/swarm", aside)
        require_restorable(node, Path(aside, "swarm"), f"{engine['DockerRootDir']}/swarm")
        encrypt(node, aside, recipient)
        put_backup(node, place, key, f"{aside}/backup")
    label = {BACKUP_LABEL: time.strftime("%Y-%m-%dT%H:%M:%SZ", moment)}
    for one in managers:
        change_node(node, one["ID"], lambda spec: {**spec, "Labels": {**labels_of(spec), **label}})
    say(node, f"put a backup into the bucket {place.bucket}: {key}")


def refuse_locked(node: str) -> None:
    fail(
        node,
        "takes no backup: autolock is on, and Docker cannot restore a locked swarm. Run 'docker swarm update"
        " --autolock=false' on a manager, or remove the setting `backup`",
    )


def require_restorable(node: str, copy: Path, state: str) -> None:
    """Fails unless Docker could start a swarm from the copy. state: the folder that was copied."""
    # The key follows a change of autolock with a delay.
    if is_locked(copy):
        refuse_locked(node)
    if missing := missing_files(copy):
        fail(
            node,
            f"takes no backup: a restore needs {', '.join(missing)}, which {state} lacks. Do not restart"
            " Docker on this manager. If that folder is or has a symbolic link, use a bind mount instead."
            " Otherwise replace this manager",
        )


def choose(managers: list[Json]) -> str:
    """Returns the ID of the node that takes the backup. All managers choose the same one."""
    # A restored host takes the place of this node, so the node must not be on its way to become a worker.
    managers = [one for one in managers if is_manager(one)]
    others = [
        one for one in managers if reachability(one) == "reachable" and not one["ManagerStatus"].get("Leader")
    ]
    return min(one["ID"] for one in others or managers)


def require_quorum_without(node: str, own: str, managers: list[Json]) -> None:
    """Fails if the other managers have no quorum without this one. With one or two managers they never have
    one: then all must be up."""
    others = [one for one in managers if one["ID"] != own]
    dead = [one["ID"] for one in others if reachability(one) != "reachable"]
    up = len(others) - len(dead)
    if 2 * up <= len(managers) and (len(managers) > 2 or dead):
        fail(
            node,
            f"takes no backup: a backup pauses this manager, and too few of the {len(managers)} managers"
            f" would be left for a quorum. These managers do not respond: {', '.join(dead)}. Bring them"
            " back, or replace them",
        )


def flush_last_change(node: str, own: str) -> None:
    """Adds an entry to the Raft log that changes nothing. A restore discards the entries that the log does
    not mark as committed, and an entry's mark reaches the disk only with the next entry. So the backup would
    lack the swarm's last change, however old. See MustSync in go.etcd.io/raft."""

    def update() -> None:
        entry = ask("GET", node_path(own))
        update_node(entry, entry["Spec"])

    retry(node, update)


def copy_state(node: str, state: str, target: str) -> None:
    """Copies the state while the engine is paused. The copy is what a power cut at that moment would leave,
    which the managers' log is written to survive. If the engine were stopped instead, the tasks of this node
    would end."""
    pid = engine_pid(node)
    too_late = False

    def go_on(*_: Any) -> None:
        # This only notes that the time is over: an exception that a signal handler raises can be lost.
        nonlocal too_late
        too_late = True
        os.kill(pid, signal.SIGCONT)

    signal.signal(signal.SIGALRM, go_on)
    # Reads all files first, so that the copy is made from memory.
    read = ["find", state, "-type", "f", "-exec", "cat", "{}", "+"]
    subprocess.run(read, check=False, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    os.kill(pid, signal.SIGSTOP)
    try:
        signal.alarm(HALT_SECONDS)
        # This loop takes less time than any sleep.
        while not stands_still(pid) and not too_late:
            pass
        copy = subprocess.run(["cp", "--archive", "--sparse=always", state, target], check=False)
    finally:
        signal.alarm(0)
        os.kill(pid, signal.SIGCONT)
    if too_late:
        fail(
            node,
            f"takes no backup: the swarm's state was not copied within the {HALT_SECONDS} s for which Docker"
            " may be paused. This host is too busy. Choose a quieter time in backup.schedule, or a larger"
            " size for the managers",
        )
    if copy.returncode:
        fail(node, "takes no backup: the state could not be copied. The error of `cp` is above")


def engine_pid(node: str) -> int:
    show = ["systemctl", "show", "--property=MainPID", "--value", "docker.service"]
    pid = int(subprocess.run(show, check=True, stdout=subprocess.PIPE).stdout)
    # With 0 this program would send the signals to itself.
    if pid < 1:
        fail(node, "takes no backup: the running Docker engine was not started by docker.service")
    return pid


def stands_still(pid: int) -> bool:
    """Returns whether all threads of the engine stand still. A thread goes on until its present write is
    done. If one ends during this look, the answer is no."""
    try:
        stats = [open(f"/proc/{pid}/task/{one}/stat", "rb").read() for one in os.listdir(f"/proc/{pid}/task")]
    except OSError:
        return False
    return all(stat.rpartition(b") ")[2].startswith(b"T") for stat in stats)


def encrypt(node: str, aside: str, recipient: str) -> None:
    """Encrypts the state, without what belongs to this host alone: its tasks, and the addresses that it
    knew."""
    command = (
        'set -o pipefail; cd "$0"; tar --create --gzip --exclude "swarm/*state.json"'
        ' --exclude swarm/worker swarm | age --recipient "$1" --output backup'
    )
    if subprocess.run(["bash", "--norc", "-c", command, aside, recipient], check=False).returncode:
        fail(node, "the backup could not be encrypted")


run_step(main)
