"""Leads running nodes through a change of their software, a batch at a time: gives the nodes that are done
their tasks back, and drains the next ones. Runs on the control endpoint.

In: cluster: the swarm's ID. names: the nodes of the next batch, as words; empty at the end. version: the
    engine's version, or "any" to keep it. daemon, maintenance: another word than the last time asks for other
    settings of the engine, or for a maintenance; empty for none. ready_seconds: for a node to come back.
    drain_seconds: for its tasks to stop, and as long again to run elsewhere. pool: that of the batch.
    pool_daemons: the words of pools that have settings of their own, in place of daemon.
"""

import json
from typing import Optional

from checks.rejoin import await_rejoin
from checks.sites import await_urls, working_urls
from client.inspect import inspect_nodes, inspect_quorum, inspect_swarm
from data.pins import announce_drains, require_pins
from drain.prepare import prepare_drain
from drain.tasks import engine_clients, global_services, incomplete_services, left_worse_off, running_counts
from drain.tasks import await_report, runs_nothing
from drain.written_files import save_files_on
from model.quorum import REMOVE_VOTER
from model.swarm import Swarm
from shared.earlier_runs import replace_earlier_runs
from shared.engine import Json
from shared.listing import is_ready, reachability
from shared.ports import GOSSIP_PORT, answers
from shared.progress import WAIT_SECONDS, fail, retry, run_step, say, wait_until
from shared.settings import label_swarm
from shared.swarm import AVAILABILITY_LABEL, DAEMON_LABEL, MAINTENANCE_LABEL, change_node, is_manager
from shared.swarm import labels_of, list_nodes, look_at_node, look_at_swarm, membership_lock, name_of
from shared.swarm import POOL_DAEMON_LABEL, require_manager_of, update_node, without_label

# On a node that is drained for a change: what it gets back, which services lacked replicas before, and which
# URLs worked.
ROLLOUT_LABEL = "digitalocean-swarm.rollout"


def main(
    node: str,
    cluster: str,
    version: str,
    maintenance: str,
    names: str,
    ready_seconds: int,
    drain_seconds: int,
    daemon: str = "",
    pool: str = "",
    pool_daemons: Optional[Json] = None,
) -> None:
    replace_earlier_runs(node, "rollout")
    if not wait_until(node, WAIT_SECONDS // 4, "this host to be a manager", look_at_swarm):
        # This very host may have been changed last.
        wait_until(node, ready_seconds, "this host to be a manager again", look_at_swarm)
    swarm = require_manager_of(node, cluster)
    noted = labels_of(swarm["Spec"])
    own = {POOL_DAEMON_LABEL + name: word for name, word in (pool_daemons or {}).items()}
    # A pool that no longer has settings of its own keeps its label until the rollout has ended.
    former = [label for label in noted if label.startswith(POOL_DAEMON_LABEL) and label not in own]
    label = POOL_DAEMON_LABEL + pool if POOL_DAEMON_LABEL + pool in [*own, *former] else DAEMON_LABEL
    words = {label: own.get(label, daemon), MAINTENANCE_LABEL: maintenance, **({} if names else own)}
    others = {label: word for label, word in words.items() if word != noted.get(label, "")}
    is_asked_for = any(others.values())
    with membership_lock(node):
        batch = [one for one in latest(names.split()) if is_asked_for or needs_engine(one, version)]
        for one in batch:
            refuse_downgrade(one, version)
        if any(drops_old_clients(one, version) for one in batch):
            warn_of_clients(node, version)
        ids = [one["ID"] for one in batch]
        changed = [one for one in list_nodes() if ROLLOUT_LABEL in labels_of(one["Spec"])]
        settings = " ".join([daemon, *sorted(own.values())])
        done = [one for one in changed if one["ID"] not in ids]
        # Other settings may be what repairs these nodes, so their services are awaited after their own turn.
        outdated = [one for one in done if names and kept_of(one).get("settings", settings) != settings]
        for one in outdated:
            give_back(one, ready_seconds)
        take_back([one for one in done if one not in outdated], ready_seconds, drain_seconds, settings)
        if batch:
            pinned = require_pins(node)
            if not changed:
                announce_drains(node, pinned)
        for one in batch:
            drain(one, drain_seconds, {"settings": settings, "isForSettings": label in others})
        # Forgets the last change while this one runs. Some hosts have had this one by now: if somebody asks
        # for the last one again, they need it again.
        if is_asked_for and batch and any(noted.get(one, one in own) for one in others):
            label_swarm(node, dict.fromkeys(others, ""))
        # An empty word is noted, too: nodes that join while it is empty have not had the last change.
        if (others or former) and not names:
            label_swarm(node, {**dict.fromkeys(former), **others})


def latest(names: list[str]) -> list[Json]:
    """Returns the newest node of each name: the predecessor of a node that was replaced may still be
    there."""
    nodes = sorted(list_nodes(), key=lambda one: str(one["CreatedAt"]))
    return list({name_of(one): one for one in nodes if name_of(one) in names}.values())


def engine_of(node: Json) -> str:
    """Returns 28.5.1 for 28.5.1+dfsg1."""
    return str(node["Description"]["Engine"]["EngineVersion"]).partition("+")[0]


def needs_engine(node: Json, version: str) -> bool:
    return version not in ("any", engine_of(node))


def parts(version: str) -> list[int]:
    return [int(part) for part in version.split(".") if part.isdigit()]


def drops_old_clients(node: Json, version: str) -> bool:
    """Returns whether a node changes to Docker 29.0, 29.1 or 29.2. These refuse clients of an API before
    1.44, which Docker 25 brought: https://docs.docker.com/engine/release-notes/29/"""
    return version != "any" and parts(engine_of(node)) < [29] <= parts(version) < [29, 3]


def warn_of_clients(who: str, version: str) -> None:
    clients = engine_clients(inspect_swarm(who))
    if clients:
        say(
            who,
            f"warning: Docker {version} rejects clients older than Docker 25. These services use the Docker"
            f" socket: {', '.join(clients)}. Check their logs after the update",
        )


def refuse_downgrade(node: Json, version: str) -> None:
    if version != "any" and parts(engine_of(node)) > parts(version):
        fail(
            name_of(node),
            f"has Docker {engine_of(node)}, and dockerVersion asks for {version}. No node was downgraded,"
            " because an older Docker may be unable to read the data of a newer Docker. Set dockerVersion"
            " to the running version or a later version",
        )


def drain(node: Json, seconds: int, purpose: Json) -> None:
    """Drains a node. Returns when nothing runs on it and no service is worse off; otherwise gives it its
    tasks back and fails. purpose: what the node's label notes about the engines' settings."""
    name, node_id = name_of(node), node["ID"]
    if not is_ready(node):
        await_report(name, node_id)
        node = look_at_node(node_id) or node
    if not is_ready(node):
        fail(
            name,
            f"is {node['Status']['State']} in the swarm, so its host is not updated, and neither are the"
            " remaining hosts. Bring the node back, replace it, or remove it from its pool. Then run"
            " 'pulumi up' again",
        )
    if is_manager(node):
        require_all_managers(name)
    if errors := save_files_on(name, node_id):
        give_up(node, "\n".join(["not all files outside volumes could be saved:", *errors, "Fix that"]))
    reasons = prepare_drain(name, [node_id], seconds)
    if reasons:
        give_up(node, f"{'; '.join(reasons)}. Fix that")
    swarm = inspect_swarm(name)
    first = first_look(swarm, node_id)

    def change() -> Json:
        seen = look_at_node(node_id)
        if not seen:
            fail(name, "was removed from the swarm meanwhile")
        spec = seen["Spec"]
        labels = labels_of(spec)
        # An earlier run may have drained the node already.
        kept = kept_of(seen) if ROLLOUT_LABEL in labels else first
        if ROLLOUT_LABEL in labels and spec["Availability"] == "drain":
            if kept.get("settings", purpose["settings"]) != purpose["settings"]:
                noted = {**labels, ROLLOUT_LABEL: json.dumps({**kept, **purpose})}
                update_node(seen, {**spec, "Labels": noted})
            return kept
        # The node may have been given tasks again since, by the program or by hand.
        kept = {
            **kept,
            **purpose,
            "running": running_counts(swarm, node_id),
            "availability": spec["Availability"],
            "given": labels.get(AVAILABILITY_LABEL, ""),
        }
        labels = {**labels, ROLLOUT_LABEL: json.dumps(kept)}
        update_node(seen, {**spec, "Availability": "drain", "Labels": labels})
        say(name, "is drained")
        return kept

    before = retry(name, change).get("running", {})
    if not wait_until(name, seconds, "its tasks to stop", lambda: runs_nothing(name, node_id)):
        give_up(
            node,
            f"the node still runs tasks {seconds} s after it was drained. Stop those tasks, or raise"
            " timeouts.drain",
        )
    lost = left_worse_off(name, node_id, before, seconds, comes_back=True)
    if lost:
        give_up(node, f"services have lost tasks without this node: {'; '.join(lost)}. Fix that")


def first_look(swarm: Swarm, node_id: str) -> Json:
    """Returns what must be as before when the node is back."""
    return {
        "lacking": sorted(incomplete_services(swarm)),
        "global": sorted(service for service, here in global_services(swarm, node_id).items() if here),
        "urls": working_urls(swarm),
    }


def give_up(node: Json, reason: str) -> None:
    """Gives a node that cannot be spared its tasks back, and fails."""
    change_node(name_of(node), node["ID"], lambda spec: without_label(given_back(spec), ROLLOUT_LABEL))
    fail(
        name_of(node),
        f"its host is not updated, and neither are the remaining hosts, because {reason}, then run 'pulumi"
        " up' again",
    )


def take_back(nodes: list[Json], ready_seconds: int, drain_seconds: int, settings: str) -> None:
    """Gives nodes that were changed their availability back when they are healthy members again, and waits
    until their services run again. Until then the nodes keep their label, so that the next update waits for
    the same."""
    for node in nodes:
        give_back(node, ready_seconds)
    # The nodes of a batch are drained one after the other. A service that lacked replicas only at a later
    # drain may have lost them by an earlier one, so this waits for it, too.
    lacking = set.intersection(*(set(kept_of(node)["lacking"]) for node in nodes)) if nodes else set()
    for node in nodes:
        await_services(node, drain_seconds, lacking)
        # With other settings, the user has abandoned this update.
        if kept_of(node).get("settings") == settings:
            await_sites(node, drain_seconds)
        change_node(name_of(node), node["ID"], lambda spec: without_label(spec, ROLLOUT_LABEL))
        say(name_of(node), "is back")


def kept_of(node: Json) -> Json:
    return dict(json.loads(labels_of(node["Spec"])[ROLLOUT_LABEL]))


def give_back(node: Json, seconds: int) -> None:
    name = name_of(node)
    if not wait_until(name, seconds, "the node to come back", lambda: is_back(node["ID"])):
        fail(
            name,
            f"did not come back within {seconds} s after its host was updated. The remaining nodes were not"
            " updated. Check 'journalctl -u docker' on the host, or replace the node. Then run 'pulumi up'"
            " again",
        )

    if is_manager(node):
        await_rejoin(name)
    change_node(name, node["ID"], given_back)


def given_back(spec: Json) -> Json:
    """Returns what a node is to be after its change: its former availability comes back, unless the program
    or somebody has asked for another one since."""
    if ROLLOUT_LABEL not in labels_of(spec):
        return spec
    kept = json.loads(labels_of(spec)[ROLLOUT_LABEL])
    if spec["Availability"] != "drain" or labels_of(spec).get(AVAILABILITY_LABEL, "") != kept["given"]:
        return spec
    return {**spec, "Availability": kept["availability"]}


def await_services(node: Json, seconds: int, lacking: set[str]) -> None:
    name, kept = name_of(node), kept_of(node)

    def run_here() -> bool:
        seen = look_at_node(node["ID"])
        if not seen or seen["Spec"]["Availability"] != "active":
            return True
        services = global_services(inspect_swarm(name), node["ID"])
        missing = [service for service, here in services.items() if not here]
        return not set(missing) & set(kept.get("global", []))

    # Until the managers have given the node its tasks, global services seem complete.
    wait_until(name, seconds, "global services to run on the node again", run_here)

    def missing() -> list[str]:
        return sorted(incomplete_services(inspect_swarm(name)) - lacking)

    if not wait_until(name, seconds, "services to have their replicas", lambda: not missing()):
        fail(
            name,
            "is back after its host was updated, but these services still lack replicas:"
            f" {', '.join(missing())}. 'docker service ps SERVICE' on a manager shows why. Repair or remove"
            " those services, then run 'pulumi up' again",
        )


def await_sites(node: Json, seconds: int) -> None:
    """Fails if a URL has worked before the node's update, and no longer does. Only faulty settings stop the
    next update too, because any other fix may be a stack's deployment, which waits for this script."""
    name, kept = name_of(node), kept_of(node)
    failing = await_urls(name, kept["urls"], seconds)
    if not failing:
        return
    if kept["isForSettings"]:
        advice = "In `daemon`, set each changed key to its former value, or a new key to Docker's default"
    else:
        change_node(name, node["ID"], lambda spec: without_label(spec, ROLLOUT_LABEL))
        advice = "Follow the advice of 'digitalocean-swarm status'"
    fail(
        name,
        f"is back after its host was updated, but these URLs no longer work: {', '.join(failing)}. The"
        f" remaining nodes were not updated. {advice}, then run 'pulumi up' again",
    )


def is_back(node_id: str) -> bool:
    """Returns whether a node is back, or was removed. This also tries the engine's port: a node is called
    ready for some seconds after its host went down, but a host that reboots has closed this port before."""
    node = look_at_node(node_id)
    if not node:
        return True
    if is_manager(node) and reachability(node) != "reachable":
        return False
    return is_ready(node) and answers(node["Status"]["Addr"], GOSSIP_PORT)


def require_all_managers(name: str) -> None:
    """Requires all managers to be reachable, so that draining one cannot cost the quorum."""

    def unreachable() -> list[str]:
        managers = [one for one in list_nodes() if is_manager(one)]
        return [name_of(one) or one["ID"] for one in managers if reachability(one) != "reachable"]

    if not wait_until(name, WAIT_SECONDS, "all managers to be reachable", lambda: not unreachable()):
        fail(
            name,
            f"its host is not updated, as managers are not reachable: {', '.join(unreachable())}. Bring them"
            " back or replace them, then run 'pulumi up' again",
        )

    def allows_restart() -> bool:
        return inspect_quorum(inspect_nodes(name)).allows_restart

    if not wait_until(name, WAIT_SECONDS, "the other managers to have a quorum", allows_restart):
        voters = "; ".join(inspect_quorum(inspect_nodes(name)).removed_voters)
        fail(name, f"its host is not updated, as {voters}. {REMOVE_VOTER}. Then run 'pulumi up' again")


run_step(main)
