"""Holds the networks of a compose file against those of the swarm, which cannot change one."""

from collections.abc import Iterator
from ipaddress import ip_network

from shared.engine import EngineError, Json, ask
from shared.progress import retry, wait_until
from stack.objects import STACK_LABEL, Stack

# The option that the swarm adds itself.
VXLAN_OPTION = "com.docker.network.driver.overlay.vxlanid_list"
# How long a network may still be in use after its last task has ended.
RELEASE_SECONDS = 20


class Networks:
    """The networks as they are now. before: the services that a rollback would bring back."""

    def __init__(self, stack: Stack, compose: Json, before: dict[str, Json]) -> None:
        self.stack = stack
        self.all = {one["Name"]: one for one in retry(stack.who, lambda: ask("GET", "/networks")) or []}
        services = [*(retry(stack.who, lambda: ask("GET", "/services")) or []), *before.values()]
        self.used = {
            one["Target"]
            for service in services
            for one in service["Spec"]["TaskTemplate"].get("Networks") or []
        }
        joined = {
            key for service in compose["services"].values() for key in service.get("networks") or ["default"]
        }
        declared = {key: compose["networks"].get(key, {}) for key in joined | compose["networks"].keys()}
        self.names = {
            one.get("name", key if one.get("external") else stack.full(key)): key
            for key, one in declared.items()
        }
        self.declared = declared
        self.wanted = {
            name: key
            for name, key in self.names.items()
            if key in joined and not declared[key].get("external")
        }

    def is_own(self, network: Json) -> bool:
        return bool((network.get("Labels") or {}).get(STACK_LABEL) == self.stack.name)

    def is_dead(self, name: str) -> bool:
        """Returns whether no service has one of the stack's networks, and the file wants none like it."""
        network = self.all[name]
        if not self.is_own(network) or network["Id"] in self.used:
            return False
        if name in self.wanted:
            return bool(differences(self.declared[self.wanted[name]], network))
        return name not in self.names

    def obstacles(self) -> Iterator[str]:
        staying = {name: one for name, one in self.all.items() if not self.is_dead(name)}
        taken = {
            name: subnets_of(one["IPAM"].get("Config"))
            for name, one in staying.items()
            if one["Scope"] == "swarm"
        }
        for name, key in sorted(self.wanted.items()):
            subnets = subnets_of(self.declared[key].get("ipam", {}).get("config"))
            if name not in staying:
                others = sorted(other for other, theirs in taken.items() if overlap(subnets, theirs))
                taken[name] = subnets
                if others:
                    yield (
                        f"networks.{key}.ipam: its subnet overlaps that of {others[0]}; give it another one."
                        f" If {others[0]} goes with this deployment, the next one can have its subnet"
                    )
            elif not self.is_own(staying[name]):
                yield (
                    f"networks.{key}: the swarm has a {name} that is not this stack's; mark it as `external`,"
                    " or give it another name"
                )
            elif changed := differences(self.declared[key], staying[name]):
                also = " and another subnet" if overlap(subnets, taken.get(name, [])) else ""
                yield (
                    f"networks.{key}: a swarm cannot change a network ({', '.join(changed)}); give it another"
                    f" `name`{also}"
                )

    def remove_dead(self) -> None:
        for name in filter(self.is_dead, sorted(self.all)):
            path = f"/networks/{self.all[name]['Id']}"
            if wait_until(
                self.stack.who, RELEASE_SECONDS, f"the network {name} to be free", lambda: remove(path)
            ):
                self.stack.say(f"removed the network {name}")


def remove(path: str) -> bool:
    """Returns whether a network is gone. The engine refuses while a task or a container has it."""
    try:
        ask("DELETE", path)
    except EngineError as error:
        if error.status != 404:
            raise
    return True


def differences(declared: Json, network: Json) -> list[str]:
    """Returns the keys whose values the network does not have. Any subnet will do if the file names none."""
    ipam = declared.get("ipam", {})
    subnets, has = subnets_of(ipam.get("config")), subnets_of(network["IPAM"].get("Config"))
    options = {key: value for key, value in (network.get("Options") or {}).items() if key != VXLAN_OPTION}
    labels = {key: value for key, value in (network.get("Labels") or {}).items() if key != STACK_LABEL}
    pairs = {
        "attachable": (declared.get("attachable", False), network["Attachable"]),
        "driver": (declared.get("driver", "overlay"), network["Driver"]),
        "driver_opts": (
            {key: value for key, value in declared.get("driver_opts", {}).items() if key != VXLAN_OPTION},
            options,
        ),
        "internal": (declared.get("internal", False), network["Internal"]),
        "ipam": (
            (ipam.get("driver", "default"), subnets or has),
            (network["IPAM"].get("Driver") or "default", has),
        ),
        "labels": (declared.get("labels", {}), labels),
    }
    return [key for key, (wanted, present) in pairs.items() if wanted != present]


def subnets_of(config: object) -> list[str]:
    entries = config if isinstance(config, list) else []
    return sorted(subnet for one in entries if (subnet := one.get("subnet") or one.get("Subnet")))


def overlap(some: list[str], others: list[str]) -> bool:
    try:
        return any(
            ip_network(one, False).overlaps(ip_network(other, False)) for one in some for other in others
        )
    except ValueError:
        # Docker says what is wrong with a subnet that is none.
        return False
