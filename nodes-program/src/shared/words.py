"""Puts text from users and containers into messages."""

import re
import shlex
import zlib


def on_node(node: str, command: str) -> str:
    """Returns the command with which a user runs a shell command on a node."""
    return f"digitalocean-swarm ssh {node} {shlex.quote(command)}"


def to_file(name: str) -> str:
    """Returns the end of a command that saves its output. A plain redirection would empty the file of an
    earlier attempt, even if the command then fails. components/common/advice.ts has the same function."""
    return f">{name}.part && mv {name}.part {name}"


def file_name(path: str) -> str:
    """Turns a path into a file name that needs no quotes."""
    text = printable(path)
    name = slug(text)[:100]
    # Two paths must not share a file.
    if name.replace("-", "/") != text:
        name += f"-{zlib.crc32(text.encode()):x}"
    return name


def slug(text: str) -> str:
    return re.sub(r"[^\w.-]", "-", text, flags=re.ASCII)


def printable(text: str) -> str:
    """Replaces unprintable characters with `?`. A visitor may have chosen a file's name, which must not start
    a line or control the terminal."""
    return "".join(character if character.isprintable() else "?" for character in text)
