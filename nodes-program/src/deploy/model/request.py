"""The deployment request of a SwarmStack, which applications/stack/request.ts sends as JSON."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import TypedDict

from deploy.model.compose import Declaration, File, Mount
from model.swarm import ContentKind

CONTENT_KINDS: tuple[ContentKind, ...] = ("configs", "secrets")


class Login(TypedDict):
    server: str
    username: str
    password: str


class Release(TypedDict, total=False):
    """The compose settings of a service that are not part of Docker's service spec.
    applications/stack/compose/translate/release.ts produces them."""

    depends_on: dict[str, str]
    once: bool
    always_pull: bool
    lifecycle: str
    has_restart_policy: bool
    container_name: str
    # Present only if it names ARM.
    platform: str


class Origin(TypedDict):
    """Where a release comes from. Without Git, `commit` and `subject` are empty."""

    commit: str
    subject: str
    dirty: bool
    who: str


class WithAdvice(TypedDict, total=False):
    # Replaces the usual advice, for a folder with code that is also in the image.
    advice: str


class FilledFolder(WithAdvice):
    """A non-empty folder on the user's machine whose mount becomes a named volume in the swarm."""

    key: str
    at: str
    path: str
    command: str


class NestedFolder(TypedDict):
    """A local folder that becomes a volume, and lies inside another such folder. `outer` is the key of the
    outer folder's volume."""

    key: str
    at: str
    path: str
    outer: str


class UploadedMount(WithAdvice):
    """A mount of a local folder whose files are uploaded as configs and secrets, unless the swarm already has
    the volume named by `key`."""

    key: str
    path: str
    service: str
    target: str
    # The container paths of the configs and secrets that contain the folder's files.
    files: list[str]
    # The mounts that the service gets instead of the uploaded files, if the swarm has the volume.
    volumes: list[Mount]


@dataclass(frozen=True)
class Request:
    """The fields without a comment are the SwarmStack's arguments of the same names."""

    name: str
    # The URN of the SwarmStack.
    owner: str
    compose: File
    # The data of the configs and secrets, in base64.
    contents: Mapping[ContentKind, Mapping[str, str]]
    # The SwarmStack's `timeoutSeconds` argument.
    seconds: int
    redeploy: str = ""
    prune: bool = True
    rollback: bool = True
    readiness_check: bool = False
    registries: Sequence[Login] = ()
    release: Mapping[str, Release] = field(default_factory=dict)
    # The keys of the volumes that replace local folders.
    folders: Sequence[str] = ()
    filled: Sequence[FilledFolder] = ()
    nested: Sequence[NestedFolder] = ()
    uploaded: Sequence[UploadedMount] = ()
    # The images that were built for this stack, and are in their registry.
    built: Sequence[str] = ()
    # The `Version.source` of each built image.
    sources: Mapping[str, str] = field(default_factory=dict)
    # The secret values to mask in messages. A value that is also in `plain` is not masked.
    hidden: Sequence[str] = ()
    plain: Sequence[str] = ()
    # The compose file as a preview shows it, without secrets, and that of the last deployment.
    shown: Sequence[File] = ()
    # The volumes and paths that earlier deployments have mounted, according to Pulumi's state.
    earlier_mounts: Sequence[str] = ()
    # The volumes and paths that no earlier deployment has mounted.
    new_mounts: Sequence[str] = ()
    # Whether a deployment of the stack has ever succeeded, according to Pulumi's state.
    was_deployed: bool = False
    # The stacks that the same `pulumi up` removes, after it has deployed this stack.
    removed_stacks: Sequence[str] = ()
    # Without an ingress: the address of the stack's URLs, and the ranges of the ports that have one.
    address: str = ""
    http_ranges: Sequence[Sequence[int]] = ()
    # The path of the stack's settings in the configuration, such as "stacks.shop.". Empty in a program.
    setting_prefix: str = ""
    # The script ignores the hazards. The next `pulumi up` reads them from Pulumi's state.
    hazards: Sequence[str] = ()
    earlier_hazards: Sequence[str] = ()
    # The env files that the stack was read from. They too are only for the next `pulumi up`.
    env_sources: Sequence[Mapping[str, object]] = ()
    # The part of the built images' tags that `redeploy` has given, also for the next `pulumi up`.
    build_salt: str = ""
    # The checkout and the person that this deployment comes from.
    origin: Origin = field(default_factory=lambda: Origin(commit="", subject="", dirty=False, who=""))

    def setting(self, key: str) -> str:
        """Returns a setting of the stack as the user writes it."""
        return self.setting_prefix + key

    def scoped(self, key: str) -> str:
        """Returns the swarm name for a key of the compose file, by adding the stack's name as a prefix."""
        return f"{self.name}_{key}"

    def name_of(self, key: str, declaration: Declaration) -> str:
        """Returns the name in the swarm of a network, volume, config or secret."""
        return declaration.get("name") or (key if declaration.get("external") else self.scoped(key))

    def release_of(self, key: str) -> Release:
        return self.release.get(key, {})
