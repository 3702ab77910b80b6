"""Decides whether a backup fits on a disk. A manager checks that before a restore changes anything, and the
node checks again before it downloads."""

from backups.freeze import MIB, SPARE_BYTES


def shortage_message(title: str, size: int, free: int, replaced: str = "") -> str:
    """Returns why backups of `size` bytes do not fit on a disk with `free` bytes, or an empty string.

    replaced: the volume or path whose files the backup replaces, if any.
    """
    needed = size + min(size // 3, SPARE_BYTES)
    if needed <= free:
        return ""

    shortage = f"{title} needs {needed // MIB} MiB, and its disk has {free // MIB} MiB free."
    if not replaced:
        return f"{shortage} Free some space on that disk, or restore to a node with a larger disk"
    return (
        f"{shortage} A restore keeps the present files, so the disk needs room for both. If you cannot free"
        f" other space, save the present files with `digitalocean-swarm volumes export --stop {replaced}`."
        f" Then scale the services of {replaced} to 0, delete the files in it, run the restore again, and"
        " scale the services up"
    )
