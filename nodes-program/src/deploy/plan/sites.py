"""Decides which services stand behind a site, and which of them may be databases.

The names of services and images decide nothing. A service with data counts as a database, unless the compose
file declares or shows that it is an application.
"""

import base64
import re
from collections.abc import Iterable, Mapping, Sequence

from deploy.model.request import Request
from deploy.plan.drafts import Draft
from deploy.plan.operations import Needs, Role
from deploy.plan.order import post_order
from model.service import Lifecycle
from model.spec import ServiceSpec
from shared.service_labels import IMAGE_LABEL

# Finds host names: in a URL, before a port, or as the value of a variable such as DB_HOST.
HOST = re.compile(r"(?://|@)([\w.-]+)|(?<![\w./-])([\w.-]+):\d|^\w*(?:HOST|HOSTNAME|SERVER|ADDR)=([\w.-]+)$")
# Finds the host of a database that has migrations, as in `postgresql+psycopg://shop@db/shop` or `DB_HOST=db`.
DATABASE_HOST = re.compile(
    r"\b(?:postg\w+|mysql2?|mariadb|mssql|sqlserver|mongodb)(?:\+\w+)?://(?:\S*@)?([\w.-]+)"
    r"|^(?:\w+_)?(?:DB_|DATABASE_|PG|POSTGRES_|MYSQL_)HOST=([\w.-]+)$"
)


class Sites:
    """Infers from the compose file which services call each other, and which services are databases."""

    def __init__(self, request: Request, drafts: Sequence[Draft], needs: Mapping[str, Needs]) -> None:
        self.request = request
        self.drafts = {draft.name: draft for draft in drafts}
        self.needs = needs
        self.service_by_host = {host: draft.name for draft in drafts for host in (draft.key, draft.name)}
        # Many compose files omit `depends_on`, because `docker stack deploy` ignores it.
        self.dependencies = {
            draft.name: {*needs[draft.name], *self.referenced_services(draft)} - {draft.name}
            for draft in drafts
        }

    def referenced_services(self, draft: Draft) -> set[str]:
        """Returns the services that a service names in its command, environment or configs."""
        texts = self.settings_of(draft)
        if draft.spec.takes_requests:
            for entry in self.request.compose["services"][draft.key].get("configs", []):
                data = self.request.contents["configs"].get(entry["source"], "")
                texts.append(base64.b64decode(data).decode("latin-1"))
        return self.services_named_in(texts)

    def settings_of(self, draft: Draft) -> list[str]:
        """Returns the words of a service's command, and the variables that are meant for the service."""
        template = draft.spec.template
        texts = list(template.command)
        # An environment that names the service itself is an env file that it shares with its clients.
        if draft.spec.is_routed or draft.name not in self.services_named_in(template.environment):
            texts += template.environment
        return texts

    def services_named_in(self, texts: Iterable[str], pattern: re.Pattern[str] = HOST) -> set[str]:
        hosts = ("".join(match.groups("")) for text in texts for match in pattern.finditer(text))
        return {self.service_by_host[host] for host in hosts if host in self.service_by_host}

    def behind(self, draft: Draft) -> frozenset[str]:
        """Returns the servers to which a service is known to pass its visitors' requests, directly or not."""
        if not draft.spec.takes_requests:
            return frozenset()
        names = set(post_order(self.dependencies, draft.name, set())) - {draft.name}
        return frozenset(name for name in names if self.drafts[name].lifecycle is not Lifecycle.ONE_OFF)

    def role_of(self, draft: Draft) -> Role:
        """Classifies a service. A service with data is a database unless something shows it to be an
        application."""
        if draft.lifecycle is Lifecycle.ONE_OFF:
            return Role.OTHER
        if draft.spec.declared_role or draft.spec.data:
            return Role.APPLICATION if self.is_application(draft) else Role.DATABASE
        return Role.APPLICATION if draft.spec.is_routed or self.is_built(draft) else Role.OTHER

    def is_application(self, draft: Draft) -> bool:
        """Returns whether the compose file declares or shows that a service is an application. It does not
        matter where the service's files are stored."""
        if draft.spec.declared_role:
            return draft.spec.declared_role == "application"
        if not draft.spec.persistent:
            return draft.spec.is_routed or self.is_built(draft)

        return (
            self.serves_only_visitors(draft)
            or self.is_behind_web_server(draft)
            or (self.is_built(draft) and self.depends_on_server(draft))
        )

    def may_be_worker(self, draft: Draft) -> bool:
        """Returns whether a service is the user's own program, and nothing shows that it serves others."""
        return self.is_built(draft) and not (draft.spec.declared_role or self.clients_of(draft))

    def clients_of(self, draft: Draft) -> list[Draft]:
        return [self.drafts[name] for name, names in self.dependencies.items() if draft.name in names]

    def serves_only_visitors(self, draft: Draft) -> bool:
        has_visitors = draft.spec.is_routed or (self.is_built(draft) and draft.spec.has_ports)
        return has_visitors and not self.clients_of(draft)

    def is_behind_web_server(self, draft: Draft) -> bool:
        """Returns whether a web server serves this service's files from a shared volume, as nginx does for
        PHP-FPM. A database may share a volume too, but its clients do not mount that volume."""
        files = draft.spec.persistent
        if not all(files & client.spec.mounted_anywhere for client in self.clients_of(draft)):
            return False

        others = (other.spec for other in self.drafts.values() if other is not draft)
        shared_per_web_server = [files & other.mounted_anywhere for other in others if other.takes_requests]
        shares_all_files = files in shared_per_web_server
        return shares_all_files or (any(shared_per_web_server) and self.depends_on_server(draft))

    def depends_on_server(self, draft: Draft) -> bool:
        """Returns whether a service depends on another long-running service, as an application does on its
        database."""
        others = self.required_by(draft)
        return any(is_other_server(other, draft) for other in others) or self.depends_only_on_migration(draft)

    def depends_only_on_migration(self, draft: Draft) -> bool:
        """Returns whether a service depends on a server only through its migration."""
        others = self.required_by(draft)
        return not any(is_other_server(other, draft) for other in others) and any(
            self.is_migration_of(other, draft) for other in others if other.lifecycle is Lifecycle.ONE_OFF
        )

    def required_by(self, draft: Draft) -> list[Draft]:
        # The environment of a database may name other services too, for its backups or in a shared env file.
        names = self.needs[draft.name] if self.clients_of(draft) else self.dependencies[draft.name]
        return [self.drafts[name] for name in names]

    def is_migration_of(self, one_off: Draft, draft: Draft) -> bool:
        """Returns whether a one-off, for which a service waits, migrates that service's database.

        The dependencies alone do not show that. A database may also wait for a one-off that needs a server,
        for example to create a bucket for its backups, or to restore its files from that bucket."""
        servers = {server.name for server in self.servers_before(one_off) if is_other_server(server, draft)}
        names_database = bool(servers & self.services_named_in(self.settings_of(draft), DATABASE_HOST))
        shares_code = bool(servers) and self.has_same_sources(one_off, draft)
        if names_database and shares_code:
            return True

        prepares_files = bool(one_off.spec.mounted_anywhere & draft.spec.mounted_anywhere)
        clients = (client for client in self.clients_of(draft) if client is not one_off)
        is_migrated = any(client.lifecycle is Lifecycle.ONE_OFF for client in clients)
        return not is_migrated and (names_database or (shares_code and not prepares_files))

    def servers_before(self, one_off: Draft) -> list[Draft]:
        """Returns the long-running services for which a one-off waits, directly or through other one-offs."""
        graph = {
            name: self.needs[name] if draft.lifecycle is Lifecycle.ONE_OFF else {}
            for name, draft in self.drafts.items()
        }
        reached = (self.drafts[name] for name in post_order(graph, one_off.name, set()))
        return [draft for draft in reached if draft.lifecycle is not Lifecycle.ONE_OFF]

    def has_same_sources(self, first: Draft, second: Draft) -> bool:
        """Returns whether two services have the same image, or images built from the same sources."""
        images = (draft.spec.label(IMAGE_LABEL) for draft in (first, second))
        return len({self.request.sources.get(image) or image for image in images}) == 1

    def is_built(self, draft: Draft) -> bool:
        return draft.spec.label(IMAGE_LABEL) in self.request.built


def is_other_server(other: Draft, draft: Draft) -> bool:
    """Returns whether `other` keeps running, and is another kind of server than `draft`. A replica of a
    database has the same folders as its primary."""
    return other.lifecycle is not Lifecycle.ONE_OFF and not folders_of(other.spec) & folders_of(draft.spec)


def folders_of(spec: ServiceSpec) -> set[str]:
    """Returns the container paths of a service's persistent files."""
    return {mount.target for mount in spec.template.mounts if (mount.name or mount.source) in spec.persistent}
