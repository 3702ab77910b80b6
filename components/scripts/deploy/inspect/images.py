"""Resolves image tags to digests, and reads the VOLUME paths of images."""

from collections.abc import Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from urllib.parse import quote

from deploy.inspect.logins import auth_header, credentials_for
from deploy.inspect.registry import RegistryError, read_image_config
from deploy.model.facts import Lookup
from deploy.model.request import Login
from shared.engine import EngineError, ask

AT_A_TIME = 8


@dataclass(frozen=True)
class ImageVolumes:
    """The paths of an image's VOLUME instructions, or the reason why they are not known."""

    paths: Sequence[str] = ()
    error: str = ""


def look_up_tags(tags: Iterable[str], registries: Sequence[Login]) -> Mapping[str, Lookup]:
    def look_up(tag: str) -> tuple[str, Lookup]:
        try:
            found = ask(
                "GET", f"/distribution/{quote(tag, safe='/:')}/json", headers=auth_header(tag, registries)
            )
        except EngineError as error:
            return tag, Lookup(error=str(error))
        return tag, Lookup(digest=found["Descriptor"]["digest"])

    with ThreadPoolExecutor(AT_A_TIME) as pool:
        return dict(pool.map(look_up, tags))


def read_image_volumes(images: Iterable[str], registries: Sequence[Login]) -> Mapping[str, ImageVolumes]:
    with ThreadPoolExecutor(AT_A_TIME) as pool:
        return dict(pool.map(lambda image: (image, volumes_of(image, registries)), set(images)))


def volumes_of(image: str, registries: Sequence[Login]) -> ImageVolumes:
    """Returns the VOLUME paths of an image, from the manager's local copy if there is one, and otherwise from
    the registry."""
    try:
        config = ask("GET", f"/images/{quote(image, safe='/:@')}/json").get("Config")
    except EngineError as local:
        if "@" not in image:
            return ImageVolumes(error=f"no registry has the image, and the manager's engine reports: {local}")
        try:
            config = read_image_config(image, credentials_for(image, registries))
        except (RegistryError, EngineError) as remote:
            return ImageVolumes(error=str(remote))
    return ImageVolumes(sorted((config or {}).get("Volumes") or {}))
