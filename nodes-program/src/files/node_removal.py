"""Lists the files that would be deleted with this node."""

from collections.abc import Sequence
from dataclasses import dataclass

from files.archives import ARCHIVES
from files.scan import Scan, scan_thoroughly
from files.scan_targets import ScanTarget


@dataclass(frozen=True)
class NodeFiles:
    scans: Sequence[Scan] = ()
    # The names of the archives that hold the files of former containers.
    archives: Sequence[str] = ()


def files_of_node(targets: Sequence[ScanTarget]) -> NodeFiles:
    names = sorted(path.name for path in ARCHIVES.glob("*.tar"))
    return NodeFiles(scan_thoroughly(targets), names)
