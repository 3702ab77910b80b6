"""Resolves image tags to digests, and reads the configs of images."""

from collections.abc import Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import quote

from client.containers import defines_health_check
from deploy.inspect.registry import RegistryError, read_image_config
from deploy.model.facts import ImageConfig, Lookup
from deploy.model.logins import auth_header, credentials_for
from deploy.model.request import Login
from shared.engine import EngineError, ask

AT_A_TIME = 8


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


def read_images(images: Iterable[str], registries: Sequence[Login]) -> Mapping[str, ImageConfig]:
    with ThreadPoolExecutor(AT_A_TIME) as pool:
        return dict(pool.map(lambda image: (image, config_of(image, registries)), set(images)))


def config_of(image: str, registries: Sequence[Login]) -> ImageConfig:
    """Returns the config of an image, from the manager's local copy if there is one, and otherwise from
    the registry."""
    try:
        config = ask("GET", f"/images/{quote(image, safe='/:@')}/json").get("Config")
    except EngineError as local:
        if "@" not in image:
            return ImageConfig(error=f"no registry has the image, and the manager's engine reports: {local}")
        try:
            config = read_image_config(image, credentials_for(image, registries))
        except (RegistryError, EngineError) as remote:
            return ImageConfig(error=str(remote))
    config = config or {}
    check = config.get("Healthcheck") or {}
    return ImageConfig(
        sorted(config.get("Volumes") or {}),
        has_health_check=defines_health_check(config),
        durations={key: value for key, value in check.items() if isinstance(value, int)},
        environment=config.get("Env") or [],
        working_dir=config.get("WorkingDir") or "",
        user=config.get("User") or "",
    )
