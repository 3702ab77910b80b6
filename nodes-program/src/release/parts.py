"""Compares and combines versions by the parts that a rollback changes: the image, each config, and each
value that is no secret."""

import re
from collections.abc import Collection, Mapping
from dataclasses import replace
from typing import cast

from release.record import Version, Versions

IMAGE = "image"


def without_tag(image: str) -> str:
    return re.sub(r":[\w.-]+@", "@", image)


def is_same_image(first: str, second: str) -> bool:
    """Returns whether two references name the same image. If a reference has a digest, its tag decides
    nothing."""
    return without_tag(first) == without_tag(second)


def has_same_code(first: Version, second: Version) -> bool:
    """Returns whether two versions have the same image, or two builds of the same sources. The tag of a built
    image is a hash of its sources. Such builds have the same faults, but may have different base images, so
    only `is_same_image` says whether files may have been upgraded.

    `source` is a hash of the build's inputs, and is empty for a pulled image. Images are written as
    `NAME:TAG@DIGEST`."""
    if first.source and second.source and first.source == second.source:
        return True
    if (first.source or second.source) and first.image.partition("@")[0] == second.image.partition("@")[0]:
        return True
    return is_same_image(first.image, second.image)


def configs_of(version: Version) -> Mapping[str, Mapping[str, object]]:
    return {f"config {cast(Mapping[str, str], config['File'])['Name']}": config for config in version.configs}


def comparable_settings(version: Version) -> Mapping[str, object]:
    """Returns a version's non-secret settings and its configs' names, in a form that can be compared."""
    check = cast(Mapping[str, object], version.public.get("Healthcheck") or {})
    return {
        **version.public,
        # A deployment adapts the start period and the start interval.
        "Healthcheck": {key: value for key, value in check.items() if not key.startswith("Start")},
        **{part: config["ConfigName"] for part, config in configs_of(version).items()},
    }


def changed_parts(first: Version, second: Version) -> frozenset[str]:
    """Returns the names of the parts that differ: the image, configs and settings. Secrets are ignored."""
    before = comparable_settings(first)
    after = comparable_settings(second)
    public = {*before, *after} - {*first.hidden, *second.hidden}
    changed = frozenset(part for part in public if before.get(part) != after.get(part))
    return changed if has_same_code(first, second) else changed | {IMAGE}


def differing(versions: Versions, others: Versions) -> Versions:
    """Returns the entries of `versions` whose service has a different version in `others`."""
    return {
        name: version
        for name, version in versions.items()
        if changed_parts(version, others.get(name, version))
    }


def with_parts(version: Version, other: Version, parts: Collection[str]) -> Version:
    """Returns `version` with the named parts (the image, configs or settings) taken from `other`."""
    if IMAGE in parts:
        version = replace(
            version,
            image=other.image,
            source=other.source,
            has_image_check=other.has_image_check,
            assets=other.assets,
        )

    return replace(
        version,
        public={
            **{part: value for part, value in version.public.items() if part not in parts},
            **{part: value for part, value in other.public.items() if part in parts},
        },
        hidden={part: value for part, value in version.hidden.items() if part not in parts},
        configs=[
            *(config for part, config in configs_of(version).items() if part not in parts),
            *(config for part, config in configs_of(other).items() if part in parts),
        ],
    )
