import * as pulumi from "@pulumi/pulumi";

import type { SwarmContext } from "../commands/context";
import { BOUNDS, input, type Inputs } from "../commands/script";
import type { Member } from "./join";

/**
 * Creates the Command that removes a node from the swarm. Its script runs when Pulumi deletes the Command: when the node is
 * removed, or when its host was replaced and the new host is set up. It does not run if the whole cluster is deleted.
 *
 * @param dataLabelsCommand - The Command that labels the nodes that have data.
 */
export function leave(
  context: SwarmContext,
  { node, id }: Member,
  clusterId: pulumi.Output<string>,
  dataLabelsCommand: pulumi.Resource,
): void {
  const { generation, timeouts } = context.settings;
  const { drain } = timeouts;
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
          DRAIN_SECONDS: drain,
          ...(node.leavesFirst ? { LEAVES_FIRST: "true" } : {}),
        } satisfies Inputs["leave"]),
      ),
      seconds: BOUNDS.LOCK_SECONDS + 2 * drain + 300,
      triggers: [node.identity, id],
    },
    {
      deletedWith: context.args.deletedWith,
      // A leave Command created by an older version of this package does not check for data loss. The `record-data`
      // Command does that check instead, so it must run before the old leave Command is replaced in the state.
      dependsOn: context.last.then<pulumi.Resource[]>(last =>
        last.isUnguarded(node.name) ? [dataLabelsCommand] : [],
      ),
      ...(node.formerName ? { aliases: [{ name: `${context.namePrefix}-${node.formerName}-leave` }] } : {}),
    },
  );
}
