"""Decides which nodes meet a service's constraints, as the swarm's scheduler does."""

import re
from collections.abc import Iterable, Mapping

from shared.engine import Json
from shared.swarm import labels_of


def constraints_of(spec: Json) -> list[str]:
    return list((spec["TaskTemplate"].get("Placement") or {}).get("Constraints") or [])


def meets(node: Json, constraints: Iterable[str]) -> bool:
    facts = facts_of(node)
    return all(fits(facts, constraint) for constraint in constraints)


def facts_of(node: Json) -> dict[str, str]:
    described = node.get("Description", {})
    return {
        "node.id": node["ID"],
        "node.role": node["Spec"]["Role"],
        "node.hostname": described.get("Hostname", ""),
        "node.platform.arch": described.get("Platform", {}).get("Architecture", ""),
        **{f"node.labels.{key}": value for key, value in labels_of(node["Spec"]).items()},
        **{f"engine.labels.{key}": value for key, value in labels_of(described.get("Engine", {})).items()},
    }


def fits(facts: Mapping[str, str], constraint: str) -> bool:
    """Returns whether a node meets a constraint. A constraint that this function cannot evaluate counts as
    met, and is left to the swarm's scheduler."""
    found = re.fullmatch(r"\s*(\S+?)\s*([=!])=\s*(.*?)\s*", constraint)
    if not found or not (found[1] in facts or found[1].startswith(("node.labels.", "engine.labels."))):
        return True
    return (facts.get(found[1], "").lower() == found[3].lower()) == (found[2] == "=")
