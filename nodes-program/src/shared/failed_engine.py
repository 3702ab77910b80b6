"""Ends a script with Docker's own error if Docker's systemd unit has failed."""

from shared.progress import fail

SECONDS = 20
CHECK = '. "$(dirname "$0")/engine.sh" && engine_has_failed && why_engine_failed'


def refuse_failed_engine(who: str) -> None:
    """Call this when the engine does not respond. It does nothing in a command of the CLI, which sends its
    Python modules without engine.sh."""
    path = globals().get("__file__")
    if not path:
        return

    # Most scripts never get here, and a small host is slow to load this module.
    import subprocess

    command = ["timeout", str(SECONDS), "bash", "-c", CHECK, path]
    result = subprocess.run(command, capture_output=True, text=True, errors="replace", check=False)
    if result.returncode == 0:
        error = result.stdout.strip()
        fail(who, f"Docker has failed: {error}. See 'Docker has failed' in docs/troubleshooting.md")
