"""A late volume gets the new image's files, with the written ones on top."""

import os
from unittest.mock import Mock

import pytest

from files import FilesError, transfer
from files.rebase import rebase
from model.shadowed import Source


def create(folder, entries):
    """An entry is `file=content` or `link>target`."""
    folder.mkdir()
    for entry in entries.split():
        name, value = entry.replace(">", "=").split("=")
        path = folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        (path.symlink_to if ">" in entry else path.write_text)(value)
        os.utime(path, (0, 0), follow_symlinks=False)
    return folder


def listing(folder):
    return " ".join(
        f"{path.relative_to(folder)}{f'>{path.readlink()}' if path.is_symlink() else f'={path.read_text()}'}"
        for path in sorted(folder.rglob("*"))
        if path.is_symlink() or path.is_file()
    )


# The old image, the container, the new image, and the volume.
CASES = {
    "new files": ("a=1 d/b=1", "a=1 d/b=1", "a=2 d/c=2 e/f=2", "a=2 d/c=2 e/f=2"),
    "written files": ("a=1 d/b=1", "a=w c=w d/b=w", "a=2 c=2", "a=w c=w d/b=w"),
    "deleted files": ("a=1 d/b=1", "", "a=2 d/b=2", ""),
    "written journal": ("db=1", "db=1 db-wal=w", "db=2", "db=1 db-wal=w"),
    "new image's journal": ("db=1", "db=w", "db=2 db-shm=2 db-wal=2", "db=w"),
    "links": ("a>1 b>1", "a>1 b>w", "a>2 b>2", "a>2 b>w"),
    "written link to the host": ("d/a=1", "d>../host", "d/a=2", "d>../host"),
    "images' links to the host": ("d>../host", "d/a=1", "d>../host", "d/a=1"),
    "other types": ("d/a=1 e/a=1 f=1", "d/a=1 e/a=w f=1", "d>x e=2 f/a=2", "d>x e/a=w f/a=2"),
    "inner mount": ("d/mount/a=1", "d/mount/a=1", "d/mount/a=2 d/mount/b=2", "d/mount/a=1"),
}


@pytest.mark.parametrize(("old", "written", "new", "expected"), CASES.values(), ids=list(CASES))
def test_rebase(tmp_path, old, written, new, expected):
    host = create(tmp_path / "host", "a=1")
    copy = create(tmp_path / "copy", written)
    rebase(copy, create(tmp_path / "old", old), create(tmp_path / "new", new), [copy / "d/mount"])
    assert (listing(copy), listing(host)) == (expected, "a=1")


@pytest.fixture
def fill(tmp_path, monkeypatch):
    """Fills `_data` from a stopped container that has the file `a`."""
    note = tmp_path / "note"
    note.touch()
    files = Mock(pid=0, metadata_file=lambda _: note, copied=lambda: note.read_text().split())
    monkeypatch.setattr(transfer, "ContainerFiles", lambda _: files)
    monkeypatch.setattr(transfer, "is_deleted", lambda container: container == "deleted")
    monkeypatch.setattr(transfer, "ask", Mock(return_value={"Mountpoint": tmp_path / "_data"}))
    monkeypatch.setattr(transfer, "copy_folder", lambda _, __, target, ___: (target / "a").write_text("w"))
    monkeypatch.setattr(os, "sync", lambda: None)
    return lambda name: transfer.fill_volume(
        "data", {}, [Source("data", "web", "n0", name, "/d", "/d")], 1, 1
    )


def test_a_copy_may_be_repeated(fill, tmp_path):
    data = create(tmp_path / "_data", "")
    create(tmp_path / "_incoming", "half=1")
    assert (fill("stopped"), fill("stopped"), listing(data)) == (True, True, "a=w")


def test_other_files_in_the_volume_never_count_as_the_copy(fill, tmp_path):
    create(tmp_path / "_data", "other=1")
    for _ in range(2):
        with pytest.raises(FilesError, match="no longer empty"):
            fill("stopped")


def test_a_deleted_container_leaves_no_empty_volume(fill):
    assert not fill("deleted")
    transfer.ask.assert_not_called()
