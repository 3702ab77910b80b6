"""Decides whether a backup fits on a disk. A manager checks that before a restore changes anything, and the
node checks again before it downloads."""

from backups.freeze import MIB, SPARE_BYTES


def shortage_message(title: str, size: int, free: int) -> str:
    """Returns why backups of `size` bytes do not fit on a disk with `free` bytes, or an empty string."""
    needed = size + min(size, SPARE_BYTES)
    if needed <= free:
        return ""
    return (
        f"{title} needs {needed // MIB} MiB, and its disk has {free // MIB} MiB free."
        " Free some space on that disk"
    )
