"""The planner has types, and no way to do I/O."""

import ast
import importlib
import inspect
import pkgutil
import typing

import pytest

import deploy.plan

MODULES = [
    importlib.import_module(f"deploy.plan.{info.name}") for info in pkgutil.iter_modules(deploy.plan.__path__)
]
IO = (
    "deploy.inspect",
    "deploy.apply",
    "client.",
    "data.",
    "drain.",
    "files.",
    "nodes",
    "release.attempt",
    "release.history",
    "release.index",
    "shared.engine",
    "shared.progress",
)
STANDARD_IO = ("os", "pathlib", "random", "socket", "subprocess", "sys", "time")


def has_any(annotation):
    arguments = annotation if isinstance(annotation, list) else typing.get_args(annotation)
    return annotation is typing.Any or any(map(has_any, arguments))


@pytest.mark.parametrize("module", MODULES, ids=lambda module: module.__name__)
def test_no_signature_has_any(module):
    own = [value for value in vars(module).values() if getattr(value, "__module__", "") == module.__name__]
    methods = [value for cls in own if inspect.isclass(cls) for value in vars(cls).values()]
    functions = [value for value in own + methods if inspect.isfunction(value)]
    assert functions
    assert [
        function for function in functions if has_any(list(typing.get_type_hints(function).values()))
    ] == []


@pytest.mark.parametrize("module", MODULES, ids=lambda module: module.__name__)
def test_nothing_that_does_io_is_imported(module):
    nodes = list(ast.walk(ast.parse(inspect.getsource(module))))
    names = [node.module for node in nodes if isinstance(node, ast.ImportFrom)]
    names += [alias.name for node in nodes if isinstance(node, ast.Import) for alias in node.names]
    assert [name for name in names if name.startswith(IO) or name in STANDARD_IO] == []
