/**
 * Chooses the advice for a node that accepts a login, but is not a working member. `swarm.reconcile` repairs such a node
 * whatever the cause is, so the advice for single causes is only for the nodes that a reconcile would leave alone.
 * tests/repair-cases.ts keeps this file in step with nodes-program/src/shared/repair.sh.
 */
import { quote } from "../../../components/common/quote";
import type { NodeOutput } from "../../../components/nodes/node";
import { type Fault, isStarting, listingOf, runsAsManager, workingManagers } from "../../inspect/membership";
import {
  type Advice,
  fixFirst,
  onNode,
  reconcile,
  restartDocker,
  restarting,
  START_DOCKER,
  STATUS_AGAIN,
  UNLOCK,
  WAIT,
  WAIT_FOR_MANAGERS,
} from "./advice";
import { clockProblems } from "./clocks";
import { damageOf } from "./engine-errors";
import type { Evidence } from "./evidence";
import { hasLostState, recoveryAdvice } from "./quorum";

const LEAVE = "docker swarm leave --force";
const REPAIRS = "which repairs the node, and keeps its volumes";
/** Ends the advice for a broken engine, so that a repair that has failed is not simply advised again. */
const LAST_RESORT =
  'If that has not helped, replace the node: see "Docker cannot be repaired" in docs/recovery.md';
/** The faults that a node has for some time after the start of its engine. */
const WHILE_STARTING: readonly Fault[] = [
  "stopped",
  "hanging",
  "slow",
  "error",
  "pending",
  "noLeader",
  "down",
];
/** The faults that a node has for some time after a change of the leader. */
const AFTER_ELECTION: readonly Fault[] = ["slow", "pending", "noLeader", "down"];

/** Returns the advice for a fault whose cause is certain, and whose fix needs neither a leader nor the network. */
export function firstAid(evidence: Evidence, { name, role }: NodeOutput, fault: Fault): Advice | undefined {
  const { cluster, swarm } = evidence;
  if (damageOf(evidence.host(name)) === "configuration")
    return {
      todo: `Correct that error in Docker's configuration, and then start Docker: ${startDocker(evidence, name)}`,
    };
  if (fault === "masked")
    return {
      todo: `Unmask and start the unit: ${onNode(name, `systemctl unmask docker.service docker.socket; ${START_DOCKER}`)}`,
    };
  if (fault !== "locked" || role !== "manager") return undefined;

  // `unlock` gets the key from the stack's outputs, or from a manager with a leader.
  if (cluster.unlockKey ?? swarm) return { todo: `Unlock the manager: ${UNLOCK}` };
  return {
    todo: `The stack's outputs have no unlock key, so enter the key that Docker printed when autolock was turned on: \`digitalocean-swarm ssh ${name} -t 'docker swarm unlock'\``,
  };
}

/** Returns the command that starts Docker on a node, now and at each boot. */
function startDocker(evidence: Evidence, name: string): string {
  return onNode(name, `${evidence.host(name)?.isDisabled ? "systemctl enable docker; " : ""}${START_DOCKER}`);
}

/** Returns the advice to wait, if the fault may end by itself because an engine has just started. */
export function adviceWhileStarting(
  evidence: Evidence,
  { name }: NodeOutput,
  fault: Fault,
): Advice | undefined {
  const host = evidence.host(name);
  if (WHILE_STARTING.includes(fault) && isStarting(host) && !damageOf(host))
    return { todo: `That node has just started. ${WAIT}` };

  const manager = evidence.managers.find(node => isStarting(evidence.host(node.name)));
  return manager && AFTER_ELECTION.includes(fault)
    ? { todo: `${manager.name} has just started. ${WAIT}` }
    : undefined;
}

/** Returns the advice for a node whose disk, clock and network are in order. */
export function adviceForFault(evidence: Evidence, node: NodeOutput, fault: Fault): Advice {
  const { swarm, managers } = evidence;
  if (fault === "defect") return adviceForDefect(evidence, node);
  if (!swarm) return adviceWithoutRepair(evidence, node, fault);
  if (fault === "rejoined")
    return reconcile(
      "unless a deployment is still running. That restores the node's labels, keeps its volumes, and removes its old entry",
    );
  if (fault === "wrongRole") return reconcile("which gives the node its role again");

  const listed = listingOf(node, swarm);
  // The repair leaves a manager alone while the swarm counts on that manager.
  if (
    listed?.works &&
    listed.role === "manager" &&
    (fault === "noLeader" || fault === "slow" || fault === "hanging")
  )
    return restartDocker(
      node.name,
      `The managers list that node as working. ${fault === "hanging" ? WAIT : WAIT_FOR_MANAGERS}`,
    );
  if (
    !listed &&
    runsAsManager(evidence.host(node.name)) &&
    2 * workingManagers(swarm).length <= managers.length
  )
    return {
      todo: `The managers that do not know that node are a minority, so their state may be older. To keep their swarm, run ${onNode(node.name, LEAVE)}, which keeps the volumes. Otherwise run \`${LEAVE}\` on those managers. Then ${STATUS_AGAIN}`,
    };
  // A new leader lists a node as working only after it has heard from that node.
  const mayEndWithElection =
    AFTER_ELECTION.includes(fault) &&
    (managers.some(({ name }) => evidence.fault(name) === "noLeader") ||
      evidence.awaitedByLeader().length > 0);
  if (listed && !listed.isSpare)
    return mayEndWithElection
      ? restartDocker(node.name, WAIT_FOR_MANAGERS)
      : adviceWithoutRepair(evidence, node, fault);

  // The repair compares the node's clock with a manager's clock.
  const wrongClocks = clockProblems(evidence).filter(({ about }) =>
    managers.some(({ name }) => name === about),
  );
  if (wrongClocks.length > 0) return { todo: fixFirst(wrongClocks.map(({ about }) => about)) };

  if (fault === "otherSwarm")
    return reconcile(
      `${REPAIRS}. The node leaves the other swarm, so first save whatever you need from that swarm`,
    );
  if (fault === "crashed") return reconcile(`${REPAIRS}. ${LAST_RESORT}`);

  const advice = reconcile(REPAIRS);
  if (!mayEndWithElection) return advice;
  return { ...advice, todo: `${WAIT_FOR_MANAGERS}. If the problem remains: ${advice.todo}` };
}

/** Returns the advice for a member whose engine runs with a damaged database. */
function adviceForDefect(evidence: Evidence, { name, role }: NodeOutput): Advice {
  const repair = reconcile(`${REPAIRS}. ${LAST_RESORT}`);
  if (role === "worker" || evidence.isOnlyManager(name)) return repair;

  // The repair leaves a manager alone while the swarm counts on that manager.
  return restarting(
    name,
    `Stop Docker, so that the swarm no longer counts on that manager: ${onNode(name, "systemctl stop docker.socket docker.service")}. ${repair.todo}`,
  );
}

/** Returns the advice if the swarm has no leader, or would have none without this node. The node then keeps its swarm folder. */
function adviceWithoutRepair(evidence: Evidence, { name, role }: NodeOutput, fault: Fault): Advice {
  const host = evidence.host(name);
  const isOnlyManager = evidence.isOnlyManager(name);
  const folder = quote(`${host?.dataRoot ?? "/var/lib/docker"}/swarm`);
  const restarts = host?.engineUnit ? undefined : name;

  if (damageOf(host) === "taskDatabase") {
    const database = `${folder}/worker/tasks.db`;
    const command = onNode(name, `mv ${database} ${database}.damaged; ${START_DOCKER}`);
    return {
      todo: `Its task database is damaged. Docker rebuilds that file, and keeps the volumes: ${command}`,
      restarts,
    };
  }
  if (fault === "stopped") return { todo: `Start Docker: ${startDocker(evidence, name)}` };
  if (fault === "crashed" && isOnlyManager && damageOf(host) === "raftState") {
    const command = onNode(name, `mv ${folder} ${folder}.damaged-$(date +%s); ${START_DOCKER}`);
    return {
      todo: `Docker cannot use its copy of the swarm's state. Rename that folder, which keeps the volumes: ${command}. Then ${STATUS_AGAIN}, which says how to form a new swarm`,
    };
  }
  if (fault === "crashed" && role === "manager" && !hasLostState(evidence, name)) {
    // Unlike any other reconcile, the repair of a manager's engine needs no leader.
    const step = host?.engineUnit?.stack.includes("swarmkit")
      ? `Fix the cause of that error, and then start Docker: ${startDocker(evidence, name)}. \`journalctl -u docker\` on that node shows more`
      : reconcile(REPAIRS).todo;
    return { todo: `${step}. ${LAST_RESORT}` };
  }

  if (hasLostState(evidence, name) && isOnlyManager) return { todo: recoveryAdvice(evidence) };
  if (evidence.swarm && hasLostState(evidence, name)) return { todo: WAIT };
  if (hasLostState(evidence, name) || (role === "worker" && !evidence.swarm && fault !== "hanging"))
    return {
      todo: `That node can rejoin only a swarm with a leader. ${fixFirst(["the managers and the swarm"])}`,
    };

  const restart = restartDocker(name);
  if (!isOnlyManager || evidence.swarm || fault === "hanging") return restart;
  return {
    ...restart,
    todo: `${restart.todo}. Then ${STATUS_AGAIN}. ${recoveryAdvice(evidence, "If the problem remains")}`,
  };
}
