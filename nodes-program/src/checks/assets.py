"""Loads the assets of a page: its scripts and styles, as far as they are on the page's host."""

import re
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from html.parser import HTMLParser
from typing import Optional
from urllib.parse import urljoin

from checks.visit import SHORT_SECONDS, Page, Visitor, on_same_host
from shared.service_labels import ASSETS_LABEL
from shared.words import printable

MOST_ASSETS = 20
MOST_BYTES = 5 * 2**20
# Enough of an asset to tell it from an HTML page.
FIRST_BYTES = 512
# As many connections as a browser opens to one host.
AT_A_TIME = 6
LOCALHOST = r"(?:(?:http|ws)s?:)?//(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1\])"
# With this policy, browsers request `http://` addresses by HTTPS.
# https://www.w3.org/TR/upgrade-insecure-requests/
UPGRADE_POLICY = "upgrade-insecure-requests"
HOW_TO_RESTORE = (
    "Check that the image has these files, and that no volume hides them. If they belong to the previous"
    f" release, name their folder in the label `{ASSETS_LABEL}`"
)


@dataclass(frozen=True)
class Asset:
    # The URL without its query, which may have a token.
    name: str
    # Why a browser cannot use the asset. Empty if the asset loads.
    problem: str = ""
    # None if the asset was not requested.
    status: Optional[int] = None
    # The addresses of localhost in the asset's text.
    local_addresses: Sequence[str] = ()


@dataclass(frozen=True)
class PageAssets:
    checked: Sequence[Asset] = ()
    is_html_readable: bool = True

    @property
    def failing(self) -> list[Asset]:
        return [asset for asset in self.checked if asset.problem]

    @property
    def mostly_fail(self) -> bool:
        return 2 * len(self.failing) > len(self.checked)

    @property
    def symptom(self) -> str:
        """Describes the failing assets, as the rest of a sentence that begins with the page's URL. At least
        one asset must be failing."""
        first = self.failing[0]
        return (
            f"fails to load {len(self.failing)} of {len(self.checked)} scripts and styles:"
            f" {first.name} {first.problem}"
        )


class AssetParser(HTMLParser):
    def __init__(self, url: str) -> None:
        super().__init__()
        self.base = url
        self.urls: list[str] = []

    def handle_starttag(self, tag: str, attrs: Sequence[tuple[str, Optional[str]]]) -> None:
        """Collects the URL of a script or a stylesheet, and applies a `<base>` tag to later URLs."""
        values = {name: (value or "").strip() for name, value in attrs}
        is_style = tag == "link" and "stylesheet" in values.get("rel", "").lower().split()
        is_script = tag == "script" and re.search("^$|module|script", values.get("type", ""))
        reference = values.get("src" if is_script else "href")
        if reference and tag == "base":
            self.base = urljoin(self.base, reference)
        elif reference and (is_style or is_script):
            self.urls.append(urljoin(self.base, reference))


def is_html(page: Page) -> bool:
    return page.is_successful and page.last.headers.get_content_type() == "text/html"


def load_assets(visitor: Visitor, url: str, asset_bytes: int = FIRST_BYTES) -> PageAssets:
    """Requests the page at `url`, and then the first `asset_bytes` of each of its assets."""
    visitor = replace(visitor, body_bytes=MOST_BYTES)
    page = visitor.visit(url)
    if not is_html(page):
        return PageAssets()

    html = page.last.body.decode(errors="replace")
    parser = AssetParser(page.url)
    is_html_readable = True
    try:
        parser.feed(html)
    except (AssertionError, NotImplementedError, ValueError):
        is_html_readable = False

    policies = [html, *(page.last.headers.get_all("Content-Security-Policy") or [])]
    blocks_http = page.url.startswith("https:") and not any(UPGRADE_POLICY in text for text in policies)
    deadline = time.monotonic() + SHORT_SECONDS

    def check(address: str) -> Optional[Asset]:
        """Checks one asset. Returns None if the asset is on another host, or if the time is up."""
        name = printable(address.partition("?")[0][:200])
        target = on_same_host(page.url, address)
        if not target and re.match(rf"{LOCALHOST}[:/]", address):
            return Asset(name, "is on the visitor's own machine. Give the application its public address")
        if target and blocks_http and address.startswith("http:"):
            return Asset(name, "is blocked by browsers on HTTPS. Let the application trust X-Forwarded-Proto")
        if not target or time.monotonic() > deadline:
            return None
        asset_visitor = replace(visitor, body_bytes=asset_bytes, cookies=dict(visitor.cookies))
        return asset_from(name, asset_visitor.visit(target))

    with ThreadPoolExecutor(AT_A_TIME) as pool:
        assets = pool.map(check, list(dict.fromkeys(parser.urls))[:MOST_ASSETS])
        return PageAssets([asset for asset in assets if asset], is_html_readable)


def asset_from(name: str, loaded: Page) -> Asset:
    """Returns the result of an asset's request: its problem, or the localhost addresses in its text."""
    text = loaded.last.body.decode(errors="replace")
    if loaded.fails(had_page=True):
        return Asset(name, loaded.symptom, loaded.status)
    if loaded.is_successful and re.match(r"\s*<(!doctype|html)", text, re.IGNORECASE):
        return Asset(name, "responds with an HTML page", loaded.status)
    return Asset(name, "", loaded.status, re.findall(rf"{LOCALHOST}:\d{{2,5}}", text))
