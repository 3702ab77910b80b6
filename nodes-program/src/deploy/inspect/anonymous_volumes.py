"""Warns when a service first gets an anonymous volume, from its image's VOLUME or from its compose file. In a
swarm each new task gets an empty volume, whereas Docker Compose would keep the files.

Once the volume exists, files/scan.py decides whether it has files to lose.
"""

import posixpath
from collections.abc import Collection, Iterable, Iterator, Sequence

from deploy.model.facts import ImageConfig
from deploy.plan.operations import Action, Plan, PlanWarning
from files.advice import add_mount, how_to_ignore_path
from files.disposable import is_expendable
from model.mounts import contains_path, has_disposable_label, is_inside
from model.service import Lifecycle
from model.spec import ServiceSpec
from model.swarm import Swarm
from model.visible_names import key_of


def specs_to_check(plan: Plan) -> Sequence[ServiceSpec]:
    """Returns the services whose images are checked for unmounted VOLUME paths: the long-running services
    that this deployment creates, restarts or scales, unless their data is labelled as disposable."""
    return [
        service.spec
        for service in plan.services.values()
        if service.action in (Action.CREATE, Action.RESTART, Action.SCALE)
        and service.lifecycle is not Lifecycle.ONE_OFF
        and service.spec.replicas > 0
        and not has_disposable_label(service.spec.body)
    ]


def new_volume_warnings(
    spec: ServiceSpec, image: ImageConfig, swarm: Swarm, existing: Collection[str] = ()
) -> Iterator[PlanWarning]:
    """Yields a warning for each new anonymous volume that may get data.

    existing: the paths at which the running containers have anonymous volumes."""
    key = key_of(spec.name, spec.stack)
    mounts = {mount.path: mount for mount in spec.template.mounts}
    of_image = {posixpath.normpath(path) for path in image.paths} - {*mounts, *spec.asset_folders}
    of_file = {path for path, mount in mounts.items() if mount.kind == "volume" and not mount.source}

    for path in sorted({*of_image, *of_file}.difference(existing)):
        below = {target: mount for target, mount in sorted(mounts.items()) if is_inside(target, path)}
        is_ignored = any(contains_path(other, path) for other in spec.ignored_paths)
        if is_ignored or is_expendable(posixpath.basename(path)) or stays_empty(path, below, spec, image):
            continue

        ignore = how_to_ignore_path(path)
        if path in of_file:
            if not mounts[path].is_read_only:
                yield PlanWarning(
                    f"services.{key} has a volume without a name at {path}. Each update empties that volume,"
                    f" so name the volume. {ignore}"
                )
            continue

        # A program would not find the files of a mount that has moved.
        empty = [target for target, mount in below.items() if mount.name and not swarm.has_data(mount.name)]
        instead = (
            f". Some images, such as postgres:18, need the mount at {empty[0]} moved to {path} instead"
            if empty
            else ""
        )
        yield PlanWarning(
            f"services.{key}: its image has a volume at {path} that the service does not mount, so each new"
            f" task starts with an empty volume. To keep the files, {add_mount(key, path, is_anonymous=True)}"
            f"{instead}. {ignore}"
        )


def stays_empty(path: str, mounts_below: Iterable[str], spec: ServiceSpec, image: ImageConfig) -> bool:
    """Returns whether the settings of an official database image keep its data out of a VOLUME path."""
    if path == "/data/configdb":
        # https://www.mongodb.com/docs/manual/reference/program/mongod/#std-option-mongod.--configsvr
        return "--configsvr" not in " ".join(spec.template.command)

    # https://github.com/docker-library/docs/blob/master/postgres/README.md#pgdata
    variables = dict(entry.partition("=")[::2] for entry in (*image.environment, *spec.template.environment))
    data = posixpath.normpath(variables.get("PGDATA", ""))
    return any(contains_path(target, data) for target in mounts_below)
