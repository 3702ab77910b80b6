"""Decides which services stand behind a site, and which of them are databases.

A service with data that another one needs counts as a database, unless there is evidence that it is a web
application: a web server passes requests to it, or it needs a database itself.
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
DATABASE_URL = re.compile(r"\b(postgres|postgresql|mysql|mariadb|mongodb)[\w+]*://")
# These match the name of a service or of its image.
WEB_SERVER = re.compile(r"nginx|caddy|httpd|openresty|proxy")
DATABASE = re.compile(
    r"(.*[-_])?(\w*db|database|postgres(ql)?|postgis|pgvector|mysql|mongo|redis|valkey|memcached"
    r"|rabbitmq|kafka|clickhouse|elasticsearch|opensearch|meilisearch|minio)(-server)?\d*"
)
DATABASE_FOLDER = re.compile(r"/var/lib/(postgres|pgsql|mysql|clickhouse|kafka|rabbitmq|milvus)|/data/db$")


class Sites:
    def __init__(self, request: Request, drafts: Sequence[Draft], needs: Mapping[str, Needs]) -> None:
        self.request = request
        self.drafts = {draft.name: draft for draft in drafts}
        self.needs = needs
        self.hosts = {host: draft.name for draft in drafts for host in (draft.key, draft.name)}
        # Many compose files omit `depends_on`, because `docker stack deploy` ignores it.
        self.in_environment = {draft.name: self.named_in(draft.spec.template.environment) for draft in drafts}
        self.needed = {
            name for own in self.drafts for name in {*needs[own], *self.in_environment[own]} - {own}
        }
        self.uses = {draft.name: self.used_by(draft) for draft in drafts}
        servers = (draft for draft in drafts if self.is_web_server(draft) and draft.spec.takes_requests)
        self.upstreams = {name for draft in servers for name in self.uses[draft.name]}

    def named_in(self, texts: Iterable[str]) -> set[str]:
        hosts = ("".join(groups) for text in texts for groups in HOST.findall(text))
        return {self.hosts[host] for host in hosts if host in self.hosts}

    def used_by(self, draft: Draft) -> set[str]:
        entries = (
            self.request.compose["services"][draft.key].get("configs", [])
            if self.is_web_server(draft)
            else []
        )
        contents = (self.request.contents["configs"].get(entry["source"], "") for entry in entries)
        texts = [
            *draft.spec.template.command,
            *(base64.b64decode(data).decode("latin-1") for data in contents),
        ]
        return {*self.needs[draft.name], *self.in_environment[draft.name], *self.named_in(texts)} - {
            draft.name
        }

    def behind(self, draft: Draft) -> frozenset[str]:
        """Returns the servers that a service passes its visitors' requests to, directly or not."""
        if not draft.spec.takes_requests:
            return frozenset()
        names = set(post_order(self.uses, draft.name, set())) - {draft.name}
        if not names and self.is_web_server(draft) and self.is_built(draft):
            # Its image has the configuration, which may name any other service.
            names = {name for name, other in self.drafts.items() if not other.spec.takes_requests}
        return frozenset(name for name in names if self.drafts[name].lifecycle is not Lifecycle.ONE_OFF)

    def role_of(self, draft: Draft) -> Role:
        if draft.lifecycle is Lifecycle.ONE_OFF:
            return Role.OTHER
        is_needed = bool(draft.spec.data) and draft.name in self.needed
        if self.looks_like_database(draft):
            return Role.DATABASE if is_needed else Role.STORE
        if draft.name in self.upstreams or self.needs_a_database(draft):
            return Role.APPLICATION
        if is_needed:
            return Role.DATABASE
        return (
            Role.APPLICATION
            if draft.spec.is_routed or self.is_built(draft) or self.is_web_server(draft)
            else Role.OTHER
        )

    def needs_a_database(self, draft: Draft) -> bool:
        names, named = set(self.needs[draft.name]), self.in_environment[draft.name]
        # An environment that names the service itself is an env file that it shares with its clients.
        if draft.name not in named:
            if any(map(DATABASE_URL.search, draft.spec.template.environment)):
                return True
            names |= named
        # A replica of a database has the same folders as its primary.
        others = (self.drafts[name] for name in names)
        return any(
            self.looks_like_database(other) and not folders_of(other.spec) & folders_of(draft.spec)
            for other in others
            if other.lifecycle is not Lifecycle.ONE_OFF
        )

    def is_built(self, draft: Draft) -> bool:
        return draft.spec.label(IMAGE_LABEL) in self.request.built

    def names_of(self, draft: Draft) -> list[str]:
        """Returns the names of a service and of its image. All built images have the same name."""
        image = re.split("[:@]", draft.spec.label(IMAGE_LABEL).rpartition("/")[2])[0]
        return [draft.key] if self.is_built(draft) else [draft.key, image]

    def is_web_server(self, draft: Draft) -> bool:
        return any(map(WEB_SERVER.search, self.names_of(draft)))

    def looks_like_database(self, draft: Draft) -> bool:
        has_its_folder = any(map(DATABASE_FOLDER.match, folders_of(draft.spec)))
        return has_its_folder or any(map(DATABASE.fullmatch, self.names_of(draft)))


def folders_of(spec: ServiceSpec) -> set[str]:
    return {mount.target for mount in spec.template.mounts if mount.name in spec.data}
