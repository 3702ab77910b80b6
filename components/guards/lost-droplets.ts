/** Stops an update that would wait in vain for a droplet which is deleted or powered off. */
import * as pulumi from "@pulumi/pulumi";

import type { ExistingCluster } from "../account/existing-cluster";
import { outagesOf } from "../account/outages";
import { UserError } from "../common/errors";
import type { LastSwarm } from "../last-state/swarm";
import type { SwarmNode } from "../nodes/node";
import { accountAdvice } from "./lost-managers";

/**
 * Returns a copy of a node whose `identity` Output fails if its droplet is deleted or powered off, but has to join or to
 * recover the swarm. An unfinished update can leave such a droplet. A preflight check cannot detect that case, because it
 * sees neither `--replace` nor, in a preview, `--refresh`.
 *
 * @param generation - The value of `swarm.generation` for the first manager, and 0 for the other nodes.
 */
export function requireRunning(
  node: SwarmNode,
  generation: number,
  facts: Promise<[ExistingCluster, LastSwarm]>,
): SwarmNode {
  const identity = pulumi.output(node.identity).apply(async id => {
    const [existingCluster, last] = await facts;
    const { name, formerName = name } = node;
    const mustRecover = last.isRecoveryDue(generation);
    const mustJoin = [name, formerName].every(joinedAs => last.node(joinedAs).join?.identity !== id);
    if (!mustRecover && !mustJoin) return id;
    if (![...existingCluster.last.droplets.values()].some(droplet => droplet.id === id)) return id;

    if (existingCluster.isGone(id))
      throw new UserError(
        `the droplet of ${name} was deleted, but is still in Pulumi's state. Run \`pulumi up --refresh\`${accountAdvice(existingCluster)}`,
      );
    const droplet = existingCluster.droplet(id);
    const [outage] = droplet ? outagesOf([{ name, droplet }], []) : [];
    if (outage && mustRecover)
      throw new UserError(
        `the swarm cannot be recovered on ${name}, whose droplet is powered off. Power the droplet on, or see docs/recovery.md`,
      );
    if (outage) throw new UserError(`${outage.what}, so it cannot join the swarm. ${outage.todo}`);
    return id;
  });
  return { ...node, identity };
}
