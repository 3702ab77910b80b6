"""Rotations of the join tokens, the unlock key and the root CA. None can be taken back.

The swarm itself keeps the number of each rotation in a label, which is set in the same call that rotates. So
a rotation is made only once, however often it is asked for.
"""

from typing import NamedTuple

from shared.engine import EngineError, Json
from shared.progress import fail, retry, say
from shared.settings import update_swarm
from shared.swarm import labels_of, list_nodes, look_at_swarm


class Rotation(NamedTuple):
    """A kind of rotation: what is rotated, the label that keeps its number, the engine's flag, and the
    argument that asks for it."""

    what: str
    label: str
    flag: str
    argument: str


TOKENS = {
    "worker": Rotation(
        "the worker token", "digitalocean-swarm.worker-token", "rotateWorkerToken", "workerTokenRotation"
    ),
    "manager": Rotation(
        "the manager token", "digitalocean-swarm.manager-token", "rotateManagerToken", "managerTokenRotation"
    ),
}
UNLOCK_KEY = Rotation(
    "the unlock key", "digitalocean-swarm.unlock-key", "rotateManagerUnlockKey", "unlockKeyRotation"
)
# The engine has no flag for this rotation, but a counter in its settings.
ROOT_CA = Rotation("the swarm's root CA", "digitalocean-swarm.root-ca", "", "caRotation")


def recorded(swarm: Json, rotation: Rotation) -> int:
    return int(labels_of(swarm["Spec"]).get(rotation.label, 0))


def with_labels(spec: Json, labels: dict[str, str]) -> Json:
    return {**spec, "Labels": {**labels_of(spec), **labels}}


def is_to_be_made(who: str, swarm: Json, rotation: Rotation, number: int) -> bool:
    """Returns whether the swarm has not had this rotation yet. Fails if it has had a later one.

    Swarms of commit 6a7ebbe have no such labels: the first number that is asked for is taken for the last
    rotation that they had.
    """
    if rotation.label not in labels_of(swarm["Spec"]):
        take_over(who, rotation, number)
        return False
    latest = recorded(swarm, rotation)
    if latest > number:
        fail(
            who,
            f"{rotation.what} was rotated, and a rotation cannot be undone. Set swarm.{rotation.argument}"
            f" back to {latest}, or to a higher number",
        )
    return latest < number


def take_over(who: str, rotation: Rotation, number: int) -> None:
    """Notes a rotation that was made before there were labels for it."""
    if number:
        say(
            who,
            f"{rotation.what} was not rotated, because an earlier version of this package has probably"
            f" applied swarm.{rotation.argument} = {number} already. If you have just raised that number,"
            " raise it again",
        )

    def note() -> None:
        swarm = look_at_swarm()
        update_swarm(swarm, with_labels(swarm["Spec"], {rotation.label: str(number)}))

    retry(who, note)


def make(who: str, rotation: Rotation, number: int) -> Json:
    """Makes a rotation, and returns the swarm. The caller holds the membership lock."""

    def change() -> Json:
        swarm = look_at_swarm()
        # A call that seemed to fail may have made it.
        if recorded(swarm, rotation) < number:
            spec = with_labels(swarm["Spec"], {rotation.label: str(number)})
            # A rotation that somebody began by hand goes on.
            if not rotation.flag and not swarm["RootRotationInProgress"]:
                authority = spec["CAConfig"]
                spec["CAConfig"] = {**authority, "ForceRotate": authority.get("ForceRotate", 0) + 1}
            update_swarm(swarm, spec, **({rotation.flag: "true"} if rotation.flag else {}))
        return look_at_swarm()

    try:
        return retry(who, change)
    except EngineError as error:
        fail(who, f"{rotation.what} could not be rotated: {error}")


def is_over() -> bool:
    return not look_at_swarm()["RootRotationInProgress"]


def only_dead_left() -> bool:
    return all(node["Status"]["State"] == "down" for node in not_renewed())


def not_renewed() -> list[Json]:
    """Returns the nodes whose certificate is not from the new CA, which the swarm shows from the rotation's
    beginning."""
    wanted = look_at_swarm()["TLSInfo"]["CertIssuerPublicKey"]
    return [
        node
        for node in list_nodes()
        if (node["Description"].get("TLSInfo") or {}).get("CertIssuerPublicKey") != wanted
    ]


def waits_for_dead_nodes() -> bool:
    return any(node["Status"]["State"] == "down" for node in not_renewed())
