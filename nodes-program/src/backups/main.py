"""The command line has the node's name, and then `set-up`, `clean-up`, `first`, or nothing to back up all."""

import sys

from backups.runs import back_up_all_data, catch_up, clean_up
from backups.set_up import set_up
from backups.settings import parse_settings
from backups.take import ERRORS
from shared.progress import fail


def main() -> None:
    """Runs the backup action that the command line names after the node's name. The default action backs up
    all of the node's data."""
    node, *action = sys.argv[1:]
    try:
        if action == ["set-up"]:
            set_up(node, parse_settings(sys.stdin.read()))
        elif action == ["clean-up"]:
            clean_up(node)
        elif action == ["first"]:
            catch_up(node)
        else:
            back_up_all_data(node)
    except ERRORS as error:
        fail(node, f"volumeBackups: {error}")
