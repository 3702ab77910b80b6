"""Merges the program's settings into the engine's daemon.json: daemon.py WANTED DAEMON_JSON.

WANTED is a file with "wanted", which overrides the image's settings, and "defaults", which apply if the image
has none of those keys.
Out: "changed" if daemon.json changed.
"""

import json
import os
import sys

# The image store serves plain HTTP on a loopback address. Docker 29.10 exempts that range from TLS only if
# "insecure-registries" is missing: https://github.com/moby/moby/pull/53868
# The range is added here, because a change of the program's settings would restart all running engines.
LOOPBACK = "127.0.0.0/8"


def main(wanted: str, file: str) -> None:
    with open(wanted) as opened:
        program = json.load(opened)
    there = read(file)
    defaults = {} if there and any(key in there for key in program["defaults"]) else program["defaults"]
    merged = {**(there or {}), **defaults, **program["wanted"]}
    if merged.get("live-restore"):
        sys.exit(
            f'{file} in the droplet\'s image turns on "live-restore", with which Docker cannot start in a'
            " swarm. Remove that key from the image, or set `live-restore: false` in `daemon.raw`"
        )
    registries = merged.get("insecure-registries")
    if isinstance(registries, list) and LOOPBACK not in registries:
        merged["insecure-registries"] = [*registries, LOOPBACK]
    if merged != there:
        write(file, merged)
        print("changed")


def read(file: str):
    """Returns the file's settings; None if it is missing or empty."""
    try:
        with open(file) as opened:
            text = opened.read()
        there = json.loads(text) if text.strip() else None
    except FileNotFoundError:
        return None
    except ValueError as error:
        sys.exit(f"{file} in the droplet's image is not valid JSON: {error}")
    if there is not None and not isinstance(there, dict):
        sys.exit(f"{file} in the droplet's image is not a JSON object")
    return there


def write(file: str, content: dict) -> None:
    os.makedirs(os.path.dirname(file), exist_ok=True)
    # Options of log drivers may be secrets. Replaces the file at once, so that nobody reads half of it.
    with open(os.open(f"{file}.new", os.O_CREAT | os.O_WRONLY | os.O_TRUNC, 0o600), "w") as opened:
        json.dump(content, opened, indent=2)
        opened.write("\n")
    os.replace(f"{file}.new", file)


main(*sys.argv[1:])
