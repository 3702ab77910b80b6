"""Checks that the managers have the store's images that services need."""

from collections.abc import Iterator

from checks.violation import Rule, Violation, redeploy_setting
from images import peers, store
from images.usage import images_in
from model.swarm import Swarm


def lost_images(swarm: Swarm) -> Iterator[Violation]:
    """Reports the services whose built image is in no reachable manager's image store."""
    managers = [node.address for node in swarm.nodes if node.reachability == "reachable"]
    for name, service in sorted(swarm.services.items()):
        for image in images_in([service.spec.template.image]):
            if not (store.has_image(image.digest) or peers.has_image(managers, image.digest)):
                yield Violation(
                    Rule.IMAGE,
                    name,
                    f"no reachable manager has the image of {name}, so no node can pull it",
                    f"Change `{redeploy_setting(service.spec.stack)}`, and run `pulumi up` to rebuild"
                    " the image",
                )
