/** Stops an update that would wait in vain for a droplet which an unfinished update has shut down or deleted. */
import * as pulumi from "@pulumi/pulumi";

import type { ExistingCluster } from "../account/existing-cluster";
import { outagesOf } from "../account/outages";
import { UserError } from "../common/errors";
import type { LastSwarm } from "../last-state/swarm";
import type { SwarmNode } from "../nodes/node";

/**
 * Returns a copy of a node whose `identity` Output fails if the node's droplet has to join, but is deleted or powered off. A
 * preflight check cannot detect that case, because it sees neither `--replace` nor, in a preview, `--refresh`.
 */
export function requireJoinable(node: SwarmNode, facts: Promise<[ExistingCluster, LastSwarm]>): SwarmNode {
  const identity = pulumi.output(node.identity).apply(async id => {
    const [existingCluster, last] = await facts;
    const { name, formerName = name } = node;
    const hasJoined = [name, formerName].some(joinedAs => last.node(joinedAs).join?.identity === id);
    if (hasJoined || ![...existingCluster.last.droplets.values()].some(saved => saved.id === id)) return id;

    if (existingCluster.isGone(id))
      throw new UserError(
        `the droplet of ${name} was deleted, but is still in Pulumi's state. Run \`pulumi up --refresh\``,
      );
    const droplet = existingCluster.droplet(id);
    const [outage] = droplet ? outagesOf([{ name, droplet }], []) : [];
    if (outage) throw new UserError(`${outage.what}, so it cannot join the swarm. ${outage.todo}`);
    return id;
  });
  return { ...node, identity };
}
