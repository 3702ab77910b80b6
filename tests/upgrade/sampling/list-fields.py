"""Prints the fields of the stored dataclasses as JSON. PYTHONPATH leads to a released commit's scripts."""

import json
from dataclasses import fields, is_dataclass

from release import record

classes = {name: value for name, value in vars(record).items() if is_dataclass(value)}
print(json.dumps({name: [field.name for field in fields(kind)] for name, kind in classes.items()}, indent=2))
