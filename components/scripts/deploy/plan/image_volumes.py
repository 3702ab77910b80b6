"""Warns about VOLUME paths of an image that the service does not mount. In a swarm each new task gets an
empty volume there, whereas Docker Compose would keep the files."""

import posixpath
import re
from collections.abc import Iterable, Iterator, Sequence

from deploy.model.facts import ImageConfig
from deploy.plan.operations import Action, Plan, PlanWarning
from model.mounts import DISPOSABLE_LABEL, contains_path, is_disposable, is_inside
from model.service import Lifecycle
from model.spec import ServiceSpec
from model.swarm import Swarm


def specs_to_check(plan: Plan) -> Sequence[ServiceSpec]:
    """Returns the services whose images are checked for unmounted VOLUME paths: the long-running services
    that this deployment creates, restarts or scales, unless their data is labelled as disposable."""
    return [
        service.spec
        for service in plan.services.values()
        if service.action in (Action.CREATE, Action.RESTART, Action.SCALE)
        and service.lifecycle is not Lifecycle.ONE_OFF
        and service.spec.replicas > 0
        and not is_disposable(service.spec.body)
        and not is_disposable(service.spec.template.container)
    ]


def image_volume_warnings(spec: ServiceSpec, image: ImageConfig, swarm: Swarm) -> Iterator[PlanWarning]:
    """Yields a warning for each VOLUME path of the image that may get data, and has no mount."""
    key = spec.name.removeprefix(f"{spec.stack}_")
    mounts = {mount.path: mount for mount in spec.template.mounts}
    for path in sorted({posixpath.normpath(path) for path in image.paths} - mounts.keys()):
        below = {target: mount for target, mount in sorted(mounts.items()) if is_inside(target, path)}
        if stays_empty(path, below, spec, image) or any(
            contains_path(other, path) for other in spec.ignored_paths
        ):
            continue

        volume = re.sub(r"[^\w.-]", "-", f"{key}-{posixpath.basename(path)}")
        # A program would not find the files of a mount that has moved.
        empty = [target for target, mount in below.items() if mount.name and not swarm.has_data(mount.name)]
        instead = (
            f". Some images, such as postgres:18, need the mount at {empty[0]} moved to {path} instead"
            if empty
            else ""
        )
        yield PlanWarning(
            f"services.{key}: its image has a volume at {path} that the service does not mount, so each new"
            f" task starts with an empty volume. To keep the data at that path, add `- {volume}:{path}` to"
            f" the service's `volumes`, and `{volume}:` to the top-level `volumes`."
            " `digitalocean-swarm volumes` lists the"
            " data of earlier tasks. If that data does not matter, mount a tmpfs at the path, or give the"
            f" service the label {DISPOSABLE_LABEL}=true{instead}"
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
