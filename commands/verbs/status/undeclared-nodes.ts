/** Finds the nodes of the swarm that the Pulumi program does not declare. */
import { swarmNodeOf } from "../../account/leftovers";
import type { EngineNode } from "../../inspect/engine-objects";
import { hostnameOf } from "../../inspect/facts";
import { rejoinedListing } from "../../inspect/membership";
import type { SwarmView } from "../../inspect/swarm";
import type { Finding } from "./advice";
import type { Evidence } from "./evidence";
import { leftoverProblem, SEE_ORPHANS } from "./leftovers";

/** Returns the problems of the undeclared nodes that no deployment is working on. */
export function undeclaredNodeProblems(evidence: Evidence, swarm: SwarmView): Finding[] {
  return undeclaredNodes(evidence, swarm)
    .filter(node => !isBeingDeployed(evidence, node))
    .map(node => undeclaredNodeProblem(evidence, swarm, node));
}

/** Notes the undeclared nodes that a deployment is adding or removing. */
export function undeclaredNodeNotes(evidence: Evidence, swarm: SwarmView): Finding[] {
  return undeclaredNodes(evidence, swarm)
    .filter(node => isBeingDeployed(evidence, node))
    .map(hostnameOf)
    .map(about => ({
      about,
      what: `${about} is in the swarm, but not in the stack's outputs: a deployment is running, or was interrupted`,
      todo: "If no deployment is running, deploy again",
    }));
}

/** Returns the problems of the leftovers, except the droplets that are reported as undeclared nodes. */
export function leftoverProblems(evidence: Evidence): Finding[] {
  const { cluster, swarm, account } = evidence;
  const nodes = swarm ? undeclaredNodes(evidence, swarm) : [];
  return (account.leftovers ?? []).flatMap(leftover => {
    if (leftover.kind === "firewall") return leftoverProblem(leftover);
    if (swarmNodeOf(leftover, cluster, nodes)) return [];

    const declared = cluster.nodes.find(({ dropletId }) => dropletId === leftover.id);
    if (!declared) return leftoverProblem(leftover);
    return {
      ...leftoverProblem(leftover),
      todo: `This droplet is the node ${declared.name}, so do not delete it. Import a copy of the state that has the droplet: see "The state is lost" in docs/recovery.md`,
    };
  });
}

/** Leaves out the entries of hosts that have rejoined. A host leaves an entry behind each time that it rejoins. */
function undeclaredNodes(evidence: Evidence, swarm: SwarmView): EngineNode[] {
  const { nodes } = evidence.cluster;
  const declaredIds = new Set(nodes.map(({ nodeId }) => nodeId));
  const rejoined = new Set(
    nodes.flatMap(node => rejoinedListing(node, swarm, evidence.host(node.name))?.hostname ?? []),
  );
  return swarm.nodes.filter(node => !declaredIds.has(node.ID) && !rejoined.has(hostnameOf(node)));
}

function isBeingDeployed({ account }: Evidence, node: EngineNode): boolean {
  return account.deploying?.includes(hostnameOf(node)) ?? false;
}

function undeclaredNodeProblem({ cluster, account }: Evidence, swarm: SwarmView, node: EngineNode): Finding {
  const about = hostnameOf(node);
  // `holdsNode` marks the data that would be lost with the node.
  const dataNames = swarm.data.copies
    .filter(copy => copy.nodeId === node.ID && copy.holdsNode)
    .map(({ name }) => name);
  const moveData = `\`digitalocean-swarm volumes move ${dataNames[0]} NODE\``;
  const remove = `docker node rm --force ${node.ID}`;
  const removal = `\`${node.Spec.Role === "manager" ? `docker node demote ${node.ID} && ${remove}` : remove}\` on a manager`;

  const isLeftover = account.leftovers?.some(
    leftover => leftover.kind === "droplet" && swarmNodeOf(leftover, cluster, [node]),
  );
  if (isLeftover) {
    const newerState = `Pulumi's state may be outdated. If you have a newer copy, import that copy: see "The state is lost" in docs/recovery.md`;
    const what = `${about} is in the swarm (${node.Status.State}) and is billed, but its droplet is not in Pulumi's state`;
    return dataNames.length > 0
      ? {
          about,
          what: `${what}. The node has data: ${dataNames.join(", ")}`,
          todo: `${newerState}. Otherwise move the data, as in ${moveData}`,
        }
      : { about, what, todo: `${newerState}. Otherwise run ${removal}, and then ${SEE_ORPHANS}` };
  }

  if (dataNames.length > 0)
    return {
      about,
      what: `${about} is no longer in the program, and has data: ${dataNames.join(", ")}`,
      todo: `Move the data, as in ${moveData}, then deploy`,
    };

  const wasAddedByDeployment = node.Spec.Labels?.["digitalocean-swarm.node"] !== undefined;
  if (wasAddedByDeployment)
    return {
      about,
      what: `${about} is in the swarm (${node.Status.State}), but not in the stack's outputs: a deployment has not finished`,
      todo: "Deploy again to finish that deployment. If the node is still reported afterwards, set `swarm.reconcile` to another value",
    };

  return {
    about,
    what: `${about} is in the swarm (${node.Status.State}, ID ${node.ID}), but not in the program`,
    todo: `If nobody needs this node or its volumes, remove the node: ${removal}`,
  };
}
