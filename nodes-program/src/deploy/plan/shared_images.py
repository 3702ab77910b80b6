"""Decides whether a rollback is partial, given that services stay with a database whose image they share."""

from collections.abc import Sequence

from deploy.plan.databases import databases_sharing_image, may_be_database_in_release
from deploy.plan.restore import has_url, may_be_application
from model.spec import ServiceSpec
from release.record import ReleaseRecord


def partial_services(kept: Sequence[ServiceSpec], live: ReleaseRecord) -> list[str]:
    """Returns the services that make a rollback partial, because they may run the application's code and
    still keep their new versions.

    kept: all services that the rollback leaves on their new versions."""
    databases = [spec for spec in kept if may_be_database_in_release(spec, live.services[spec.name])]
    applications = [spec for spec in kept if may_be_application(spec, live)]
    return sorted(spec.name for spec in applications if not is_database_tool(spec, databases, live))


def is_database_tool(spec: ServiceSpec, databases: Sequence[ServiceSpec], live: ReleaseRecord) -> bool:
    """Returns whether a service only runs a database's image, as a service that dumps the database does. A
    service with a URL is never such a tool."""
    if spec in databases or has_url(spec, live):
        return False
    return bool(databases_sharing_image(spec, databases))
