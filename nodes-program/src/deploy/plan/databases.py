"""Decides which services may be databases. Both kinds of rollback leave a database on its new image, because
an older version may be unable to read the upgraded files."""

from collections.abc import Iterable
from dataclasses import replace

from deploy.plan.operations import Role, ServicePlan
from model.service import Lifecycle
from model.spec import ServiceSpec
from model.swarm import Swarm
from release.parts import is_same_image
from release.record import ReleaseRecord, ServiceRecord


def may_be_database(spec: ServiceSpec, is_built: bool, is_application: bool) -> bool:
    """Returns whether a service's older image may be unable to run on the service's files. A declared role
    decides. Otherwise every pulled image with persistent files counts, because nothing shows what that image
    does with its files. A built image counts unless the compose file shows that it is an application."""
    if spec.defines_job:
        return False
    if spec.declared_role:
        return spec.declared_role != "application"
    return bool(spec.persistent) and not (is_built and is_application)


def may_be_database_in_plan(service: ServicePlan) -> bool:
    return may_be_database(service.spec, service.is_built, service.is_application)


def may_be_database_in_release(spec: ServiceSpec, service: ServiceRecord) -> bool:
    return may_be_database(spec, service.is_built, is_application_in_release(spec, service))


def is_application_in_release(spec: ServiceSpec, service: ServiceRecord) -> bool:
    """Returns whether a stored release shows that a service is an application."""
    if service.is_application is not None:
        return service.is_application
    # LEGACY: versions up to 0.11.0 recorded only the role, which says nothing about files that are not data.
    # They counted no global service's files as data.
    had_data = bool(spec.data) and not spec.mode.is_global
    return Role[service.role] is Role.APPLICATION and (had_data or spec.is_routed)


def with_corrected_roles(old: ReleaseRecord, live: ReleaseRecord) -> ReleaseRecord:
    """Returns an earlier release, in which the applications that were taken for databases are applications.

    LEGACY: versions up to 0.13.0 did not look past a migration to the database behind it. The role in the
    live release replaces such a guess, unless the service's place in the stack has changed since."""

    def was_mistaken(name: str, before: ServiceRecord) -> bool:
        now = live.services.get(name)
        if not (now and now.is_application and now.is_built and before.is_built):
            return False
        if not now.depends_only_on_migration or before.depends_only_on_migration is not None:
            return False

        # A record has no entry for a one-off.
        servers = {other for other in before.needs if other in old.services}
        one_offs = set(before.needs) - servers
        has_same_place = set(before.needs) == set(now.needs) and clients_in(old, name) <= clients_in(
            live, name
        )
        return bool(servers and one_offs) and has_same_place

    corrected = {
        name: replace(service, role=live.services[name].role, is_application=True)
        for name, service in old.services.items()
        if was_mistaken(name, service)
    }
    return replace(old, services={**old.services, **corrected})


def clients_in(record: ReleaseRecord, name: str) -> set[str]:
    return {
        client for client, service in record.services.items() if name in (*service.needs, *service.behind)
    }


def may_be_initializing(service: ServicePlan) -> bool:
    """Returns whether a new service may be a database that is creating its files."""
    has_files = bool(service.spec.persistent or service.spec.declared_role)
    return has_files and not service.is_application and service.lifecycle is not Lifecycle.ONE_OFF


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
        if may_be_database_in_release(spec, record)
        and not is_same_image(spec.template.image, record.version.image)
    }


def databases_sharing_image(spec: ServiceSpec, databases: Iterable[ServiceSpec]) -> list[str]:
    """Returns the names of the `databases` that have the same image as a service, or none if the service is
    labelled as an application. Such a service is not rolled back without those databases: for example, an old
    `pg_dump` refuses to dump a newer server."""
    if spec.declared_role == "application":
        return []
    image = spec.template.image
    return sorted(database.name for database in databases if is_same_image(database.template.image, image))
