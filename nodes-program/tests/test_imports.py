"""Each module that a node starts can be imported in a new interpreter, from only the files that the node has.

tests/scripts/commands/remote/packed-modules.test.ts checks the modules that the CLI sends.
"""

import ast
import re
import shutil
import subprocess
import sys
from importlib import import_module
from pathlib import Path

import pytest

from nodes.code import zip_of

PROGRAM = Path(__file__).parents[1]
SCRIPTS = PROGRAM / "src"
FILES = [*SCRIPTS.rglob("*.py"), *SCRIPTS.rglob("*.sh"), *(PROGRAM.parent / "components").rglob("*.ts")]
SOURCES = {file: file.read_text() for file in FILES}


def matches(pattern):
    found = sorted({match for source in SOURCES.values() for match in re.findall(pattern, source)})
    assert found, f"no source file matches {pattern}"
    return found


def remotely_called_modules():
    """Returns the modules of the functions that the users of the package `nodes` pass to `partial`."""
    # files/across_nodes.py gets the functions of these modules as arguments.
    modules = {"files.archives", "files.scan"}
    for file in SCRIPTS.glob("*/**/*.py"):
        if "\nfrom nodes." in SOURCES[file]:
            caller = vars(import_module(".".join(file.relative_to(SCRIPTS).with_suffix("").parts)))
            names = re.findall(r"(?<!map\()\bpartial\(\s*(\w+)", SOURCES[file])
            modules.update(caller[name].__module__ for name in names if name in caller)
    return sorted(modules)


STARTED_MODULES = matches(r"python3 -\w+ -m ([\w.]+)")
(CALL_HANDLER,) = matches(r'"-m", "(nodes\.\w+)"')


def file_of(module):
    return SCRIPTS / f"{module.replace('.', '/')}.py"


def imports_of(file):
    """Returns the import statements of a file, including the statements inside its functions. Importing
    an entry point itself could run it."""
    nodes = ast.walk(ast.parse(SOURCES[file]))
    return [ast.unparse(node) for node in nodes if isinstance(node, (ast.Import, ast.ImportFrom))]


def assert_runs(path, *statements):
    code = "\n".join(["import sys", "sys.path.insert(0, sys.argv[1])", *statements])
    result = subprocess.run(
        [sys.executable, "-IS", "-c", code, path], capture_output=True, text=True, timeout=120
    )
    assert (result.returncode, result.stderr) == (0, "")


@pytest.fixture(scope="module")
def installed(tmp_path_factory):
    """The folder of the scripts on a node, which lacks the CLI's packages."""
    folder = tmp_path_factory.mktemp("node") / "scripts"
    return shutil.copytree(SCRIPTS, folder, ignore=shutil.ignore_patterns("cli", "volumes", "__pycache__"))


@pytest.mark.parametrize("script", sorted(SCRIPTS.glob("*.py")), ids=lambda script: script.name)
def test_an_entry_script_finds_its_imports(installed, script):
    assert_runs(installed, *imports_of(script))


@pytest.mark.parametrize("module", [*STARTED_MODULES, CALL_HANDLER])
def test_a_module_that_is_started_by_name_finds_its_imports(installed, module):
    assert_runs(installed, *imports_of(file_of(module)))


def test_the_inline_python_of_shell_scripts_finds_its_imports(installed):
    assert_runs(installed, *matches(r"python3 -\w+ -c '(from [^;]+);"))


@pytest.mark.parametrize("module", [name for name in STARTED_MODULES if name.startswith("images.")])
def test_the_image_store_installs_all_that_it_imports(installed, tmp_path, module):
    (command,) = matches(r"files=\$\(python3 (.* nodes\.code .*)\)")
    for file in subprocess.check_output([sys.executable, *command.split()], cwd=installed, text=True).split():
        (tmp_path / file).parent.mkdir(exist_ok=True)
        shutil.copy(installed / file, tmp_path / file)

    assert_runs(tmp_path, *imports_of(file_of(module)))


@pytest.mark.parametrize("module", remotely_called_modules())
def test_a_module_for_another_node_is_packed_with_all_that_it_imports(tmp_path, module):
    archive = tmp_path / "code.zip"
    archive.write_bytes(zip_of(CALL_HANDLER, module))

    assert_runs(archive, f"import {CALL_HANDLER}, {module}")


def test_every_package_has_a_layer():
    config = (PROGRAM / "pyproject.toml").read_text()
    roots, layers = (
        re.search(rf"^{key} = (\[[^]]*)", config, re.M)[1] for key in ("root_packages", "layers")
    )
    # boot/ has scripts for user data, which are never imported.
    packages = {file.parent.name for file in SCRIPTS.glob("*/*.py")} - {"boot"}

    assert set(re.findall(r"\w+", roots)) == packages
    assert set(re.findall(r"\w+", layers)) == packages
