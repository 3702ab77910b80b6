"""The manager's part of the command `releases`."""

from cli.dialog import COMMAND, reply
from cli.services import on_a_manager
from release.index import list_releases


def releases() -> None:
    with on_a_manager():
        reply({"releases": list_releases(COMMAND)})
