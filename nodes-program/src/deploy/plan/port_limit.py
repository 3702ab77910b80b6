"""Limits the ports that a node publishes, because Docker's userland proxy runs a process for each port and
address family. Each process needs about 1.3 MiB, so 1,000 ports exhaust a default droplet."""

import re
from collections.abc import Sequence
from dataclasses import dataclass

from deploy.model.facts import Facts, UserlandProxy
from deploy.plan.decisions import Decisions
from deploy.plan.describe import fingerprint, shape_of
from deploy.plan.operations import PlanWarning, PortCheck
from deploy.plan.recovery import is_recovery
from model.published import PublishedPorts, is_older, published_ports
from model.spec import ServiceSpec
from model.swarm import Node, Swarm

MAX_PORTS = 100
# This many ports are no range. A hotfix may add them to a node that is already above the limit.
FEW_PORTS = 10
# Before this version, only ports in `mode: host` had a process: https://github.com/moby/moby/pull/53118
MESH_PROXY_VERSION = (29, 8)
MAX_NAMES = 3


@dataclass(frozen=True)
class Ports:
    """The ports of all the swarm's services."""

    # What runs, or has run in one of the stack's last two releases.
    before: Sequence[PublishedPorts]
    after: Sequence[PublishedPorts]
    # The part of `after` that the compose file defines.
    of_stack: Sequence[PublishedPorts]

    def is_above_limit(self, node: Node) -> bool:
        return count(self.after, node, proxies_mesh(node)) > MAX_PORTS

    def is_newly_above_limit(self, node: Node) -> bool:
        before = count(self.before, node, proxies_mesh(node))
        allowed = MAX_PORTS if before <= MAX_PORTS else before + FEW_PORTS
        return count(self.after, node, proxies_mesh(node)) > allowed

    def is_concern_of_stack(self, node: Node) -> bool:
        """Returns whether the stack has a range on a node that is above the limit, or would be with a newer
        Docker, or whether the stack adds ports there."""
        after = count(self.after, node)
        return after > MAX_PORTS and (
            count(self.of_stack, node) > FEW_PORTS or after > count(self.before, node)
        )


def check_port_limit(decided: Decisions) -> PortCheck:
    """Refuses new ports above the limit, unless the nodes run without the userland proxy. Only warns about
    ports that have run before. The first plan names the nodes to ask, and has no verdict."""
    swarm = decided.swarm
    facts = decided.facts
    ports = ports_of(decided)
    if sum(len(service.in_mesh) + len(service.on_host) for service in ports.after) <= MAX_PORTS:
        return PortCheck()

    exceeded = [node for node in swarm.nodes if ports.is_newly_above_limit(node)]
    if exceeded and not is_recovery(decided.request, swarm, decided.drafts, facts):
        return check_new_ports(swarm, facts, ports, exceeded)

    # A warning is not worth a task on every node, so one node stands for its pool.
    concerned = [node for node in swarm.available_nodes([]) if ports.is_concern_of_stack(node)]
    samples = list({pool_of(swarm, node): node for node in reversed(concerned)}.values())
    with_proxy = [node for node in samples if proxy_of(facts, node).is_on]
    warnings = [proxy_warning(swarm, ports, with_proxy)] if with_proxy else []
    return PortCheck(nodes_to_ask=frozenset(node.id for node in samples), warnings=warnings)


def check_new_ports(swarm: Swarm, facts: Facts, ports: Ports, nodes: Sequence[Node]) -> PortCheck:
    """nodes: the nodes that the deployment would bring above the limit."""
    with_proxy = [node for node in nodes if proxy_of(facts, node).is_on]
    unknown = [node for node in nodes if proxy_of(facts, node).error]
    # A drained node serves the mesh, but cannot be asked. The nodes of a pool have the same settings.
    pools_without_proxy = {pool_of(swarm, node) for node in nodes if proxy_of(facts, node).is_on is False}
    unchecked = [node for node in unknown if pool_of(swarm, node) not in pools_without_proxy]

    refusals = []
    warnings = []
    if with_proxy:
        refusals.append(f"{problem(ports, with_proxy)}. Publish fewer ports, or {turn_off_advice(swarm)}")
    elif unchecked:
        refusals.append(
            f"{problem(ports, unchecked)}. The limit does not apply without that proxy, but"
            f" {name_of(unchecked[0])} cannot be checked: {proxy_of(facts, unchecked[0]).error}."
            " Publish fewer ports, or correct that and deploy again"
        )
    elif unknown:
        warnings.append(
            PlanWarning(
                f"ports: {names_of(unknown)} could not be checked for Docker's userland proxy. The other"
                f" nodes run without the proxy, as a node with more than {MAX_PORTS} published ports must"
            )
        )
    node_ids = frozenset(node.id for node in nodes)
    return PortCheck(nodes_to_ask=node_ids, may_refuse=True, refusals=refusals, warnings=warnings)


def proxy_warning(swarm: Swarm, ports: Ports, nodes: Sequence[Node]) -> PlanWarning:
    """Returns the warning about nodes with the proxy, whose ports have run before or are harmless so far."""
    if above_limit := [node for node in nodes if ports.is_above_limit(node)]:
        text = f"{problem(ports, above_limit)}. Publish fewer ports, or {turn_off_advice(swarm)}"
    else:
        version = ".".join(map(str, MESH_PROXY_VERSION))
        text = (
            f"ports: from Docker {version} on, the userland proxy runs a process for each port of the routing"
            f" mesh, and more than {MAX_PORTS} ports can exhaust a node's memory. Before you upgrade Docker"
            f" or get a new node, {turn_off_advice(swarm)}"
        )
    return PlanWarning(text, is_advice=True)


def ports_of(decided: Decisions) -> Ports:
    request = decided.request
    running = [service.spec for service in decided.swarm.services.values() if service.spec.has_ports]
    planned = {draft.name: draft.spec for draft in decided.drafts}

    def stays(spec: ServiceSpec) -> bool:
        if spec.stack == request.name:
            return not request.prune and spec.name not in planned
        return spec.stack not in request.removed_stacks

    publishing = [spec for spec in planned.values() if spec.has_ports]
    released = [spec for spec in publishing if has_released_ports(decided, spec)]
    claimed = decided.facts.claimed_ports
    of_stack = list(map(published_ports, publishing))
    return Ports(
        before=[*map(published_ports, [*running, *released]), *claimed],
        after=[*map(published_ports, filter(stays, running)), *claimed, *of_stack],
        of_stack=of_stack,
    )


def has_released_ports(decided: Decisions, spec: ServiceSpec) -> bool:
    """Returns whether a service had these ports in the live release, or in the release before it, to which
    `git revert` returns."""
    releases = filter(None, (decided.facts.live, decided.facts.previous))
    shapes = (
        release.services[spec.name].version.shape for release in releases if spec.name in release.services
    )
    return any(
        shape.get("ports") == fingerprint(decided.swarm.created_at, shape_of(spec)["ports"])
        for shape in shapes
    )


def count(services: Sequence[PublishedPorts], node: Node, counts_mesh: bool = True) -> int:
    return len({port for service in services for port in service.on(node, counts_mesh)})


def proxies_mesh(node: Node) -> bool:
    return not is_older(node.engine_version, MESH_PROXY_VERSION)


def proxy_of(facts: Facts, node: Node) -> UserlandProxy:
    return facts.userland_proxies.get(node.id, UserlandProxy())


def pool_of(swarm: Swarm, node: Node) -> str:
    """Returns a node's pool. The swarm does not know the pools of own hosts, which default to their roles."""
    if swarm.has_cloud_firewall:
        return re.sub(r"-\d+$", "", name_of(node))
    return "manager" if node.is_manager else "worker"


def problem(ports: Ports, nodes: Sequence[Node]) -> str:
    """Describes the ports of the fullest of these nodes, with the services that have the most."""
    node = max(nodes, key=lambda node: count(ports.after, node, proxies_mesh(node)))
    counts = {service.service: len(service.on(node, proxies_mesh(node))) for service in ports.after}
    largest = sorted(filter(counts.get, counts), key=lambda name: (-counts[name], name))
    services = shortened([f"{counts[name]} of {name}" for name in largest])
    return (
        f"ports: {count(ports.after, node, proxies_mesh(node))} ports are too many for {names_of(nodes)}"
        f" ({services}). The limit is {MAX_PORTS}, because Docker's userland proxy runs a process for each"
        " published port, which can exhaust a node's memory"
    )


def turn_off_advice(swarm: Swarm) -> str:
    if swarm.has_cloud_firewall:
        return (
            "turn the proxy off: set the cluster's `daemon.raw.userland-proxy` to false, and do not override"
            " that in a pool's `daemon`. The change restarts Docker on one node after another"
        )
    return (
        'turn the proxy off: add `"userland-proxy": false` to /etc/docker/daemon.json on each host.'
        ' "Publish many ports" in docs/networking.md says how to apply that safely'
    )


def name_of(node: Node) -> str:
    return node.name or node.hostname


def names_of(nodes: Sequence[Node]) -> str:
    return shortened(sorted(map(name_of, nodes)))


def shortened(names: Sequence[str]) -> str:
    rest = len(names) - MAX_NAMES
    return ", ".join(names[:MAX_NAMES]) + (f" and {rest} more" if rest > 0 else "")
