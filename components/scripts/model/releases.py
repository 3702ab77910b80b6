"""What the swarm remembers of a stack's releases. client/releases.py stores it."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Optional


@dataclass(frozen=True)
class Summary:
    """The label of a record, which the CLI and the Pulumi program read too."""

    number: int
    time: str
    commit: str = ""
    subject: str = ""
    dirty: bool = False
    who: str = ""
    # For a rollback: the release that it has restored, and the last one that `pulumi up` has made.
    restores: Optional[int] = None
    deployed: Optional[int] = None

    @property
    def original(self) -> int:
        """The release with which `pulumi up` has deployed this version."""
        return self.restores or self.number


@dataclass(frozen=True)
class Settings:
    """The fields of a deployment's request that a change without Pulumi needs."""

    owner: str
    seconds: int
    address: str
    http_ranges: Sequence[Sequence[int]]
    setting_prefix: str


@dataclass(frozen=True)
class Version:
    """What a service's containers run."""

    image: str
    has_image_check: bool
    # The fields of the container spec, and its variables as `$NAME`, that are known to have no secret.
    public: Mapping[str, object]
    # A salted hash of each of the others.
    hidden: Mapping[str, str]
    # The Engine API's references, without IDs.
    configs: Sequence[Mapping[str, object]]
    # The name of the secret in each file.
    secrets: Mapping[str, str]
    # A salted hash of each part that a rollback cannot change, such as `mounts`.
    shape: Mapping[str, str]


@dataclass(frozen=True)
class ServiceRecord:
    """A server or a job. `ServicePlan` explains the fields."""

    version: Version
    role: str
    is_built: bool
    has_listened: Optional[bool]
    needs: Sequence[str]
    behind: Sequence[str]


@dataclass(frozen=True)
class ReleaseRecord:
    summary: Summary
    settings: Settings
    services: Mapping[str, ServiceRecord]
    # The version of each one-off and `pre_start`, by its description.
    steps: Mapping[str, str]
