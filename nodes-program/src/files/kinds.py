"""Decides what a written file is likely to be."""

import os
import re
from collections.abc import Collection
from enum import Enum
from typing import Optional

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
UPLOAD_EXTENSIONS = (
    *(".jpg", ".jpeg", ".png", ".gif", ".webp", ".mp4", ".pdf", ".csv"),
    *(extension for extensions in UPLOAD_HEADERS_BY_EXTENSION for extension in extensions),
)
CODE_EXTENSIONS = (".css", ".js", ".mjs", ".php", ".py", ".rb")

# The names of files and folders that a program can do without.
EXPENDABLE_NAMES = (
    # Caches
    r"(.*[._-])?caches?([._-]?dir|\.(db|sqlite3?)(-wal|-shm|-journal)?)?",
    r"celerybeat-schedule.*",
    # Logs
    r"logs?|.*\.log([._-][\d._-]+)?(\.gz)?|(access|error)_log|nohup\.out",
    # Temporary files, and uploads in progress
    r"(.*[._-])?te?mp",
    r".*\.(pid|lock|part|partial|filepart|crdownload|upload|uploading)",
    # Compiled files and installed packages
    r".*\.(pyc|class|o|so|beam)|__pycache__|\.next|\.nuxt|\.svelte-kit",
    r"node_modules|(site|dist)-packages|\.?venv|\.npm|\.gradle|\.m2",
    # The profiles of headless browsers
    r"chromium|google-chrome|\.mozilla|\.pki|nssdb",
)
SYSTEM_FOLDERS = (
    *("/dev", "/proc", "/run", "/sys", "/var/run"),
    # An entrypoint may install packages.
    *("/var/lib/apt", "/var/lib/dnf", "/var/lib/rpm", "/usr/lib/sysimage"),
    *("/usr/share/doc", "/usr/share/icons", "/usr/share/pixmaps"),
    # Debian's nginx buffers requests and responses here.
    "/var/lib/nginx",
)

DATABASE_HEADER = re.compile(b"|".join(DATABASE_HEADERS), re.DOTALL)
UPLOAD_HEADER = re.compile(b"|".join(UPLOAD_HEADERS), re.DOTALL)
EXPENDABLE_NAME = re.compile("|".join(EXPENDABLE_NAMES), re.IGNORECASE)


class Kind(Enum):
    DATABASE = "a database"
    UPLOAD = "what look like uploads"
    # Scripts and style sheets. Pictures that were written with them are assets, and no uploads.
    CODE = "code"
    # Any file in an anonymous volume.
    ANONYMOUS = "files in an anonymous volume"


def is_expendable(name: str) -> bool:
    return bool(EXPENDABLE_NAME.fullmatch(name))


def is_database_folder(names: Collection[str]) -> bool:
    return any(all(name in names for name in required) for required in DATABASE_FOLDERS)


def header_of(path: str) -> bytes:
    file = os.open(path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
    try:
        return os.read(file, HEADER_BYTES)
    finally:
        os.close(file)


def has_content_of_upload(path: str, header: bytes) -> bool:
    """Returns whether a file's first bytes are those of a picture, a recording or a document."""
    return bool(UPLOAD_HEADER.match(header)) or any(
        path.lower().endswith(extensions) and re.match(pattern, header)
        for extensions, pattern in UPLOAD_HEADERS_BY_EXTENSION.items()
    )


def kind_of(path: str, header: bytes) -> Optional[Kind]:
    """Guesses from its name and first bytes whether a file is a database, an upload or code."""
    if DATABASE_HEADER.match(header):
        return Kind.DATABASE
    if has_content_of_upload(path, header) or path.lower().endswith(UPLOAD_EXTENSIONS):
        return Kind.UPLOAD
    return Kind.CODE if path.endswith(CODE_EXTENSIONS) else None
