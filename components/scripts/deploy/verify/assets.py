"""Loads the scripts and styles of a stack's pages, as far as they are on the page's own host."""

import re
import time
from collections.abc import Iterator, Sequence
from dataclasses import replace
from html.parser import HTMLParser
from typing import Optional
from urllib.parse import urljoin

from checks.visit import SHORT_SECONDS, on_same_host
from deploy.apply.client import StackClient
from deploy.inspect.urls import Url, for_each
from shared.words import printable

MOST_ASSETS = 20
MOST_BYTES = 5 * 2**20
LOCALHOST = r"(?:(?:http|ws)s?:)?//(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1\])"


class Assets(HTMLParser):
    def __init__(self, url: str) -> None:
        super().__init__()
        self.base = url
        self.urls: list[str] = []

    def handle_starttag(self, tag: str, attrs: Sequence[tuple[str, Optional[str]]]) -> None:
        values = {name: (value or "").strip() for name, value in attrs}
        is_style = tag == "link" and "stylesheet" in values.get("rel", "").lower().split()
        is_script = tag == "script" and re.search("^$|module|script", values.get("type", ""))
        reference = values.get("src" if is_script else "href")
        if reference and tag == "base":
            self.base = urljoin(self.base, reference)
        elif reference and (is_style or is_script):
            self.urls.append(urljoin(self.base, reference))


def report_assets(client: StackClient, urls: Sequence[Url]) -> None:
    known = client.attempt.read().local_addresses
    found: set[str] = set()
    for url, problems in for_each(urls, lambda url: list(problems_of(url, found))).items():
        if problems:
            more = f" (and {len(problems) - 1} more)" if problems[1:] else ""
            client.console.warn(f"{url.text} loads {printable(problems[0])}{more}")

    # Libraries have such addresses as defaults, so each is named only once.
    if new := found - known:
        client.console.warn(
            f"the site's scripts or styles name {', '.join(sorted(new)[:3])}. If they send requests there,"
            " build them with the public address"
        )
        client.attempt.add(local_addresses=new)


def problems_of(url: Url, local_addresses: set[str]) -> Iterator[str]:
    visitor = replace(url.visitor(), body_bytes=MOST_BYTES)
    page = visitor.visit(url.test_url)
    assets = Assets(page.url)
    try:
        assets.feed(page.last.body.decode(errors="replace"))
    except (AssertionError, NotImplementedError, ValueError):
        yield "HTML that could not be read, so not all its scripts and styles were checked"

    deadline = time.monotonic() + SHORT_SECONDS
    for asset in list(dict.fromkeys(assets.urls))[:MOST_ASSETS]:
        name = asset.partition("?")[0][:200]
        target = on_same_host(page.url, asset)
        if not target and re.match(rf"{LOCALHOST}[:/]", asset):
            yield f"{name}, which is on the visitor's own machine. Give the application its public address"
        elif target and asset.startswith("http:") and page.url.startswith("https:"):
            yield f"{name}, which browsers block on HTTPS. Let the application trust X-Forwarded-Proto"
        elif target and time.monotonic() < deadline:
            loaded = visitor.visit(target)
            text = loaded.last.body.decode(errors="replace")
            if loaded.fails(had_page=True):
                yield f"{name}, which {loaded.symptom}"
            elif loaded.is_shown and re.match(r"\s*<(!doctype|html)", text, re.IGNORECASE):
                yield f"{name}, which responds with an HTML page"
            else:
                local_addresses.update(re.findall(rf"{LOCALHOST}:\d{{2,5}}", text))
