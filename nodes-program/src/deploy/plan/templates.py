"""A swarm expands some values as Go templates. This module escapes `{{` in those values, except in Docker's
own placeholders such as `{{.Task.Slot}}`."""

import re

from deploy.model import compose

ACTION = re.compile(r"\{\{(?:(?!\{\{).)*?\}\}|\{\{", re.DOTALL)
# https://docs.docker.com/reference/cli/docker/service/create/#create-services-using-templates
FIELD = re.compile(
    r"(?<![\w.])\.(Service\.(ID|Name|Labels)|Node\.(ID|Hostname|Platform)|Task\.(ID|Name|Slot))\b"
)
# Matches a template action that is only a quoted string, which users write to escape braces themselves.
QUOTED = re.compile(r"""\{\{-? *("[^"]*"|`[^`]*`) *-?\}\}""")


def escape_service(service: compose.Service) -> compose.Service:
    """Returns a copy of a service in which `{{` is escaped in the environment variables."""
    escaped = service.copy()
    if "environment" in service:
        escaped["environment"] = escape_values(service["environment"])
    if "pre_start" in service:
        escaped["pre_start"] = [hook.copy() for hook in service["pre_start"]]
        for hook in escaped["pre_start"]:
            if "environment" in hook:
                hook["environment"] = escape_values(hook["environment"])
    return escaped


def escape_volume(volume: compose.Declaration) -> compose.Declaration:
    """Returns a copy of a volume in which `{{` is escaped in the driver options and labels."""
    escaped = volume.copy()
    if "driver_opts" in volume:
        escaped["driver_opts"] = escape_values(volume["driver_opts"])
    if "labels" in volume:
        escaped["labels"] = escape_values(volume["labels"])
    return escaped


def escape_values(values: compose.Strings) -> compose.Strings:
    return {key: escape(value) if "{{" in value else value for key, value in values.items()}


def escape(value: str) -> str:
    """Escapes `{{` for Go templates, except in Docker's placeholders and in text that is already escaped."""
    actions = [action for action in ACTION.findall(value) if FIELD.search(action)]
    # If a placeholder is used in an if, range or with block, the whole value is a deliberate template, and is
    # left unescaped.
    if any(re.match(r"\{\{-? *(if|range|with)\b", action) for action in actions):
        return value

    # The pattern has two groups, so the parts repeat as: plain text, already escaped action, its string.
    parts = re.split(f"({QUOTED.pattern})", value)
    escaped = [
        ACTION.sub(lambda match: match[0] if match[0] in actions else '{{"{{"}}' + match[0][2:], part)
        for part in parts[::3]
    ]
    return "".join(text + quoted for text, quoted in zip(escaped, [*parts[1::3], ""]))
