"""Reads and writes a stack's open attempt, in a config that exists only while the attempt is open.

The `pre_start` hooks that have begun and the URLs that worked are stored in the swarm before anything
changes, so that they survive an interruption and the replacement of a manager.
"""

from collections.abc import Callable, Iterable
from dataclasses import asdict, dataclass

from client.state import State, create_or_update, find_config, remove
from model.spec import ServiceSpec
from release.history import config_name, parse_versions, read_releases
from release.legacy import remove_attempt_files, with_attempt_files
from release.parts import is_same_image
from release.record import NAME_SETS, Attempt, Versions
from shared.engine import Json
from shared.progress import retry
from shared.service_labels import STACK_LABEL, VERSION_LABEL


@dataclass(frozen=True)
class AttemptStore:
    """Stores what a stack's deployments have begun since the last success.

    Write only in the stack's folder, and with its lock. Keyword arguments are fields of `Attempt`."""

    who: str
    stack: str

    def read(self) -> Attempt:
        """Returns what the stack's deployments have begun since the last successful deployment."""
        value = with_attempt_files(retry(self.who, self.state).value)
        return Attempt(
            parse_versions(value.get("attempted", {})),
            attempted_redeploy=value.get("attempted_redeploy", ""),
            **{key: frozenset(value[key]) for key in NAME_SETS},
        )

    def add(self, **names: Iterable[str]) -> None:
        added = {key: list(entries) for key, entries in names.items()}
        self.update(lambda value: {key: sorted({*value[key], *entries}) for key, entries in added.items()})

    def replace(self, **names: Iterable[str]) -> None:
        lists = {key: sorted(entries) for key, entries in names.items()}
        self.update(lambda _: lists)

    def set_attempted(
        self, versions: Versions, steps: Iterable[str] = (), codes: Iterable[str] = (), redeploy: str = ""
    ) -> None:
        """Stores what the current deployment is about to run. If a rollback interrupts the deployment, later
        deployments use this to recognize the same code, and do not deploy it again.

        versions: the new version of each service.
        steps: the names of the one-offs and of the `pre_start` hooks.
        codes: for each of `steps`, a hash of its image, command and configs.
        redeploy: the value of the stack's `redeploy` setting."""
        attempted = {name: asdict(version) for name, version in versions.items()}
        changes = {
            "attempted": attempted,
            "attempted_steps": sorted(steps),
            "attempted_codes": sorted(codes),
            "attempted_redeploy": redeploy,
        }
        self.update(lambda _: changes)

    def state(self) -> State:
        name = config_name("attempt", self.stack)
        return State(name, find_config(name), {STACK_LABEL: self.stack})

    def update(self, changes_of: Callable[[Json], Json]) -> None:
        """Merges the fields that `changes_of` returns into the stored value. Removes the config once all
        fields are empty."""

        def write() -> None:
            """Reads the config, applies the changes, and saves the non-empty fields or removes the config."""
            state = self.state()
            before = with_attempt_files(state.value)
            merged = {**before, **changes_of(before)}
            after = {key: entries for key, entries in merged.items() if entries}
            if after:
                state.write(after)
            elif state.config:
                remove("configs", state.config["ID"])

        create_or_update(self.who, write)
        remove_attempt_files()


def failed_one_offs(who: str, stack: str) -> frozenset[str]:
    """Returns the one-offs of a stack's failed deployments. Unlike `read`, this works in any folder."""
    return frozenset(retry(who, AttemptStore(who, stack).state).value.get("failed_one_offs", ()))


def is_rejected(who: str, one_off: ServiceSpec) -> bool:
    """Returns whether a one-off has the version of a deployment that failed or was rolled back. Always False
    for a job, and for a stack without releases."""
    history = read_releases(who, one_off.stack)
    if not history or one_off.defines_job:
        return False

    live = history[-1]
    # The current release lists the version that each of its one-offs should have.
    if one_off.name in live.steps:
        return live.steps[one_off.name] != one_off.label(VERSION_LABEL)
    # No release lists a one-off without replicas, so check whether its image was rolled back.
    image = one_off.template.image
    if any(
        is_same_image(version.image, image) and not is_same_image(live.versions[name].image, image)
        for name, version in live.hold.versions
    ):
        return True

    # Otherwise, check whether it was rolled back, has failed, or was never confirmed as successful.
    attempt = AttemptStore(who, one_off.stack).read()
    return one_off.name in {*live.hold.steps, *attempt.failed_one_offs, *attempt.unproven}
