"""Ends a repair, on a manager: it has succeeded only if the nodes of each pool can start tasks.

After a new `swarm.reconcile`, each update fails until they can. A recovery with `swarm.generation` only
warns, because one broken node must not keep the swarm's stacks from returning.
"""

from collections.abc import Collection
from pathlib import Path

from repair.probe import run_probes
from shared.listing import hostname_of
from shared.pool import Pool, reconcile_of
from shared.progress import fail, say
from shared.swarm import MEMBERSHIP, name_of

# Has a file for each pool whose repair has not passed yet, with the earlier values of `swarm.reconcile`.
UNVERIFIED = Path(MEMBERSHIP).with_name("unverified-repairs")
NEXT_STEP = (
    "If such a node is a manager, first read 'Restart a manager safely' in docs/operate.md. Reboot the node"
    " with 'digitalocean-swarm ssh NODE sudo reboot'. If that does not help, replace the node: see 'Docker"
    " cannot be repaired' in docs/recovery.md"
)


def note_repair(pool: Pool, generation: int) -> set[str]:
    """Records that `swarm.reconcile` is new, and returns the IDs of the nodes to test even if it is not.
    Call it before the nodes get their labels, and before their dead entries are removed.

    generation: 0 for a pool of workers."""
    former_entries = {hostname_of(node): node for node in pool.others if name_of(node)}
    rejoined = {
        node_id: former_entries[hostname_of(node)]
        for node_id, node in pool.seen.items()
        if not name_of(node) and hostname_of(node) in former_entries
    }
    applied = {reconcile_of(node) for node in [*pool.seen.values(), *rejoined.values()] if name_of(node)}

    record = record_of(pool)
    earlier = set(record.read_text().splitlines()) if record.exists() else set()
    if earlier and pool.reconcile in {"", *earlier}:
        # The user has given the repair up.
        record.unlink()
        return set(pool.nodes)

    if pool.reconcile and applied - {pool.reconcile}:
        UNVERIFIED.mkdir(parents=True, exist_ok=True)
        record.write_text("".join(f"{value}\n" for value in (earlier | applied) - {pool.reconcile}))
    return set(pool.nodes if generation else rejoined)


def verify_repair(pool: Pool, doubtful: Collection[str]) -> None:
    """doubtful: the result of `note_repair`."""
    record = record_of(pool)
    if record.exists():
        if failures := find_failures(pool.name, pool.nodes):
            fail(
                pool.name,
                f"{failures}. {NEXT_STEP}. Then run 'pulumi up' again. To deploy without this repair, set"
                " swarm.reconcile back to its former value",
            )
        record.unlink()
    elif doubtful and (failures := find_failures(pool.name, doubtful)):
        say(pool.name, f"warning: {failures}. {NEXT_STEP}")


def find_failures(who: str, node_ids: Collection[str]) -> str:
    """Returns why nodes cannot start tasks, or an empty string. Warns of nodes that cannot be tested."""
    failures = []
    for probe in run_probes(who, node_ids):
        name = probe.node.name
        if probe.has_started:
            continue
        if probe.obstacle:
            say(
                name,
                f"warning: it is unchecked whether {name} can start tasks, because {probe.obstacle}. Run"
                " 'digitalocean-swarm status' after this update",
            )
        else:
            reason = probe.error or "a test task has not started in time"
            failures.append(f"{name} cannot start tasks: {reason}")
    return "; ".join(failures)


def record_of(pool: Pool) -> Path:
    return UNVERIFIED / f"{pool.role}-{pool.name}"
