"""Packs this manager's modules for another node, whose own scripts may be older, or missing."""

import io
import re
import zipfile
from importlib import import_module
from typing import Any

PACKAGES = "alerts|backups|checks|client|data|deploy|files|images|jobs|model|nodes|release|shared"
IMPORT = re.compile(rf"^from ((?:{PACKAGES})\b[\w.]*) import", re.MULTILINE)


def zip_of(*modules: str) -> bytes:
    """Returns a zip archive with these Python modules, their parent packages, and the project modules that
    they import. Each module is stored as a package. `names` grows during the loop as imports are found."""
    names = list(modules)
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w", zipfile.ZIP_DEFLATED) as archive:
        for name in names:
            # The CLI's modules have no files, but their loader knows the source.
            loader: Any = import_module(name).__loader__
            source = loader.get_source(name) or ""
            archive.writestr(f"{name.replace('.', '/')}/__init__.py", source)
            names.extend({*IMPORT.findall(source), name.rpartition(".")[0]} - {*names, ""})
    return buffer.getvalue()
