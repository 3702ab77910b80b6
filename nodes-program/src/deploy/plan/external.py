"""Checks that external volumes exist. A volume that was created by hand is not recorded in any node label, so
the nodes are searched for it before the deployment is planned."""

from deploy.model.request import Request
from deploy.plan.copies import is_per_node
from deploy.plan.translate import translate
from model.swarm import Swarm


def volumes_to_search(request: Request, swarm: Swarm) -> frozenset[str]:
    """Returns the newly mounted external volumes that are not recorded in any node label."""
    file = request.compose
    external = {
        request.name_of(key, volume) for key, volume in file["volumes"].items() if volume.get("external")
    }
    unknown = {name for name in external if not swarm.nodes_with(name) and not is_per_node(name)}

    names: set[str] = set()
    for key, service in file["services"].items() if unknown else []:
        spec = translate(request, file, key, service)
        running = swarm.services.get(request.scoped(key))
        if spec.may_be_pinned:
            names |= (spec.mounted & unknown) - (running.spec.mounted if running else frozenset())
    return frozenset(names)
