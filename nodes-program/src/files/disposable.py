"""Lists the files that a program can do without. Any other file that a container has written is data.

There are two lists. A search never looks at `EXPENDABLE_NAMES` and `SYSTEM_FOLDERS`. The entries of the
second list say less, so they give up no file that has the content of a database, a picture or a document.
"""

import re
from functools import lru_cache

# The names of files and folders that are disposable, whatever they contain.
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
    # The profiles of headless browsers, and of IPython, whose history is a database
    r"chromium|google-chrome|\.mozilla|\.pki|nssdb|\.ipython",
)
SYSTEM_FOLDERS = (
    *("/dev", "/proc", "/run", "/sys", "/var/run"),
    # An entrypoint may install packages.
    *("/var/lib/apt", "/var/lib/dnf", "/var/lib/rpm", "/usr/lib/sysimage"),
    *("/usr/share/doc", "/usr/share/icons", "/usr/share/pixmaps"),
    # Debian's nginx buffers requests and responses here.
    "/var/lib/nginx",
)

# The second list: the names of files.
DISPOSABLE_FILES = (
    # Logs
    r".*\.log[._-](.*\.)?(\d+|old|current|txt|jsonl?|gz|bz2|xz|zst|zip)",
    r".*\.(out|err|stdout|stderr)(\.\d+)?|std(out|err)(\.txt)?",
    r"(log|logfile|(access|error|debug)[._-]?log)([._-]?\d[\d._-]*)?(\.txt)?",
    r"\.[0-9a-f]{40}-audit\.json",  # winston's list of its rotated logs
    r".*\.trace\.db",  # H2
    # Caches
    r".*\.\w*cache|(.*[._-])?cache\.(json|php|dat|bin|pickle|pkl)|cachedir\.tag",
    r"sitemap([._-].*)?\.xml(\.gz)?",
    # Sessions of PHP, Django and Tomcat
    r"sess_[\w,-]+|sessionid\w{32}|sessions\.ser",
    # Locks, and the signs of life that health checks read
    r"pid|pidfile|lock|lockfile|.*\.lck|lock\.mdb|.*\.lock\.db|.*-shm",
    r"\.?(.*[._-])?(heartbeat|healthy|healthcheck|alive|liveness|readiness)(\.txt)?",
    # Compiled code and installed packages
    r".*\.(pyo|jsc|opcache\.bin|tsbuildinfo)|(package|pnpm)-lock\.(json|yaml)",
    # What shells, editors and database clients leave behind
    r"\..*history|\.?lesshst|\.(dbshell|histfile|viminfo|wget-hsts|rnd|selected_editor)",
    r"\.zcompdump.*|known_hosts(\.old)?|\..*\.sw[a-p]|.*~",
)
# The second list: folders, wherever they are.
DISPOSABLE_FOLDERS = (
    r"pids",
    # Laravel's sessions, compiled views and debug bars, and the compiled templates of Smarty and Tomcat
    r"storage/(framework|debugbar|clockwork)|templates_c|work/catalina",
    # The state of package managers, bundlers, process managers and interactive tools
    r"\.(bun|bundle|cargo|composer|dotnet|gem|java|nuget|pnpm-store|yarn)|go/pkg",
    r"\.(astro|turbo|vite|pm2|mongodb|vim|vscode-server)",
    r"\.config/(composer|configstore|fish|htop|mc|nextjs-nodejs|procps|psysh)",
    r"\.local/(bin|(share|state)/(composer|fish|gem|irb|mc|nano|nvim|pnpm|pry))",
)
# The second list: the names of files, by a folder above them.
DISPOSABLE_FILES_BY_FOLDER = {
    # A short name such as sessions/keynote.json is no session's ID.
    r"(\.|flask_)?sessions?": r"[^.]+|.+\.(sess|session)|[\w-]{16,}\.(json|data)",
    # The pages that Next.js regenerates, if its `distDir` is not .next
    r"server/app": r".*\.(html|rsc|meta|body)",
    r"server/pages": r".*\.(html|json|meta)",
    r"caddy": r"(autosave|last_clean)\.json",
    # certificates/retry.py writes this file in the ingress's proxy.
    r"dynamic": r"retry\.yaml",
    "|".join(DISPOSABLE_FOLDERS): r".*",
}
# The second list: first bytes.
DISPOSABLE_HEADERS = (
    rb"\x7fELF",  # a program, a library or a core dump
    rb"\x05\0{7}(.{4}\0{4}){3}",  # an entry of nginx's cache: the version of its format, and three times
)
# The second list: folders that only the system and its package managers write to.
PROGRAM_FOLDERS = (
    *("/bin/", "/sbin/", "/usr/bin/", "/usr/sbin/", "/usr/local/bin/", "/usr/local/share/man/"),
    *("/etc/apk/", "/lib/apk/", "/usr/lib/apk/", "/etc/apt/", "/var/lib/dpkg/", "/var/lib/ucf/"),
    *("/usr/local/bundle/", "/var/lib/gems/", "/var/lib/php/", "/var/lib/python/", "/var/lib/vim/"),
    *("/var/lib/logrotate/", "/var/lib/pam/", "/var/lib/sudo/", "/var/lib/systemd/", "/var/lock/"),
)

# dpkg and apk note each installation in these folders.
PACKAGE_DATABASES = ("/var/lib/dpkg", "/lib/apk/db", "/usr/lib/apk/db")
# Their packages have files below these folders. An application may keep its data there too.
PACKAGE_FOLDER = re.compile(r"/(etc|lib|usr(?!/(src|local)/))/")

# A script or style sheet is a compiler's output if its name has a hash, or if it is in such a folder.
COMPILED_CODE = re.compile(
    r"(?!\d{8})[0-9a-f]{8}[^/]*$|/(assets|build|compiled|css|dist|generated|js|static|staticfiles|vendor)/"
)
# That shows nothing in these folders, because applications name their users' files by hashes too.
USERS_FOLDER = re.compile(r"/(attachments|data|media|uploads?)/")

EXPENDABLE_NAME = re.compile("|".join(EXPENDABLE_NAMES), re.IGNORECASE)
FOLDER_PATTERNS = [
    (re.compile(f"/({folder})/", re.IGNORECASE), names)
    for folder, names in DISPOSABLE_FILES_BY_FOLDER.items()
]
DISPOSABLE_HEADER = re.compile(b"|".join(DISPOSABLE_HEADERS), re.DOTALL)


def is_expendable(name: str) -> bool:
    """Returns whether a file or folder of this name is disposable, whatever it contains."""
    return bool(EXPENDABLE_NAME.fullmatch(name))


def is_disposable(path: str, header: bytes) -> bool:
    """Returns whether its path or its first bytes show that a file of no known format is disposable."""
    folder, _, name = path.rpartition("/")
    return bool(disposable_names_in(folder).fullmatch(name) or DISPOSABLE_HEADER.match(header))


def is_compiled(script: str) -> bool:
    return bool(COMPILED_CODE.search(script)) and not USERS_FOLDER.search(script)


@lru_cache(maxsize=4096)
def disposable_names_in(folder: str) -> "re.Pattern[str]":
    special = [names for pattern, names in FOLDER_PATTERNS if pattern.search(f"{folder}/")]
    return re.compile("|".join([*special, *DISPOSABLE_FILES]), re.IGNORECASE)
