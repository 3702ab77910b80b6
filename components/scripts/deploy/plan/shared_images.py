"""Decides whether a rollback is partial, given that services stay with a database whose image they share."""

from collections.abc import Sequence

from deploy.plan.databases import databases_sharing_image, may_be_database_in_release
from deploy.plan.restore import has_url, may_be_application
from model.spec import ServiceSpec
from release.record import ReleaseRecord


def partial_services(kept: Sequence[ServiceSpec], live: ReleaseRecord) -> list[str]:
    """Returns the application services among `kept`, the services that a rollback leaves on their new
    versions. A service without a URL does not count if it was kept only because it shares a database's
    image."""
    databases = [spec for spec in kept if may_be_database_in_release(spec, live.services[spec.name])]
    return sorted(
        spec.name
        for spec in kept
        if may_be_application(spec, live)
        if spec in databases or has_url(spec, live) or not databases_sharing_image(spec, databases)
    )
