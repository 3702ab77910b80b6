import * as pulumi from "@pulumi/pulumi";

import type { SwarmContext } from "./context";
import type { Member } from "./join";
import { input, type Inputs } from "./script";

/** Creates a Command for each running node whose join gave it other days than `imageCleanup` has. A new cluster has none. */
export function changeImageCleanup(
  context: SwarmContext,
  members: readonly Member[],
): pulumi.Output<pulumi.Resource[]> {
  const made = members.map(async member => {
    const cleanup = await context.cleanups.get(member.node);
    return cleanup?.apply(known => (known ? [change(context, member, known.days)] : [])) ?? [];
  });
  return pulumi.output(Promise.all(made)).apply(all => all.flat());
}

function change(context: SwarmContext, { node, joined }: Member, days: number): pulumi.Resource {
  return context.run(
    {
      name: `${node.name}-image-cleanup`,
      script: "image-cleanup",
      about: node.name,
      on: node,
      // It waits for the join, which writes the same files if it runs again.
      stdin: joined.urn.apply(() => input({ IMAGE_DAYS: days } satisfies Inputs["image-cleanup"])),
      seconds: 120,
      triggers: [node.identity, String(days)],
    },
    { ignoreChanges: ["connection", "create"] },
  );
}
