"""Decides what a written file is likely to be."""

import re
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
UPLOAD_EXTENSIONS = (
    *(".jpg", ".jpeg", ".png", ".gif", ".webp", ".mp3", ".mp4"),
    *(".pdf", ".csv", ".doc", ".docx", ".xls", ".xlsx", ".pptx", ".odt", ".ods"),
)
CODE_EXTENSIONS = (".css", ".js", ".mjs", ".php", ".py", ".rb")

# The names of files and folders that a program can do without.
EXPENDABLE_NAMES = (
    r"(.*[._-])?(caches?|te?mp)",
    r"logs?|.*\.log(\.\d+)?(\.gz)?",
    r".*\.(pyc|pid|lock)",
    r"__pycache__|node_modules|site-packages|\.npm|\.pki|nssdb",
    r"celerybeat-schedule.*",
)
SYSTEM_FOLDERS = ("/dev", "/proc", "/run", "/sys", "/var/run", "/var/lib/apt", "/var/lib/rpm")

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


def kind_of(path: str, header: bytes) -> Optional[Kind]:
    """Guesses from its name and first bytes whether a file is a database, an upload or code."""
    if DATABASE_HEADER.match(header):
        return Kind.DATABASE
    if UPLOAD_HEADER.match(header) or path.lower().endswith(UPLOAD_EXTENSIONS):
        return Kind.UPLOAD
    return Kind.CODE if path.endswith(CODE_EXTENSIONS) else None
