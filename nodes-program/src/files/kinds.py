"""Recognizes the formats that get their own advice, and that are data even if a starting container has
written them. disposable.py decides which files are no data."""

import os
import re
from collections.abc import Collection
from enum import Enum

HEADER_BYTES = 32

DATABASE_HEADERS = (
    rb"SQLite format 3\0",
    rb"\x37\x7f\x06[\x82\x83]",  # SQLite's write-ahead log
    rb".{8}DUCK",
    rb"H:2,",
    rb"REDIS\d{4}|VALKEY\d{3}",
    rb"\*2\r\n\$6\r\nSELECT\r\n",  # Redis's append-only file
    rb".{16}\xed\xda\x0c\xed",  # bbolt
    rb".{16}\xde\xc0\xef\xbe",  # LMDB
)
# The suffixes of the files that a database has beside its main file.
JOURNALS = ("-wal", "-journal", ".wal")
# A folder that has all the names of one entry is a database.
DATABASE_FOLDERS = (
    ("PG_VERSION",),
    ("ibdata1",),  # MySQL and MariaDB
    ("WiredTiger",),  # MongoDB
    ("CURRENT", "LOCK"),  # LevelDB and RocksDB
    ("appendonly.aof.manifest",),  # Redis and Valkey
)

# Many frameworks store uploads without an extension. https://mimesniff.spec.whatwg.org has most of these.
UPLOAD_HEADERS = (
    rb"\xff\xd8\xff",  # JPEG
    rb"\x89PNG\r\n",
    rb"GIF8[79]a",
    rb"RIFF.{4}(WEBP|WAVE|AVI )",
    rb".{4}ftyp",  # MP4, HEIC, AVIF
    rb"\x1a\x45\xdf\xa3",  # WebM
    rb"OggS\0",
    rb"%PDF-",
)
# Programs have these formats too, or the first bytes say little, so the extension must agree.
UPLOAD_HEADERS_BY_EXTENSION = {
    (".docx", ".xlsx", ".pptx", ".odt", ".ods"): rb"PK\x03\x04",  # ZIP
    (".doc", ".xls"): rb"\xd0\xcf\x11\xe0",
    (".mp3",): rb"ID3|\xff[\xe0-\xff]",
}
CODE_EXTENSIONS = (".css", ".js", ".mjs", ".php", ".py", ".rb")

DATABASE_HEADER = re.compile(b"|".join(DATABASE_HEADERS), re.DOTALL)
UPLOAD_HEADER = re.compile(b"|".join(UPLOAD_HEADERS), re.DOTALL)
# Most files have none of these formats, and a single match shows that.
KNOWN_HEADER = re.compile(
    b"|".join([*DATABASE_HEADERS, *UPLOAD_HEADERS, *UPLOAD_HEADERS_BY_EXTENSION.values()]), re.DOTALL
)
UPLOAD_EXTENSIONS = tuple(extension for extensions in UPLOAD_HEADERS_BY_EXTENSION for extension in extensions)
DATABASE_MARKERS = frozenset(names[0] for names in DATABASE_FOLDERS)


class Kind(Enum):
    DATABASE = "a database"
    UPLOAD = "what look like uploads"
    # A file of any other format.
    OTHER = "what looks like data"
    # Any file in an anonymous volume.
    ANONYMOUS = "files in an anonymous volume"


def is_database_folder(names: Collection[str]) -> bool:
    return any(all(name in names for name in required) for required in DATABASE_FOLDERS)


def header_of(path: str) -> bytes:
    file = os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
    try:
        return os.read(file, HEADER_BYTES)
    finally:
        os.close(file)


def kind_of(path: str, header: bytes) -> Kind:
    """Returns the kind of a file, from its name and first bytes."""
    if not KNOWN_HEADER.match(header):
        return Kind.OTHER
    if DATABASE_HEADER.match(header):
        return Kind.DATABASE
    if UPLOAD_HEADER.match(header):
        return Kind.UPLOAD

    is_document = any(
        path.lower().endswith(extensions) and re.match(pattern, header)
        for extensions, pattern in UPLOAD_HEADERS_BY_EXTENSION.items()
    )
    return Kind.UPLOAD if is_document else Kind.OTHER
