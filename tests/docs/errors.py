"""Prints the errors that Python scripts can end with, as JSON: errors.py FILE...

Each is a list of its fixed parts: what stands between them is known when it happens.
"""

import ast
import json
import sys

# The calls that end a script with an error, and the place of the error's text among their arguments.
ENDS = {"fail": 1, "exit": 0, "EngineError": 1}


def parts(text: ast.expr) -> list[str]:
    if isinstance(text, ast.JoinedStr):
        return [str(part.value) for part in text.values if isinstance(part, ast.Constant)]
    return [text.value] if isinstance(text, ast.Constant) and isinstance(text.value, str) else []


def errors(program: ast.Module) -> list[list[str]]:
    found = []
    for node in ast.walk(program):
        if isinstance(node, ast.Call):
            name = node.func.attr if isinstance(node.func, ast.Attribute) else getattr(node.func, "id", "")
            place = ENDS.get(name, len(node.args))
            found += [parts(argument) for argument in node.args[place : place + 1]]
        # Reasons that a function finds for its callers to fail with.
        if isinstance(node, ast.FunctionDef) and node.name.startswith("why_"):
            found += [parts(one.value) for one in ast.walk(node) if isinstance(one, ast.Return) and one.value]
    return [error for error in found if any(error)]


print(json.dumps([error for file in sys.argv[1:] for error in errors(ast.parse(open(file).read()))]))
