"""Decides which services may be databases. Both kinds of rollback leave a database on its new image, because
an older version may be unable to read the upgraded files."""

from collections.abc import Iterable

from deploy.plan.operations import Role, ServicePlan
from model.mounts import has_persistent_files
from model.spec import ServiceSpec
from model.swarm import Swarm
from release.parts import without_tag
from release.record import ReleaseRecord, ServiceRecord


def may_be_database(role: Role, spec: ServiceSpec, is_built: bool) -> bool:
    """Returns whether a service with data may be a database. A declared role decides. Otherwise every pulled
    image counts, because nothing shows what that image does with its files."""
    if spec.declared_role:
        return spec.declared_role != "application"
    return role is Role.DATABASE or not is_built


def may_be_database_in_plan(service: ServicePlan) -> bool:
    return may_be_database(service.role, service.spec, service.is_built)


def may_be_database_in_release(spec: ServiceSpec, service: ServiceRecord) -> bool:
    """Returns whether a service may be a database, judging by its spec and by a stored release."""
    if spec.defines_job or not (spec.declared_role or has_persistent_files(spec.body)):
        return False
    # A role is derived from the data on a node, and says nothing about other volumes.
    role = Role[service.role] if spec.data or spec.is_routed else Role.DATABASE
    return may_be_database(role, spec, service.is_built)


def is_pulled_database(service: ServicePlan) -> bool:
    return service.role is Role.DATABASE and not service.is_built


def upgraded_databases(swarm: Swarm, live: ReleaseRecord) -> set[str]:
    """Returns the possible databases whose running image differs from the image of the live release. A failed
    deployment leaves them in that state."""
    specs = (
        (swarm.services[name].spec, record)
        for name, record in live.services.items()
        if name in swarm.services
    )
    return {
        spec.name
        for spec, record in specs
        if may_be_database_in_release(spec, record) and spec.template.image != record.version.image
    }


def databases_sharing_image(spec: ServiceSpec, databases: Iterable[ServiceSpec]) -> list[str]:
    """Returns the names of the `databases` that have the same image as a service, or none if the service is
    labelled as an application. Such a service is not rolled back without those databases: for example, an old
    `pg_dump` refuses to dump a newer server."""
    if spec.declared_role == "application":
        return []
    image = without_tag(spec.template.image)
    return sorted(database.name for database in databases if without_tag(database.template.image) == image)
