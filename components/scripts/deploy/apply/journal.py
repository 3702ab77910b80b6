"""Stores lists of names in the stack's folder on the manager, for the next deployment to read. The class
`Facts` explains those without a comment."""

from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class NameList:
    """A file with names, none of which contains a space."""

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
BEGUN_STEPS = NameList(Path("begun-steps"))
# The URLs that worked before a deployment, until a deployment or its rollback ends with them working.
WORKING_URLS = NameList(Path("working-urls"))
# `SERVICE:HASH:PATH` for some files of an image that a volume hides.
HIDDEN_FILES = NameList(Path("hidden-files"))
