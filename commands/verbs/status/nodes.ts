/** Finds the problem of each node that is not a working member of the swarm. */
import { ALLOW_ACCESS } from "../../../components/common/advice";
import type { NodeOutput } from "../../../components/nodes/node";
import type { HostView } from "../../inspect/host";
import { type Fault, listingOf } from "../../inspect/membership";
import type { Failure } from "../../inspect/swarm";
import { type Advice, type Finding, restarting, STATUS_AGAIN, WAIT } from "./advice";
import { clockProblems } from "./clocks";
import type { Evidence } from "./evidence";
import { describeFault } from "./faults";
import { diskProblems, refusalOf } from "./hosts";
import { networkFailure } from "./network";
import { adviceForFault, adviceWhileStarting, firstAid } from "./repair";

/** The faults that a node has whenever the swarm has no leader. */
const CAUSED_BY_OUTAGE: readonly Fault[] = ["noLeader", "pending", "slow"];

/** Returns the one problem that keeps a node from working, or from being inspected. */
export function nodeProblem(evidence: Evidence, node: NodeOutput): Finding | undefined {
  const host = evidence.host(node.name);
  const failure = evidence.hostFailure(node.name);
  const problem = failure
    ? uninspectedHostProblem(evidence, node, failure)
    : host && memberProblem(evidence, node, host);
  return problem && { ...problem, about: node.name };
}

type Diagnosis = Advice & Pick<Finding, "what" | "kind">;

/** The order of the checks is the order in which a user must remove the obstacles to the repair. */
function memberProblem(evidence: Evidence, node: NodeOutput, host: HostView): Diagnosis | undefined {
  const fault = evidence.fault(node.name);
  const clock = clockProblems(evidence).find(({ about }) => about === node.name);
  const network = networkFailure(evidence, node);
  if (!fault) return network;

  const isOutageSymptom =
    !evidence.swarm && CAUSED_BY_OUTAGE.includes(fault) && !evidence.isOnlyManager(node.name);
  const starting = adviceWhileStarting(evidence, node, fault);
  if (isOutageSymptom && (!network || starting)) return undefined;

  const fullDisk = diskProblems(node.name, host).find(({ kind }) => host.fullDisk && kind === host.fullDisk);
  if (fullDisk && fault !== "locked") return fullDisk;

  const what = describeFault(evidence, node, fault) + lostVolumes(evidence, node, host, fault);
  const withCause = (cause: Diagnosis): Diagnosis => ({ ...cause, what: `${what}. Also, ${cause.what}` });
  const aid = firstAid(evidence, node, fault);
  if (aid) return { what, ...aid };
  if (clock) return withCause(clock);
  if (starting) return { what, ...starting };
  if (network?.isElsewhere) return { ...network, what: `${network.what}. Also, ${what}` };
  return network ? withCause(network) : { what, ...adviceForFault(evidence, node, fault) };
}

/** Returns a sentence about the volumes that a host has lost together with its membership, as a rebuilt droplet has. */
function lostVolumes({ swarm }: Evidence, { nodeId }: NodeOutput, host: HostView, fault: Fault): string {
  if (fault !== "left" || !host.hasListedVolumes) return "";

  const names = (swarm?.data.copies ?? [])
    .filter(copy => copy.nodeId === nodeId && copy.state === "current" && copy.holdsNode && !copy.patterns)
    .map(({ name }) => name)
    .filter(name => !name.startsWith("/") && !host.inventory.volumes.includes(name));
  if (names.length === 0) return "";
  return `, and its host does not have the ${names.length === 1 ? "volume" : "volumes"} ${names.join(", ")}`;
}

function uninspectedHostProblem(evidence: Evidence, node: NodeOutput, failure: Failure): Diagnosis {
  const { error } = failure;
  const { name, nodeId } = node;
  const { swarm, account } = evidence;
  const refusal = refusalOf(failure);
  if (refusal)
    return {
      what: `${name} is up, but cannot be used over SSH (${error.replace(/\.$/, "")})`,
      ...refusal.advice(name),
    };
  if (failure.kind === "tooSlow")
    return {
      what: `${name} may be overloaded: ${error}`,
      todo: `Check its CPU and memory graphs in DigitalOcean's control panel, and ${STATUS_AGAIN}. If the node stays unresponsive, reboot its droplet`,
      restarts: name,
    };
  if (swarm?.nodes.find(({ ID }) => ID === nodeId)?.Status.State === "ready")
    return {
      what: `${name} does not respond to SSH (${error}), but is ready in the swarm`,
      todo: `${ALLOW_ACCESS}. Otherwise check that sshd runs on the host`,
    };

  const isRunning = account.running?.includes(name) ?? false;
  const state = swarm && !listingOf(node, swarm) ? "is not in the swarm, and" : "is down:";
  const todo = adviceForSilentHost(evidence, node, isRunning);
  const what = `${name} ${state} its host does not respond (${error})`;
  if (!isRunning) return { what, todo };

  return {
    what: `${what}, although DigitalOcean lists its droplet as running`,
    ...(evidence.awaitedByLeader().includes(nodeId)
      ? restarting(name, `If the problem remains: ${todo}`, WAIT)
      : restarting(name, todo)),
  };
}

/** Returns the advice for a host that responds neither to SSH nor to the managers. */
function adviceForSilentHost({ swarm }: Evidence, node: NodeOutput, isRunning: boolean): string {
  const { name, nodeId, dropletId } = node;
  const start = isRunning
    ? `Restart its droplet with \`doctl compute droplet-action power-cycle ${dropletId}\``
    : "Power on its droplet";
  if (!swarm) return `${start}: no node can be replaced while no manager responds`;
  if (!listingOf(node, swarm))
    return `${start}, and ${STATUS_AGAIN}. If the droplet was deleted, run \`pulumi up --refresh\``;

  const hasData = swarm.data.copies.some(copy => copy.nodeId === nodeId && copy.holdsNode);
  return hasData
    ? `${start}, because this node has data that no other node has`
    : `${start}, or replace the node: \`digitalocean-swarm replace ${name}\``;
}
