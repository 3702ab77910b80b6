"""Compares the networks in a compose file with the existing networks. Docker cannot change a network's
settings after creating it."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from ipaddress import ip_network

from deploy.model.request import Request
from deploy.plan.translate import PREDEFINED_NETWORKS, networks_of
from model.swarm import Network, Swarm
from model.traefik import INGRESS_NETWORK
from shared.service_labels import STACK_LABEL

# A driver option that the swarm adds to every overlay network. It is not in the compose file.
VXLAN_OPTION = "com.docker.network.driver.overlay.vxlanid_list"
MTU_OPTION = "com.docker.network.driver.mtu"
# The MTU of the tunnel in boot/tunnel.sh. Docker subtracts its own headers from this size.
TUNNEL_MTU = "1472"


@dataclass(frozen=True)
class NetworkPlan:
    to_remove: Sequence[Network]
    to_create: Sequence[Network]
    refusals: Sequence[str]


def plan_networks(request: Request, swarm: Swarm, in_use: frozenset[str]) -> NetworkPlan:
    """Plans which networks to create and remove. in_use: the IDs of the networks that services use now, or
    would use after a rollback."""
    wanted = wanted_networks(request)
    unused = unused_networks(request, swarm.networks, in_use)
    staying = {name: network for name, network in swarm.networks.items() if network not in unused}
    return NetworkPlan(
        to_remove=unused,
        to_create=[with_tunnel_mtu(network) for network in wanted.values() if network.name not in staying],
        refusals=[
            *network_conflict_errors(request, wanted, staying),
            *missing_network_errors(request, swarm),
        ],
    )


def with_tunnel_mtu(network: Network) -> Network:
    """Gives an encrypted network the MTU at which the tunnel need not fragment its packets, unless the
    compose file sets an MTU. The tunnel may be turned on later, and a network's MTU cannot change."""
    if not network.is_encrypted:
        return network
    return replace(network, options={MTU_OPTION: TUNNEL_MTU, **network.options})


def wanted_networks(request: Request) -> Mapping[str, Network]:
    """Returns the networks that the stack's services join and that are not external, by key."""
    joined = {key for service in request.compose["services"].values() for key in networks_of(service)}
    declarations = {key: request.compose["networks"].get(key, {}) for key in sorted(joined)}
    return {
        key: Network(
            name=request.name_of(key, declared),
            driver=declared.get("driver", "overlay"),
            options=declared.get("driver_opts", {}),
            labels={**declared.get("labels", {}), STACK_LABEL: request.name},
            is_internal=declared.get("internal", False),
            is_attachable=declared.get("attachable", False),
            ipam_driver=declared.get("ipam", {}).get("driver", "default"),
            subnets=[
                pool["subnet"] for pool in declared.get("ipam", {}).get("config", []) if "subnet" in pool
            ],
        )
        for key, declared in declarations.items()
        if not declared.get("external")
    }


def unused_networks(
    request: Request, networks: Mapping[str, Network], in_use: frozenset[str]
) -> list[Network]:
    """Returns the stack's networks that no service uses, and that the compose file no longer declares with
    the same settings."""
    wanted = {network.name: network for network in wanted_networks(request).values()}
    declared = {request.name_of(key, declared) for key, declared in request.compose["networks"].items()}
    return [
        network
        for name, network in sorted(networks.items())
        if network.labels.get(STACK_LABEL) == request.name
        and network.id not in in_use
        and (changed_network_keys(wanted[name], network) if name in wanted else name not in declared)
    ]


def network_conflict_errors(
    request: Request, wanted: Mapping[str, Network], staying: Mapping[str, Network]
) -> Iterator[str]:
    """Yields an error for each wanted network whose subnet or name is taken, or whose settings would change.

    staying: the existing networks that this deployment does not remove."""
    taken = {name: network.subnets for name, network in staying.items() if network.is_swarm_scoped}
    for key, network in wanted.items():
        existing = staying.get(network.name)
        if existing is None:
            other = min(
                (name for name, subnets in taken.items() if subnets_overlap(network.subnets, subnets)),
                default="",
            )
            taken[network.name] = network.subnets
            if other:
                yield (
                    f"networks.{key}.ipam: its subnet overlaps that of {other}; choose a different subnet."
                    f" If this deployment removes {other}, the next deployment can reuse its subnet"
                )
        elif existing.labels.get(STACK_LABEL) != request.name:
            yield (
                f"networks.{key}: the swarm has a network {network.name} that is not this stack's; mark it"
                " as `external`, or give this stack's network another name"
            )
        elif changed := changed_network_keys(network, existing):
            also = " and another subnet" if subnets_overlap(network.subnets, existing.subnets) else ""
            yield (
                f"networks.{key}: a swarm cannot change a network ({', '.join(changed)}); give the network"
                f" another `name`{also}"
            )


def missing_network_errors(request: Request, swarm: Swarm) -> Iterator[str]:
    """Yields an error for each external network that does not exist as a swarm network."""
    for key, declared in request.compose["networks"].items():
        name = request.name_of(key, declared)
        if not declared.get("external") or name in (INGRESS_NETWORK, *PREDEFINED_NETWORKS):
            continue
        if name not in swarm.networks:
            yield (
                f"networks.{key}: is external, but the swarm has no {name}; create it first, with"
                " `--driver overlay`, or remove `external`"
            )
        elif not swarm.networks[name].is_swarm_scoped:
            yield f"networks.{key}: {name} exists only on the manager; create it with `--driver overlay`"


def changed_network_keys(wanted: Network, existing: Network) -> list[str]:
    """Returns the compose keys in which an existing network differs from the wanted network. Subnets are
    compared only if the compose file sets them."""
    if MTU_OPTION in existing.options:
        wanted = with_tunnel_mtu(wanted)

    def settings(network: Network) -> Mapping[str, object]:
        """Returns a network's settings under their compose keys, without the values that Docker assigns."""
        return {
            "attachable": network.is_attachable,
            "driver": network.driver,
            "driver_opts": {key: value for key, value in network.options.items() if key != VXLAN_OPTION},
            "internal": network.is_internal,
            "ipam": (network.ipam_driver, sorted(network.subnets if wanted.subnets else [])),
            "labels": network.labels,
        }

    return [key for key, value in settings(wanted).items() if value != settings(existing)[key]]


def subnets_overlap(subnets: Sequence[str], others: Sequence[str]) -> bool:
    """Returns whether any of `subnets` overlaps any of `others`."""
    try:
        return any(
            ip_network(subnet, False).overlaps(ip_network(other, False))
            for subnet in subnets
            for other in others
        )
    except ValueError:
        # An invalid subnet is left for Docker to report when it creates the network.
        return False
