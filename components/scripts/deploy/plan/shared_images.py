"""Keeps a job or service on the version of a database whose image it shares, in both kinds of rollback.
For example, an old `pg_dump` refuses to dump a newer server."""

from collections.abc import Iterable, Sequence

from deploy.plan.restore import has_url, may_be_application, may_be_database
from model.spec import ServiceSpec
from release.parts import without_tag
from release.record import ReleaseRecord


def databases_sharing_image(spec: ServiceSpec, databases: Iterable[ServiceSpec]) -> list[str]:
    """Returns the names of the databases that keep a job or service from going back. databases: the specs of
    the databases that keep their new images."""
    if spec.declared_role == "application":
        return []
    image = without_tag(spec.template.image)
    return sorted(database.name for database in databases if without_tag(database.template.image) == image)


def partial_services(kept: Sequence[ServiceSpec], live: ReleaseRecord) -> list[str]:
    """Returns the services that make a rollback partial by keeping their new versions. A built image is no
    sign of an application if the service has only stayed with a database."""
    databases = [spec for spec in kept if may_be_database(spec, live.services[spec.name])]
    return sorted(
        spec.name
        for spec in kept
        if may_be_application(spec, live)
        if spec in databases or has_url(spec, live) or not databases_sharing_image(spec, databases)
    )
