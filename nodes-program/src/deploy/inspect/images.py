"""Resolves image tags to digests, and reads the configs of images.

Docker's CLI would drop the digest if the registry does not respond, which restarts the service.
"""

import socket
from collections.abc import Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from urllib.parse import quote

from client.containers import defines_health_check
from client.inspect import local_node_id
from deploy.inspect.registry import RegistryError, read_image_config
from deploy.model.facts import ImageConfig, Lookup
from deploy.model.logins import auth_header, credentials_for, registry_of
from deploy.model.request import Login
from model.spec import ServiceSpec
from model.swarm import Swarm
from nodes import NodeError
from nodes.call import call_on_nodes
from shared.engine import EngineError, Json, ask

AT_A_TIME = 8
# The errors of Go's HTTP client that mean no response, each with the cause that a message names. The engine
# has no code for these errors.
NO_RESPONSE = {
    "Client.Timeout exceeded": "timeout",
    "context deadline exceeded": "timeout",
    "TLS handshake timeout": "timeout",
    "i/o timeout": "timeout",
    "connection timed out": "timeout",
    "connection refused": "connection refused",
    "connection reset by peer": "connection reset",
    '": EOF': "connection closed",
    "no route to host": "no route to host",
    "network is unreachable": "network is unreachable",
}


def look_up_tags(tags: Iterable[str], registries: Sequence[Login]) -> Mapping[str, Lookup]:
    """Resolves image tags in parallel, and returns each tag's digest or error. Once a registry has not
    responded, its remaining tags get the same error, so that the waits do not add up."""
    unanswered: dict[str, Lookup] = {}

    def look_up(tag: str) -> tuple[str, Lookup]:
        lookup = unanswered.get(registry_of(tag)) or look_up_tag(tag, auth_header(tag, registries))
        if lookup.is_unanswered:
            unanswered[registry_of(tag)] = lookup
        return tag, lookup

    with ThreadPoolExecutor(AT_A_TIME) as pool:
        return dict(pool.map(look_up, tags))


def look_up_tag(tag: str, headers: Json, is_retry: bool = False) -> Lookup:
    """Resolves a tag through this node's Docker engine. `headers` has the login, if any. A single lost
    connection does not show that a registry is down, so the lookup is repeated once, except after a
    timeout."""
    try:
        response = ask("GET", f"/distribution/{quote(tag, safe='/:')}/json", headers=headers)
    except EngineError as error:
        silence = f"the registry {registry_of(tag)} does not respond"
        # The engine limits only the wait for a registry's first response.
        if isinstance(error.__cause__, socket.timeout):
            return Lookup(error=f"{silence} (timeout)", is_unanswered=True)
        if cause := next((text for text in NO_RESPONSE if text in str(error)), None):
            if NO_RESPONSE[cause] != "timeout" and not is_retry:
                return look_up_tag(tag, headers, is_retry=True)
            return Lookup(error=f"{silence} ({NO_RESPONSE[cause]})", is_unanswered=True)
        return Lookup(error=str(error))
    return Lookup(digest=response["Descriptor"]["digest"])


def read_images(images: Iterable[str], registries: Sequence[Login]) -> Mapping[str, ImageConfig]:
    with ThreadPoolExecutor(AT_A_TIME) as pool:
        return dict(pool.map(lambda image: (image, fetch_config(image, registries)), set(images)))


def fetch_config(image: str, registries: Sequence[Login]) -> ImageConfig:
    """Returns the config of an image, from the manager's local copy if there is one, and otherwise from
    the registry."""
    try:
        config = ask("GET", f"/images/{quote(image, safe='/:@')}/json").get("Config")
    except EngineError as local:
        if "@" not in image:
            return ImageConfig(
                error=f"no registry has returned the image, and the manager's engine reports: {local}"
            )
        try:
            config = read_image_config(image, credentials_for(image, registries))
        except (RegistryError, EngineError) as remote:
            return ImageConfig(error=str(remote))
    return parse_config(config or {})


def with_images_of_nodes(
    images: Mapping[str, ImageConfig], swarm: Swarm, specs: Sequence[ServiceSpec]
) -> Mapping[str, ImageConfig]:
    """Returns `images`, after fetching the configs that this manager could not read from the other nodes."""
    images_by_node: dict[str, set[str]] = {}
    for spec in (spec for spec in specs if images[spec.template.image].error):
        # Use only the compose file's constraints, because no node has the label of a new volume yet.
        for node in swarm.fitting(spec.user_constraints):
            if node.takes_tasks and node.id != local_node_id():
                images_by_node.setdefault(node.id, set()).add(spec.template.image)

    configs = dict(images)
    calls = {node_id: partial(local_configs, sorted(names)) for node_id, names in images_by_node.items()}
    for node_id, result in call_on_nodes(calls).items():
        if not isinstance(result, NodeError):
            configs.update({image: result[image] for image in images_by_node[node_id] & result.keys()})
    return configs


def local_configs(images: Sequence[str]) -> Mapping[str, ImageConfig]:
    """Returns the configs of those images that this node has."""
    configs = {}
    for image in images:
        with suppress(EngineError):
            configs[image] = parse_config(
                ask("GET", f"/images/{quote(image, safe='/:@')}/json").get("Config") or {}
            )
    return configs


def parse_config(config: Json) -> ImageConfig:
    """Extracts the settings that a deployment needs from the `Config` object of a Docker image."""
    check = config.get("Healthcheck") or {}
    return ImageConfig(
        sorted(config.get("Volumes") or {}),
        has_health_check=defines_health_check(config),
        durations={key: value for key, value in check.items() if isinstance(value, int)},
        # Other variables may be secret, and another node's result passes through a log.
        environment=[entry for entry in config.get("Env") or [] if entry.startswith("PGDATA=")],
        working_dir=config.get("WorkingDir") or "",
        user=config.get("User") or "",
    )
