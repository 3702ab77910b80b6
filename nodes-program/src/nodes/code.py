"""Finds the modules that a script imports, for a place that lacks the other scripts. As a program, prints the
files that the modules in its arguments need."""

import io
import re
import sys
import zipfile
from pathlib import Path
from typing import Any, Optional

# components/ssh/python-modules.ts reads these two patterns, because the user's machine may lack Python.
IMPORT = r"^ *(?:import ([\w.]+)|from ([\w.]+) import (\([^)]*\)|.*))"
# Leaves out aliases, and classes, which a case-insensitive file system could mistake for modules.
MEMBER = r"(?<! as )\b[a-z_]\w*"


def sources_of(*modules: str) -> dict[str, str]:
    """Returns the source of these modules, of their parent packages, and of all that they import from the
    scripts. `names` grows during the loop."""
    names = list(modules)
    sources = {}
    for name in names:
        source = source_of(name)
        if source is None:
            continue

        sources[name] = source
        found = {name.rpartition(".")[0]}
        for plain, parent, members in re.findall(IMPORT, source, re.MULTILINE):
            found.add(plain or parent)
            found.update(f"{parent}.{member}" for member in re.findall(MEMBER, members))
        names.extend(sorted(found - {*names, ""}))
    return sources


def source_of(name: str) -> Optional[str]:
    """Returns None if the name belongs to a function or to the standard library."""
    if "__file__" not in globals():
        # The CLI's modules have no files, but their loader knows the source.
        loader: Any = sys.modules[__name__].__loader__
        source: Optional[str] = loader.get_source(name)
        return source

    file = file_of(name)
    if file:
        return (scripts_folder() / file).read_text(encoding="utf-8")
    return "" if (scripts_folder() / name.replace(".", "/")).is_dir() else None


def scripts_folder() -> Path:
    return Path(__file__).parents[1]


def file_of(module: str) -> Optional[str]:
    """Returns the path of a module's file in the folder of the scripts. A package may have no such file."""
    base = module.replace(".", "/")
    candidates = (f"{base}.py", f"{base}/__init__.py")
    return next((file for file in candidates if (scripts_folder() / file).is_file()), None)


def zip_of(*modules: str) -> bytes:
    """Returns a zip archive with these modules and their imports, for another node, whose own scripts may be
    older, or missing. Each module is stored as a package."""
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, source in sources_of(*modules).items():
            archive.writestr(f"{name.replace('.', '/')}/__init__.py", source)
    return buffer.getvalue()


if __name__ == "__main__":
    print(*filter(None, map(file_of, sources_of(*sys.argv[1:]))), sep="\n")
