"""Verifies that the URLs of a stack reach its services, and that other stacks' URLs still work."""

import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Optional

from checks.proxy import Problem, Proxy, addresses_of
from client.inspect import poll_stack
from deploy.apply.monitor import Monitor, Watched
from deploy.apply.report import log_of
from deploy.console import Console
from deploy.model.request import Request
from deploy.plan.operations import Plan
from deploy.plan.traefik_labels import route_id
from model.exposure import key_of
from model.service import Lifecycle
from model.swarm import Availability, Swarm
from model.traefik import Route, is_enabled, routes_of
from shared.engine import ask
from shared.progress import WAIT_SECONDS, retry, wait_until
from shared.service_labels import INGRESS_LABEL

PAUSE_SECONDS = 0.3
CERTIFICATE_SECONDS = 90
# After this long, the progress says what the deployment waits for.
SLOW_SECONDS = 3
# The problems of a site that may still be starting.
SYMPTOMS = {
    Problem.NOT_LISTENING: "nothing listens on its port",
    Problem.BAD_GATEWAY: "the backend does not respond",
    Problem.TIMEOUT: "its requests hang",
}


class RouteCheck:
    """Checks the routes after a deployment. Create this object before changing any service, so that it can
    record which URLs of other stacks were working."""

    def __init__(self, console: Console, request: Request, swarm: Swarm, plan: Plan) -> None:
        self.console = console
        self.request = request
        self.swarm = swarm
        self.routes = plan.routes
        specs = [service.spec for service in plan.services.values()]
        running = swarm.ingress.spec if swarm.ingress else None
        planned = next((spec for spec in specs if spec.label(INGRESS_LABEL)), running)
        self.proxy: Optional[Proxy] = None
        # When the check of the routes began.
        self.began = 0.0
        self.neighbours: Sequence[Route] = []
        self.is_ingress = planned is not running
        self.own_ids = tuple(route_id(spec.name) for spec in specs if is_enabled(spec))
        if running and planned and (self.is_ingress or self.own_ids) and self.has_local_proxy():
            self.proxy = Proxy(planned)
            self.neighbours = self.working_neighbours(Proxy(running))

    def has_local_proxy(self) -> bool:
        info = retry(self.console.who, lambda: ask("GET", "/info"))
        manager = self.swarm.node(info["Swarm"]["NodeID"])
        if manager and manager.availability is Availability.DRAIN:
            self.console.warn("the routes were not tried, as the first manager is drained and has no proxy")
            return False
        return True

    def working_neighbours(self, proxy: Proxy) -> Sequence[Route]:
        leaving = (self.request.name, *self.request.removed_stacks)
        specs = (
            service.spec for service in self.swarm.services.values() if service.spec.stack not in leaving
        )
        routes = [route for spec in specs for route in routes_of(spec)]
        broken = proxy.problems(routes)
        return [route for route in routes if route not in broken]

    def errors(self, monitor: Monitor, before_poll: Callable[[], None]) -> list[str]:
        """Waits until each URL reaches its service. Returns an error message for each URL that does not."""
        if self.proxy is None:
            return []
        start, pending, announced = time.monotonic(), list(self.routes), ""
        self.began = time.time()
        while problems := self.proxy.problems(pending):
            seconds, pending = time.monotonic() - start, list(problems)
            monitor.poll()
            if any(seconds >= self.patience(monitor, route, problems[route]) for route in pending):
                self.console.say(f"waited {seconds:.0f} s for the proxy to reach the services")
                errors = [self.explain(self.proxy, monitor, route, problems[route]) for route in pending]
                return [*errors, *self.logs(monitor, problems)]
            progress = self.progress(monitor, pending[0], problems[pending[0]])
            if seconds > SLOW_SECONDS and progress != announced:
                self.console.say(announced := progress)
            before_poll()
            time.sleep(PAUSE_SECONDS)
        return self.broken_neighbours(self.proxy)

    def progress(self, monitor: Monitor, route: Route, problem: Problem) -> str:
        names = ", ".join(own.spec.name for own in suspects(monitor, route, problem)) or route.service
        symptom = SYMPTOMS.get(problem, "the proxy has no route yet")
        seconds = self.patience(monitor, route, problem)
        return f"waits for {names} to serve https://{route.url}, for up to {seconds} s: {symptom}"

    def patience(self, monitor: Monitor, route: Route, problem: Problem) -> float:
        """Returns how many seconds to wait for a problem to clear. Without a health check, a program that is
        still starting cannot be distinguished from a program that listens on the wrong port."""
        return self.request.seconds if self.may_be_starting(monitor, route, problem) else WAIT_SECONDS

    def may_be_starting(self, monitor: Monitor, route: Route, problem: Problem) -> bool:
        changed = suspects(monitor, route, problem)
        # Earlier exits have been excused, for example because the database was starting.
        if any(task.state_since > self.began for own in changed for task in own.exits.values()):
            return False
        return problem in SYMPTOMS and any(not own.spec.has_health_check for own in changed)

    def logs(self, monitor: Monitor, problems: Mapping[Route, Problem]) -> Iterator[str]:
        found = {own.spec.name: own for pair in problems.items() for own in suspects(monitor, *pair)}
        for name in sorted(found.keys() & monitor.services.keys()):
            exits = [task for task in found[name].exits.values() if task.state_since > self.began]
            for task in (exits or monitor.services[name].live_tasks)[-1:]:
                log = log_of(self.console, task)
                state = f", and has exited ({task.error or 'status 0'})" if exits else ""
                yield f"{name} was updated{state}. Its log {'ends with:' if log else 'is empty.'}"
                yield from log

    def explain(self, proxy: Proxy, monitor: Monitor, route: Route, problem: Problem) -> str:
        at = f"services.{key_of(route.service, self.request.name)}"
        reasons: Mapping[Problem, str] = {
            Problem.NO_ANSWER: f"the proxy gives no answer; see 'docker service ps {proxy.spec.name}'",
            Problem.NO_ROUTE: (
                f"the proxy has no route for this URL; 'docker service logs {proxy.spec.name}' says why"
            ),
            Problem.OTHER_SERVICE: f"another service answers in place of {at}; narrow the rule of its router",
            Problem.NOT_LISTENING: (
                f"nothing listens on the port in {at}.x-ports; name the container's port, and let the program"
                " listen on 0.0.0.0"
            ),
            Problem.BAD_GATEWAY: f"{at} runs, but responds that it does not reach its backend",
            Problem.TIMEOUT: f"the requests to {at} hang",
        }
        is_slow = self.may_be_starting(monitor, route, problem)
        limit = self.request.setting("timeoutSeconds")
        advice = f". If the program needs longer to start, raise `{limit}`" if is_slow else ""
        return f"https://{route.url} does not answer: {reasons[problem]}{advice}"

    def broken_neighbours(self, proxy: Proxy) -> list[str]:
        start, pending = time.monotonic(), self.neighbours
        while pending := [
            route for route, found in proxy.problems(pending).items() if self.is_ours(proxy, route, found)
        ]:
            if time.monotonic() - start >= WAIT_SECONDS:
                self.console.say(f"waited {WAIT_SECONDS} s for the proxy to reach the other stacks")
                break
            time.sleep(PAUSE_SECONDS)
        return [
            f"https://{route.url} has reached {route.service} before this deployment, and no longer does;"
            " check this stack's `x-ports` and the rules of its routers"
            for route in pending
        ]

    def is_ours(self, proxy: Proxy, route: Route, problem: Problem) -> bool:
        """Returns whether this deployment has caused the problem with another stack's route. That stack may
        instead be failing on its own, or be in the middle of a deployment."""
        if problem is Problem.OTHER_SERVICE:
            own = replace(route, ids=self.own_ids)
            return bool(self.own_ids) and proxy.problem_of(own) is not Problem.OTHER_SERVICE
        is_silent = problem in (Problem.NO_ANSWER, Problem.TIMEOUT)
        if problem in (Problem.NOT_LISTENING, Problem.BAD_GATEWAY) or (is_silent and not self.is_ingress):
            return False
        before = self.swarm.services[route.service].spec
        now = poll_stack(self.console.who, before.stack)[0].services.get(route.service)
        return now is not None and now.spec == before and any(task.is_running for task in now.tasks)

    def await_certificates(self) -> None:
        """Waits until Traefik has certificates for the host names whose DNS records point to this host."""
        proxy = self.proxy
        if proxy is None:
            return
        hosts = sorted({route.host for route in self.routes}) if proxy.is_direct else []
        lacking = [host for host in hosts if not proxy.certificate(host)]
        coming = [host for host in lacking if proxy.address in addresses_of(host)]
        wait_until(
            self.console.who,
            CERTIFICATE_SECONDS,
            "the certificates",
            lambda: all(map(proxy.certificate, coming)),
        )
        for host in (host for host in coming if not proxy.certificate(host)):
            self.console.warn(
                f"{host} has no certificate yet; 'docker service logs {proxy.spec.name}' says why"
            )


def suspects(monitor: Monitor, route: Route, problem: Problem) -> list[Watched]:
    """Returns the services of a site that this deployment has changed, and that can cause its problem."""
    front = monitor.watched[route.service]
    names = [route.service]
    if problem in (Problem.BAD_GATEWAY, Problem.TIMEOUT):
        # If the compose file does not say what the backend is, it may be any other service.
        names += sorted(front.plan.behind or monitor.watched.keys() - {route.service})
    site = (monitor.watched[name] for name in names)
    changed = [
        own for own in site if own.plan.action.changes_tasks and own.lifecycle is not Lifecycle.ONE_OFF
    ]
    return changed if problem in SYMPTOMS or front.exits else []
