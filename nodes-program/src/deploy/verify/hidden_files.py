"""Warns if a volume hides the changed files of a new image. Docker fills a volume from an image only once."""

from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from itertools import islice
from typing import Optional
from urllib.parse import quote, unquote

from deploy.apply.monitor import Monitor
from deploy.console import Console
from deploy.model.facts import ImageConfig
from deploy.plan.operations import Role, ServicePlan
from files.images import MOST_FILES, Files, hidden_in
from model.mounts import contains_path
from model.spec import Mount, ServiceSpec
from model.visible_names import key_of
from nodes import NodeError
from nodes.call import call_on_node
from release.attempt import AttemptStore
from release.parts import is_same_image
from shared.service_labels import ASSETS_LABEL, PRE_START_LABEL

SECONDS = 180
ADVICE = (
    "Mount the volume only where the program writes. To keep old scripts and styles through a release, name"
    f" their folder in the label `{ASSETS_LABEL}` instead. If another service needs the image's files, copy"
    " them into that service's image"
)


class HiddenFiles:
    """Finds the changed files of images that volumes hide. `before` has the specs of the last successful
    deployment."""

    def __init__(
        self,
        console: Console,
        monitor: Monitor,
        before: Mapping[str, ServiceSpec],
        images: Mapping[str, ImageConfig],
    ) -> None:
        """Loads the hidden files that earlier deployments have stored as
        `SERVICE:DIGEST:URL-ENCODED-PATH`."""
        self.console = console
        self.monitor = monitor
        self.attempt = AttemptStore(console.who, console.stack)
        self.before = before
        self.images = images
        # The files that earlier deployments have found hidden stay so, although they do not change again.
        self.previously_hidden: dict[str, dict[str, str]] = {}
        for name, digest, path in (entry.split(":") for entry in self.attempt.read().hidden_files):
            self.previously_hidden.setdefault(name, {})[unquote(path)] = digest

    def report(self) -> None:
        """Warns of each service's hidden files, and stores their list for the next deployment."""
        plans = [
            watched.plan for name, watched in sorted(self.monitor.watched.items()) if name in self.before
        ]
        with ThreadPoolExecutor() as pool:
            results = list(zip(plans, pool.map(self.check, plans)))

        self.attempt.replace(
            hidden_files=(
                f"{plan.name}:{digest}:{quote(path)}"
                for plan, files in results
                for path, digest in files.items()
            )
        )

    def check(self, plan: ServicePlan) -> Files:
        """Warns if a volume hides changed files of a service's image, and returns those files. If the node
        cannot compare the files, returns the files that earlier deployments have found."""
        old = self.before[plan.name]
        earlier = self.previously_hidden.get(plan.name, {})
        mounts = [
            mount
            for mount in plan.spec.template.mounts
            if mount.kind == "volume" and mount.name in old.mounted and plan.spec.replicas
        ]
        is_new_image = not is_same_image(old.template.image, plan.spec.template.image)
        if not mounts or not (is_new_image or earlier):
            return {}

        at = f"services.{key_of(plan.name, plan.spec.stack)}"
        try:
            hidden = self.hidden_files(plan, mounts, earlier)
        except NodeError as error:
            if plan.is_built and not self.warn_of_working_dir(at, plan, mounts):
                self.console.say(f"note: {at}: could not check whether a volume hides changed files: {error}")
            return earlier

        if hidden:
            path = min(hidden)
            self.console.warn(
                f"{at}: the volume {volume_at(mounts, path)} hides changed files in the image, such as"
                f" {path}, so their new version is not live. {ADVICE}"
            )
        elif is_new_image:
            self.warn_of_working_dir(at, plan, mounts)
        return hidden

    def hidden_files(self, plan: ServicePlan, mounts: Sequence[Mount], earlier: Files) -> Files:
        """Returns the digests of the image's changed files that `mounts` hide, by path. The node of a running
        task compares the files. `earlier` has the hidden files of previous deployments."""
        service = self.monitor.services.get(plan.name)
        task = next((task for task in service.live_tasks if task.is_running), None) if service else None
        if task is None:
            raise NodeError("the service is not running")

        images = self.before[plan.name].template.image, plan.spec.template.image
        folders = [mount.target for mount in mounts]
        shadowed = {path: digest for path, digest in earlier.items() if volume_at(mounts, path)}
        hidden = call_on_node(
            task.node_id, partial(hidden_in, task.container_id, *images, folders, shadowed), SECONDS
        )
        # These are stored in the swarm.
        return {path: digest for path, digest in islice(hidden.items(), MOST_FILES) if digest.isalnum()}

    def warn_of_working_dir(self, at: str, plan: ServicePlan, mounts: Sequence[Mount]) -> bool:
        """Warns if a volume is mounted over a built image's working directory, and returns whether it has
        warned. `at` is the service's path in the compose file. An entrypoint such as that of WordPress fills
        an empty volume from another folder of the image."""
        image = self.images.get(plan.spec.template.image, ImageConfig())
        folder = plan.spec.template.container.get("Dir") or image.working_dir
        volume = volume_at(mounts, folder) if folder else None
        if not (volume and plan.is_built) or plan.role is Role.DATABASE or plan.spec.label(PRE_START_LABEL):
            return False

        self.console.warn(
            f"{at} was rebuilt, but the volume {volume} covers its working directory {folder}, and hides"
            f" changed files there unless the image's entrypoint updates them. {ADVICE}"
        )
        return True


def volume_at(mounts: Sequence[Mount], path: str) -> Optional[str]:
    """Returns the name of the innermost volume that contains `path`, if any."""
    covering = [mount for mount in mounts if contains_path(mount.path, path)]
    return max(covering, key=lambda mount: len(mount.target)).name if covering else None
