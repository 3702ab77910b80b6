"""Evaluates placement constraints as the swarm's scheduler does.

https://github.com/moby/swarmkit/blob/master/manager/constraint/constraint.go
"""

import ipaddress
import re
from collections.abc import Mapping

CONSTRAINT = re.compile(r"\s*(node\.labels\.|engine\.labels\.)?(\S+?)\s*([=!])=\s*(.*?)\s*", re.IGNORECASE)


def matches(attributes: Mapping[str, str], constraint: str) -> bool:
    """Returns whether a node meets a constraint. Only the names of labels are case-sensitive. No node meets a
    constraint on an unknown attribute, not even with `!=`."""
    match = CONSTRAINT.fullmatch(constraint)
    if not match:
        return False

    prefix, name, operator, wanted = match.groups()
    key = prefix.lower() + name if prefix else name.lower()
    if not prefix and key not in attributes:
        return False

    actual = attributes.get(key, "")
    if key != "node.ip":
        return (actual.lower() == wanted.lower()) == (operator == "=")

    try:
        network = ipaddress.ip_network(wanted, strict=False)
        return (bool(actual) and ipaddress.ip_address(actual) in network) == (operator == "=")
    except ValueError:
        return False
