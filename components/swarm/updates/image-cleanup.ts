/** Gives running nodes another `imageCleanup`. A new node gets the setting with its join. */
import * as pulumi from "@pulumi/pulumi";

import type { LastSwarm } from "../../last-state/swarm";
import { loginAddress, type SwarmNode } from "../../nodes/node";
import { answers } from "../../ssh/silence";
import type { SwarmContext } from "../commands/context";
import { input, type Inputs } from "../commands/script";
import type { Member } from "../membership/join";
import type { ResolvedSwarmArgs } from "../resolved";

/** The Command of a node. */
export interface Cleanup {
  readonly days: number;
  /** Whether it runs in this `up`. Otherwise it only stays in the state, as the record of what the node has. */
  readonly runs: boolean;
}

/** The Command that a node needs. Most nodes need none, and get no Output, which costs time in a large cluster. */
export type NeededCleanup = Promise<pulumi.Output<Cleanup | undefined> | undefined>;

/** Returns the Command that a node needs, if any. A node that is off gets a warning, and the change with a later `up`. */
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
    // Behind a bastion the program cannot find out whether a node is off, and that must not hold up an upgrade.
    const runs = ssh.proxy
      ? had.imageDays !== undefined || !wanted.isDefault
      : pulumi.runtime.isDryRun() || (await answers(loginAddress(host), ssh.port));
    if (runs) return { days: wanted.days, runs };
    const warning = ssh.proxy
      ? "was made by an earlier version, and keeps all images until you set `imageCleanup.days`"
      : "does not answer SSH, so it gets `imageCleanup` with a later `pulumi up`";
    void pulumi.log.warn(`${node.name} ${warning}`, parent);
    return kept;
  });
}

/** Creates a Command for each running node whose join gave it other days than `imageCleanup` has. A new cluster has none. */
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
      // It waits for the join, which writes the same files if it runs again.
      stdin: joined.urn.apply(() => input({ IMAGE_DAYS: days } satisfies Inputs["image-cleanup"])),
      seconds: 120,
      triggers: [node.identity, String(days)],
    },
    { ignoreChanges: ["connection", "create"] },
  );
}
