"""Reads the parts of the swarm's state that only the planner needs."""

import os
from collections.abc import Mapping
from dataclasses import replace

from client.inspect import has_cloud_firewall, inspect_networks, list_objects
from deploy.model.request import CONTENT_KINDS, Request
from images import PORT, store
from model.spec import ServiceSpec
from model.swarm import ContentKind, Swarm
from shared.service_labels import RUN_LABEL

# components/network/ports.ts has the same number.
TUNNEL_PORT = 7949


def inspect_for_plan(who: str, swarm: Swarm, request: Request) -> Swarm:
    """Returns `swarm` with its networks, its reserved ports, and the stack's external configs and secrets."""
    return replace(
        swarm,
        networks=inspect_networks(who),
        external_contents={kind: external_contents(who, request, kind) for kind in CONTENT_KINDS},
        reserved_ports=reserved_ports(swarm),
        has_cloud_firewall=has_cloud_firewall(),
    )


def specs_of_runs(who: str) -> list[ServiceSpec]:
    """Returns the specs of the running jobs and commands. A deployment must keep their networks."""
    return [ServiceSpec(service["Spec"]) for service in list_objects(who, "services", label=[RUN_LABEL])]


def external_contents(who: str, request: Request, kind: ContentKind) -> Mapping[str, str]:
    """Returns the IDs of the stack's external configs or secrets that exist in the swarm, keyed by name."""
    declarations = request.compose[kind].items()
    names = [request.name_of(key, declared) for key, declared in declarations if declared.get("external")]
    return (
        {content["Spec"]["Name"]: content["ID"] for content in list_objects(who, kind, name=names)}
        if names
        else {}
    )


def reserved_ports(swarm: Swarm) -> Mapping[str, str]:
    """Returns the ports that services must not publish because the nodes use them, each with its purpose.
    Only configurable ports, such as SSH's, are included. applications/stack/ports.ts checks the others."""
    addresses = [node.manager_address for node in swarm.nodes if node.manager_address]
    return {
        **{f"{address.rpartition(':')[2]}/tcp": "the swarm's managers" for address in addresses},
        f"{swarm.data_path_port}/udp": "the swarm's overlay networks",
        **({f"{PORT}/tcp": "the image store"} if store.is_installed() else {}),
        **({f"{TUNNEL_PORT}/udp": "encrypted overlay networks"} if swarm.has_tunnel else {}),
        # The last field of SSH_CONNECTION is the server port of this SSH session.
        f"{os.environ.get('SSH_CONNECTION', '22').split()[-1]}/tcp": "SSH",
    }
