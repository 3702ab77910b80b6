"""Compares the scripts and styles of a stack's pages before and after a deployment."""

import time
from collections.abc import Callable, Mapping, Sequence

from checks.assets import HOW_TO_RESTORE, MOST_BYTES, PageAssets, is_html, load_assets
from deploy.apply.evidence import Finding
from deploy.apply.monitor import Monitor
from deploy.inspect.urls import Url, for_each
from deploy.plan.operations import Kind
from deploy.verify.statuses import ERROR_SECONDS, StatusCheck, how_to_allow_status
from deploy.verify.waiting import overdue_problems


def assets_of(url: Url) -> PageAssets:
    return load_assets(url.visitor(), url.test_url)


class AssetCheck:
    """Create this object before changing any service, so that it can see which pages load their assets."""

    def __init__(self, statuses: StatusCheck) -> None:
        """Records which pages load their scripts and styles before a deployment with `readinessCheck`."""
        self.statuses = statuses
        self.console = statuses.console
        self.attempt = statuses.attempt
        self.plan = statuses.plan
        # The pages that have failed the deployment.
        self.failed: Mapping[Url, PageAssets] = {}
        # The pages that must keep loading their assets, each with the assets that were already failing.
        self.required: Mapping[str, set[str]] = self.working_pages() if self.is_enabled else {}

    @property
    def is_enabled(self) -> bool:
        return self.statuses.is_strict and self.plan.kind is Kind.UP

    def save_baseline(self) -> None:
        """Stores in the swarm which pages load their assets, for the next deployment if this deployment
        fails."""
        if self.is_enabled:
            self.attempt.replace(pages_with_assets=self.required)

    def working_pages(self) -> Mapping[str, set[str]]:
        """Maps the URL of each page that loads at least half of its assets to the assets that fail."""
        urls = [url for url, page in self.statuses.before.items() if is_html(page)]
        working = {
            url.text: {asset.name for asset in assets.failing}
            for url, assets in for_each(urls, assets_of).items()
            if assets.checked and not assets.mostly_fail
        }

        # A deployment that was interrupted, or was not rolled back, may have broken a page already.
        for text in self.attempt.read().pages_with_assets:
            working.setdefault(text, set())
        return working

    def changed_pages(self) -> list[Url]:
        seen = self.statuses.seen.items()
        return [url for url, page in seen if is_html(page) and self.statuses.changes_behind(url.service)]

    def errors(self, monitor: Monitor, poll: Callable[[], None]) -> list[Finding]:
        """Returns an error for each page whose assets loaded before, and now mostly fail. Call this once all
        tasks are new, because an old task lacks the files that a new page names."""
        timeout = self.statuses.timeouts(monitor, time.time())
        self.failed = self.await_assets(
            [url for url in self.changed_pages() if not url.route.allows_5xx],
            lambda url, assets: max(ERROR_SECONDS, timeout(url, assets.failing[0].status)),
            poll,
        )

        return [
            Finding(
                f"{url.text} {assets.symptom}",
                details=["  The page's scripts and styles worked before this release."],
                advice=f"{HOW_TO_RESTORE}. {how_to_allow_status(url)}.",
                url=url.text,
            )
            for url, assets in self.failed.items()
        ]

    def after_rollback(self, poll: Callable[[], None]) -> Mapping[str, str]:
        """Returns the symptom of each page whose assets the rollback has not brought back, by its URL."""
        self.attempt.replace(pages_with_assets=[])
        urls = [url for url in self.statuses.old if not url.route.allows_5xx]
        failed = self.await_assets(urls, lambda *_: ERROR_SECONDS, poll)
        return {url.text: assets.symptom for url, assets in failed.items()}

    def await_assets(
        self, urls: Sequence[Url], timeout: Callable[[Url, PageAssets], float], poll: Callable[[], None]
    ) -> Mapping[Url, PageAssets]:
        """Waits until the required pages load their assets. Returns the first pages that run out of time."""

        def broken(pending: Sequence[Url]) -> Mapping[Url, PageAssets]:
            """Returns the pages on which most assets fail, including an asset that did not fail before."""
            return {
                url: assets
                for url, assets in for_each(pending, assets_of).items()
                if assets.mostly_fail and {asset.name for asset in assets.failing} - self.required[url.text]
            }

        def progress(url: Url, _: PageAssets, seconds: float) -> str:
            return f"waits for the scripts and styles of {url.text}, for up to {seconds} s"

        required = [url for url in urls if url.text in self.required]
        return next(overdue_problems(self.console, required, broken, timeout, progress, poll), {})

    def report(self) -> None:
        """After a successful deployment, warns of scripts and styles that fail to load or contain a localhost
        address, and of HTML that cannot be parsed. Except after a restart, also clears the stored list of
        pages that worked before."""
        if self.plan.kind is not Kind.RESTART:
            self.attempt.replace(pages_with_assets=[])

        pages = for_each(
            self.changed_pages(), lambda url: load_assets(url.visitor(), url.test_url, MOST_BYTES)
        )
        for url, assets in pages.items():
            if assets.failing and not url.route.allows_5xx:
                self.console.warn(f"{url.text} {assets.symptom}. {HOW_TO_RESTORE}")
            if not assets.is_html_readable:
                self.console.warn(
                    f"the HTML of {url.text} could not be read, so not all scripts and styles were checked"
                )

        # Libraries have such addresses as defaults, so each is named only once.
        checked = (asset for assets in pages.values() for asset in assets.checked)
        addresses = {address for asset in checked for address in asset.local_addresses}
        if new := addresses - self.attempt.read().local_addresses:
            self.console.warn(
                f"the site's scripts or styles name {', '.join(sorted(new)[:3])}. If browsers send"
                " requests to such an address, rebuild the site with its public address"
            )
            self.attempt.add(local_addresses=new)
