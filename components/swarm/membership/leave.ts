import * as pulumi from "@pulumi/pulumi";

import type { SwarmContext } from "../commands/context";
import { BOUNDS, input, type Inputs } from "../commands/script";
import type { SwarmSettings } from "../resolve";
import type { Member } from "./join";

/** Returns the time limit of leave.py. */
export const leaveSeconds = ({ drain }: SwarmSettings["timeouts"]): number =>
  BOUNDS.LOCK_SECONDS + 2 * drain + 300;

/**
 * Creates the Command that removes a node from the swarm. Its script runs when Pulumi deletes the Command: when the node is
 * removed, or when its host was replaced and the new host is set up. It does not run if the whole cluster is deleted.
 * A host that is removed from a standalone `Swarm` leaves earlier: see removed-hosts.ts.
 *
 * @param dataLabelsCommand - The Command that labels the nodes that have data.
 */
export function leave(
  context: SwarmContext,
  member: Member,
  clusterId: pulumi.Output<string>,
  dataLabelsCommand: pulumi.Resource,
): void {
  const { node, id } = member;
  const { generation, timeouts } = context.settings;
  const { cluster, deletedWith = context.parent } = context.args;
  context.run(
    {
      name: `${node.name}-leave`,
      script: "leave",
      at: "delete",
      about: node.name,
      on: "control",
      stdin: pulumi.all([clusterId, id]).apply(([CLUSTER, NODE_ID]) =>
        input({
          CLUSTER,
          GENERATION: generation,
          NODE_ID,
          DRAIN_SECONDS: timeouts.drain,
          ...(node.leavesFirst ? { LEAVES_FIRST: "true" } : {}),
          ...(node.formerName ? { FORMER_NAME: node.formerName } : {}),
          ...(cluster ? {} : { OWN_HOST: "may-be-deleted" }),
        } satisfies Inputs["leave"]),
      ),
      seconds: leaveSeconds(timeouts),
      triggers: [cluster ? node.identity : identityOfNode(context, member), id],
    },
    {
      deletedWith,
      // LEGACY: the leave Command of an earlier version does not check for data loss. The `record-data`
      // Command does that check instead, so it must run before the old leave Command is replaced in the state.
      dependsOn: context.last.then<pulumi.Resource[]>(last =>
        last.isUnguarded(node.name) ? [dataLabelsCommand] : [],
      ),
      ...(node.formerName ? { aliases: [{ name: `${context.namePrefix}-${node.formerName}-leave` }] } : {}),
    },
  );
}

/**
 * Returns the `identity` with which a host got its node ID. A host may keep its node ID under a new `identity`. Replacing
 * its Command would then remove a node that is still in the program.
 */
function identityOfNode({ last }: SwarmContext, { node, id }: Member): pulumi.Output<string> {
  return pulumi.all([node.identity, id]).apply(async ([identity, nodeId]) => {
    const { name, formerName = name } = node;
    const lastSwarm = await last;
    const triggers = lastSwarm.triggersOf(`${name}-leave`) ?? lastSwarm.triggersOf(`${formerName}-leave`);
    return triggers?.[1] === nodeId ? (triggers[0] ?? identity) : identity;
  });
}
