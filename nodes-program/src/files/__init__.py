"""Finds and saves the files that containers have written outside their named volumes.

`layers`, `scan`, `written`, `transfer` and `access` read Docker's folders, so they run as root on the
container's node. `kinds` reads only the first bytes of a file, and `disposable` and `advice` do no I/O.
"""

from nodes import ExpectedError


class FilesError(ExpectedError):
    """A container's files could not be read or copied."""


class UnsupportedStorageError(FilesError):
    """No container of this node can be read, so trying again would not help."""
