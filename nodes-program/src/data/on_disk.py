"""Lists the data that is on a node's disk now. A manager calls this module on that node."""

import os
from collections.abc import Sequence

from model.mounts import ANONYMOUS
from shared.engine import ask


def data_here(paths: Sequence[str]) -> list[str]:
    """Returns the names of this node's named volumes, and those of `paths` that may have files."""
    volumes = ask("GET", "/volumes")["Volumes"] or []
    # Docker still lists a volume whose folder was deleted.
    names = [volume["Name"] for volume in volumes if os.path.exists(volume["Mountpoint"])]
    return [name for name in names if not ANONYMOUS.fullmatch(name)] + list(filter(may_have_files, paths))


def may_have_files(path: str) -> bool:
    """Returns whether a path is a file, a folder with entries, or unreadable."""
    try:
        with os.scandir(path) as entries:
            return next(entries, None) is not None
    except FileNotFoundError:
        return False
    except NotADirectoryError:
        return os.path.lexists(path)
    except OSError:
        return True
