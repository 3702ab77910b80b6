"""Finds the files that `restic restore` could not restore. restic reports each of them, and goes on."""

import os
import re
from collections.abc import Collection, Iterator
from dataclasses import dataclass
from pathlib import Path

SUFFIX = ".damaged"
# How restic begins the cause of an error that leaves a file's content alone.
METADATA_CAUSES = "UtimesNano|[Ll]?[Cc]hown|[Cc]hmod|[Ll]chmod|xattr|failed to restore timestamp"
# A file's name may contain ": " too, so a known cause is the better end of the name.
CAUSES = (
    rf"StreamPack|ReadFull|ciphertext|decrypting|decompressing|read blob|circuit breaker|{METADATA_CAUSES}"
)
REPORT = re.compile(rf"(/.*?): ((?:{CAUSES})[^\n]*)|(/.*?): ([^\n]*)", re.DOTALL)


@dataclass(frozen=True)
class Failure:
    # As restic prints it. The first part is the snapshot's only top-level entry, such as `/_data`.
    path: str
    cause: str

    @property
    def relative_path(self) -> str:
        """The path in the volume or folder, or empty for the volume or folder itself."""
        return self.path[1:].partition("/")[2]

    @property
    def affects_content(self) -> bool:
        return not re.match(METADATA_CAUSES, self.cause)


def failures_in(errors: str) -> list[Failure]:
    """Returns the first error of each file in restic's stderr. Returns nothing if restic has not come to the
    end of the snapshot, because other files are then missing too."""
    if not re.search(r"^Fatal: There were \d+ errors", errors, re.MULTILINE):
        return []

    causes: dict[str, str] = {}
    for report in re.split(r"^ignoring error for ", errors, flags=re.MULTILINE)[1:]:
        # The first line that restic prints about another subject ends the report.
        match = REPORT.match(re.split(r"\n(?:Load\(|Fatal: )", report)[0])
        if not match:
            return []
        causes.setdefault(match[1] or match[3], match[2] or match[4])
    return [Failure(path, cause) for path, cause in sorted(causes.items())]


def files_in(staging: Path) -> Iterator[tuple[str, Path]]:
    """Yields each restored file with its path as it appears in restic's stderr, which is read as UTF-8."""
    for folder, _, names in os.walk(staging):
        for file in (Path(folder, name) for name in names):
            yield os.fsencode(f"/{file.relative_to(staging)}").decode(errors="replace"), file


def partial_files(staging: Path, failures: Collection[Failure]) -> dict[str, Path]:
    """Returns the files that have only a part of their content, with all their hard links, which restic does
    not report."""
    damaged_paths = {failure.path for failure in failures if failure.affects_content}
    inodes = {file.lstat().st_ino for path, file in files_in(staging) if path in damaged_paths}
    return {path: file for path, file in files_in(staging) if file.lstat().st_ino in inodes}


def describe_damage(staging: Path, failures: Collection[Failure]) -> dict[str, str]:
    """Returns what is wrong with each file or folder, by its path in the volume."""
    states = {}
    for failure in failures:
        restored = staging / failure.path[1:]
        if not os.path.lexists(restored):
            states[failure.path] = "is missing"
        else:
            states[failure.path] = (
                "lacks files" if failure.affects_content else "lacks an owner or attributes"
            )

    partial = f"is damaged; its readable parts get the suffix {SUFFIX}"
    states |= dict.fromkeys(partial_files(staging, failures), partial)
    return {Failure(path, "").relative_path or ".": state for path, state in sorted(states.items())}


def rename_damaged(staging: Path, failures: Collection[Failure]) -> None:
    """Renames the files that have only a part of their content, so that no service takes them for intact."""
    for file in partial_files(staging, failures).values():
        # A long name is cut to make room for the suffix.
        renamed = file.with_name(os.fsdecode(os.fsencode(file.name)[:200]) + SUFFIX)
        while os.path.lexists(renamed):
            renamed = renamed.with_name(renamed.name + SUFFIX)
        file.rename(renamed)
