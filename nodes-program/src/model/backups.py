"""Decides which data is backed up, and how."""

import re
import shlex
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass

from model.labels import PREFIX, key_of, name_in
from model.mounts import has_disposable_label
from model.records import is_disposable
from model.spec import ServiceSpec
from model.swarm import Swarm, titles
from model.volume import Volume
from model.volume_templates import is_template, patterns_of

# A label for a volume, or for a service and all data that it writes.
BACKUP_LABEL = "digitalocean-swarm.backup"
# Its values, the safest first.
MODES = PAUSE, LIVE, OFF = ("pause", "live", "off")
REPOSITORY_NUMBER = r"_(\d+)$"
DUMP_RECIPE = 'see "A large database" in docs/backups.md'


@dataclass(frozen=True)
class Target:
    """A node's copy of a volume or path."""

    name: str
    mark: str
    hostname: str
    mode: str
    # If the name is a template: regular expressions for the names of its volumes.
    patterns: Sequence[str] = ()
    # Whether a service may start to write to it at any time.
    is_used: bool = True

    @property
    def key(self) -> str:
        return backup_key(self.name, self.mark)


def backup_key(name: str, copy_id: str) -> str:
    """Returns the key that identifies the backups of one copy of a volume or path."""
    return f"{copy_id.replace('.', '-')}.{key_of(name).removeprefix(PREFIX)}"


def name_in_key(key: str) -> str:
    return name_in(PREFIX + key.partition(".")[2]) or ""


def numbered_key(key: str, number: int) -> str:
    """Returns the key of a copy's first, second or later repository. A damaged repository is set aside, and
    the next one gets the next number: `here.volume.db` is followed by `here_2.volume.db`. The number is in
    the part of the key that `name_in_key` ignores, so earlier versions list those backups too."""
    copy_id, _, name = key.partition(".")
    return f"{re.sub(REPOSITORY_NUMBER, '', copy_id)}{f'_{number}' if number > 1 else ''}.{name}"


def original_key(key: str) -> str:
    """Returns the key that all repositories of one copy have in common."""
    return numbered_key(key, 1)


def repository_number(key: str) -> int:
    match = re.search(REPOSITORY_NUMBER, key.partition(".")[0])
    return int(match[1]) if match else 1


def current_key(key: str, keys: Iterable[str]) -> str:
    """Returns the key of the repository that gets the new backups of a copy. keys: those in the bucket."""
    related = (other for other in keys if original_key(other) == original_key(key))
    return max(related, key=repository_number, default=key)


def backup_targets(swarm: Swarm) -> Iterator[Target]:
    """Yields each node's usable copies of volumes and paths, except tmpfs volumes and disposable data."""
    for node in swarm.nodes:
        for name, copy in sorted(node.copies.items()):
            if copy.id and not copy.is_in_memory and not is_disposable(swarm, name):
                patterns = list(patterns_of(swarm, node, name).values()) if is_template(name) else []
                specs = [service.spec for service in swarm.writers(name)]
                yield Target(name, copy.id, node.hostname, mode_of(specs, name), patterns, bool(specs))


def global_data_without_backups(swarm: Swarm, spec: ServiceSpec) -> list[str]:
    """Returns the writable volumes and paths of an agent that get no backups, because no node tracks them as
    data. Omits what the user has labelled as disposable. Empty for other services."""
    if not spec.mode.is_global or has_disposable_label(spec.body):
        return []
    # For an agent, `disposable` has all writable volumes and paths, with or without the label.
    unlabelled_names = spec.disposable - spec.marked_disposable
    return sorted(name for name in unlabelled_names if not swarm.nodes_with(name))


def mode_of(writers: Sequence[ServiceSpec], name: str) -> str:
    """Returns the backup mode of a volume or path. A label on the volume overrides the labels on the services
    that write to the volume. If labels disagree, the safest mode applies."""
    # A job counts through its definition, and not through the temporary services that run the job.
    specs = [spec for spec in writers if not spec.is_run]
    mounts = (mount for spec in specs for mount in spec.template.mounts if mount.name == name)
    volume_modes = [mount.labels[BACKUP_LABEL] for mount in mounts if BACKUP_LABEL in mount.labels]
    service_modes = [
        spec.label(BACKUP_LABEL) or (spec.template.container.get("Labels") or {}).get(BACKUP_LABEL, "")
        for spec in specs
    ]

    # MODES lists the safest mode first. A missing or unknown mode means PAUSE.
    words = (mode.strip().lower() for mode in volume_modes or service_modes)
    return min((word if word in MODES else PAUSE for word in words), key=MODES.index, default=PAUSE)


def how_to_restore(swarm: Swarm, name: str) -> str:
    """Returns advice on how to recover the volume or path `name` after its node was lost: from a backup, or
    from a dump if backups are off."""
    importing = f"`digitalocean-swarm volumes import {shlex.quote(name)}`"
    if mode_of([service.spec for service in swarm.writers(name)], name) == OFF:
        return f"The backups of this data are `off`, so load a dump ({DUMP_RECIPE}), or run {importing}"
    return f"Run `digitalocean-swarm volumes restore` or {importing}"


def fix_for_missing_data(swarm: Swarm, name: str) -> str:
    """Returns what a user can do for the services that wait for the volume or path `name`."""
    if nodes := Volume(swarm, name).current_nodes:
        return (
            f"If a copy on {titles(nodes)} is the correct data, select it by its node:"
            f" `digitalocean-swarm volumes move {shlex.quote(name)} NODE`"
        )
    consent = swarm.consents.advice(name, "`deleteData`")
    return f"{how_to_restore(swarm, name)}, or {consent} to start without the data"
