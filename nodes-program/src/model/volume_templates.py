"""Matches volume names against templates such as `{{.Service.Name}}-{{.Task.Slot}}`. A node's data label
contains the template, while the volumes on the node have the names that Docker expanded for each task.

https://docs.docker.com/reference/cli/docker/service/create/#create-services-using-templates
"""

import re
from collections.abc import Mapping
from typing import Optional

from model.service import Service
from model.swarm import Node, Swarm

ID = "[a-z0-9]{25}"
ANY = r"[\w.-]+"


def is_template(name: str) -> bool:
    return "{{" in name


def patterns_of(swarm: Swarm, node: Node, template: str) -> Mapping[str, str]:
    """Returns a regular expression for the expanded volume names, keyed by service name. If no service uses
    the template any more, the only key is the empty string. The CLI evaluates these expressions in
    JavaScript, so they must be valid in both languages."""
    patterns = {service.name: pattern_of(template, node, service) for service in swarm.writers(template)}
    return patterns or {"": pattern_of(template, node, None)}


def pattern_of(template: str, node: Node, service: Optional[Service]) -> str:
    """Returns a regular expression for the volume names to which Docker can expand a template on a node.

    A template such as `data-{{.Task.Slot}}` is split into literal text (even indexes) and placeholders (odd
    indexes). If it has a condition or loop, only its leading text is matched.

    service: the service that mounts the volume, or None to match any service name."""
    name = re.escape(service.name) if service else ANY
    fields = {
        ".Service.Name": name,
        ".Service.ID": ID,
        ".Node.ID": ID,
        ".Node.Hostname": re.escape(node.hostname),
        ".Task.ID": ID,
        ".Task.Slot": r"\d+",
        ".Task.Name": rf"{name}\.\d+\.{ID}",
    }
    parts = re.split(r"\{\{-? *(.*?) *-?\}\}", template)
    if any(re.match(r"(if|range|with)\b", action) for action in parts[1::2]):
        return f"^{re.escape(parts[0])}.*$"
    pieces = (fields.get(part, ".*") if i % 2 else re.escape(part) for i, part in enumerate(parts))
    return f"^{''.join(pieces)}$"


def template_of(swarm: Swarm, node: Node, name: str) -> Optional[str]:
    """Returns the name template, such as `data-{{.Task.Slot}}`, from which the volume `name` was created.
    Returns None if no template in the node's data labels matches."""
    for template in filter(is_template, node.copies):
        if any(re.match(pattern, name) for pattern in patterns_of(swarm, node, template).values()):
            return template
    return None
