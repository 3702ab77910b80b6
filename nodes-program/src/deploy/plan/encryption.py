"""Checks that the swarm can carry a stack's encrypted networks. Docker encrypts with the protocol ESP, which
passes DigitalOcean's firewall only in the tunnel of `swarm.encryptedOverlays`."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from deploy.model.request import Request
from deploy.plan.networks import wanted_networks
from deploy.plan.operations import PlanWarning
from deploy.plan.translate import networks_of
from model.swarm import Network, Swarm
from shared.service_labels import STACK_LABEL

TURN_ON = "Set the cluster's `swarm.encryptedOverlays` to true"


@dataclass(frozen=True)
class EncryptionCheck:
    refusals: Sequence[str] = ()
    warnings: Sequence[PlanWarning] = ()


def check_encryption(request: Request, swarm: Swarm, is_recovery: bool) -> EncryptionCheck:
    """Refuses each new encrypted network that would carry nothing between the nodes. Only warns about an
    encrypted network with which the stack may work."""
    networks = {} if swarm.has_tunnel else encrypted_networks(request, swarm)
    if not networks:
        return EncryptionCheck()

    has_several_nodes = sum(not node.is_retiring for node in swarm.nodes) > 1
    deployed = set(deployed_network_names(request, swarm))

    refusals = []
    warnings = []
    for key, network in networks.items():
        if not swarm.has_cloud_firewall:
            problem = (
                "is encrypted, so it carries nothing between nodes unless every firewall between them allows"
                " ESP (IP protocol 50). If a firewall cannot allow ESP, set the Swarm's"
                " `options.encryptedOverlays` to true"
            )
        elif not has_several_nodes:
            problem = (
                "is encrypted, so it will carry nothing between nodes, because DigitalOcean's firewall drops"
                f" its packets. {TURN_ON} before you add a node"
            )
        else:
            problem = (
                "is encrypted, so it carries nothing between nodes, because DigitalOcean's firewall drops its"
                f" packets. {TURN_ON}"
            )
        if network.options["encrypted"].lower() in ("false", "0", "no", "off"):
            problem += ". Docker encrypts a network that has the option `encrypted`, whatever its value"

        if (
            swarm.has_cloud_firewall
            and has_several_nodes
            and not is_recovery
            and network.name not in deployed
        ):
            refusals.append(f"networks.{key}: {problem}")
        else:
            may_work = not (swarm.has_cloud_firewall and has_several_nodes)
            warnings.append(PlanWarning(f"networks.{key}: {problem}", is_advice=may_work))
    return EncryptionCheck(refusals, warnings)


def encrypted_networks(request: Request, swarm: Swarm) -> Mapping[str, Network]:
    """Returns the encrypted networks that the stack's services join, including external networks, by key."""
    joined = {key for service in request.compose["services"].values() for key in networks_of(service)}
    external = {
        key: swarm.networks[name]
        for key, declared in request.compose["networks"].items()
        if key in joined and declared.get("external")
        if (name := request.name_of(key, declared)) in swarm.networks
    }
    networks = {**wanted_networks(request), **external}
    return {key: network for key, network in networks.items() if network.is_encrypted}


def deployed_network_names(request: Request, swarm: Swarm) -> Iterator[str]:
    """Yields the names of the encrypted networks that the stack has now, or had in its last deployment."""
    services = swarm.services_of(request.name).values()
    attached = {network_id for service in services for network_id in service.spec.template.networks}
    for network in swarm.networks.values():
        if network.is_encrypted and (
            network.id in attached or network.labels.get(STACK_LABEL) == request.name
        ):
            yield network.name

    for last_file in request.shown[1:]:
        for network in encrypted_networks(replace(request, compose=last_file), swarm).values():
            yield network.name
