"""Verifies that the URLs of a stack reach its services, and that other stacks' URLs still work."""

import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from functools import partial
from typing import Optional

from checks.proxy import AT_A_TIME, Proxy, RouteProblem, accepts_https, addresses_of
from client.inspect import local_node_id
from deploy.apply.evidence import Finding, findings_of, with_command
from deploy.apply.monitor import Monitor, Watched
from deploy.apply.ports import describe, how_to_bind
from deploy.console import Console
from deploy.model.request import Request
from deploy.plan.operations import Plan
from deploy.plan.traefik_labels import route_id
from deploy.verify.downtime import Downtime
from deploy.verify.statuses import StatusCheck
from deploy.verify.suspects import (
    changed_servers,
    logs_of,
    may_be_starting,
    possible_backends,
    runs_unchanged,
    with_logs,
)
from deploy.verify.waiting import overdue_problems
from model.spec import ServiceSpec
from model.swarm import Availability, Swarm
from model.traefik import Route, is_enabled, routes_of
from model.visible_names import key_of
from shared.progress import WAIT_SECONDS, wait_until
from shared.service_labels import INGRESS_LABEL

CERTIFICATE_SECONDS = 90
# The problems of a site that may still be starting.
SYMPTOMS = {
    RouteProblem.NOT_LISTENING: "nothing listens on its port",
    RouteProblem.BAD_GATEWAY: "the backend does not respond",
    RouteProblem.TIMEOUT: "its requests hang",
}


def timed_problems(proxy: Proxy, downtime: Downtime, routes: Sequence[Route]) -> Mapping[Route, RouteProblem]:
    """Returns the problems of the routes, and adds the failures that visitors see to `downtime`."""

    def problem_of(route: Route) -> Optional[RouteProblem]:
        """Tests a route, and returns any problem. Records downtime if visitors are affected too."""
        sent_at = time.monotonic()
        problem = proxy.problem_of(route)

        # Until the proxy has read the new labels, the old route or the old service may serve the visitors.
        for_visitors = (
            proxy.problem_of(replace(route, token="")) if problem is RouteProblem.NO_ROUTE else problem
        )
        if for_visitors not in (None, RouteProblem.OTHER_SERVICE):
            downtime.add_failure(f"https://{route.url}", sent_at)
        return problem

    with ThreadPoolExecutor(AT_A_TIME) as pool:
        return {route: problem for route, problem in zip(routes, pool.map(problem_of, routes)) if problem}


class RouteCheck:
    """Checks the routes after a deployment. Create this object before changing any service, so that it can
    record which URLs of other stacks were working."""

    def __init__(self, console: Console, request: Request, swarm: Swarm, plan: Plan) -> None:
        """Finds the proxy through which to test the routes, and records which routes of other stacks
        (`neighbours`) work now. `proxy` stays None if there is nothing to test or no proxy is reachable."""
        self.console = console
        self.request = request
        self.swarm = swarm
        self.plan = plan
        self.routes = plan.routes
        # The routes that have failed the deployment, and those whose failure is only a warning.
        self.failed: list[Route] = []
        self.allowed_to_fail: list[Route] = []
        specs = [service.spec for service in plan.services.values()]
        running = swarm.ingress.spec if swarm.ingress else None
        self.proxy: Optional[Proxy] = None
        # When the check of the routes began.
        self.began = 0.0
        self.neighbours: Sequence[Route] = []
        # proxy_sites.py checks a deployment of the proxy itself.
        routed = (spec for spec in specs if is_enabled(spec) and not spec.label(INGRESS_LABEL))
        self.route_ids = tuple(route_id(spec.name) for spec in routed)
        if running and self.route_ids and (via := self.proxy_address(running)) is not None:
            self.proxy = Proxy(running, via)
            self.neighbours = self.working_routes_of_other_stacks(self.proxy)

    def proxy_address(self, running: ServiceSpec) -> Optional[str]:
        """Returns the address at which to test the routes, or an empty string for this manager's proxy. A
        drained manager runs no proxy, and needs another address. Warns and returns None if no proxy is
        reachable."""
        manager = self.swarm.node(local_node_id())
        if not manager or manager.availability is not Availability.DRAIN:
            return ""

        local = Proxy(running)
        node = self.swarm.data_node(self.swarm.services[running.name])
        via = node.address if local.is_direct and node else local.address
        if via and accepts_https(via):
            return via
        self.console.warn(
            "the routes were not tested, because the first manager is drained and cannot reach a proxy."
            " Check the URLs with `digitalocean-swarm status`"
        )
        return None

    def working_routes_of_other_stacks(self, proxy: Proxy) -> Sequence[Route]:
        """Returns the routes of other stacks that work now."""
        leaving = (self.request.name, *self.request.removed_stacks)
        specs = (
            service.spec for service in self.swarm.services.values() if service.spec.stack not in leaving
        )
        routes = [route for spec in specs for route in routes_of(spec)]
        broken = proxy.problems(routes)
        return [route for route in routes if route not in broken]

    def errors(self, monitor: Monitor, statuses: StatusCheck, poll: Callable[[], None]) -> list[Finding]:
        """Waits until each URL reaches its service. Returns an error message for each URL that does not. A
        failure with an excuse, such as a URL that was already failing, is only a warning. Finally checks that
        the URLs of other stacks still work."""
        if self.proxy is None:
            return []

        self.began = time.time()
        timeout_for = partial(self.timeout_for, monitor, statuses)
        progress = partial(self.progress_message, monitor)
        problems = partial(timed_problems, self.proxy, statuses.downtime)
        # Skip the routes that an earlier call has warned of.
        routes = [route for route in self.routes if route not in self.allowed_to_fail]

        for overdue in overdue_problems(self.console, routes, problems, timeout_for, progress, poll):
            excuses = {
                route: self.reason_to_only_warn(statuses, route, problem)
                for route, problem in overdue.items()
            }
            if failed := {route: problem for route, problem in overdue.items() if not excuses[route]}:
                self.console.say(
                    f"waited {time.time() - self.began:.0f} s for the proxy to reach the services"
                )
                return self.record_failures(self.proxy, monitor, failed)

            for route, problem in overdue.items():
                self.console.warn(f"https://{route.url} fails ({SYMPTOMS[problem]}), but {excuses[route]}")
            self.allowed_to_fail += overdue
        return findings_of(self.other_stacks_errors(self.proxy, poll))

    def reason_to_only_warn(self, statuses: StatusCheck, route: Route, problem: RouteProblem) -> str:
        """Returns why a route's problem is only a warning, or an empty string if it fails the deployment."""
        changed = {service.name for service in statuses.changes_behind(route.service)}
        if problem not in SYMPTOMS or (problem is RouteProblem.NOT_LISTENING and route.service in changed):
            return ""
        return statuses.excuse(f"https://{route.url}", route.service)

    def record_failures(
        self, proxy: Proxy, monitor: Monitor, problems: Mapping[Route, RouteProblem]
    ) -> list[Finding]:
        """Records the failed routes, and returns their errors with the logs of the likely causes."""
        self.failed = list(problems)
        errors = [self.explain(proxy, monitor, route, problem) for route, problem in problems.items()]
        servers = [server for pair in problems.items() for server in self.suspected_servers(monitor, *pair)]
        return with_logs(errors, logs_of(self.console, monitor, servers, self.began))

    def progress_message(self, monitor: Monitor, route: Route, problem: RouteProblem, seconds: float) -> str:
        """Returns the progress message for a route that does not work yet."""
        servers = self.suspected_servers(monitor, route, problem)
        names = ", ".join(server.spec.name for server in servers) or route.service
        symptom = SYMPTOMS.get(problem, "the proxy has no route yet")
        symptom = monitor.ports.other_ports.get(route.service, symptom)
        return f"waits for {names} to serve https://{route.url}, for up to {seconds} s: {symptom}"

    def timeout_for(
        self, monitor: Monitor, statuses: StatusCheck, route: Route, problem: RouteProblem
    ) -> float:
        """Returns how many seconds to wait for a route's problem to clear. A server that is bound to the
        wrong address gets no time. A problem that only causes a warning gets a short wait if this deployment
        may repair it, and otherwise none. A server that may still be starting gets the deployment's whole
        timeout."""
        port = monitor.ports.problem_of(route.service)
        if problem is RouteProblem.NOT_LISTENING and port and port.is_permanent:
            return 0
        if self.reason_to_only_warn(statuses, route, problem):
            is_repair = self.suspected_servers(monitor, route, problem) and not statuses.stopped_behind(
                route.service
            )
            return min(self.request.seconds, WAIT_SECONDS) if is_repair else 0
        return self.request.seconds if self.may_be_starting(monitor, route, problem) else WAIT_SECONDS

    def may_be_starting(self, monitor: Monitor, route: Route, problem: RouteProblem) -> bool:
        return problem in SYMPTOMS and may_be_starting(
            self.suspected_servers(monitor, route, problem), self.began
        )

    def suspected_servers(self, monitor: Monitor, route: Route, problem: RouteProblem) -> list[Watched]:
        """Returns the servers that this deployment has changed, and that can cause a route's problem."""
        if problem in (RouteProblem.BAD_GATEWAY, RouteProblem.TIMEOUT):
            return changed_servers(monitor, possible_backends(self.plan, route.service))
        is_involved = problem in SYMPTOMS or monitor.watched[route.service].exits
        return changed_servers(monitor, [self.plan.services[route.service]]) if is_involved else []

    def explain(self, proxy: Proxy, monitor: Monitor, route: Route, problem: RouteProblem) -> Finding:
        """Returns the error and the advice for a route's problem."""
        at = f"services.{key_of(route.service, self.request.name)}"
        port = monitor.ports.problem_of(route.service)
        if problem is RouteProblem.NOT_LISTENING and port and port.socket:
            text = f"https://{route.url} does not reach {at}: {describe(port)}."
            return Finding(text, advice=how_to_bind(port.socket))

        read_log = with_command("For the proxy's log, run:", f"digitalocean-swarm logs {proxy.spec.name}")
        reason, advice = {
            RouteProblem.NO_RESPONSE: ("the proxy does not respond", read_log),
            RouteProblem.NO_ROUTE: ("the proxy has no route for this URL", read_log),
            RouteProblem.OTHER_SERVICE: (
                f"another service answers in place of {at}",
                "Narrow the rule of the other service's router.",
            ),
            RouteProblem.NOT_LISTENING: (
                f"nothing listens on the port in {at}.x-ports",
                "Name the container's port in `x-ports`, and let the program listen on 0.0.0.0.",
            ),
            RouteProblem.BAD_GATEWAY: (f"{at} runs, but responds with 502 or 504", ""),
            RouteProblem.TIMEOUT: (f"the requests to {at} hang", ""),
        }[problem]
        if problem is RouteProblem.NOT_LISTENING and (ports := monitor.ports.other_ports.get(route.service)):
            reason += f": {ports}"
        if self.may_be_starting(monitor, route, problem):
            limit = self.request.setting("timeoutSeconds")
            advice += f" If the program needs longer to start, raise `{limit}`."
        return Finding(f"https://{route.url} does not answer: {reason}", advice=advice.strip())

    def other_stacks_errors(self, proxy: Proxy, poll: Callable[[], None]) -> list[str]:
        """Waits for the other stacks' routes, and returns an error for each that this deployment has
        broken."""

        def problems_of(routes: Sequence[Route]) -> Mapping[Route, RouteProblem]:
            """Tests the routes, and returns only the problems that this deployment has caused."""
            problems = proxy.problems(routes).items()
            return {
                route: problem
                for route, problem in problems
                if self.is_caused_by_deployment(proxy, route, problem)
            }

        progress = f"waits for the proxy to reach the other stacks, for up to {WAIT_SECONDS} s"
        overdue = overdue_problems(
            self.console, self.neighbours, problems_of, lambda *_: WAIT_SECONDS, lambda *_: progress, poll
        )

        return [
            f"https://{route.url} reached {route.service} before this deployment, and no longer does;"
            " check this stack's `x-ports` and the rules of its routers"
            for routes in overdue
            for route in routes
        ]

    def is_caused_by_deployment(self, proxy: Proxy, route: Route, problem: RouteProblem) -> bool:
        """Returns whether this deployment has caused the problem with another stack's route. That stack may
        instead be failing on its own, or be in the middle of a deployment."""
        if problem is RouteProblem.OTHER_SERVICE:
            # Test whether the service that responds instead belongs to this stack.
            to_this_stack = replace(route, ids=self.route_ids)
            return proxy.problem_of(to_this_stack) is not RouteProblem.OTHER_SERVICE

        spec = self.swarm.services[route.service].spec
        return problem is RouteProblem.NO_ROUTE and runs_unchanged(self.console.who, spec)

    def unchecked_notes(self) -> Iterator[str]:
        """Yields a note for each URL that a login or an allow list for all sites hides from the checks."""
        proxy = self.proxy
        if proxy is None or not proxy.has_user_middlewares:
            return

        for route in self.routes:
            if proxy.is_refusal(proxy.visitor(route).visit(route.test_url).last):
                yield (
                    f"https://{route.url} was not checked, because a middleware in `ingress.flags` refuses"
                    " this manager. Checks can bypass only the middlewares of a service's own routers"
                )

    def await_certificates(self, before_poll: Callable[[], None]) -> None:
        """Waits until Traefik has certificates for the host names whose DNS records point to this host."""
        proxy = self.proxy
        if proxy is None:
            return

        hosts = sorted({route.host for route in self.routes}) if proxy.is_direct else []
        lacking = [host for host in hosts if not proxy.certificate(host)]
        expected = [host for host in lacking if proxy.address in addresses_of(host)]

        def have_certificates() -> bool:
            before_poll()
            return all(map(proxy.certificate, expected))

        wait_until(self.console.who, CERTIFICATE_SECONDS, "the certificates", have_certificates)
        for host in (host for host in expected if not proxy.certificate(host)):
            self.console.warn(
                f"{host} has no certificate yet; 'digitalocean-swarm logs {proxy.spec.name}' says why"
            )
