"""Changes the objects of a stack through the Engine API."""

from collections.abc import Iterable, Mapping
from functools import partial
from typing import Optional

from client.inspect import list_of_stack
from client.maintenance_page import page_covering
from client.unavailable import before_route_change
from client.update import prepare_rollback, restore_service, update_service
from deploy.console import Console
from deploy.model.logins import auth_header
from deploy.model.request import CONTENT_KINDS, Request
from deploy.plan.operations import Action, Content, ServicePlan
from deploy.plan.outages import with_rollback_order
from model.spec import ServiceSpec
from model.swarm import ContentKind, Network
from release.attempt import AttemptStore
from release.history import protected_configs
from shared.engine import EngineError, Json, ask
from shared.progress import retry, wait_until
from shared.service_labels import CONTENT_KEY_LABEL
from shared.swarm import labels_of

# How long a network may still be in use after its last task has stopped.
NETWORK_SECONDS = 20
BAD_REQUEST, NOT_FOUND = 400, 404


class StackClient:
    def __init__(self, request: Request, console: Console) -> None:
        self.request = request
        self.console = console
        self.who = console.who
        self.attempt = AttemptStore(console.who, request.name)
        self.content_ids: dict[ContentKind, dict[str, str]] = {kind: {} for kind in CONTENT_KINDS}

    def call(
        self, method: str, path: str, body: Optional[Json] = None, headers: Optional[Json] = None
    ) -> Json:
        """Sends a request to the Engine API with retries, and returns the response."""
        return retry(self.who, lambda: ask(method, path, body, headers)) or {}

    def deploy(self, service: ServicePlan) -> None:
        """Creates or updates a service with its complete spec. An update keeps the service's current
        ForceUpdate counter, because a changed counter would restart the tasks."""
        # `rollback` and `restart` reuse the running spec, which may have no rollback order yet.
        spec = self.with_content_ids(with_rollback_order(service.spec))
        login = auth_header(spec.template.image, self.request.registries) if service.gets_login else None

        def with_force_count(current: ServiceSpec) -> ServiceSpec:
            return spec.with_force_count(current.template.force_count + service.is_forced)

        try:
            if service.action is Action.RESTART:
                prepare_rollback(self.who, spec)
            with page_covering(self.who, spec):
                if service.action is Action.CREATE:
                    self.call("POST", "/services/create", spec.body, login)
                else:
                    before_route_change(self.who, spec.name, spec)
                    update_service(self.who, spec.name, with_force_count, login)
        except EngineError as error:
            raise EngineError(error.status, f"Docker refused the stack: {spec.name}: {error}") from error

    def restore(self, spec: ServiceSpec) -> None:
        before_route_change(self.who, spec.name, spec)
        with page_covering(self.who, spec):
            restore_service(self.who, spec)

    def remove(self, name: str) -> None:
        """Removes the service `name`, after preparing the proxy for the loss of the service's routes."""
        if name.startswith(f"{self.request.name}_"):
            self.console.say(f"removes {name}")
        before_route_change(self.who, name, None)
        self.call("DELETE", f"/services/{name}")

    def create_contents(
        self, contents: Iterable[Content], external: Mapping[ContentKind, Mapping[str, str]]
    ) -> None:
        """Creates the configs and secrets in `contents` that do not exist yet, and stores the IDs of all the
        stack's configs and secrets in `content_ids`. `external` has the IDs of those that the compose file
        declares as external, by kind and name."""
        for kind in CONTENT_KINDS:
            existing = list_of_stack(self.who, kind, self.request.name)
            self.content_ids[kind] = {
                **external[kind],
                **{item["Spec"]["Name"]: item["ID"] for item in existing},
            }

        for content in contents:
            if content.name not in self.content_ids[content.kind]:
                created = self.call("POST", f"/{content.kind}/create", {**content.body, "Name": content.name})
                self.content_ids[content.kind][content.name] = created["ID"]

    def with_content_ids(self, spec: ServiceSpec) -> ServiceSpec:
        """Returns the spec with an ID added to each reference to a config or a secret."""
        template = spec.template
        for kind, prefix in zip(CONTENT_KINDS, ("Config", "Secret")):
            references = [
                {f"{prefix}ID": self.content_ids[kind].get(reference[f"{prefix}Name"]), **reference}
                for reference in template.container.get(f"{prefix}s") or []
            ]
            if references:
                template = template.with_container(**{f"{prefix}s": references})
        return spec.with_template(template)

    def remove_unused_contents(self) -> None:
        """Removes the stack's unused configs and secrets. Trying to remove all of them is safe, because the
        swarm refuses to remove any that a service uses. The configs of the last releases stay."""
        protected = {("configs", name) for name in protected_configs(self.who, self.request.name)}
        for kind in CONTENT_KINDS:
            for version in list_of_stack(self.who, kind, self.request.name):
                if (kind, version["Spec"]["Name"]) in protected:
                    continue
                try:
                    if CONTENT_KEY_LABEL in labels_of(version["Spec"]):
                        self.call("DELETE", f"/{kind}/{version['ID']}")
                except EngineError as error:
                    if error.status != BAD_REQUEST:
                        raise

    def create_network(self, network: Network) -> None:
        """Creates a Docker network. Raises EngineError with the network's name if Docker refuses."""
        body = {
            "Name": network.name,
            "CheckDuplicate": True,
            "Driver": network.driver,
            "Options": network.options,
            "Labels": network.labels,
            "Internal": network.is_internal,
            "Attachable": network.is_attachable,
        }
        if network.subnets or network.ipam_driver != "default":
            body["IPAM"] = {
                "Driver": network.ipam_driver,
                "Config": [{"Subnet": cidr} for cidr in network.subnets],
            }

        try:
            self.call("POST", "/networks/create", body)
        except EngineError as error:
            raise EngineError(error.status, f"Docker refused the stack: {network.name}: {error}") from error

    def remove_networks(self, networks: Iterable[Network]) -> None:
        """Removes each network once nothing is attached to it. Skips a network that stays in use."""
        for network in networks:
            what = f"the network {network.name} to be free"
            if wait_until(self.who, NETWORK_SECONDS, what, partial(remove_network, network)):
                self.console.say(f"removed the network {network.name}")


def remove_network(network: Network) -> bool:
    """Removes a network. The engine returns an error while a task or a container is attached to it."""
    try:
        ask("DELETE", f"/networks/{network.id}")
    except EngineError as error:
        if error.status != NOT_FOUND:
            raise
    return True
