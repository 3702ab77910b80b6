"""Stores lists of service names in the stack's folder on the manager, for the next deployment to read. The
class `Facts` explains each list."""

from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class NameList:
    """A file with the names of services."""

    path: Path

    def read(self) -> frozenset[str]:
        return frozenset(self.path.read_text().split() if self.path.exists() else ())

    def add(self, names: Iterable[str]) -> None:
        line = " ".join(names)
        if line:
            with self.path.open("a") as file:
                print(line, file=file)

    def replace(self, names: Iterable[str]) -> None:
        self.path.unlink(missing_ok=True)
        self.add(names)


UNPROVEN = NameList(Path("unproven"))
UNFINISHED = NameList(Path("unfinished"))
FAILED_ONE_OFFS = NameList(Path("failed-one-offs"))
