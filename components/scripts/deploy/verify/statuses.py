"""Compares the statuses of a stack's URLs before and after a deployment."""

import time
from collections.abc import Callable, Collection, Mapping, Sequence

from checks.urls import task_status
from client.containers import gateway_addresses, ports_of
from deploy.apply.monitor import Monitor
from deploy.console import Console
from deploy.inspect.urls import NO_RESPONSE, Url, Urls, failures, first_failures
from deploy.plan.operations import Kind, Plan, Role, ServicePlan
from deploy.verify.suspects import changed_servers, logs_of, may_be_behind, may_be_starting
from model.traefik import objects_of
from release.attempt import AttemptStore
from shared.progress import WAIT_SECONDS
from shared.service_labels import ALLOW_5XX_LABEL

PAUSE_SECONDS = 0.5
# After this long, the progress says what the deployment waits for.
SLOW_SECONDS = 3
# What a server or its proxy responds while it starts. Any other 5xx status is the program's own error.
STARTING_STATUSES = (NO_RESPONSE, 502, 503, 504)


class StatusCheck:
    """Create this object before changing any service, so that it can record which URLs work."""

    def __init__(self, console: Console, urls: Urls, plan: Plan, is_takeover: bool) -> None:
        self.console = console
        self.urls = urls
        self.plan = plan
        self.running = urls.swarm.services_of(urls.request.name)
        self.seconds = urls.request.seconds
        # The URLs that have failed the deployment, each with its status.
        self.failed: Mapping[Url, int] = {}
        self.responding: Sequence[Url] = []

        self.attempt = AttemptStore(console.who, console.stack)
        self.old = urls.before()
        earlier = self.attempt.read().working_urls
        failing = {url.text for url in (self.old if plan.kind is Kind.TAKEOVER else first_failures(self.old))}
        # The deployment is rolled back if one of these URLs fails.
        self.working = ({url.text for url in self.old} - failing) | (earlier if is_takeover else set())
        self.already_failing = failing - self.working
        # These have failed since an earlier deployment. They fail this one too, but undo none of its repairs.
        self.unrepaired = earlier - self.working
        self.attempt.add(working_urls=self.working - earlier)

    def changes_behind(self, front: str) -> list[ServicePlan]:
        def has_changed(service: ServicePlan) -> bool:
            old = self.running.get(service.name)
            has_new_routing = old is not None and objects_of(old.spec) != objects_of(service.spec)
            return bool(service.spec.replicas) and (service.has_changed or has_new_routing)

        return list(filter(has_changed, may_be_behind(self.plan, front)))

    def stopped_behind(self, front: str) -> list[str]:
        """Returns the services that this deployment scales to 0, if that can explain a site's failure."""
        site = self.plan.services[front]
        # The configuration in an image may name any server, but the release's other changes may be the cause.
        may_be_any = not self.changes_behind(front) or not (site.behind or site.has_changed)
        return [
            service.name
            for service in may_be_behind(self.plan, front)
            if not service.spec.replicas and (service.name in site.behind or may_be_any)
            if service.name in self.running and self.running[service.name].is_running
        ]

    def excuse(self, url: str, front: str) -> str:
        """Returns why a URL's failure is no reason for a rollback, if there is such a reason."""
        if stopped := self.stopped_behind(front):
            return f"this release sets `replicas: 0` for {', '.join(stopped)}"
        if url in self.already_failing and not self.plan.services[front].is_unproven:
            return "it was already failing before this release"
        if url in self.working and not self.changes_behind(front):
            return "this release has changed nothing behind it"
        return ""

    def errors(self, monitor: Monitor, before_poll: Callable[[], None]) -> list[str]:
        """Returns an error for each URL that worked before, and keeps failing."""
        urls = [url for url in self.planned(monitor, self.working) if not self.excuse(url.text, url.service)]
        self.responding = urls
        return self.check(monitor, urls, before_poll, "but it worked before this release")

    def remaining_errors(self, monitor: Monitor, before_poll: Callable[[], None]) -> list[str]:
        """Checks the URLs for which a rollback is no repair. Call this after the clean-up."""
        removed = [name for name in self.plan.removals if self.running[name].is_running]
        texts = self.unrepaired | (self.working if removed else set())
        urls = [url for url in self.planned(monitor, texts) if not self.stopped_behind(url.service)]
        why = (
            f"after the removal of {', '.join(removed)}" if removed else "as it has since an earlier release"
        )
        errors = self.check(monitor, urls, before_poll, why)
        self.attempt.replace(working_urls={url.text for url in self.failed})
        return errors

    def after_rollback(self, before_poll: Callable[[], None]) -> list[str]:
        """Returns a line for each URL that worked before the deployment, and fails after its rollback."""
        urls = [url for url in self.old if url.text in self.working]
        failed = self.await_statuses(urls, lambda *_: min(self.seconds, WAIT_SECONDS), before_poll)
        self.attempt.replace(working_urls={*self.unrepaired, *(url.text for url in failed)})
        return [f"After the rollback, {url.text} still {symptom(status)}." for url, status in failed.items()]

    def still_failing(self, monitor: Monitor) -> list[str]:
        """Returns a line for each URL that failed before, and that this change has not repaired."""
        urls = self.planned(monitor, self.already_failing)
        found = failures(
            [url for url in urls if self.plan.kind is not Kind.RESTART or self.changes_behind(url.service)]
        )
        # An open port that has never responded may not be for HTTP.
        urls = [
            url for url, status in found.items() if status or self.plan.services[url.service].spec.is_routed
        ]
        failed = self.await_statuses(urls, lambda *_: min(self.seconds, WAIT_SECONDS), monitor.poll)
        return [f"{url.text} still {symptom(status)}" for url, status in failed.items()]

    def planned(self, monitor: Monitor, texts: Collection[str]) -> list[Url]:
        return [url for url in self.urls.after(self.plan, monitor.swarm) if url.text in texts]

    def check(
        self, monitor: Monitor, urls: Sequence[Url], before_poll: Callable[[], None], why: str
    ) -> list[str]:
        began = time.time()

        def patience(url: Url, status: int) -> float:
            servers = changed_servers(monitor, may_be_behind(self.plan, url.service))
            if status not in STARTING_STATUSES:
                # The program's own error can still mean that its database is upgrading its files.
                servers = [server for server in servers if is_pulled_database(server.plan)]
            return self.seconds if may_be_starting(servers, began) else min(self.seconds, WAIT_SECONDS)

        def poll() -> None:
            before_poll()
            monitor.poll()

        self.failed = self.await_statuses(urls, patience, poll)
        behind = [service for url in self.failed for service in may_be_behind(self.plan, url.service)]
        errors = []
        for url, status in self.failed.items():
            label = f'`{ALLOW_5XX_LABEL}: "{url.key}"`'
            errors += [
                f"{url.text} {symptom(status)}, {why}",
                "  If it only needs longer to warm up, give its server a `healthcheck` that waits for that."
                f" If this is intended, add {label} to the `deploy.labels` of {url.service}.",
            ]
        return [*errors, *logs_of(self.console, monitor, changed_servers(monitor, behind), began)]

    def await_statuses(
        self, urls: Sequence[Url], patience: Callable[[Url, int], float], poll: Callable[[], None]
    ) -> Mapping[Url, int]:
        """Waits until each URL has responded with a status below 500. Returns the first that run out of
        time."""
        start, announced = time.monotonic(), ""
        while failed := failures(urls):
            seconds, urls = time.monotonic() - start, list(failed)
            limits = {url: patience(url, status) for url, status in failed.items()}
            if overdue := {url: status for url, status in failed.items() if seconds >= limits[url]}:
                return overdue

            url = urls[0]
            progress = f"waits for {url.text}, for up to {limits[url]} s: it {symptom(failed[url])}"
            if seconds > SLOW_SECONDS and progress != announced:
                self.console.say(announced := progress)
            time.sleep(PAUSE_SECONDS)
            poll()
        return {}

    def failing_applications(self, monitor: Monitor, fronts: Collection[str]) -> set[str]:
        """Returns the services that are known to serve a failing URL. fronts: those of further URLs."""
        names = {*fronts, *(url.service for url in self.failed)}
        found = set(names)
        for front in (self.plan.services[name] for name in names):
            changed = self.changes_behind(front.name)
            for service in (service for service in changed if service.spec.data):
                has_its_files = service.role is Role.APPLICATION and service.spec.data & front.spec.mounted
                is_only_cause = service.is_built and len(changed) == 1
                if has_its_files or is_only_cause or self.repeats_error(monitor, service.name, front.name):
                    found.add(service.name)
        return {name for name in found if self.plan.services[name].spec.declared_role != "database"}

    def repeats_error(self, monitor: Monitor, name: str, front: str) -> bool:
        """Returns whether a service gives the error of a URL of `front` when it is requested directly."""
        # A database with an HTTP port may respond with 503 while it upgrades its files.
        errors = {
            url: status
            for url, status in self.failed.items()
            if url.service == front and status not in STARTING_STATUSES
        }
        addresses = gateway_addresses() if errors and name in monitor.services else {}
        tasks = monitor.services[name].live_tasks if addresses else []
        return any(
            task_status(addresses[task.container_id], port, url.route) == status
            for task in [task for task in tasks if task.container_id in addresses][:1]
            for port in ports_of(task) or []
            for url, status in errors.items()
        )


def is_pulled_database(service: ServicePlan) -> bool:
    return service.role is Role.DATABASE and not service.is_built


def symptom(status: int) -> str:
    return f"responds with {status}" if status else "does not respond"
