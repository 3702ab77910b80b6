"""Tells the user that a stack is changed behind its maintenance page, and tidies up the page afterwards."""

from collections.abc import Iterator
from contextlib import contextmanager

from client.maintenance_page import stacks_with_page, update_pages
from deploy.console import Console
from shared.engine import EngineError


@contextmanager
def behind_any_page(console: Console) -> Iterator[None]:
    """Run a deployment in this block. Its result does not depend on what follows the block."""
    try:
        yield
    finally:
        try:
            if console.stack in stacks_with_page(console.who):
                update_pages(console.who, finished=console.stack)
                # components/network/maintenance-page.ts has the same words.
                console.warn(
                    f"the maintenance page of {console.stack} is on, so visitors get 503. To bring the site"
                    f" back, run `digitalocean-swarm maintenance-page off {console.stack}`"
                )
        except EngineError as error:
            console.warn(f"could not check whether a maintenance page is on: {error}")
