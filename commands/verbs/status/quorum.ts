/** Explains a swarm that no manager can report on, and keeps any advice from costing the quorum. */
import { SET_IDENTITY } from "../../../components/account/outages";
import { REVERT_FIRST } from "../../../components/common/rollback";
import { hasLeader, isStarting, runsAsManager } from "../../inspect/membership";
import {
  type Finding,
  fixFirst,
  QUORUM_PROCEDURE,
  STATUS_AGAIN,
  UNLOCK,
  WAIT,
  WAIT_FOR_MANAGERS,
} from "./advice";
import { damageOf } from "./engine-errors";
import type { Evidence } from "./evidence";

const FIX_MANAGERS =
  "More than half of the managers must run, and reach each other: fix the problems reported for the managers";
const RAISE = "raise `swarm.generation` by one, and deploy";
const NEW_SWARM =
  "The deployment keeps the volumes and any damaged files. If no manager's state is intact, the deployment forms a new swarm, which lacks any services that you deployed by hand; see docs/recovery.md";
const RESTORED_SWARM =
  "The deployment keeps the volumes and any damaged files. If no manager's state is intact, the deployment restores the swarm's backup; see docs/backups.md";
/** The check must restart nothing, so it cannot use the Recovery Console. */
const CHECK_BEFORE_RESTART =
  "No manager has reported whether the quorum can spare that manager. So before you restart it, check in DigitalOcean's control panel that the droplets of all other managers are on, and that their graphs show activity. Restart no other manager until `digitalocean-swarm status` advises that";

/**
 * Returns whether the managers show that none of them has a leader. The managers that were not inspected can have a leader
 * only if they are a majority by themselves.
 */
export function isLeaderless(evidence: Evidence): boolean {
  const { swarm, managers, account } = evidence;
  const unknown = managers.filter(
    ({ name }) => !evidence.host(name) && account.running?.includes(name) !== false,
  );
  // Only a manager with a leader can report the swarm's state.
  const hasAnyLeader = swarm !== undefined || managers.some(({ name }) => hasLeader(evidence.host(name)));
  return !hasAnyLeader && 2 * unknown.length <= managers.length;
}

/** Returns whether a manager's engine has shown that no restart can bring that manager back. */
export function hasLostState(evidence: Evidence, name: string): boolean {
  const damage = damageOf(evidence.host(name));
  return evidence.fault(name) === "left" || damage === "raftState" || damage === "expiredCertificate";
}

/** Returns the problem of a swarm that no manager can report on. @param error - The control endpoint's error. */
export function outageProblem(evidence: Evidence, error: string): Finding {
  const { managers } = evidence;
  const about = "swarm";
  if (isLeaderless(evidence)) {
    const running = managers.filter(({ name }) => runsAsManager(evidence.host(name))).length;
    const what = `the swarm has no leader, and ${running} of its ${managers.length} managers ${running === 1 ? "is" : "are"} known to run`;
    return { about, what, todo: adviceWithoutLeader(evidence, running) };
  }

  const leading = managers.find(({ name }) => hasLeader(evidence.host(name)));
  return {
    about,
    what: `no manager could report the swarm's state: ${error}`,
    todo: leading
      ? `The swarm works, because ${leading.name} has a leader. ${WAIT}. If the error remains, fix its cause on that manager`
      : `The managers that do not respond may have a leader. ${FIX_MANAGERS}. If those managers are permanently lost, follow ${QUORUM_PROCEDURE}`,
  };
}

/** @param running - How many managers run as managers. */
function adviceWithoutLeader(evidence: Evidence, running: number): string {
  const { cluster } = evidence;
  const names = evidence.managers.map(({ name }) => name);
  const isMajority = (count: number) => 2 * count > names.length;

  if (names.some(name => evidence.fault(name) === "locked"))
    return cluster.unlockKey ? `Unlock the managers: ${UNLOCK}` : FIX_MANAGERS;
  const mayReturn = names.filter(name => !hasLostState(evidence, name));
  if (isMajority(mayReturn.length) && mayReturn.some(name => isStarting(evidence.host(name))))
    return `A manager has just started. ${WAIT}`;
  if (isMajority(running))
    return `The managers must reach each other to elect a leader. Fix any problem that is reported for them. ${WAIT_FOR_MANAGERS}. If the swarm still has no leader, follow ${QUORUM_PROCEDURE}`;

  return isMajority(mayReturn.length)
    ? `${FIX_MANAGERS}, and ${STATUS_AGAIN}. ${recoveryAdvice(evidence, "If too few managers can return")}`
    : recoveryAdvice(evidence);
}

/**
 * Returns the advice to recover a swarm that has no leader.
 * @param condition - Begins the first sentence, if the user should try something else first.
 */
export function recoveryAdvice(evidence: Evidence, condition?: string): string {
  const instruct = (step: string) =>
    condition ? `${condition}, ${step}` : step.replace(/^./, letter => letter.toUpperCase());
  const raise = instruct(RAISE);
  const hosts = evidence.managers.map(({ name }) => evidence.host(name));

  if (!hosts.some(host => runsAsManager(host) || damageOf(host) === "expiredCertificate")) {
    const { hasSwarmBackups } = evidence.cluster;
    const recover = hasSwarmBackups ? instruct(`${SET_IDENTITY}, ${RAISE}`) : raise;
    const steps = condition ? [`${recover}.`, `${REVERT_FIRST}.`] : [`1. ${REVERT_FIRST}.`, `2. ${recover}.`];
    return [...steps, hasSwarmBackups ? RESTORED_SWARM : NEW_SWARM].join("\n    ");
  }
  if (evidence.cluster.unlockKey)
    return instruct(
      `follow ${QUORUM_PROCEDURE}, because Docker cannot recover a swarm with \`swarm.autolock\``,
    );
  return `${raise}. That recovers the swarm with its services, and keeps the volumes; see ${QUORUM_PROCEDURE}`;
}

/**
 * Withholds each advice to restart a manager that the quorum may need. Users follow all advice at once, so a report
 * advises the restart of at most one such manager.
 */
export function withSafeRestarts(findings: readonly Finding[], evidence: Evidence): Finding[] {
  let restarted: string | undefined;

  return findings.map(finding => {
    const { restarts: name, harmlessStep } = finding;
    if (name === undefined || !mayVote(evidence, name)) return finding;

    const blockers = restarted && restarted !== name ? [restarted] : managersToFixBefore(evidence, name);
    if (blockers.length > 0) {
      const withheld = `A restart of ${name} could now cost the quorum. ${fixFirst(blockers)}`;
      return { ...finding, todo: harmlessStep ? `${harmlessStep}. ${withheld}` : withheld };
    }

    restarted = name;
    return { ...finding, todo: [finding.todo, ...restartWarning(evidence)].join(". ") };
  });
}

/** Returns whether a quorum may depend on a node. */
function mayVote(evidence: Evidence, name: string): boolean {
  const { swarm, cluster, managers } = evidence;
  if (!swarm)
    return !isLeaderless(evidence) && managers.length > 1 && managers.some(node => node.name === name);

  const nodeId = cluster.nodes.find(node => node.name === name)?.nodeId;
  return swarm.nodes.find(({ ID }) => ID === nodeId)?.ManagerStatus?.Reachability === "reachable";
}

/** Returns the other managers that do not vote, unless the swarm keeps its leader without them and this manager. */
function managersToFixBefore(evidence: Evidence, name: string): string[] {
  const { swarm, cluster } = evidence;
  if (!swarm) return managersToStartBefore(evidence, name);

  const others = swarm.nodes
    .filter(({ ManagerStatus }) => ManagerStatus)
    .map(({ ID, ManagerStatus, Description }) => ({
      name: cluster.nodes.find(({ nodeId }) => nodeId === ID)?.name ?? Description.Hostname ?? ID,
      isReachable: ManagerStatus?.Reachability === "reachable",
    }))
    .filter(manager => manager.name !== name);
  // The swarm needs some seconds to list a manager as unreachable, so the hosts' own reports count too.
  const absent = others.filter(manager => !manager.isReachable || seemsAbsent(evidence, manager.name));
  return 2 * (others.length - absent.length) > swarm.raft.voters ? [] : absent.map(manager => manager.name);
}

/**
 * Does the same if no manager has reported the swarm's state. It returns only managers that one command brings back,
 * because any other repair needs a login on a working manager, which may need this very restart.
 */
function managersToStartBefore(evidence: Evidence, name: string): string[] {
  const others = evidence.managers.map(manager => manager.name).filter(other => other !== name);
  const absent = others.filter(other =>
    ["stopped", "masked", "locked"].includes(evidence.fault(other) ?? ""),
  );
  return 2 * (others.length - absent.length) > evidence.managers.length ? [] : absent;
}

function seemsAbsent(evidence: Evidence, name: string): boolean {
  if (evidence.hostFailure(name)?.kind === "tooSlow") return true;
  return evidence.fault(name) !== undefined && !hasLeader(evidence.host(name));
}

function restartWarning({ swarm }: Evidence): string[] {
  if (!swarm) return [CHECK_BEFORE_RESTART];
  // All managers vote, and there are too few to spare one.
  const { voters, mayFail } = swarm.raft;
  return voters > 1 && mayFail < 1 ? ["The swarm has no leader until that manager is back"] : [];
}
