"""Finds the store's images that the swarm needs."""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from images import REFERENCE
from release.index import protected_images
from shared.engine import Json, ask
from shared.progress import retry
from shared.service_labels import DOCKER_IMAGE_LABEL, IMAGE_LABEL


class Image(NamedTuple):
    # REPOSITORY:TAG
    name: str
    digest: str


def images_in(references: Iterable[str]) -> set[Image]:
    return {Image(*match.groups()) for match in map(REFERENCE.fullmatch, references) if match}


def images_in_use(with_previous: bool = False) -> set[Image]:
    """Returns the store's images that the swarm's services use. Fails if the swarm has no leader.

    with_previous: whether to include the images that a rollback would need.
    """
    services = retry("image store", lambda: ask("GET", "/services"))
    spec_keys = ("Spec", "PreviousSpec") if with_previous else ("Spec",)
    specs = [service[key] for service in services for key in spec_keys if key in service]
    images_of_releases = protected_images("image store") if with_previous else set()
    return images_in(images_of_releases.union(*map(references_of, specs)))


def references_of(spec: Json) -> Iterator[str]:
    """Yields the image references of a service's spec: that of its containers, and that in its labels."""
    yield (spec["TaskTemplate"].get("ContainerSpec") or {}).get("Image", "")
    # A service keeps its reference if a new tag has the same digest. The next deployment asks for that tag.
    labels = spec.get("Labels") or {}
    yield f"{labels.get(IMAGE_LABEL, '')}@{labels.get(DOCKER_IMAGE_LABEL, '').partition('@')[2]}"
