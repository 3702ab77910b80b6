"""Finds services that would start on empty volumes: those of renamed volumes and stacks, and of folders."""

from collections.abc import Iterator, Sequence

from data.mounts import data_of, is_path, mounted_by
from shared.engine import Json
from stack.homes import Homes
from stack.objects import STACK_LABEL, label, ports_of
from stack.ports import published


def renamed_volumes(homes: Homes, replaced: list[Json]) -> Iterator[str]:
    """replaced: the services that the deployment updates or removes."""
    survey = homes.survey
    kept = {name for spec in homes.specs.values() for name in mounted_by(spec)}
    dropped = {name for service in replaced for name in data_of(service["Spec"])} - kept
    for name in sorted(dropped) if homes.new else []:
        if survey.holders(name) and name not in survey.may_be_deleted:
            keep = (
                f"copy it: digitalocean-swarm volumes export --stop {name} >data.tar, then volumes import"
                f" {homes.new[0]} <data.tar"
                if is_path(name)
                else f"give the new volume `name: {name}`"
            )
            yield (
                f"volumes: {name} has data and is no longer mounted, while {', '.join(homes.new)} would begin"
                f" empty. To keep the data, {keep}. If they are unrelated, add the new volume in a deployment"
                f" of its own, or add {name} to the cluster's deleteData"
            )


def renamed_stacks(homes: Homes, stack: str, compose: Json, former_stacks: list[str]) -> Iterator[str]:
    """former_stacks: the stacks that this `pulumi up` removes, after it has deployed this new one."""
    survey = homes.survey
    needed = {port for spec in homes.specs.values() for port in published(spec)}
    needed |= {name for spec in homes.specs.values() for name in data_of(spec)}
    for former in former_stacks:
        keep = f'If this is {former} under a new name, give the SwarmStack `name: "{former}"`'
        for key, declared in compose["volumes"].items():
            old = f"{former}_{key}"
            is_new = f"{stack}_{key}" in homes.new and "name" not in declared
            if is_new and survey.holders(old) and old not in survey.may_be_deleted:
                yield (
                    f"volumes.{key}: would begin empty, while the stack {former} goes and {old} has data."
                    f" {keep}. Otherwise remove {former} in a `pulumi up` of its own"
                )
        for service in (one for one in survey.services if label(one, STACK_LABEL) == former):
            shared = sorted(needed & {*ports_of(service), *data_of(service["Spec"])})
            if shared:
                yield (
                    f"{service['Spec']['Name']} has {', '.join(shared)} until this stack is deployed. {keep}."
                    f" Otherwise remove {former} in a `pulumi up` of its own"
                )


def filled_folders(homes: Homes, filled: Sequence[Json]) -> Iterator[str]:
    """filled: the folders of the user's machine that have files. One that is a volume already stays one."""
    mounted = {name for service in homes.survey.services for name in mounted_by(service["Spec"])}
    for folder in filled:
        name = f"{homes.stack}_{folder['key']}"
        # The survey has the records of the plan by now.
        if name not in mounted and (name in homes.new or not homes.survey.holders(name)):
            yield (
                f"{folder['at']}: {folder['path']} has files, and its volume {name} would begin empty. If the"
                f" service only reads them, add `:ro`. Otherwise import them: {folder['command']}"
            )
