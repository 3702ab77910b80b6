"""Says why a service's files outside volumes refuse a change, and how to go on."""

from collections import defaultdict
from collections.abc import Iterable, Sequence

from files.advice import describe, has_mount_for, how_to_keep, how_to_save
from files.findings import FileFinding, parents_of
from files.kinds import Kind
from files.scan import Scan
from files.scan_targets import ScanTarget
from shared.service_labels import IGNORE_FILES_LABEL
from shared.words import printable


def refusal_lines(scans: Sequence[Scan], listed: Sequence[str]) -> list[str]:
    """Returns a line with the safe edit for each place at which one service has files, and then the label
    with which the user gives the files up.

    listed: the paths that the service's label already has."""
    places: dict[tuple[Kind, str], list[tuple[ScanTarget, FileFinding]]] = defaultdict(list)
    for scan in scans:
        for finding in scan.evidence:
            places[finding.kind, finding.place].append((scan.subject, finding))

    lines = []
    uncopied = []
    for occurrences in places.values():
        target, finding = occurrences[0]
        is_mounted = has_mount_for(target, finding)
        fixes = [
            "A deployment copies no files into the mount that now hides them"
            if is_mounted
            else how_to_keep(target, finding)
        ]
        if is_mounted or not finding.can_be_copied:
            fixes.append(how_to_save((target for target, _ in occurrences), finding.folder))
            uncopied.append(finding.place)
        lines.append(f"{target.service} has {describe(finding)}. {'. '.join(fixes)}.")

    if uncopied:
        lines.append(
            f"Once you have saved the files, {add_label([*listed, *uncopied])}. The deployment then copies"
            " nothing from those paths. docs/files.md shows how to put saved files back."
        )
    lines.append(f"If the files do not matter, {add_label([*listed, *(place for _, place in places)])}")
    return list(map(printable, lines))


def add_label(paths: Iterable[str]) -> str:
    value = ",".join(dict.fromkeys(map(listable, paths)))
    return f"add `{IGNORE_FILES_LABEL}: {value}` to the service's `deploy.labels`"


def listable(path: str) -> str:
    """Returns the path, or else its nearest parent that a label's list can have."""
    return next(other for other in (path, *parents_of(path)) if "," not in other and other.isprintable())
