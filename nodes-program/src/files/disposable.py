"""Lists the files that a program can do without. Any other file that a container has written is data.

There are two lists. A search never looks at `EXPENDABLE_NAMES` and `SYSTEM_FOLDERS`. The entries of the
second list say less, so they give up no file that has the content of a database, a picture or a document. Its
ambiguous entries give up nothing in a place for data: an anonymous volume, or a `USERS_FOLDER`.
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
    r".*\.log\d+|(access|error|debug)[._-]?log([._-]?\d[\d._-]*)?(\.txt)?",
    r"java_pid\d+\.hprof|report\.\d{8}\.[\d.]+\.json",  # what Java and Node.js write when they crash
    r"\.[0-9a-f]{40}-audit\.json",  # winston's list of its rotated logs
    r".*\.trace\.db",  # H2
    # Caches
    r".*\.\w*cache|(.*[._-])?cache\.(json|php|dat|bin|pickle|pkl)|cachedir\.tag",
    r".*\.(afm|ufm)\.(json|php)",  # dompdf's measures of fonts
    r"(counter|gauge_[a-z]+|histogram|summary)_\d+\.db",  # the metrics of Prometheus's client for Python
    # Sessions of PHP, Django and Tomcat
    r"sess_[\w,-]+|sessionid\w{32}|sessions\.ser",
    # Locks, and the signs of life that health checks read
    r"pid|pidfile|lock|lockfile|.*\.lck|lock\.mdb|.*\.lock\.db|.*-shm",
    r"\.?(.*[._-])?(heartbeat|healthy|healthcheck|alive|liveness|readiness)(\.txt)?",
    # Compiled code and installed packages
    r".*\.(pyo|jsc|opcache\.bin|tsbuildinfo)|(package|pnpm)-lock\.(json|yaml)",
    # What shells, editors and database clients leave behind
    r"\.(ba|a|z|da|k)?sh_history|\.(irb|pry|python|node_repl|psql|mysql|mariadb|sqlite|rediscli)[_-]history",
    r"\.?lesshst|\.(dbshell|histfile|viminfo|wget-hsts|rnd|selected_editor)",
    r"\.zcompdump.*|\..*\.sw[a-p]|dead\.letter",
)
AMBIGUOUS_FILES = (
    r".*\.(out|err|stdout|stderr)(\.\d+)?|std(out|err)(\.txt)?",
    r"(log|logfile)([._-]?\d[\d._-]*)?(\.txt)?",
    r"sitemap([._-].*)?\.xml(\.gz)?",
    r"\..*history|known_hosts(\.old)?|\.(bashrc|gitconfig|profile|vimrc)|.*~",
)
# The second list: folders, wherever they are.
DISPOSABLE_FOLDERS = (
    # Laravel's sessions, compiled views and debug bars, and the compiled templates of Smarty and Tomcat
    r"storage/(framework|debugbar|clockwork)|templates_c|work/catalina",
    # The caches and debug bars of HTML Purifier, CodeIgniter and Yii
    r"definitioncache|storage/app/purifier|writable/debugbar|runtime/debug|web/assets/[0-9a-f]{7,8}",
    # The keys of ASP.NET's sessions
    r"\.aspnet",
    # The state of package managers, bundlers, process managers and interactive tools
    r"\.(bun|bundle|cargo|composer|dotnet|gem|java|nuget|pnpm-store|yarn)|go/pkg",
    r"\.(astro|turbo|vite|pm2|mongodb|streamlit|vim|vscode-server)|nltk_data",
    r"\.config/(composer|configstore|fish|go|htop|matplotlib|mc|nextjs-nodejs|procps|psysh)",
    r"\.local/(bin|(share|state)/(composer|fish|gem|irb|mc|nano|nuget|nvim|pnpm|pry))",
)
# The second list: the names of files, by a folder above them.
DISPOSABLE_FILES_BY_FOLDER = {
    r"flask_session": r"[0-9a-f]+",
    r"caddy": r"(autosave|last_clean)\.json",
    # certificates/retry.py writes this file in the ingress's proxy.
    r"dynamic": r"retry\.yaml",
    "|".join(DISPOSABLE_FOLDERS): r".*",
}
# The ambiguous names of files, by the end of their folder's path.
AMBIGUOUS_FILES_BY_FOLDER = {
    # Some libraries sort their sessions into subfolders by the first characters of the ID.
    r"\.?sessions?(/\w{1,2})*": r"[^.]+|.+\.(sess|session)|(\w{16,}|[\w-]{32})\.(json|data)",
    r"pids": r".*",
}
# The second list: first bytes. An entry of nginx's cache has the version of its format, and three times.
CACHE_HEADER = re.compile(rb"\x05\0{7}(.{4}\0{4}){3}", re.DOTALL)
# A program, a library or a core dump is ambiguous.
PROGRAM_HEADER = b"\x7fELF"
# The second list: folders that only the system and its package managers write to.
PROGRAM_FOLDERS = (
    *("/bin/", "/sbin/", "/usr/bin/", "/usr/sbin/", "/usr/local/bin/", "/usr/local/share/man/"),
    *("/etc/apk/", "/lib/apk/", "/usr/lib/apk/", "/etc/apt/", "/var/lib/dpkg/", "/var/lib/ucf/"),
    *("/usr/local/bundle/", "/var/lib/gems/", "/var/lib/php/", "/var/lib/python/", "/var/lib/vim/"),
    *("/var/lib/logrotate/", "/var/lib/pam/", "/var/lib/sudo/", "/var/lib/systemd/", "/var/lock/"),
    # cron mails the output of its jobs.
    *("/var/mail/root", "/var/spool/mail/root"),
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
# The pages that Next.js regenerates, if its `distDir` is not .next. The first group is that folder.
NEXT_PAGE = re.compile(r"(.*)/server/(app/.*\.(html|rsc|meta|body)|pages/.*\.(html|json|meta))")


def is_expendable(name: str) -> bool:
    """Returns whether a file or folder of this name is disposable, whatever it contains."""
    return bool(EXPENDABLE_NAME.fullmatch(name))


def is_disposable(path: str, header: bytes, is_place_for_data: bool) -> bool:
    """Returns whether its path or its first bytes show that a file of no known format is disposable."""
    folder, _, name = path.rpartition("/")
    if disposable_names_in(folder, is_place_for_data).fullmatch(name) or CACHE_HEADER.match(header):
        return True
    return not is_place_for_data and header.startswith(PROGRAM_HEADER)


def is_compiled(script: str) -> bool:
    return bool(COMPILED_CODE.search(script)) and not USERS_FOLDER.search(script)


@lru_cache(maxsize=4096)
def disposable_names_in(folder: str, is_place_for_data: bool) -> "re.Pattern[str]":
    special = [names for pattern, names in FOLDER_PATTERNS if pattern.search(f"{folder}/")]
    if not is_place_for_data:
        special += AMBIGUOUS_FILES
        special += [
            names for end, names in AMBIGUOUS_FILES_BY_FOLDER.items() if re.search(f"(?i)/({end})$", folder)
        ]
    return re.compile("|".join([*special, *DISPOSABLE_FILES]), re.IGNORECASE)
