"""Warns about VOLUME paths of an image that the service does not mount. In a swarm each new task gets an
empty volume there, whereas Docker Compose would keep the files."""

import posixpath
import re
from collections.abc import Iterable, Iterator, Sequence

from deploy.plan.operations import Action, Notice, Plan
from model.mounts import DISPOSABLE_LABEL, is_disposable
from model.service import Lifecycle
from model.spec import ServiceSpec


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


def image_volume_warnings(spec: ServiceSpec, paths: Iterable[str]) -> Iterator[Notice]:
    """Yields a warning for each of `paths`, the image's VOLUME paths, that has no mount at exactly that
    path."""
    key = spec.name.removeprefix(f"{spec.stack}_")
    covered = {posixpath.normpath(mount.target) for mount in spec.template.mounts}
    for path in sorted({posixpath.normpath(path) for path in paths} - covered):
        volume = re.sub(r"[^\w.-]", "-", f"{key}-{posixpath.basename(path)}")
        below = [target for target in sorted(covered) if target.startswith(f"{path}/")]
        instead = (
            f". Some images, such as postgres:18, need the mount at {below[0]} moved to {path} instead"
            if below
            else ""
        )
        yield Notice(
            f"services.{key}: its image has a volume at {path} that the service does not mount, so each new"
            f" task starts with an empty one. To keep the data at that path, add `- {volume}:{path}` to its"
            f" `volumes`, and `{volume}:` to the top-level `volumes`. `digitalocean-swarm volumes` lists the"
            " data of earlier tasks. If that data does not matter, mount a tmpfs at the path, or give the"
            f" service the label {DISPOSABLE_LABEL}=true{instead}"
        )
