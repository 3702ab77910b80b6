"""For bootstrap.sh: makes this host, which is in no swarm, the only manager of the swarm in a backup. Removes
all other nodes of that swarm: they join again. A later run continues one that was interrupted.

In: advertise, listen: ip:port. data_path: ip, or empty. storage: JSON, see storage.py. identity: age's secret
    key. backup: its key in the bucket, or empty for the newest.
"""

import json
import os
import re
import shutil
import struct
import subprocess
import tempfile
import time
from pathlib import Path

from jobs.restore import skip_uncertain_runs
from model.labels import TUNNEL_LABEL
from shared.engine import EngineError, Json, ask, look_at_engine
from shared.progress import WAIT_SECONDS, fail, run_step, say, wait_until
from shared.removal import remove
from shared.settings import label_swarm
from shared.storage import Storage
from shared.swarm_backups import get_backup, newest_backup
from shared.swarm_copy import is_locked
from shared.swarm import change_node, labels_of, list_nodes, look_at_swarm, why_no_manager

# This file is in the restored state until the restore is complete. bootstrap.sh reads it too.
UNFINISHED = "digitalocean-swarm-restoring"


def main(
    node: str, advertise: str, listen: str, data_path: str, storage: str, identity: str, backup: str
) -> None:
    engine = look_at_engine()
    state = f"{engine['DockerRootDir']}/swarm"
    volumes = f"{engine['DockerRootDir']}/volumes"
    if engine["Swarm"]["LocalNodeState"] == "inactive":
        place = Storage(**json.loads(storage))
        key = backup or newest_backup(node, place)
        put_in_place(node, place, key, identity, state)
        # The backup leaves out the file that says how the engine was in a swarm: so the engine accepts this
        # state at once.
        addresses = {"AdvertiseAddr": advertise, "ListenAddr": listen, "DataPathAddr": data_path}
        allow_new_volumes(node, volumes, False)
        try:
            ask("POST", "/swarm/init", {"ForceNewCluster": True, **addresses})
        except EngineError as error:
            # Without an answer, the engine may have started the swarm.
            allow_new_volumes(node, volumes, error.status != 0)
            raise
        say(node, f"restored the swarm of the backup {key}")
    if not os.path.exists(f"{state}/{UNFINISHED}"):
        return
    if not wait_until(node, WAIT_SECONDS, "the swarm to have a leader", look_at_swarm):
        fail(node, why_no_manager(node))
    # This comes first, because the swarm starts a job's run again once that run's node is removed.
    skip_uncertain_runs(node, time.time())
    remove_labels(node)
    # The new hosts may lack the tunnel of the backup's hosts. record-tunnel.py sets the label again.
    label_swarm(node, {TUNNEL_LABEL: None})
    what = f"the swarm to find this manager at {advertise}"
    if not wait_until(node, WAIT_SECONDS, what, lambda: correct_address(f"{state}/certificates", advertise)):
        fail(node, "the restored swarm still lists this manager at its former address; run 'pulumi up' again")
    remove_others(node)
    allow_new_volumes(node, volumes, True)
    os.remove(f"{state}/{UNFINISHED}")


def allow_new_volumes(node: str, folder: str, is_allowed: bool) -> None:
    """Allows or forbids the creation of volumes. This host takes the place of the manager that made the
    backup. Until that manager's labels are removed, the swarm would start its services here, on empty
    volumes."""
    command = ["sh", "-c", 'chattr "$0" "$1/."', "-i" if is_allowed else "+i", folder]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode:
        say(node, f"warning: could not keep services from creating empty volumes: {done.stderr.strip()}")


def put_in_place(node: str, place: Storage, key: str, identity: str, state: str) -> None:
    """Replaces the swarm's state by that of the backup. Changes nothing until the whole backup is there and
    decrypted."""
    aside = f"{state}.restoring"
    shutil.rmtree(aside, ignore_errors=True)
    os.mkdir(aside, mode=0o700)
    try:
        get_backup(node, place, key, f"{aside}/backup")
        command = 'set -o pipefail; cd "$0"; age --decrypt --identity - backup | tar --extract --gzip'
        done = subprocess.run(
            ["bash", "--norc", "-c", command, aside],
            input=identity.encode(),
            stderr=subprocess.PIPE,
            check=False,
        )
        if done.returncode:
            fail(
                node,
                f"the backup {key} could not be decrypted: {done.stderr.decode().splitlines()[:1]}."
                " backup.restore.identity must be the secret key of the recipient for which the backup was"
                " encrypted. Nothing was changed",
            )
        # LEGACY: versions up to 0.13.0 took such backups.
        if is_locked(Path(aside, "swarm")):
            fail(
                node,
                f"the backup {key} was taken while autolock was on, and Docker cannot restore a locked swarm."
                " Nothing was changed. Set backup.restore.object to the key of an earlier backup in the"
                " bucket, then run 'pulumi up' again",
            )
        open(f"{aside}/swarm/{UNFINISHED}", "w", encoding="utf-8").close()
        shutil.rmtree(state, ignore_errors=True)
        os.rename(f"{aside}/swarm", state)
    finally:
        shutil.rmtree(aside, ignore_errors=True)


def correct_address(certificates: str, address: str) -> bool:
    """Tells the managers' raft where this manager is: --force-new-cluster leaves it at the old host's
    address, where other nodes would look for it (https://github.com/moby/moby/issues/34306). Managers tell
    the leader their address by gRPC when they join. Here the leader is this manager itself."""
    # message JoinRequest { string addr = 1; }
    message = b"\x0a" + struct.pack("B", len(address)) + address.encode()
    with open(f"{certificates}/swarm-node.key", encoding="utf-8") as file:
        # Leaves out the lines between the first line and the key, which only the engine knows.
        key = "".join(line for line in file if ": " not in line and line.strip())
    with tempfile.NamedTemporaryFile("w", dir=certificates) as plain_key:
        plain_key.write(key)
        plain_key.flush()
        call = ["curl", "--silent", "--show-error", "--http2", "--max-time", "30"]
        call += ["--cacert", f"{certificates}/swarm-root-ca.crt", "--cert", f"{certificates}/swarm-node.crt"]
        call += ["--key", plain_key.name, "--connect-to", f"swarm-manager:2377:{address}"]
        call += ["--header", "Content-Type: application/grpc", "--header", "TE: trailers"]
        call += ["--data-binary", "@-", "--output", "/dev/null", "--dump-header", "-"]
        call += ["https://swarm-manager:2377/docker.swarmkit.v1.RaftMembership/Join"]
        body = b"\0" + struct.pack(">I", len(message)) + message
        done = subprocess.run(call, input=body, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    said = done.stdout.decode()
    if not re.search(r"^grpc-status: 0\s*$", said, re.M):
        raise EngineError(0, " ".join(said.split()))
    return True


def remove_others(node: str) -> None:
    """Removes all other nodes."""
    own = look_at_engine()["Swarm"]["NodeID"]
    for other in list_nodes():
        if other["ID"] != own:
            remove(node, other["ID"], lambda: None)


def remove_labels(node: str) -> None:
    """Removes the program's labels from this node: this host was another node, or replaces it."""

    def nameless(spec: Json) -> Json:
        labels = labels_of(spec)
        kept = {key: text for key, text in labels.items() if not key.startswith("digitalocean-swarm.")}
        return {**spec, "Labels": kept}

    change_node(node, look_at_engine()["Swarm"]["NodeID"], nameless)


run_step(main)
