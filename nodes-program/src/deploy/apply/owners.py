"""Makes new volumes writable for their services. A task does that, because it reaches any node, and knows
the users of its image."""

import re
from collections.abc import Callable, Collection, Sequence
from functools import partial
from pathlib import Path

from deploy.apply.client import StackClient
from deploy.apply.helpers import run_helpers
from deploy.apply.monitor import Monitor
from deploy.plan.owners import Owner
from files.transfer import run_on_volume
from model.labels import IMPORTED_LABEL
from model.service import State, Task
from model.swarm import Swarm
from nodes import NodeError
from nodes.call import call_on_node
from shared.engine import Json
from shared.swarm import change_node, with_labels

MOUNT_TARGET = "/.digitalocean-swarm-volume"


def set_owners(
    client: StackClient, monitor: Monitor, owners: Sequence[Owner], before_poll: Callable[[], None]
) -> None:
    """Makes each service's user the owner of its new volume, and warns if that fails."""
    helpers = [(owner.spec, chown_container_for(owner)) for owner in owners]
    results = run_helpers(client, monitor, helpers, "new volumes to get their owners", before_poll)
    for owner, tasks in zip(owners, results):
        # If the image cannot be pulled, the service itself fails with that reason.
        errors = [retry_chown_on_host(client, owner, task) for task in tasks if task.state is State.FAILED]
        if error := next(filter(None, errors), ""):
            client.console.warn(
                f"{owner.spec.name} may be unable to write to {owner.mount.source}, because the volume's"
                f" owner could not be changed to the user {owner.user}: {error}."
                f" Create {owner.mount.path} for that user in the image,"
                " or run `sudo chown -R UID:GID` on the volume's folder"
            )


def read_script() -> str:
    """Reads own-volume.sh on demand, because the CLI imports this module from memory, without `__file__`. The
    CLI's plans have no new volumes."""
    return Path(__file__).with_name("own-volume.sh").read_text()


def chown_container_for(owner: Owner) -> Json:
    """Returns the settings of a container that changes a volume's owner by running own-volume.sh as root."""
    mounts = owner.spec.template.container["Mounts"]
    mount = next(mount for mount in mounts if mount["Target"] == owner.mount.target)

    # The folder of the image that Docker would copy into the empty volume.
    shadowed = "" if mount["VolumeOptions"].get("NoCopy") else owner.mount.path
    return {
        "Command": ["sh", "-c", read_script(), "sh", MOUNT_TARGET, *script_arguments(owner, shadowed)],
        "User": "0:0",
        "Healthcheck": {"Test": ["NONE"]},
        "Mounts": [{**mount, "Target": MOUNT_TARGET}],
    }


def script_arguments(owner: Owner, shadowed: str) -> list[str]:
    return [owner.user, shadowed, "imported" if owner.is_imported else "new"]


def retry_chown_on_host(client: StackClient, owner: Owner, task: Task) -> str:
    """Changes a volume's owner with the node's shell after `task` has failed to, as in an image without a
    shell. That needs a numeric user. Returns the error, or an empty string on success."""
    if not re.fullmatch(r"\d+(:\d+)?", owner.user):
        return task.error

    seconds = client.request.seconds
    try:
        call = partial(run_on_volume, owner.mount.source, read_script(), script_arguments(owner, ""), seconds)
        call_on_node(task.node_id, call, seconds)
    except NodeError as error:
        return str(error)
    return ""


def forget_imports(who: str, swarm: Swarm, volumes: Collection[str]) -> None:
    """Removes the node labels that flag the volumes as newly imported, so that later deployments do not
    change the owners of their files."""
    keys = {IMPORTED_LABEL + volume for volume in volumes}
    for node in swarm.nodes:
        if node_keys := keys & node.labels.keys():
            change_node(who, node.id, lambda spec: with_labels(spec, dict.fromkeys(node_keys)))
