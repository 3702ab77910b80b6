"""The routes that respond with 503 never take requests that a running service has been serving."""

import json
from types import SimpleNamespace

import pytest

from client import maintenance_page, unavailable, update
from client.unavailable import NAME, update_unavailable_routes
from deploy.apply import client
from deploy.plan.operations import Action, ServicePlan
from model.service import Lifecycle
from model.spec import ServiceSpec
from model.traefik import objects_of, priority_of
from shared.service_labels import INGRESS_LABEL


def service(name, priority, replicas=1):
    """All routers match the same request."""
    router = f"traefik.http.routers.{name}"
    labels = {"traefik.enable": "true", f"{router}.rule": "Host(`a`)", f"{router}.priority": str(priority)}
    return {
        "Name": name,
        "Labels": labels,
        "Mode": {"Replicated": {"Replicas": replicas}},
        "TaskTemplate": {"ContainerSpec": {"Image": "app"}},
    }


class Engine:
    def __init__(self):
        self.specs = {"proxy": {"Name": "proxy", "Labels": {INGRESS_LABEL: "direct"}}}
        self.running = set()
        # Every service that could have responded after some write.
        self.seen = set()

    def entry(self, name):
        status = {"RunningTasks": int(name in self.running)}
        return {"ID": name, "Spec": self.specs[name], "Version": {"Index": 1}, "ServiceStatus": status}

    def ask(self, method, path, body=None, _headers=None, **query):
        if path == "/services":
            [label] = json.loads(query["filters"])["label"]
            return [self.entry(name) for name, spec in self.specs.items() if label in spec["Labels"]]
        if method == "GET":
            return self.entry(path.split("/")[2])
        if method == "DELETE":
            del self.specs[path.split("/")[2]]
        else:
            self.specs[body["Name"]] = body
        self.seen |= self.responders()
        return None

    def responders(self):
        """Traefik may pick any of the routers with the highest priority."""
        routers = [
            (priority_of(options), name)
            for name in self.specs.keys() & {NAME, *self.running}
            for key, options in objects_of(ServiceSpec(self.specs[name])).items()
            if key.is_router
        ]
        return {name for priority, name in routers if priority == max(routers)[0]}

    def put(self, spec, is_running=True):
        self.specs[spec["Name"]] = spec
        (self.running.add if is_running else self.running.discard)(spec["Name"])
        update_unavailable_routes("timer")


@pytest.fixture
def engine(monkeypatch):
    made = Engine()
    for module in (maintenance_page, unavailable, update, client):
        monkeypatch.setattr(module, "ask", made.ask)
    made.put(service("web", 10))
    return made


@pytest.mark.parametrize("priority", [11, 50])
def test_a_service_that_has_not_started_takes_no_requests(engine, priority):
    engine.put(service("api", priority), is_running=False)
    assert engine.seen == {"web"}


@pytest.mark.parametrize(("replicas", "responder"), [(1, NAME), (0, "web")])
def test_a_service_that_has_stopped_keeps_its_url_unless_it_is_scaled_to_0(engine, replicas, responder):
    engine.put(service("api", 50))
    engine.put(service("api", 50, replicas), is_running=False)
    assert engine.responders() == {responder}


CHANGES = {
    "update": lambda stack, spec: stack.deploy(ServicePlan(spec, Action.RESTART, Lifecycle.SERVER)),
    "rollback": lambda stack, spec: stack.restore(spec),
    "removal": lambda stack, spec: stack.remove(spec.name),
}


@pytest.mark.parametrize("change", CHANGES)
@pytest.mark.parametrize("priority", [5, 49, 90])
def test_no_step_of_a_change_rejects_requests(engine, change, priority):
    engine.put(service("api", 50))
    stack = client.StackClient(SimpleNamespace(name="shop", registries={}), SimpleNamespace(who="shop"))
    CHANGES[change](stack, ServiceSpec(service("api", priority)))
    assert engine.seen == {"web", "api"}
