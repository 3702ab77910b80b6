"""Tells which files may have been written since some moment.

The kernel sets a file's ctime at each change, and no program can set it back. The exception is a write
through mmap: only the first write to a page sets the ctime. So a file is unchanged only if its ctime is old,
and no process had it open for writing or mapped at that moment.
"""

import os
import re
import stat
import time
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

SECOND = 10**9
# A file system may round its timestamps down to whole seconds, and the kernel's clock for them lags.
ROUNDING_SECONDS = 1.1
# On others, a write through mmap may never set the ctime (tmpfs), or another host sets it (NFS).
RELIABLE_FILE_SYSTEMS = ("ext4", "xfs")
# See proc_pid_maps(5). The group is the inode.
SHARED_MAPPING = re.compile(rb"^\S+ ...s \S+ \S+ (\d+)", re.MULTILINE)


@dataclass(frozen=True)
class Moment:
    # Both clocks are in nanoseconds.
    clock: int
    monotonic_clock: int
    # The files that were open for writing or mapped. A match on another disk costs only a needless copy.
    open_inodes: frozenset[int]

    @staticmethod
    def now() -> "Moment":
        # The clocks come first, so that a file that is opened during the search has a later ctime.
        return Moment(time.time_ns(), time.monotonic_ns(), frozenset(open_inodes()))

    def earliest_ctime(self, seconds_before: float = 0) -> int:
        """Returns the lowest ctime of a file that has changed since `seconds_before` this moment, even if
        the clock has been set back meanwhile."""
        by_current_clock = time.time_ns() - (time.monotonic_ns() - self.monotonic_clock)
        return min(self.clock, by_current_clock) - int((seconds_before + ROUNDING_SECONDS) * SECOND)


def open_inodes() -> Iterator[int]:
    """Yields the inodes of the files that any process of this node has open for writing, or has mapped so
    that its writes could reach the file."""
    for process in filter(str.isdigit, os.listdir("/proc")):
        descriptors = []
        # A process may end at any time. Only root's backups matter, and root can read all the others.
        with suppress(FileNotFoundError, ProcessLookupError, PermissionError):
            descriptors = os.listdir(f"/proc/{process}/fd")
        for descriptor in descriptors:
            link = f"/proc/{process}/fd/{descriptor}"
            with suppress(FileNotFoundError, ProcessLookupError, PermissionError):
                if os.readlink(link).startswith("/") and os.lstat(link).st_mode & stat.S_IWUSR:
                    # Unlike `stat`, this does not wait for a network file system that hangs.
                    details = Path(f"/proc/{process}/fdinfo/{descriptor}").read_bytes()
                    inode = re.search(rb"^ino:\s*(\d+)", details, re.MULTILINE)
                    # Linux has that field since 5.14.
                    yield int(inode[1]) if inode else os.stat(link).st_ino

        # The mappings come last, because a process may map a file and then close it.
        with suppress(FileNotFoundError, ProcessLookupError, PermissionError):
            yield from map(int, SHARED_MAPPING.findall(Path(f"/proc/{process}/maps").read_bytes()))


def mounts() -> dict[Path, str]:
    """Returns the type of the file system at each mount point. See proc_pid_mounts(5)."""

    def unescaped(field: bytes) -> Path:
        return Path(os.fsdecode(re.sub(rb"\\([0-7]{3})", lambda code: bytes([int(code[1], 8)]), field)))

    lines = (line.split(b" ") for line in Path("/proc/self/mounts").read_bytes().split(b"\n") if line)
    return {unescaped(fields[1]): os.fsdecode(fields[2]) for fields in lines}


def has_inner_mounts(path: Path) -> bool:
    real_path = path.resolve()
    return any(real_path in mount_point.parents for mount_point in mounts())


def has_reliable_ctimes(path: Path) -> bool:
    types, real_path = mounts(), path.resolve()
    file_system = next((types[folder] for folder in (real_path, *real_path.parents) if folder in types), "")
    return file_system in RELIABLE_FILE_SYSTEMS and not has_inner_mounts(path)
