"""Compares the statuses of a stack's URLs before and after a deployment."""

import time
from collections.abc import Callable, Collection, Mapping, Sequence
from functools import partial
from typing import Optional

from checks.proxy import PROXY_ERROR, is_proxy_error
from checks.replicas import Probe, statuses_of
from checks.visit import MORE_SAMPLES, NO_PAGE, NO_RESPONSE, SAMPLES, SHORT_SECONDS, Page, samples
from deploy.apply.evidence import Finding, with_command
from deploy.apply.monitor import Monitor
from deploy.console import Console
from deploy.inspect.urls import Url, Urls, for_each
from deploy.plan.databases import is_pulled_database
from deploy.plan.operations import Kind, Plan, ServicePlan
from deploy.verify.downtime import Downtime
from deploy.verify.suspects import (
    changed_servers,
    logs_of,
    may_be_starting,
    possible_backends,
    responding_since,
    with_logs,
)
from deploy.verify.waiting import overdue_problems
from model.traefik import objects_of
from nodes import NodeError
from nodes.call import call_on_node
from nodes.observed import ports_of
from release.attempt import AttemptStore
from shared.progress import WAIT_SECONDS
from shared.service_labels import ALLOW_4XX_LABEL, ALLOW_5XX_LABEL

# With `readinessCheck`: how long servers that respond may do so with an error of their own.
ERROR_SECONDS = 10
# What a server or its proxy responds while it starts. Any other 5xx status is the program's own error.
STARTING_STATUSES = (NO_RESPONSE, 502, 503, 504)


class StatusCheck:
    """Create this object before changing any service, so that it can record which URLs work."""

    def __init__(
        self, console: Console, urls: Urls, plan: Plan, is_takeover: bool, recorded: Collection[str]
    ) -> None:
        """Requests the stack's URLs to see which work before the deployment. `recorded` are the URLs that
        have served a page in the live release. `is_takeover` says that this deployment replaces an
        interrupted deployment."""
        self.console = console
        self.urls = urls
        self.plan = plan
        self.running = urls.swarm.services_of(urls.request.name)
        self.seconds = urls.request.seconds
        # The URLs that have failed the deployment.
        self.failed: Mapping[Url, Page] = {}
        # Where each URL has last led after the change.
        self.seen: dict[Url, Page] = {}
        self.recorded = recorded
        self.is_strict = urls.request.readiness_check
        self.responding: Sequence[Url] = []
        # The URLs that have failed only sometimes. A later check waits for them only if they always fail.
        self.unreliable: set[Url] = set()
        self.downtime = Downtime()

        self.attempt = AttemptStore(console.who, console.stack)
        self.old = urls.before()

        # The URLs that worked before an earlier deployment that failed or was interrupted.
        earlier = self.attempt.read().working_urls
        before = for_each([] if plan.kind is Kind.TAKEOVER else self.old, lambda url: url.usual_page(3))
        self.before = before
        failing = {url.text for url in self.old if url not in before or before[url].fails()}
        self.had_page = {url.text for url, page in before.items() if page.is_successful}
        self.had_page |= earlier.intersection(recorded)
        # The deployment is rolled back if one of these URLs fails.
        self.working = ({url.text for url in self.old} - failing) | (earlier if is_takeover else set())
        self.already_failing = failing - self.working
        # These have failed since an earlier deployment. They fail this one too, but undo none of its repairs.
        self.unrepaired = earlier - self.working
        self.newly_working = self.working - earlier

    def save_baseline(self) -> None:
        """Stores in the swarm which URLs work, for the next deployment if this deployment fails."""
        self.attempt.add(working_urls=self.newly_working)

    def changes_behind(self, front: str) -> list[ServicePlan]:
        """Returns the changed services that may take part in a response of the service `front`."""

        def has_changed(service: ServicePlan) -> bool:
            old = self.running.get(service.name)
            has_new_routing = old is not None and objects_of(old.spec) != objects_of(service.spec)
            return bool(service.spec.replicas) and (service.has_changed or has_new_routing)

        return list(filter(has_changed, possible_backends(self.plan, front)))

    def stopped_behind(self, front: str) -> list[str]:
        """Returns the running services that this deployment scales to 0, and that the public service `front`
        may need for its responses."""
        site = self.plan.services[front]
        # The configuration in an image may name any server, but the release's other changes may be the cause.
        may_need_any_service = not self.changes_behind(front) or not (site.behind or site.has_changed)
        return [
            service.name
            for service in possible_backends(self.plan, front)
            if not service.spec.replicas and (service.name in site.behind or may_need_any_service)
            if service.name in self.running and self.running[service.name].is_running
        ]

    def excuse(self, url: str, front: str) -> str:
        """Returns why the failure of a URL of the service `front` should not cause a rollback. Returns an
        empty string if it should."""
        if stopped := self.stopped_behind(front):
            return f"this release sets `replicas: 0` for {', '.join(stopped)}"
        if url in self.already_failing and not self.plan.services[front].is_unverified:
            return "it was already failing before this release"
        if url in self.working and not self.changes_behind(front):
            return "this release has changed none of the services behind that URL"
        return ""

    def errors(self, monitor: Monitor, poll: Callable[[], None]) -> list[Finding]:
        """Returns an error for each URL that worked before, and keeps failing."""
        urls = [
            url
            for url in self.urls_after_deployment(monitor, self.working)
            if not self.excuse(url.text, url.service)
        ]
        self.responding = urls
        awaited = [url for url in urls if url not in self.unreliable or self.always_fails(url)]
        return self.check(monitor, awaited, poll, "but it worked before this release")

    def always_fails(self, url: Url) -> bool:
        return all(self.fails(url, page) for page in samples(url.visit, MORE_SAMPLES))

    @property
    def fronts_without_backend(self) -> list[str]:
        """The services whose URLs have failed with a status that suggests a missing backend."""
        return [url.service for url, page in self.failed.items() if page.status in STARTING_STATUSES]

    def remaining_errors(self, monitor: Monitor, poll: Callable[[], None]) -> list[Finding]:
        """Returns errors for the URLs that a rollback would not repair: they have failed since an earlier
        deployment, or since the removal of a service. Call this after the clean-up."""
        removed = [name for name in self.plan.removals if self.running[name].is_running]
        texts = self.unrepaired | (self.working if removed else set())
        urls = [
            url for url in self.urls_after_deployment(monitor, texts) if not self.stopped_behind(url.service)
        ]
        why = (
            f"after the removal of {', '.join(removed)}" if removed else "as it has since an earlier release"
        )
        errors = self.check(monitor, urls, poll, why)
        self.attempt.replace(working_urls={url.text for url in self.failed})
        return errors

    def after_rollback(self, poll: Callable[[], None]) -> Mapping[str, str]:
        """Returns the symptom of each URL that worked before the deployment, and fails after its rollback."""
        urls = [url for url in self.old if url.text in self.working]
        failed = self.await_pages(urls, lambda *_: min(self.seconds, WAIT_SECONDS), poll)
        self.attempt.replace(working_urls={*self.unrepaired, *(url.text for url in failed)})
        return {url.text: page.symptom for url, page in failed.items()}

    def still_failing(self, monitor: Monitor) -> list[str]:
        """Returns a line for each URL that failed before, and that this change has not repaired."""
        urls = [
            url
            for url in self.urls_after_deployment(monitor, self.already_failing)
            if self.plan.kind is not Kind.RESTART or self.changes_behind(url.service)
            # An open port that has never responded may not be for HTTP.
            if url.proxy or url.visit().first.status
        ]
        failed = self.await_pages(urls, lambda *_: min(self.seconds, WAIT_SECONDS), monitor.poll)
        return [f"{url.text} still {page.symptom}" for url, page in failed.items()]

    def report_pages(self, monitor: Monitor) -> Mapping[str, bool]:
        """Warns of the URLs that served a page before, and now respond with 400, 403 or 404. Maps each URL
        that has served a page to whether later checks should treat those statuses as failures."""
        urls = self.urls.after(self.plan, monitor.swarm, SHORT_SECONDS)
        self.seen.update(for_each([url for url in urls if url not in self.seen], Url.visit))
        pages = {}
        for url in (url for url in urls if not url.route.allows_4xx):
            page = self.seen[url]
            if page.status in NO_PAGE and url.text in self.had_page:
                self.console.warn(
                    f"{url.text} {page.symptom}, but it showed a page before."
                    f" {how_to_allow_status(url, page)}"
                )
            # A middleware may refuse other addresses than this one.
            if (
                page.is_successful or url.text in {*self.had_page, *self.recorded}
            ) and not url.route.has_middlewares:
                pages[url.text] = self.is_strict and page.status not in NO_PAGE
        return pages

    def urls_after_deployment(self, monitor: Monitor, texts: Collection[str]) -> list[Url]:
        """Returns the URLs among `texts` that the stack still has after the deployment."""
        return [url for url in self.urls.after(self.plan, monitor.swarm) if url.text in texts]

    def fails(self, url: Url, page: Page) -> bool:
        """Returns whether `page`, the result of requesting `url`, counts as a failure. In a deployment with
        `readinessCheck`, 400, 403 and 404 are failures too if the URL served a page before. The service's
        labels can allow either kind of error."""
        if page.status == NO_RESPONSE:
            return not url.route.allows_5xx
        # An older version may not have had the page yet.
        needs_page = self.is_strict and self.plan.kind is Kind.UP and not url.route.allows_4xx
        return page.fails(url.route.allows_5xx, needs_page and url.text in self.had_page)

    def timeouts(
        self, monitor: Monitor, began: float, is_first_task: bool = False
    ) -> Callable[[Url, Optional[int]], float]:
        """Returns a function that says for how many seconds a URL may fail with a status. began: the Unix
        time at which the wait begins. is_first_task: whether each server's first task starts the time."""
        start = time.monotonic()

        def timeout(url: Url, status: Optional[int]) -> float:
            """Returns for how many seconds to tolerate the HTTP `status` from `url`. A server or database
            that may still be starting gets the deployment's whole timeout. Anything else gets a short wait.
            With `readinessCheck`, the wait for an application's error ends at most ERROR_SECONDS after all
            servers began to respond."""
            servers = changed_servers(monitor, possible_backends(self.plan, url.service))
            usual = min(self.seconds, WAIT_SECONDS)
            if status in STARTING_STATUSES:
                return self.seconds if may_be_starting(servers, began) else usual
            # The program's own error can still mean that its database is upgrading its files.
            if may_be_starting([server for server in servers if is_pulled_database(server.plan)], began):
                return self.seconds
            since = responding_since(monitor, servers, url.service, start, is_first_task)
            return (
                usual
                if since is None or not self.is_strict
                else min(usual, round(since + ERROR_SECONDS - start))
            )

        return timeout

    def check(
        self, monitor: Monitor, urls: Sequence[Url], poll: Callable[[], None], why: str
    ) -> list[Finding]:
        """Waits for the URLs, and returns an error with logs for each URL that keeps failing. `why` ends each
        error's sentence."""
        began = time.time()
        start = time.monotonic()
        for_last_task = self.timeouts(monitor, began)
        for_first_task = self.timeouts(monitor, began, is_first_task=True)

        def timeout(url: Url, page: Page) -> float:
            """A later replica gets its own time to warm up only if some request succeeds. Otherwise the first
            replica fails too, although it has had its time."""
            short, long = for_first_task(url, page.status), for_last_task(url, page.status)
            is_overdue = short < long and short <= time.monotonic() - start
            return short if is_overdue and self.always_fails(url) else long

        self.failed = self.await_pages(urls, timeout, poll)

        behind = [service for url in self.failed for service in possible_backends(self.plan, url.service)]
        findings = [
            Finding(f"{url.text} {page.symptom}, {why}", advice=advice_for(url, page), url=url.text)
            for url, page in self.failed.items()
        ]
        return with_logs(findings, logs_of(self.console, monitor, changed_servers(monitor, behind), began))

    def await_pages(
        self, urls: Sequence[Url], timeout_for: Callable[[Url, Page], float], poll: Callable[[], None]
    ) -> Mapping[Url, Page]:
        """Waits until each URL works for several requests in a row. Returns the first URLs that exceed their
        timeout and still fail most requests. A URL that fails only sometimes gets a warning."""
        failed_before: set[Url] = set()

        def failure_of(url: Url) -> Optional[Page]:
            """Requests a URL several times, and returns the first failing result, if any."""
            sent_at = time.monotonic()
            for page in samples(url.visit, MORE_SAMPLES if url in failed_before else SAMPLES):
                self.seen[url] = page
                if self.fails(url, page):
                    failed_before.add(url)
                    self.downtime.add_failure(url.text, sent_at)
                    return page
                sent_at = time.monotonic()
            return None

        def failures(pending: Sequence[Url]) -> Mapping[Url, Page]:
            return {url: page for url, page in for_each(pending, failure_of).items() if page}

        def progress(url: Url, page: Page, seconds: float) -> str:
            return f"waits for {url.text}, for up to {seconds} s: it {page.symptom}"

        for overdue in overdue_problems(self.console, urls, failures, timeout_for, progress, poll):
            usual = for_each(
                list(overdue), lambda url: url.usual_page(2 * MORE_SAMPLES, partial(self.fails, url))
            )
            if failed := {url: page for url, page in usual.items() if self.fails(url, page)}:
                return failed
            self.seen.update(usual)
            self.unreliable.update(overdue)
            for url, page in overdue.items():
                self.console.warn(
                    f"{url.text} works, but sometimes {page.symptom}. `digitalocean-swarm logs"
                    f" {url.service}` may show why"
                )
        return {}

    def failing_applications(self, monitor: Monitor, fronts: Collection[str]) -> set[str]:
        """Returns the services that are known to serve a failing URL, except declared databases. `fronts` are
        the services whose URLs have failed other checks. A changed backend with data counts too if it shares
        files with the URL's service, is built and is the only change, or returns the same error when it is
        requested directly."""
        names = {*fronts, *(url.service for url in self.failed)}
        failing = set(names)
        for front in (self.plan.services[name] for name in names):
            changed = self.changes_behind(front.name)
            for service in (service for service in changed if service.spec.persistent):
                shares_files_with_front = (
                    service.is_application and service.spec.persistent & front.spec.mounted_anywhere
                )
                is_only_cause = service.is_built and len(changed) == 1
                if (
                    shares_files_with_front
                    or is_only_cause
                    or self.backend_returns_same_error(monitor, service.name, front.name)
                ):
                    failing.add(service.name)
        return {name for name in failing if self.plan.services[name].spec.declared_role != "database"}

    def backend_returns_same_error(self, monitor: Monitor, name: str, front: str) -> bool:
        """Returns whether the backend service `name`, when it is requested directly, responds with the same
        5xx status as a failing URL of the public service `front`."""
        # A database with an HTTP port may respond with 503 while it upgrades its files.
        errors = {
            url: page.status
            for url, page in self.failed.items()
            if url.service == front and page.status >= 500 and page.status not in STARTING_STATUSES
        }
        tasks = monitor.services[name].live_tasks if errors and name in monitor.services else []
        task = next((task for task in tasks if ports_of(task)), None)
        if task is None:
            return False

        expected = {
            Probe(task.container_id, port, url.route.url): status
            for port in ports_of(task) or []
            for url, status in errors.items()
        }

        try:
            statuses = call_on_node(task.node_id, partial(statuses_of, list(expected)))
        except NodeError as error:
            self.console.say(f"note: could not check whether {name} causes that error: {error}")
            return False
        return any(statuses.get(probe.key) == status for probe, status in expected.items())


def advice_for(url: Url, page: Page) -> str:
    """Returns advice for a failing URL. An application's 500 gets no advice, because the action is to find
    the error in its log."""
    if url.proxy and is_proxy_error(page.last):
        return with_command(
            f"{PROXY_ERROR}. For the proxy's log, run:", f"digitalocean-swarm logs {url.proxy.spec.name}"
        )
    if page.status in STARTING_STATUSES:
        return (
            "If the server only needs longer to warm up, set its `deploy.update_config.monitor` to that"
            f" time. {how_to_allow_status(url, page)}."
        )
    return "" if page.status == 500 else f"{how_to_allow_status(url, page)}."


def how_to_allow_status(url: Url, page: Optional[Page] = None) -> str:
    label = ALLOW_4XX_LABEL if page and page.status in NO_PAGE else ALLOW_5XX_LABEL
    return f'If this is intended, add `{label}: "{url.key}"` to the `deploy.labels` of {url.service}'
