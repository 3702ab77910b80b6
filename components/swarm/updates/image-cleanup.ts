/** Applies a changed `imageCleanup` to running nodes. New nodes get the setting when they join. */
import * as pulumi from "@pulumi/pulumi";

import type { LastSwarm } from "../../last-state/swarm";
import { loginAddress, type SwarmNode } from "../../nodes/node";
import { isPortOpen } from "../../ssh/silence";
import type { SwarmContext } from "../commands/context";
import { input, type Inputs } from "../commands/script";
import type { Member } from "../membership/join";
import type { ResolvedSwarmArgs } from "../resolved";

/** Describes the Command that sets `imageCleanup` on one node. */
export interface Cleanup {
  readonly days: number;
  /**
   * Whether the Command runs in this `pulumi up`. If not, it only stays in the state to record the node's current setting.
   */
  readonly runs: boolean;
}

/**
 * The cleanup Command that a node needs, if any. Most nodes need none. For them the promise resolves to a plain
 * `undefined` instead of an Output, because Outputs slow down a large cluster.
 */
export type NeededCleanup = Promise<pulumi.Output<Cleanup | undefined> | undefined>;

/**
 * Returns the cleanup Command that a node needs, if any. An unreachable node causes a warning, and is updated by a later
 * `pulumi up`.
 */
export async function cleanupOf(
  node: SwarmNode,
  { imageCleanup: wanted, ssh }: ResolvedSwarmArgs,
  last: Promise<LastSwarm>,
  parent: pulumi.Resource,
): NeededCleanup {
  const { join: joined, cleanup: changed } = (await last).node(node.name);
  if (!wanted || !joined) return undefined;
  const had = changed ?? joined;
  const days = had.imageDays ?? 0;
  const kept = changed && { days, runs: false };
  if (!changed && days === wanted.days) return undefined;
  return pulumi.all([node.identity, node.host]).apply(async ([identity, host]) => {
    if (identity !== had.identity) return undefined;
    if (days === wanted.days) return kept;
    // Behind a bastion, the program cannot check whether a node is down, and running the Command on such a node would fail.
    // Merely upgrading this package must not cause that failure. So a node created before `imageCleanup` existed gets the
    // setting only if the user sets `imageCleanup.days` explicitly.
    const runs = ssh.proxy
      ? had.imageDays !== undefined || !wanted.isDefault
      : pulumi.runtime.isDryRun() || (await isPortOpen(loginAddress(host), ssh.port));
    if (runs) return { days: wanted.days, runs };
    const warning = ssh.proxy
      ? "was created by an older version of this package, and keeps all images until you set `imageCleanup.days`"
      : "does not respond to SSH, so a later `pulumi up` will apply `imageCleanup` to it";
    void pulumi.log.warn(`${node.name} ${warning}`, parent);
    return kept;
  });
}

/**
 * Creates a Command for each running node that joined with a different value of `imageCleanup.days`. A new cluster needs
 * none.
 */
export function changeImageCleanup(
  context: SwarmContext,
  members: readonly Member[],
  cleanups: ReadonlyMap<SwarmNode, NeededCleanup>,
): pulumi.Output<pulumi.Resource[]> {
  const made = members.map(async member => {
    const cleanup = await cleanups.get(member.node);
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
      // Wait for the join Command, because it writes the same files if it runs again.
      stdin: joined.urn.apply(() => input({ IMAGE_DAYS: days } satisfies Inputs["image-cleanup"])),
      seconds: 120,
      triggers: [node.identity, String(days)],
    },
    { ignoreChanges: ["connection", "create"] },
  );
}
