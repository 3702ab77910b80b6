"""Keeps some space on Docker's disk in a file. Docker cannot start on a full disk, and without Docker nothing
else there can be deleted safely. `status` tells the user when to delete the file."""

import os

RESERVE_BYTES = 256 * 2**20


def keep_reserve(docker_root: str) -> None:
    """Creates a placeholder file in Docker's data root, which the user can delete when the disk is full. Does
    nothing if the file exists, or if it would leave less than an eighth of the disk free."""
    path = f"{docker_root}/digitalocean-swarm-reserve"
    if os.path.exists(path) or not os.path.isdir(docker_root):
        return

    disk = os.statvfs(docker_root)
    # The reserve must not be what brings the disk over the limit of an alert.
    if disk.f_bavail - RESERVE_BYTES / disk.f_frsize > disk.f_blocks / 8:
        with open(path, "wb") as file:
            os.posix_fallocate(file.fileno(), 0, RESERVE_BYTES)
