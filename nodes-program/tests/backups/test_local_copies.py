"""A copy that is brought up to date equals its source, whatever has happened in between."""

import math
import mmap
import os
import random
import shutil
import stat
import subprocess
import sys
import threading
import time
from contextlib import suppress
from unittest.mock import Mock

import pytest
from helpers.volume_writer import let_files_age

from backups import BackupError, copies, freeze
from backups.copies import FullCopy, PartialCopy
from backups.journal import Journal
from backups.survey import survey

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="the copies need Linux")
NAMES = ["a", "b", "-c", "d\n e", os.fsdecode(b"\xff")]


def deadline():
    return time.monotonic() + 600


def description(root):
    """Returns all that a backup stores about each path."""
    found, links = {}, {}
    for path in [root, *root.rglob("*")]:
        status, name = path.lstat(), str(path.relative_to(root))
        content = (
            path.read_bytes() if stat.S_ISREG(status.st_mode) else path.is_symlink() and os.readlink(path)
        )
        names = os.listxattr(path, follow_symlinks=False)
        links.setdefault(status.st_ino, set()).add(name)
        found[name] = (status.st_mode, status.st_mtime_ns, content, sorted(names), links[status.st_ino])
    return found


def fill(folder, depth):
    """Makes folders whose files differ only in their content."""
    folder.mkdir(parents=True)
    for name in NAMES[:2] if depth else ():
        fill(folder / name, depth - 1)
    for name in NAMES[2:]:
        (folder / name).write_bytes(os.urandom(8))
        os.utime(folder / name, (0, 0))


def change(root, dice):
    paths = sorted(root.rglob("*"))
    path, other = dice.choice(paths), dice.choice(paths)
    new, spare = other.parent / f"new-{dice.random()}", root / "spare"
    changes = [
        lambda: (path.write_bytes(dice.randbytes(8)), os.utime(path, (0, 0))),
        lambda: copies.delete(path),
        lambda: path.rename(new),
        lambda: path.parent == other.parent and (path.rename(spare), other.rename(path), spare.rename(other)),
        lambda: os.link(path, new),
        lambda: path.chmod(0o750),
        lambda: os.setxattr(path, "user.note", b"x"),
        lambda: os.removexattr(path, "user.note"),
        lambda: (copies.delete(path), fill(path, 1)),
        lambda: (copies.delete(path), path.symlink_to("/nowhere/at/all")),
    ]
    # Not each change suits each kind of file.
    with suppress(OSError):
        dice.choice(changes)()


def test_random_changes_reach_the_copy(tmp_path):
    sources = [tmp_path / str(seed) / "_data" for seed in range(40)]
    for source in sources:
        fill(source, 3)
        os.link(source / "a/a/-c", source / "b/link")
        with suppress(OSError):
            os.setxattr(source / "b", "user.note", b"x")
    let_files_age()

    for seed, source in enumerate(sources):
        copy, dice = FullCopy(survey(source), source.parent / "copy"), random.Random(seed)
        copy.fill(deadline())
        for _ in range(2):
            for _ in range(8):
                change(source, dice)
            assert copy.update(deadline()) == ""
            assert description(copy.readable_path()) == description(source), seed


def test_swapped_folders_and_a_mapping_that_has_ended_reach_the_copy(tmp_path):
    source = tmp_path / "_data"
    fill(source, 2)
    with open(source / "-c", "r+b") as file, mmap.mmap(file.fileno(), 0) as mapped:
        mapped[:1] = b"1"
        let_files_age()
        found = survey(source)
        found.open_files.clear()
        copy = FullCopy(found, tmp_path / "copy")
        copy.fill(deadline())
        mapped[:1] = b"2"
    for old, new in ("ac", "ba", "cb"):
        (source / old).rename(source / new)

    assert copy.update(deadline()) == ""
    assert description(copy.readable_path()) == description(source)


def test_a_file_that_was_half_copied_is_copied_again(tmp_path, monkeypatch):
    source, copy_paths = tmp_path / "_data", copies.copy_paths
    fill(source, 1)
    let_files_age()
    copy = FullCopy(survey(source), tmp_path / "copy")

    def fill_the_disk(*args):
        copy_paths(*args)
        os.truncate(copy.readable_path() / "a/-c", 1)
        return "No space left on device"

    with monkeypatch.context() as patch:
        patch.setattr(copies, "copy_paths", fill_the_disk)
        copy.fill(deadline())
    assert copy.update(deadline()) == ""
    assert description(copy.readable_path()) == description(source)


def test_a_folder_that_has_become_a_link_is_not_followed(tmp_path):
    fill(tmp_path / "_data", 1)
    fill(tmp_path / "host", 0)
    shutil.rmtree(tmp_path / "_data/a")
    (tmp_path / "_data/a").symlink_to(tmp_path / "host")

    assert PartialCopy(tmp_path / "_data", tmp_path / "copy", ["_data/a/-c"]).update(deadline()) == ""
    assert not list((tmp_path / "copy").rglob("-c"))


def test_an_update_stops_at_its_deadline(tmp_path):
    fill(tmp_path / "_data", 1)
    with pytest.raises(subprocess.TimeoutExpired):
        FullCopy(survey(tmp_path / "_data"), tmp_path / "copy").fill(-math.inf)


def test_a_disk_that_hangs_does_not_prolong_the_pause(monkeypatch):
    responds, resume = threading.Event(), Mock()
    monkeypatch.setattr(Journal, "save", lambda _: None)
    monkeypatch.setattr(freeze, "resume_containers", resume)
    monkeypatch.setattr(freeze, "STOP_SECONDS", 0)
    try:
        with pytest.raises(BackupError, match="did not respond"):
            freeze.Pause(Journal(), [], [Mock(update=lambda _: responds.wait(600))], 0, "").copy([])
    finally:
        responds.set()
    resume.assert_called_once()
