"""Describes asset volumes, with which the tasks of two versions serve each other's scripts and styles.

The label `assets` names folders of a service's image. Each image gets a read-only volume at each folder,
which Docker fills from the image on any node. A deployment adds the missing files of other versions to it.

An asset volume stands for a part of the image. So `mounts_of` and `TaskTemplate.mounts` leave its mount out,
and no rule for volumes applies to it.
"""

from shared.engine import Json

# The service's name and a hash follow.
VOLUME_PREFIX = "digitalocean-swarm-assets."
# On an asset volume: the name of its service. The volume lacks the stack's label, which marks a stack's data.
ASSETS_OF_LABEL = "digitalocean-swarm.assets-of"


def is_asset_volume(name: str) -> bool:
    return name.startswith(VOLUME_PREFIX)


def is_asset_mount(mount: Json) -> bool:
    return is_asset_volume(mount.get("Source") or "")


def asset_mount(service: str, volume: str, folder: str) -> Json:
    """Returns the Engine API's Mount for an asset volume."""
    return {
        "Type": "volume",
        "Source": volume,
        "Target": folder,
        # A file that a task wrote would outlive the task's settings, and would be lost with the volume.
        "ReadOnly": True,
        "VolumeOptions": {"Labels": {ASSETS_OF_LABEL: service}},
    }
