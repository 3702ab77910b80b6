"""Puts text from users and containers into messages."""

import shlex


def on_node(node: str, command: str) -> str:
    """Returns the command with which a user runs a shell command on a node."""
    return f"digitalocean-swarm ssh {node} {shlex.quote(command)}"


def printable(text: str) -> str:
    """A visitor may have chosen a file's name, which must not start a line or control the terminal."""
    return "".join(character if character.isprintable() else "?" for character in text)
