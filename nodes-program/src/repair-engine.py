"""Sets aside the fewest of Docker's files with which the engine works: see repair/__init__.py.

Arguments: the node's name, and Docker's data root. With `--check`, it only says whether it may try.
Out: the name of each replica's newest container. If the engine still fails, the exit status is NO_HELP,
    all files are back in their places, and stdout may have the reason.
"""

import signal
import subprocess
import sys
from contextlib import ExitStack
from pathlib import Path

from repair import RepairError
from repair.containers import (
    Container,
    discard_unstarted_tasks,
    foreign_containers,
    newest_tasks,
    read_containers,
)
from repair.parts import VOLUME_DATABASE, Part, trials
from repair.processes import stop_all, stop_forgotten
from repair.renames import Renames, unmount_containers
from repair.volume_database import describe_volumes, new_database

from shared.progress import fail, say

# shared/engine-repair.sh has the same number.
NO_HELP = 3


def run_function(who: str, name: str) -> bool:
    """Runs a function of shared/engine-repair.sh, and returns whether it has succeeded."""
    script = f"NODE=$0 && . shared/engine-repair.sh && {name}"
    return subprocess.run(["bash", "-c", script, who], stdout=subprocess.DEVNULL, check=False).returncode == 0


def stop_engine(who: str) -> None:
    if not run_function(who, "stop_with_containerd"):
        fail(who, "Docker could not be stopped. See 'journalctl -u docker', then run 'pulumi up' again")


def hides_processes(trial: list[Part]) -> bool:
    return any(part.hides_processes for part in trial)


def end_containers(who: str, root: Path) -> None:
    """Stops and unmounts the containers that have outlived their engine."""
    stop_all(who, root)
    unmount_containers(root)


def set_aside(who: str, root: Path, trial: list[Part], containers: list[Container], renames: Renames) -> None:
    paths = [path for part in trial for path in part.paths]
    database = root / VOLUME_DATABASE
    if hides_processes(trial):
        end_containers(who, root)
    else:
        stop_forgotten(who, root, does_engine_run=False)
    discard_unstarted_tasks(root)

    with ExitStack() as stack:
        # The new database is ready first, so that no interruption leaves the volumes without their options.
        if database in paths:
            rebuilt = stack.enter_context(new_database(who, root, describe_volumes(root, containers)))
            renames.set_aside(database)
            rebuilt.rename(database)
    for path in paths:
        if path != database:
            renames.set_aside(path)


def put_back(who: str, root: Path, trial: list[Part], renames: Renames) -> None:
    stop_engine(who)
    try:
        if renames.paths and hides_processes(trial):
            end_containers(who, root)
        renames.put_back()
    except (RepairError, OSError) as error:
        fail(
            who,
            f"Docker is stopped, and some files that end in {renames.suffix} could not be put back: {error}."
            " Fix that error, remove that suffix from those files, then run 'pulumi up' again",
        )


def helps(who: str, root: Path, trial: list[Part], containers: list[Container]) -> bool:
    """Tries the engine without some parts, and puts those parts back unless the engine works."""
    titles = " and ".join(", ".join(part.title for part in trial).rsplit(", ", 1))
    renames = Renames()
    works = False
    say(who, f"trying Docker without {titles}")
    stop_engine(who)
    try:
        set_aside(who, root, trial, containers, renames)
        works = run_function(who, "starts_and_works")
    finally:
        if not works:
            put_back(who, root, trial, renames)

    if works:
        folders = sorted({path.parent for path in renames.paths})
        kept = " ".join(f"{folder}/*{renames.suffix}" for folder in folders)
        say(who, f"note: Docker works again without {titles}. The former files are kept as {kept}")
    return works


def obstacle(root: Path, containers: list[Container]) -> str:
    """Returns why no file may be set aside on this host, or an empty string."""
    # Docker's unit may name another data root than daemon.json does.
    if not (root / "containers").is_dir():
        return f"{root} does not seem to be Docker's data root"
    foreign = ", ".join(foreign_containers(containers))
    return foreign and f"the host has containers that are not tasks of the swarm: {foreign}"


def main(who: str, root: Path, is_check: bool) -> int:
    containers = read_containers(root)
    reason = obstacle(root, containers)
    if reason or is_check:
        print(reason)
        return NO_HELP if reason else 0

    for trial in trials(root):
        try:
            if helps(who, root, trial, containers):
                print(*newest_tasks(containers))
                return 0
        except (RepairError, OSError) as error:
            reason = str(error)
    discard_unstarted_tasks(root)
    print(reason)
    return NO_HELP


# A time limit or a lost connection must not end the script before it has put the files back.
for ending in (signal.SIGTERM, signal.SIGHUP):
    signal.signal(ending, lambda *_: sys.exit(1))
sys.exit(main(sys.argv[1], Path(sys.argv[2]), "--check" in sys.argv[3:]))
