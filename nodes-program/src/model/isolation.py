"""The rule of isolation: a short name such as `api` resolves inside its own stack, or not at all.

Docker resolves an alias on every network that the caller is attached to. So a service must not have an alias
on a shared network if another stack on that network has a service of the same name.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from model.traefik import INGRESS_NETWORK
from model.visible_names import VisibleNames


@dataclass(frozen=True)
class Leak:
    """A DNS name clash between stacks: a service calls `db`, meaning the `db` of its own stack, but the name
    can also resolve to a service of another stack."""

    caller: str
    name: str
    network: str
    service: str

    def __str__(self) -> str:
        return (
            f"calls from the stack {self.caller} to `{self.name}` can reach {self.service}, which has that"
            f" name on the network {self.network}"
        )


class NameIndex:
    """An index of the service names and networks that each stack uses."""

    def __init__(self, visible_names: Iterable[VisibleNames]) -> None:
        """Indexes the DNS names and networks of all services by stack. `visible_names` has an entry for each
        service."""
        self.visible_names = list(visible_names)
        self.stacks_with_name: dict[str, set[str]] = defaultdict(set)
        # The stacks that have a service of a given name on a given network, keyed by (name, network).
        self.stacks_with_name_on: dict[tuple[str, str], set[str]] = defaultdict(set)
        # The services attached to each network, keyed by network and then by stack.
        self.attached: dict[str, dict[str, list[VisibleNames]]] = defaultdict(lambda: defaultdict(list))

        for visible in self.visible_names:
            for network in visible.aliases:
                self.attached[network][visible.stack].append(visible)
            for name in visible.names if visible.stack else ():
                self.stacks_with_name[name].add(visible.stack)
                for network in visible.aliases:
                    self.stacks_with_name_on[name, network].add(visible.stack)

    def rivals(self, visible: VisibleNames, network: str, name: str) -> set[str]:
        """Returns the other stacks that also use the alias `name`, and so force this service to drop it. On
        the ingress's network, these are all stacks that use the name anywhere. On a user-defined network,
        which exists for calls between stacks, they are only the stacks that use the name on that network."""
        is_ingress = network == INGRESS_NETWORK
        stacks = self.stacks_with_name[name] if is_ingress else self.stacks_with_name_on[name, network]
        return stacks - {visible.stack}

    def is_only_link(self, visible: VisibleNames, network: str) -> bool:
        """Returns whether a user-defined shared network is the only network over which some service of the
        same stack can reach this service.

        visible: the service's DNS names. `aliases` has a key for each of its networks, and `short_names` only
        for the networks that it shares with other stacks."""
        private_networks = visible.aliases.keys() - visible.short_names.keys()
        peers = (peer for peer in self.attached[network][visible.stack] if peer.service != visible.service)
        return network != INGRESS_NETWORK and any(private_networks.isdisjoint(peer.aliases) for peer in peers)

    def must_give_up(self, visible: VisibleNames, network: str, name: str) -> bool:
        """Returns whether a service must drop the alias `name` on a network."""
        return bool(self.rivals(visible, network, name)) and not self.is_only_link(visible, network)

    def is_unintended(self, visible: VisibleNames, leak: Leak) -> bool:
        """Returns whether a DNS name clash between stacks (`leak`) is accidental: the name is the service's
        hostname or an automatic alias on a shared network, and the calling stack uses that name too.

        visible: the DNS names of the service that wrongly receives the calls."""
        if leak.network not in visible.short_names:
            return False
        is_implicit = leak.name in (visible.hostname, *visible.short_names[leak.network])
        return is_implicit and leak.caller in self.rivals(visible, leak.network, leak.name)

    def leaks(self) -> Iterator[tuple[VisibleNames, Leak]]:
        """Yields each name that wrongly resolves to another stack's service (a leak), together with the
        service that would wrongly receive the requests."""
        accepting_requests = (visible for visible in self.visible_names if visible.answers)
        for visible in accepting_requests:
            for network, aliases in visible.aliases.items():
                for name in sorted({*aliases, visible.hostname} - {""}):
                    for caller in sorted(self.stacks_with_name[name] - {visible.stack}):
                        # `caller` is another stack that has a service of the same name.
                        is_caller_on_network = bool(self.attached[network].get(caller))
                        if is_caller_on_network:
                            yield visible, Leak(caller, name, network, visible.service)


def how_to_close(visible: VisibleNames, leak: Leak) -> str:
    """Returns advice, without a final full stop, on how to stop a DNS name from resolving to another stack's
    service (a leak). The name is a hostname, an explicit alias, or an automatic alias ("short name").

    visible: the DNS names of the service that wrongly receives the calls."""
    if leak.name == visible.hostname:
        return f"Remove the `hostname` of {leak.service}, or add the stack's name to that hostname"
    if leak.name not in visible.short_names.get(leak.network, ()):
        return (
            "Give one of the two services another name, or call the intended service as"
            f" `{leak.caller}_{leak.name}`"
        )
    if leak.network == INGRESS_NETWORK:
        return "The next deployment of either stack removes that alias"

    return (
        f"Give the services of {visible.stack} a network of their own too, such as `default`. If both"
        f" services are on {leak.network}, the next deployment then removes the alias. Otherwise rename one"
        " of the two services"
    )
