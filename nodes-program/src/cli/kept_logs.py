"""Each node's part of `logs --since`: sends the lines that it has kept, and that Docker has not sent."""

import gzip
import io
import json
from collections import defaultdict, deque
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from itertools import chain, islice
from typing import BinaryIO, cast

from cli.dialog import Refusal
from cli.log_entries import Entry, entry, exit_with_cli, seconds_of, send, time_text
from logs.store import Origin, Store, files_in, origin_of
from shared.engine import ask

BATCH = 200
# How far the two streams of a file may be out of order.
DISORDER_SECONDS = 5


def kept_logs(
    names: Mapping[str, Sequence[str]],
    tail: str,
    since: float,
    until: str,
    sent: Mapping[str, tuple[Mapping[str, str], int]],
) -> None:
    """Sends the CLI older log lines from this node's log archive. The CLI has already read the lines that
    Docker still has, so those lines are left out. Raises a Refusal if the node has no archive.

    The last message is a summary: when archiving began (`began`), when each service's first archived
    container was created (`first`), until when each service's logs were deleted (`trimmed`), and the stack
    and service names that were found (`known`).

    names: the requested names, under the keys `services`, `stacks` and `unknown`. An unknown name may belong
    to a removed service.
    tail: the most lines for each task, including the lines from Docker, or `all`.
    since: the start of the period, as a Unix time.
    until: the end of the period, as a log timestamp.
    sent: what the CLI has from Docker, by task ID: the timestamp of the oldest line of stdout and of stderr,
    and the number of lines."""
    exit_with_cli()
    info = ask("GET", "/info")
    store = Store(info["DockerRootDir"])
    if not store.began.exists():
        raise Refusal("the node does not keep logs yet. Run `digitalocean-swarm deploy`")

    def is_wanted(origin: Origin) -> bool:
        is_named = origin.service in names["services"] or origin.stack in names["stacks"]
        return is_named or not spellings(origin).isdisjoint(names["unknown"])

    # A file moves through the folders in this order, so none is missed, and none counts twice.
    files: dict[Origin, dict[tuple[int, str], str]] = defaultdict(dict)
    for folder in (store.linked, store.plain, store.compressed):
        for file, status in files_in(folder):
            if is_wanted(origin := origin_of(file)):
                # The key is the modification time, and the name's field that identifies the file.
                files[origin][status.st_mtime_ns, file.name.split(",")[len(origin)]] = file.name

    # Send each task's lines that are older than the lines that Docker has sent.
    for origin, task_files in files.items():
        oldest, count = sent.get(origin.task.rpartition(".")[2], ({}, 0))
        before = {"stdout": until, "stderr": until, **oldest}
        recent = [
            name for (written_at, _), name in sorted(task_files.items()) if written_at / 1e9 >= since - 1
        ]
        task = f"{origin.service}.{origin.task}@{info['Name']}"
        parts = [entries_in(store, name, task, time_text(since), before) for name in recent]
        send_all(chain(*parts) if tail == "all" else last_entries(parts, int(tail) - count))

    # Tell the CLI how far back the archive reaches.
    first_created: dict[str, int] = {}
    for origin in sorted(files, key=lambda origin: int(origin.created)):
        first_created.setdefault(origin.service, int(origin.created))
    trimmed_at = {origin_of(file): status.st_mtime for file, status in files_in(store.trimmed)}
    trimmed = {origin.service: moment for origin, moment in trimmed_at.items() if is_wanted(origin)}
    known_names = {name for origin in (*files, *trimmed_at) for name in spellings(origin)}
    began = store.began.stat().st_mtime
    send(
        {
            "summary": {
                "began": began,
                "first": first_created,
                "trimmed": trimmed,
                "known": sorted(known_names),
            }
        }
    )


def spellings(origin: Origin) -> set[str]:
    """Returns the names by which a user can select a task's log."""
    return {origin.stack, origin.service, origin.service.removeprefix(f"{origin.stack}_")}


def last_entries(parts: list[Iterator[Entry]], count: int) -> Iterator[Entry]:
    """Returns the last `count` entries of consecutive log files, and reads only the files that it needs."""
    last: list[Entry] = []
    while parts and len(last) < count:
        last[:0] = deque(parts.pop(), count - len(last))
    return iter(last)


def send_all(entries: Iterator[Entry]) -> None:
    while batch := list(islice(entries, BATCH)):
        send({"entries": batch})


def open_archived_log(store: Store, name: str) -> BinaryIO:
    """Opens a log file, which may have been moved or compressed since it was listed. Returns an empty stream
    if the file was deleted.

    name: the comma-separated fields that identify the file. A move out of `store.linked` appends a time as a
    further field, so a name without a time is matched as a prefix."""
    has_time = name.count(",") > len(Origin._fields)
    with suppress(FileNotFoundError):
        return (store.linked / name).open("rb")

    for folder in (store.plain, store.compressed):
        file = folder / name if has_time else max(folder.glob(f"{name},*"), default=folder / name)
        with suppress(FileNotFoundError):
            return cast(BinaryIO, gzip.open(file)) if folder == store.compressed else file.open("rb")
    return io.BytesIO()


def entries_in(store: Store, name: str, task: str, since: str, before: Mapping[str, str]) -> Iterator[Entry]:
    """Yields the entries of the log file `name`, from `since` until the time in `before` for each stream.

    The file has Docker's JSON lines. Timestamps are padded to nine decimals, so that they compare as text.
    Reading goes on a little past the end, because stdout and stderr may be out of order."""
    # The CLI gives up on a silent node.
    send({"entries": []})
    end = time_text(seconds_of(min(before.values())) + DISORDER_SECONDS)
    with open_archived_log(store, name) as lines:
        for line in lines:
            try:
                # A power cut leaves zeros, or half a line.
                fields = json.loads(line.rpartition(b"\0")[2])
            except ValueError:
                continue

            seconds, _, decimals = fields["time"].removesuffix("Z").partition(".")
            moment = f"{seconds}.{decimals:0<9}Z"
            if moment > end:
                return
            if since <= moment < before[fields["stream"]]:
                yield entry(moment, task, fields["stream"], fields.get("log", "").encode(errors="replace"))
