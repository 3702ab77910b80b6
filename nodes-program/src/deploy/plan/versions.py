"""Resolves a compose file's image tags to digests, and its configs and secrets to versioned names. Also
computes a version hash for each service.

Running services have these hashes in their labels and in the names of their configs and secrets. Do not
change the inputs of the hashes: that would restart every task and rerun every migration.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Optional

from deploy.model import compose
from deploy.model.facts import Lookup
from deploy.model.logins import registry_of
from deploy.model.request import CONTENT_KINDS, Request
from deploy.plan.operations import Content, PlanWarning
from deploy.plan.templates import escape_service, escape_volume
from deploy.plan.translate import networks_of
from images import PREFIX
from model.hashing import HASH_LENGTH, hash_of
from model.service import Service
from model.swarm import ContentKind, Swarm
from release.parts import is_same_image
from shared.service_labels import (
    CONTENT_KEY_LABEL,
    DOCKER_IMAGE_LABEL,
    IMAGE_LABEL,
    REDEPLOY_LABEL,
    STACK_LABEL,
    VERSION_LABEL,
)

LONGEST_CONTENT_NAME = 64
UNKNOWN_TAG = re.compile(r"manifest unknown|name unknown|not found", re.IGNORECASE)


@dataclass(frozen=True)
class Resolved:
    # The resolved compose file: images have digests, and configs and secrets are external references to a
    # specific version.
    file: compose.File
    contents: Sequence[Content]
    refusals: Sequence[str]
    warnings: Sequence[PlanWarning]
    # The digest of each tag, also of those that the stack keeps.
    lookups: Mapping[str, Lookup]


def resolve(request: Request, swarm: Swarm, lookups: Mapping[str, Lookup]) -> Resolved:
    """Returns the compose file with image digests and with versioned names for configs and secrets, and an
    error for each image that cannot be deployed.

    lookups: the registries' response for each tag."""
    running = swarm.services_of(request.name)
    refreshed_tags = tags_to_refresh(request, running)
    lookups = {**lookups, **kept_digests(request, running)}

    services: dict[str, compose.Service] = {}
    refusals = []
    for key, service in request.compose["services"].items():
        tag = service["image"]
        before = running.get(request.scoped(key))
        deployed = deployed_image(before, tag)
        lookup = lookups.get(tag, Lookup()) if tag in refreshed_tags or not deployed else Lookup()
        if lookup.error and tag in request.built and tag.startswith(PREFIX):
            refusals.append(
                f"services.{key}.build: the image store has not returned {tag} ({lookup.error}). Run `pulumi"
                " up` again, and see `journalctl --unit 'digitalocean-swarm-store-*'` on the first manager"
            )
        elif lookup.is_unanswered and (tag in request.built or "@" in deployed):
            refusals.append(
                f"services.{key}: cannot look up {tag}, because {lookup.error}. Try again when the registry"
                " responds"
            )
        elif lookup.error and tag in request.built:
            refusals.append(
                f"services.{key}.build: {tag} was pushed, but the nodes cannot pull it. The registry"
                f" responds: {lookup.error}. If the repository is private, give the stack a login that may"
                f" read it, in `{request.setting('registries')}` or `dockerConfig`"
            )
        elif lookup.error and "@" in deployed:
            refusals.append(
                f"services.{key}.image: the registry has not returned {tag} ({lookup.error}); try again later"
            )
        elif before and UNKNOWN_TAG.search(lookup.error) and is_from_registry_of(tag, before):
            refusals.append(
                f"services.{key}.image: the registry has no {tag} ({lookup.error}); push the image, or"
                " correct its tag"
            )

        services[key] = escape_service(service)
        has_new_digest = lookup.digest and not deployed.endswith(lookup.digest)
        services[key]["image"] = f"{tag}@{lookup.digest}" if has_new_digest else deployed or tag

    # Replace each config and secret with a reference to its current version.
    file = request.compose.copy()
    file["services"] = services
    file["volumes"] = {key: escape_volume(volume) for key, volume in file["volumes"].items()}

    contents = []
    for kind in CONTENT_KINDS:
        file[kind] = dict(file[kind])
        for key, content in versions_of(request, kind, swarm.created_at):
            file[kind][key] = {"external": True, "name": content.name}
            contents.append(content)

    if not is_redeployed(request, running):
        for key, service in services.items():
            services[key] = with_running_image(file, service, running.get(request.scoped(key)))
    return Resolved(file, contents, refusals, list(mixed_build_warnings(request, file)), lookups)


def with_running_image(
    file: compose.File, service: compose.Service, running: Optional[Service]
) -> compose.Service:
    """Returns the compose service with the running service's image reference, if the digest and all other
    settings are the same. A new tag for the same image then restarts no task."""
    if running is None:
        return service
    kept = service.copy()
    kept["image"] = running.spec.label(DOCKER_IMAGE_LABEL)
    is_retagged = "@" in kept["image"] and is_same_image(kept["image"], service["image"])
    return kept if is_retagged and version_of(file, kept) == running.spec.label(VERSION_LABEL) else service


def is_from_registry_of(tag: str, service: Service) -> bool:
    image = service.spec.template.image
    return "@" in image and registry_of(image) == registry_of(tag)


def kept_digests(request: Request, running: Mapping[str, Service]) -> Mapping[str, Lookup]:
    """Returns the digest that the stack runs for each tag, except for the tags that are resolved again."""
    refreshed_tags = tags_to_refresh(request, running)
    digests = {}
    for _, service in sorted(running.items()):
        tag = service.spec.label(IMAGE_LABEL) or service.spec.label(DOCKER_IMAGE_LABEL)
        digest = deployed_image(service, tag).partition("@")[2]
        has_explicit_digest = "@" in tag
        if digest and tag not in refreshed_tags and not has_explicit_digest:
            digests[tag] = Lookup(digest)
    return digests


def mixed_build_warnings(request: Request, file: compose.File) -> Iterator[PlanWarning]:
    """Warns about services that have the same image tag, but run different digests."""
    # For each tag, maps each digest to a service that runs it. An unknown digest is empty.
    builds: dict[str, dict[str, str]] = {}
    for key, service in request.compose["services"].items():
        builds.setdefault(service["image"], {})[file["services"][key]["image"].partition("@")[2]] = key

    for tag, keys in builds.items():
        if len(keys.keys() - {""}) > 1:
            yield PlanWarning(
                f"{' and '.join(keys.values())} run different builds of {tag}. To give all services the"
                f" newest build, change `{request.setting('redeploy')}`",
                is_advice=True,
            )


def tags_to_look_up(request: Request, running: Mapping[str, Service]) -> frozenset[str]:
    """Returns the image tags to resolve in their registries. A deployed service whose tag is unchanged
    normally keeps its digest, so its tag is left out."""
    refreshed_tags = tags_to_refresh(request, running)
    tags = set()
    for key, service in request.compose["services"].items():
        is_deployed = bool(deployed_image(running.get(request.scoped(key)), service["image"]))
        if service["image"] in refreshed_tags or not is_deployed:
            tags.add(service["image"])
        tags |= {hook["image"] for hook in service.get("pre_start", []) if "image" in hook}
    return frozenset(tag for tag in tags if "@" not in tag).difference(kept_digests(request, running))


def is_redeployed(request: Request, running: Mapping[str, Service]) -> bool:
    """Returns whether the stack's `redeploy` setting has changed since its services were deployed."""
    services = (running.get(request.scoped(key)) for key in request.compose["services"])
    return any(service.spec.label(REDEPLOY_LABEL) != request.redeploy for service in services if service)


def tags_to_refresh(request: Request, running: Mapping[str, Service]) -> frozenset[str]:
    """Returns the image tags that are resolved to a digest again, even though services already run them."""
    refreshes_all = is_redeployed(request, running)
    services = request.compose["services"].items()
    tags = {
        service["image"]
        for key, service in services
        if refreshes_all or request.release_of(key).get("always_pull")
    }
    # The store may have lost an image, and its rebuild can have another digest.
    return frozenset(tags | {tag for tag in request.built if tag.startswith(PREFIX)})


def deployed_image(service: Optional[Service], tag: str) -> str:
    """Returns the image, with its digest, that `tag` resolved to when the service was deployed. Empty if the
    service was deployed with another tag."""
    if service is None:
        return ""
    spec = service.spec
    if spec.label(IMAGE_LABEL):
        return spec.label(DOCKER_IMAGE_LABEL) if spec.label(IMAGE_LABEL) == tag else ""
    # The service was deployed with the docker CLI, which records the tag in its own label.
    return spec.template.image if spec.label(DOCKER_IMAGE_LABEL) == tag else ""


def versions_of(request: Request, kind: ContentKind, salt: str) -> Iterator[tuple[str, Content]]:
    """Yields the current version of each config or secret. The version's name contains a hash of the content,
    so `salt` prevents anyone who sees the name from guessing a password offline."""
    for key, data in request.contents[kind].items():
        declared = request.compose[kind][key]
        labels = {**declared.get("labels", {}), STACK_LABEL: request.name, CONTENT_KEY_LABEL: key}
        body: dict[str, object] = {"Labels": labels}
        if "template_driver" in declared:
            body["Templating"] = {"Name": declared["template_driver"]}
        if "driver" in declared:
            body["Driver"] = {"Name": declared["driver"], "Options": declared.get("driver_opts", {})}
        else:
            body["Data"] = data
        prefix = request.name_of(key, declared)[: LONGEST_CONTENT_NAME - HASH_LENGTH - 1]
        yield key, Content(kind, f"{prefix}-{hash_of([salt, body])}", body)


def version_of(file: compose.File, service: compose.Service) -> str:
    """Returns a hash of all settings that affect the containers of a resolved service.

    The input of this hash must never change, or every migration would run again.
    """
    volumes = [file["volumes"].get(mount.get("source", "")) for mount in service.get("volumes", [])]
    contents = [file[kind][entry["source"]] for kind in CONTENT_KINDS for entry in service.get(kind, [])]
    networks = [file["networks"].get(key) for key in networks_of(service)]
    hooks = [{**hook, "digest": ""} for hook in service.get("pre_start", [])]
    deploy = service.get("deploy", {})
    parts = {key: deploy.get(key) for key in ("resources", "restart_policy", "endpoint_mode")}
    settings: dict[str, object] = {**service, "deploy": parts, "pre_start": hooks}
    return hash_of([settings, volumes, contents, networks])
