"""The types of what the swarm remembers of a stack's releases. Fields with a default may be missing there."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, fields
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
    # Whether a deployment has made this release, and has kept that rollback.
    keeps: bool = False
    # What deployments keep rolled back, as in `shop_web: image`. LEGACY: version 0.8.0 did not record that.
    held: Optional[Sequence[str]] = None
    # The services that may be applications, and still run a later version.
    partial: Sequence[str] = ()
    # The URLs that have shown a page, each with whether 400, 403 or 404 is an error there, or a warning.
    pages: Mapping[str, bool] = field(default_factory=dict)

    @property
    def original(self) -> int:
        """The release with which `pulumi up` has deployed this version."""
        return self.restores or self.number

    @property
    def previous(self) -> int:
        """The release that was live before this version."""
        return (self.number if self.keeps else self.original) - 1

    @property
    def last_deployed(self) -> int:
        return self.deployed or self.number


@dataclass(frozen=True)
class Settings:
    """The fields of a deployment's request that a change without Pulumi needs."""

    owner: str
    seconds: int
    address: str
    http_ranges: Sequence[Sequence[int]]
    setting_prefix: str
    readiness_check: bool = False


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
    # For a built image: a hash of its sources, without the stack's compose files and the commit's hash.
    # A `+` and a hash that changes with the stack's `redeploy` follow.
    source: str = ""
    # The mounts that the label `move-files` names. LEGACY: version 0.8.0 did not record them.
    moved: Optional[Sequence[str]] = None
    # The folders of the image that have an asset volume.
    assets: Sequence[str] = field(default_factory=list)


# By the name of the service.
Versions = Mapping[str, Version]


@dataclass(frozen=True)
class ServiceRecord:
    """A server or a job. `ServicePlan` explains the fields."""

    version: Version
    role: str
    is_built: bool
    has_listened: Optional[bool]
    needs: Sequence[str]
    behind: Sequence[str]
    # LEGACY: versions up to 0.11.0 did not record it.
    is_application: Optional[bool] = None
    # LEGACY: versions up to 0.13.0 did not record it.
    depends_only_on_migration: Optional[bool] = None


@dataclass(frozen=True)
class Hold:
    """The versions that `rollback` has rejected. A deployment of these versions keeps the restored
    versions."""

    # The versions of the last deployed release.
    rejected: Versions = field(default_factory=dict)
    # The versions of a later deployment, which never became live.
    interrupted: Versions = field(default_factory=dict)
    # The one-offs and `pre_start` hooks of both.
    steps: Sequence[str] = ()
    # The `ReleaseRecord.step_codes` of both. LEGACY: empty if version 0.8.0 has recorded none.
    step_codes: Sequence[str] = ()
    # The `redeploy` of the interrupted deployment.
    redeploy: str = ""

    @property
    def versions(self) -> Sequence[tuple[str, Version]]:
        return [*self.rejected.items(), *self.interrupted.items()]


@dataclass(frozen=True)
class ReleaseRecord:
    summary: Summary
    settings: Settings
    services: Mapping[str, ServiceRecord]
    # The version of each one-off and `pre_start` that belongs to this release, by its description.
    steps: Mapping[str, str]
    hold: Hold = field(default_factory=Hold)
    # A hash of the image, the command and the configs of each one-off and `pre_start`.
    step_codes: Sequence[str] = ()

    @property
    def versions(self) -> Versions:
        return {name: service.version for name, service in self.services.items()}

    @property
    def needed_versions(self) -> Sequence[Version]:
        """What runs, and what would run if the rollback were undone."""
        return [*self.versions.values(), *self.hold.rejected.values()]


def pre_start_of(name: str) -> str:
    return f"the `pre_start` of {name}"


@dataclass(frozen=True)
class Attempt:
    """What deployments have begun or found since the last one that succeeded."""

    # What the latest deployment has planned: its new versions, and the one-offs and hooks that it runs.
    attempted: Versions = field(default_factory=dict)
    attempted_steps: frozenset[str] = frozenset()
    attempted_codes: frozenset[str] = frozenset()
    attempted_redeploy: str = ""
    # The services that were changed, but never confirmed as healthy.
    unproven: frozenset[str] = frozenset()
    # The one-offs that were left running, and whose result no deployment has checked yet.
    unfinished: frozenset[str] = frozenset()
    # The one-offs of failed deployments. A rollback may have removed them, and with them their label.
    failed_one_offs: frozenset[str] = frozenset()
    # `SERVICE:VERSION` for the `pre_start` hooks that have begun.
    begun_steps: frozenset[str] = frozenset()
    # The URLs that worked before a deployment, until a deployment or its rollback ends with them working.
    working_urls: frozenset[str] = frozenset()
    # The URLs whose scripts and styles loaded before a deployment, until it succeeds or is rolled back.
    pages_with_assets: frozenset[str] = frozenset()
    # `SERVICE:HASH:PATH` for some files of an image that are not live, because a volume hides them.
    hidden_files: frozenset[str] = frozenset()
    # The addresses of localhost in the sites' scripts of which a deployment has warned.
    local_addresses: frozenset[str] = frozenset()


# The fields of `Attempt` that are sets of names.
NAME_SETS = [each.name for each in fields(Attempt) if each.default == frozenset()]
